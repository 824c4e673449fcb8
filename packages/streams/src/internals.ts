/** For simulations, which run an application on storage that outlives it, and for SQL. */
export { runWithStateStorage } from "./application/run.ts";
export { delayJoinUntilTableCatchesUp } from "./dsl/await-table.ts";
export { addLateRecordListener } from "./dsl/late-records.ts";
export { createMemoryStorage, InMemoryTaskState } from "./stores/memory/memory-storage.ts";
export type { StoreRows } from "./stores/rows.ts";
export type { StoreDefinition } from "./stores/store-definition.ts";
export type { StateStorage, TaskState } from "./stores/task-state.ts";
