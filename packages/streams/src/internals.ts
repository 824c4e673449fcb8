/** For simulations, which run an application on storage that outlives it, and for SQL. */

export type { InternalRunOptions } from "./application/options.ts";
export { RefusedStateError } from "./application/output/refused-state.ts";
export { runWithStateStorage } from "./application/run.ts";
export type { StoredInput, WholeSource } from "./application/whole/whole-input.ts";
export type { WholeTaskContext, WholeTaskProcessor } from "./application/whole/whole-task.ts";
export { delayJoinUntilTableCatchesUp } from "./dsl/await-table.ts";
export { addLateRecordListener } from "./dsl/late-records.ts";
export { changelogTopicName } from "./graph/internal-topics.ts";
export { describeStreamsGroup } from "./group/describe-group.ts";
export type { Operator, OperatorContext } from "./operators/operator.ts";
export { withTimeRule } from "./operators/time-rule.ts";
export type { StreamRecord } from "./records/stream-record.ts";
export type { ExtractedRecord } from "./runtime/record-timestamp-extractor.ts";
export { InMemoryStoreRows } from "./stores/memory/memory-rows.ts";
export { createMemoryStorage, InMemoryTaskState } from "./stores/memory/memory-storage.ts";
export type { StoreRows } from "./stores/rows.ts";
export type { StoreContext, StoreDefinition } from "./stores/store-definition.ts";
export type { StateStorage, TaskState, TemporaryFile } from "./stores/task-state.ts";
export { TestDriver } from "./testing/test-driver.ts";
