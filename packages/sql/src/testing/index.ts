/**
 * For suites that compare SQL with other programs: statements without a broker.
 *
 * The tests of this folder have these references:
 *
 * - Kafka Streams, for windows, grace, late rows and joins: see `recorded-queries.ts`, and
 *   `testdata/kafka-streams.jsonl` for its results. `npm run interop -- sql-streams` compares new queries, and records
 *   them with `SAMSA_RECORD=1`.
 * - PostgreSQL, for everything else: `npm run interop -- sql-postgres`. `views/` runs random views with crashes, which
 *   the suite `views-postgres` compares.
 * - Samsa's own results, for rows that other programs serialize differently: `random-row-serializer.ts`.
 * - The extremes of `@samsa/values/testing`, for all formats: `extreme-values.slow.test.ts`.
 *
 * Losses that must be reported have none (`reported-losses.test.ts`), nor have malformed statements and requests
 * (`fuzzed-statements.ts`, and 100,000 of them in the suite `sql-damages`).
 */

export { valueToJson } from "../common/values/json-text.ts";
export { formatSqlValue } from "../common/values/value-text.ts";
export { filling } from "../engine/views/table/column-fill.ts";
export { runLimits } from "../serving/live-server/read-set.ts";
export { RunMeter } from "../serving/live-server/run-meter.ts";
export { temporaryViewLimits } from "../serving/live-server/temporary-views/view-limits.ts";
export { bulkLoad } from "../storage/stores/lsm/entry-sorter.ts";
export { LsmStore } from "../storage/stores/lsm/lsm-store.ts";
export { PagedStore } from "../storage/stores/paged-store.ts";
export { evaluateStandard, sampleColumns } from "./evaluate-standard.ts";
export { queryFinalRows } from "./final-rows.ts";
export { randomFuzzedStatement } from "./fuzzed-statements.ts";
export { openImportService } from "./open-import-service.ts";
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
export { postColumns, postIndexes, RandomSearches } from "./views/random-searches.ts";
export { SimulatedView } from "./views/simulated-view.ts";
export { planOfView } from "./views/view-plans.ts";
export { openZoneSample, zoneSample } from "./zone-sample.ts";
