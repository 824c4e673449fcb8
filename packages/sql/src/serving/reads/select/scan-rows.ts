/**
 * Opens the sources of a SELECT, and gives its scans their rows. Before the query runs, it waits for the acknowledged
 * commits (`../commits/`), and pins one step of each view at a common epoch (`../views/`).
 *
 * Invariant: a query starts again only before its first row, so a result never mixes two epochs.
 */

import { printIdentifier, printTextLiteral } from "../../../common/parser/names.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { formatSqlValue } from "../../../common/values/value-text.ts";
import { allScans, hasClock, type ScanNode } from "../../../engine/dataflow/nodes.ts";
import type { KnownValues } from "../../../engine/records/error-scopes.ts";
import { ViewTaskMoved } from "../../../engine/views/task/result-snapshot.ts";
import type { ReadNode } from "../../../language/planning/plan-nodes.ts";
import { relationOfSource } from "../../../language/planning/read-source.ts";
import { type DataSource, isLogOfRows } from "../../../language/sources/source.ts";
import { awaitCommits } from "../commits/await-commits.ts";
import { recordPositionColumns } from "../pull/forward-query.ts";
import { combineLookupKeys, type NeededKeys, tableScanRefusal } from "../pull/key-lookup.ts";
import { readSourceRows } from "../pull/source-rows.ts";
import { withEventLoopYields } from "../pull/time-slices.ts";
import { type EpochReadOptions, type OwnStore, pinCommonEpoch } from "../views/common-epoch.ts";
import { awaitStoredColumns, needsExtendedRead, TableColumns } from "../views/table-columns.ts";
import { type NeedsOfViews, type ViewNeeds, ViewRead } from "../views/view-read.ts";
import { findNeededFailure, mayNeedRow } from "./needed-failures.ts";
import type { PlannedStandardSelect } from "./plan-select.ts";
import { mayHaveRows, type ScanReader } from "./pull.ts";
import { withCurrentVersions } from "./replaced-views.ts";

/** A query starts again if the task of a view moves before its first row. The last try asks no other server. */
const triesMax = 3;

/**
 * Runs the query with a reader that has all its consistent views at one epoch. `wrapReader` sees all reads,
 * including those that decide whether the query needs a failed row.
 */
export async function* withScanReader<Item, Options extends EpochReadOptions>(
  given: PlannedStandardSelect,
  asked: Options,
  run: (plan: PlannedStandardSelect, read: ScanReader, options: Options) => AsyncIterable<Item>,
  wrapReader: (read: ScanReader) => ScanReader = (read) => read,
): AsyncGenerator<Item, void, undefined> {
  for (let tries = 1, hasBegun = false; ; tries++) {
    const plan = withCurrentVersions(given, asked.epochs);
    const all = needsOfViews(plan);
    const isExtended = asked.snapshot === undefined && needsExtendedRead(all, asked);
    const options: Options = isExtended ? { ...asked, ...asked.extendedReads?.() } : asked;
    const { ownTables } = options;
    const current = ownTables?.among(plan.sources) ?? [];
    const atEpoch = current.length === 0 ? all : all.filter(([source]) => !current.includes(source));
    const rebuilding = awaitStoredColumns(atEpoch, options);
    if (rebuilding !== undefined) await rebuilding;
    const reading = tries < triesMax ? options : { ...options, forwardQuery: undefined };
    const views = openViews(atEpoch, reading);
    const own = new Map<DataSource, OwnStore | undefined>();
    try {
      const committing = awaitCommits(views, options);
      if (committing !== undefined) await committing;
      const pinning = views.size > 0 ? pinCommonEpoch([...views.values()], options) : undefined;
      if (pinning !== undefined) await pinning;
      const ownReads = current.length === 0 ? [] : all.filter(([source]) => current.includes(source));
      const ownEnds = ownReads.length === 0 ? undefined : await ownTables?.fetchEnds(ownReads, options);
      for (const [source, { keys }] of ownReads)
        own.set(source, await ownTables?.open(source, keys, { ...reading, ownEnds }));
      const read = wrapReader(createScanReader(plan, views, own, ownEnds ? { ...options, ownEnds } : options));
      const checking = options.checkResult?.({
        reads: [...views.values()],
        findNeeded(failures) {
          // The rows that are rebuilt from a view's topic can be read only once.
          const canProbe = [...views.values()].every(({ store }) => store !== undefined);
          const context = { ...options, clock: options.kafka.cluster.world.clock };
          return findNeededFailure(plan, failures, async (probe) => !canProbe || mayHaveRows(probe, read, context));
        },
      });
      if (checking !== undefined) await checking;
      for await (const item of run(plan, read, options)) {
        hasBegun = true;
        yield item;
      }
      return;
    } catch (error) {
      if (options.signal.aborted) return;
      if (hasBegun || tries === triesMax || !(error instanceof ViewTaskMoved)) throw error;
    } finally {
      for (const read of views.values()) read.close();
      for (const store of own.values()) store?.close();
    }
  }
}

/** Returns a promise if the query reads a column that only a copy in its first load has. */
export function awaitColumnsOf(plan: PlannedStandardSelect, options: EpochReadOptions): Promise<void> | undefined {
  return awaitStoredColumns(needsOfViews(plan), options);
}

function openViews(all: NeedsOfViews, options: EpochReadOptions): Map<DataSource, ViewRead> {
  const views = new Map<DataSource, ViewRead>();
  for (const [source, needs] of all) {
    const view = options.epochs.viewOf(source);
    if (view !== undefined) views.set(source, new ViewRead(view, needs, options));
  }
  return views;
}

const knownNeeds = new WeakMap<PlannedStandardSelect, NeedsOfViews>();

function needsOfViews(plan: PlannedStandardSelect): NeedsOfViews {
  const known = knownNeeds.get(plan);
  if (known !== undefined) return known;
  // A temporary view keeps its rows, and can need one of them when time has passed.
  const testOf = (source: DataSource) => (values: KnownValues) =>
    hasClock(plan.root) || mayNeedRow(plan, source, values);
  const needs = [...scansOf(plan)].flatMap(([source, scans]) =>
    source.view || source.stored ? [[source, needsOf(source, scans, testOf(source))] as const] : [],
  );
  knownNeeds.set(plan, needs);
  return needs;
}

function createScanReader(
  plan: PlannedStandardSelect,
  views: ReadonlyMap<DataSource, ViewRead>,
  own: ReadonlyMap<DataSource, OwnStore | undefined>,
  options: EpochReadOptions,
): ScanReader {
  const rowsOf = (scans: Parameters<ScanReader>[0]): ReturnType<ScanReader> => {
    const [{ source }] = scans;
    const node: ReadNode = {
      type: "read",
      source: isLogOfRows(source) ? { ...source, kind: "STREAM" } : source,
      needed: scans.flatMap(({ columns }) => columns),
      mayNeedRow: options.log.failsAtErrors ? (values) => mayNeedRow(plan, source, values) : undefined,
    };
    const rows =
      views.get(source)?.rows() ??
      options.snapshot?.rowsOf(node, needsOf(source, scans).keys, options) ??
      options.readOwnRows?.(source, needsOf(source, scans).keys, options) ??
      readSourceRows(node, needsOf(source, scans), options);
    return withEventLoopYields(rows, options.kafka.cluster.world.clock);
  };
  rowsOf.storeOf = (source: DataSource) => views.get(source)?.store ?? own.get(source);
  return rowsOf;
}

function scansOf({ root }: PlannedStandardSelect): Map<DataSource, ScanNode[]> {
  return Map.groupBy(allScans(root), ({ source }) => source);
}

function needsOf(source: DataSource, scans: readonly ScanNode[], test?: (values: KnownValues) => boolean): ViewNeeds {
  const { columns } = relationOfSource(source, source.name);
  const names = new Set(scans.flatMap((scan) => scan.columns.map((index) => columns[index]?.name ?? "")));
  return {
    table: source.stored && new TableColumns(source, names, test),
    get keys() {
      return scans.length === 1 ? lookupKeysOf(scans[0] as ScanNode) : undefined;
    },
    needsPosition: [...names].some((name) => recordPositionColumns.has(name)),
  };
}

/** Throws StatementError if the query reads all rows of a table. */
export function requireKeyLookups(plan: PlannedStandardSelect): void {
  for (const [source, [scan, second]] of scansOf(plan))
    if (source.kind === "TABLE" && (second !== undefined || lookupKeysOf(scan as ScanNode) === undefined))
      throw new StatementError(plan, tableScanRefusal(source.name));
}

function lookupKeysOf({ source, restrictionOf }: ScanNode): NeededKeys {
  const keys = [...relationOfSource(source, source.name).columns.entries()].filter(([, { isKey }]) => isKey);
  return combineLookupKeys(
    keys.map(([index, { name, type }]) =>
      restrictionOf(index)?.map((value) => {
        const text = formatSqlValue(value, type);
        const isBare = ["INT", "BIGINT", "DECIMAL", "BOOLEAN"].includes(type.kind);
        return {
          values: [value],
          condition: `${printIdentifier({ name })} = ${isBare ? text : printTextLiteral(text)}`,
        };
      }),
    ),
  );
}
