/** For suites that compare SQL with other programs: statements without a broker. */
export { valueJson } from "../values/json-text.ts";
export { valueText } from "../values/value-text.ts";
export { fuzzedStatement } from "./damaged-statements.ts";
export { queryFinalRows } from "./finished-rows.ts";
export { openTestService, runStatements } from "./open-test-service.ts";
export { PlanningEngine } from "./planning-engine.ts";
export { type RecordedQuery, randomRecordedQuery, runRecordedQuery, statementsOf } from "./recorded-queries.ts";
export type { TestService } from "./test-service.ts";
