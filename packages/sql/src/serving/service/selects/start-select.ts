/**
 * Starts a SELECT of the HTTP API: `startSelect` in ksqlDB's dialect, and `startStandardSelect` in PostgreSQL's. A
 * *pull* query returns the current rows and ends. A *push* query (EMIT CHANGES) keeps sending changes. A *fresh* read
 * first waits until its sources have everything that was committed before it.
 *
 * A query fails when one of its sources is known to be wrong, which the option `checkResult` reports by throwing. A
 * pull query is checked before its first row, and a push query repeatedly.
 */

import type { SourceFault } from "@samsa/client/internals";
import { type Clock, sleep } from "@samsa/env";
import { formatPostgresqlType } from "../../../common/values/postgresql-types.ts";
import { varcharType } from "../../../common/values/sql-type.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { sourcesReadByNode } from "../../../engine/catalogue/new-query.ts";
import type { SelectStatement } from "../../../language/ksqldb/parser/select.ts";
import { planPullQuery, rowLimitOf } from "../../../language/ksqldb/plan/plan-pull.ts";
import { type PlannedQuery, planSelect } from "../../../language/ksqldb/plan/plan-select.ts";
import type { PlanContext } from "../../../language/planning/plan-context.ts";
import type { ReadNode } from "../../../language/planning/plan-nodes.ts";
import {
  autoOffsetResetSetting,
  isFreshRead,
  isTableScanEnabled,
  sessionDialectOf,
} from "../../../language/settings/settings.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { lookupKeysOf, requireKeyLookup } from "../../reads/pull/key-lookup.ts";
import { runPullQuery } from "../../reads/pull/pull-query.ts";
import { readSourceRows, selectsRecordPosition } from "../../reads/pull/source-rows.ts";
import { withEventLoopYields } from "../../reads/pull/time-slices.ts";
import { type PushQueryOptions, runPushQuery } from "../../reads/push-query.ts";
import type { ResultRow } from "../../reads/result-row.ts";
import { distinctNames } from "../../reads/select/distinct-names.ts";
import type { PlannedStandardSelect } from "../../reads/select/plan-select.ts";
import { runStandardPull } from "../../reads/select/pull.ts";
import { runStandardPush, type SharedChanges } from "../../reads/select/push.ts";
import { requireKeyLookups, withScanReader } from "../../reads/select/scan-rows.ts";
import { type EpochReadOptions, type ResultCheck, waitDeadlineOf } from "../../reads/views/common-epoch.ts";
import { awaitFresh } from "../../reads/views/fresh-reads.ts";
import { isRangeRequest, serveRanges } from "../../reads/views/remote-view.ts";
import type { QueryResult } from "../engine.ts";

export interface SelectOptions extends EpochReadOptions {
  readonly clock: Clock;
  /** Called when a fresh read has waited, because that can end a warning or bring one. */
  readonly onFresh?: (sources: readonly DataSource[], faults: readonly SourceFault[]) => void;
}

type Started = Pick<QueryResult, "columns" | "postgresqlTypes" | "isTable" | "limit" | "rows">;

/** The time between two checks of a push query. */
const checkIntervalMs = 1000;

export function startSelect(select: SelectStatement, context: PlanContext, options: SelectOptions): Started {
  const { properties, clock } = options;
  const limit = rowLimitOf(select);
  if (select.emit !== undefined) {
    const plan = planSelect(select, context, undefined);
    return { ...shapeOf(plan), limit, rows: pushResults((own) => runPushQuery(plan, { ...own, limit }), options) };
  }
  const plan = planPullQuery(select, context);
  if (!isTableScanEnabled(properties)) requireKeyLookup(select, context);
  const needs = { keys: lookupKeysOf(select, context), needsPosition: selectsRecordPosition(select) };
  const read = (node: ReadNode) => withEventLoopYields(readSourceRows(node, needs, options), clock);
  const rows = runPullQuery(plan, { ...options, read });
  return {
    ...shapeOf(plan),
    limit,
    rows: pullResults(rows, sourcesReadByNode(plan.node), options, options.checkResult),
  };
}

export function startStandardSelect(
  plan: PlannedStandardSelect,
  options: SelectOptions,
  shared?: (options: SelectOptions) => SharedChanges | undefined,
): Started {
  const { kind, fields, limit, isAppendOnly } = plan;
  if (isRangeRequest(options.properties))
    return {
      columns: [{ name: "list", type: varcharType, isKey: false }],
      isTable: false,
      rows: serveRanges(plan.sources, options),
    };
  if (kind === "pull" && !isTableScanEnabled(options.properties)) requireKeyLookups(plan);
  // Without a key, a deletion names its row by all columns.
  const areAllKeys = kind === "push" && !isAppendOnly && !fields.some(({ isKey }) => isKey);
  const names = distinctNames(fields.map(({ written }) => written));
  const columns = fields.map(({ type, isKey }, index) => ({
    name: names[index] as string,
    type,
    isKey: isKey || areAllKeys,
  }));
  const rows =
    kind === "pull"
      ? pullResults(withScanReader(plan, options, runStandardPull), plan.sources, options)
      : pushResults((own) => runStandardPush(plan, own, shared?.(own)), options);
  const isTyped = sessionDialectOf(options.properties).hasPostgresqlTypeNames;
  return {
    columns,
    ...(isTyped && { postgresqlTypes: columns.map(({ type }) => formatPostgresqlType(type)) }),
    isTable: !isAppendOnly,
    limit,
    rows,
  };
}

function shapeOf({ kind, columns }: PlannedQuery): Pick<Started, "columns" | "isTable"> {
  return {
    columns: columns.map(({ name, type, keyIndex }) => ({ name, type, isKey: keyIndex !== undefined })),
    isTable: kind === "TABLE",
  };
}

/** `check` is for a query that pins no steps. `withScanReader` checks the steps that it pins. */
async function* pullResults(
  rows: AsyncIterable<Row>,
  sources: readonly DataSource[],
  options: SelectOptions,
  check?: ResultCheck,
): AsyncGenerator<ResultRow> {
  if (isFreshRead(options.properties)) {
    const faults = await awaitFresh(sources, { ...options, deadline: waitDeadlineOf(options) });
    options.onFresh?.(sources, faults);
  }
  await check?.();
  for await (const columns of rows) yield { columns };
}

/** Runs a push query, and aborts it with the error of the first check that fails. */
async function* pushResults(
  run: (options: SelectOptions & Pick<PushQueryOptions, "from">) => AsyncIterable<ResultRow>,
  options: SelectOptions,
): AsyncGenerator<ResultRow> {
  const { checkResult, kafka } = options;
  const ending = new AbortController();
  const signal = AbortSignal.any([options.signal, ending.signal]);
  const watch = async (): Promise<void> => {
    while (!signal.aborted) {
      await checkResult?.();
      await sleep(kafka.cluster.world.clock, checkIntervalMs, { signal, background: true });
    }
  };
  await checkResult?.();
  watch().catch((error: unknown) => ending.abort(error));
  try {
    yield* run({ ...options, signal, from: autoOffsetResetSetting(options.properties) });
  } catch (error) {
    if (!ending.signal.aborted) throw error;
  } finally {
    if (!ending.signal.aborted) ending.abort(null);
  }
  if (ending.signal.reason !== null) throw ending.signal.reason;
}
