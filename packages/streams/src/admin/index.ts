/** Applications from outside, for the commands and the console. It loads none of the code that runs them. */

export { defaultStateDirectory } from "../application/options.ts";
export { fetchApplication, fetchApplications, fetchSqlQueries } from "./application-group.ts";
export { type ApplicationStatus, fetchApplicationStatus, type InputProgress } from "./application-status.ts";
export { deletedOffset, findDoubleCounting, type MovedOffset } from "./kept-stores.ts";
export type { ReadableKey } from "./readable-key.ts";
export { rebuild } from "./rebuild.ts";
export { type RereadTimeOf, rereadTimesOf } from "./rebuild-offsets.ts";
export type { RebuildPlan } from "./rebuild-plan.ts";
export { lookUpStore, type StoreRow } from "./store-lookup.ts";
export { mayHaveWindow, WindowedKeyReader } from "./windowed-keys.ts";
