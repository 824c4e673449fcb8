/** For suites that compare SQL with other programs: statements without a broker. */

export { valueToJson } from "../common/values/json-text.ts";
export { formatSqlValue } from "../common/values/value-text.ts";
export { LsmStore } from "../storage/stores/lsm/lsm-store.ts";
export { evaluateStandard, sampleColumns } from "./evaluate-standard.ts";
export { queryFinalRows } from "./final-rows.ts";
export { randomFuzzedStatement } from "./fuzzed-statements.ts";
export { openTestService, runStatements } from "./open-test-service.ts";
export { PlanOnlyTestEngine } from "./planning-engine.ts";
export {
  type KafkaStreamsReferenceCase,
  randomReferenceCase,
  referenceCaseToSql,
  runReferenceCase,
} from "./recorded-queries.ts";
export type { TestService } from "./test-service.ts";
export { clockQueries, clockSteps, runClockView } from "./views/clock-cases.ts";
export {
  type LiveCase,
  liveCaseIndexes,
  liveCaseTables,
  randomLiveCase,
  resultsOfLiveCase,
  resultText,
} from "./views/live-cases.ts";
export { digestOfResults, randomViewCase, runViewCase, type ViewCase, viewCaseSources } from "./views/random-cases.ts";
export { toPostgres } from "./views/random-queries.ts";
export { randomRead } from "./views/random-reads.ts";
export { SimulatedView } from "./views/simulated-view.ts";
export { planOfView } from "./views/view-plans.ts";
export { openZoneSample, zoneSample } from "./zone-sample.ts";
