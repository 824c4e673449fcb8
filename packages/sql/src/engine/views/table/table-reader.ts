/**
 * Passes the changes of stored tables to a view that shares their task. A *passage* takes the view from one step of
 * each table (`from`) to a later step (`to`), and can span any number of transactions. Its goal is a *barrier*: the end
 * offsets of the view's tables in one epoch. Each table's history keeps the steps that the view has *pinned*.
 *
 * A *use* is one occurrence of a table in the query, so a self-join has two. The uses move one after the other, each in
 * *chunks* of changes in the order of its keys. Lookups see the uses at these steps, so no pair counts twice:
 *
 *     earlier uses: `to`     the current use: `to` before the cursor, `from` after it     later uses: `from`
 *
 * The first passage is the load. All uses are at `to` then, and only the leftmost table of each tree of joins is
 * scanned for results. Another table is only scanned to count its errors, because lookups can miss or repeat a row.
 * A changed row is emitted as a retraction (weight -1) and an insertion (weight 1).
 */

import assert from "node:assert";
import { areSameEnds } from "@samsa/client/internals";
import { defaultSpelling } from "../../../common/parser/names.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { newRow } from "../../../common/values/new-row.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { relationOfSource } from "../../../language/planning/read-source.ts";
import type { DataSource, StoredTable } from "../../../language/sources/source.ts";
import type { DecodeValue } from "../../../storage/stores/lsm/entry.ts";
import { isIdentical } from "../../../storage/stores/row-map.ts";
import { afterAllKeys, orderedKeyOfColumns } from "../../../storage/stores/sort-keys.ts";
import type { Circuit } from "../../dataflow/circuit.ts";
import type { LookupNode, TableLookup, TableUse } from "../../dataflow/lookup-nodes.ts";
import {
  canFailAboveLeftmost,
  columnNamesOf,
  subtreeOf,
  tableLookupsOf,
  tableUsesOf,
} from "../../dataflow/lookup-plan.ts";
import type { LookupInputNode } from "../../dataflow/nodes.ts";
import {
  LookupJoins,
  type Moment,
  mapBatch,
  type Rows,
  type TableFinder,
  type TimedChange,
} from "../../dataflow/operators/lookup-joins.ts";
import type { Emit, Work } from "../../dataflow/operators/operator.ts";
import type { KnownValues } from "../../records/error-scopes.ts";
import type { RowFailures } from "../../records/row-failures.ts";
import type { BadValues, Barrier } from "../task/barriers.ts";
import { indexPrefix, rowsPrefix } from "../task/result-indexes.ts";
import type { StoredPositions } from "../task/stored-positions.ts";
import { badValueError } from "./bad-value-error.ts";
import { badColumnsReadBy, findMigratedColumn, WiderValueError } from "./migrated-columns.ts";
import { badPositionsOf, countAddedColumns, layoutOf, valueAt } from "./row-layout.ts";
import type { KeyPath, TableHistory, TableStep } from "./table-history.ts";
import { decoderOfColumns, type TableEntry } from "./table-rows.ts";

/** What a view gets from the task that it shares. */
export interface SharedTables {
  /** Returns undefined unless that copy is open. */
  readonly historyOf: (id: string) => TableHistory | undefined;
  /** The action is dropped if the view fails while it prepares this commit. */
  readonly whenPrepared: (action: () => void) => void;
}

export interface SharingView extends SharedTables {
  /** The id of the view's query. */
  readonly id: string;
  /** The table as the catalogue has it now. */
  readonly currentOf: (table: DataSource) => DataSource | undefined;
}

interface Use {
  readonly node: TableUse;
  readonly root: LookupNode;
  readonly emit: Emit;
  readonly number: number;
  /** Its position in `#tables`. */
  readonly table: number;
  /** The keys that a load scans; undefined unless it is the leftmost use. */
  readonly loadPrefix: string | undefined;
  /** Returns undefined if a column has a bad value. */
  readonly rowOf: (entry: Row) => Row | undefined;
  /** For an entry without a row: the position of a bad value, and the values that are not bad. */
  readonly badRowOf: (entry: Row) => { readonly position: number; readonly values: KnownValues };
  /** Decodes only the columns that this use reads, so the entry may only be passed to `rowOf`. */
  readonly decode: DecodeValue;
  /** A step must have this many of the columns that the copy has got in place. */
  readonly addedColumns: number;
}

/**
 * The stored position of a passage. The current chunk has the keys from `cursor` to `chunkEnd`. `emitted` counts its
 * results so far, which a restart skips.
 */
interface Passage {
  from: readonly number[] | null;
  to: readonly (readonly [step: number, ends: readonly number[]])[];
  timeMs: number;
  use: number;
  cursor: string;
  chunkEnd: string | null;
  emitted: number;
  readRows: number;
}

/** The changes that pass the joins together, and the rows of one key that are read at once. Tests shorten them. */
export const tableReading = { chunkRows: 4096, lookupRows: 256 };
const partsPerChunkMax = 16;
/** About the work of a chunk in two joins, for each row. */
const workPerChunkRow = 10;
const passageKey = "tables";

export class TableReader {
  readonly #circuit: Circuit;
  readonly #shared: SharingView;
  readonly #positions: StoredPositions;
  readonly #failures: RowFailures;
  readonly #joins: LookupJoins;
  readonly #tables: StoredTable[] = [];
  readonly #uses = new Map<TableUse, Use>();
  readonly #lookups: TableLookup[] = [];
  /** A load makes these lookups in the order of their keys, and each lookup once. So caching them would not pay. */
  readonly #orderedLookups = new Set<TableLookup>();
  #passage: Passage | undefined;
  #histories: readonly TableHistory[] = [];
  #running: Work | undefined;

  constructor(circuit: Circuit, shared: SharingView, positions: StoredPositions, failures: RowFailures) {
    this.#circuit = circuit;
    this.#shared = shared;
    this.#positions = positions;
    this.#failures = failures;
    this.#joins = new LookupJoins({ open: this.#open, report: circuit.report });
    for (const [node, emit] of circuit.inlets) if (node.type === "lookup") this.#addTree(node, emit);
    // A stored row can have a note before the passage, so the passage is its last value.
    const stored = positions.get(passageKey)?.at(-1);
    this.#passage = stored === undefined ? undefined : JSON.parse(stored as string);
  }

  /** The timestamp of the newest record of the view's tables; -1 if there is none. */
  get timeMs(): number {
    return this.#passage?.timeMs ?? -1;
  }

  /** Counts the rows that were read, looked up and joined. */
  get work(): number {
    return this.#joins.work;
  }

  get hasBegun(): boolean {
    return this.#passage !== undefined;
  }

  get isInPassage(): boolean {
    return this.#passage !== undefined && this.#passage.use < this.#uses.size;
  }

  get areTablesOpen(): boolean {
    return this.#tables.every(({ stored }) => this.#shared.historyOf(stored.id)?.hasSteps);
  }

  /** The number of rows that the load has read, and about how many it must read in all. */
  get loadedRows(): readonly [read: number, all: number] {
    const scanned = [...this.#uses.values()].filter(({ loadPrefix }) => loadPrefix !== undefined);
    const all = scanned.reduce((sum, { table }) => sum + (this.#histories[table]?.rows.size ?? 0), 0);
    return [this.#passage?.readRows ?? 0, all];
  }

  /** Whether the view has read its tables up to the barrier. */
  isAt({ sources }: Barrier): boolean {
    const fits = ({ topic }: StoredTable, at: number): boolean =>
      this.#passage !== undefined && areSameEnds(this.#passage.to[at]?.[1] ?? [], sources.get(topic));
    return !this.isInPassage && this.#tables.every(fits);
  }

  canReach(barrier: Barrier): boolean {
    return this.#stepsAt(barrier) !== undefined;
  }

  /**
   * Emits changes towards the barrier until `isOver`. A passage that has begun is finished first. A usual chunk should be
   * finished too, because its rows would otherwise outlive the young generation of the heap.
   */
  *read(barrier: Barrier | undefined, isOver: (isInUsualChunk: boolean) => boolean): Work {
    this.#histories = this.#tables.map(({ stored }) => this.#shared.historyOf(stored.id) as TableHistory);
    const { chunkRows } = tableReading;
    let [usualWorkMax, isInUsualChunk] = [0, false];
    do {
      if (this.#running === undefined && !this.isInPassage && !(barrier && this.#begin(barrier))) break;
      const passage = this.#passage as Passage;
      if (passage.chunkEnd === null) usualWorkMax = this.work + workPerChunkRow * chunkRows;
      this.#running ??= this.#pass(passage);
      if (this.#running.next().done) this.#running = undefined;
      isInUsualChunk = passage.chunkEnd !== null && this.work < usualWorkMax && passage.emitted <= chunkRows;
      yield;
    } while (!isOver(isInUsualChunk));
  }

  /** Must be called after each flush. */
  storePassage(timestamp: number): void {
    if (this.#passage === undefined) return;
    this.#positions.set(passageKey, [JSON.stringify(this.#passage)], timestamp);
  }

  /** Must be called after `read`. */
  pinSteps(): void {
    const passage = this.#passage;
    if (passage === undefined) return;
    const { isInPassage } = this;
    const from = isInPassage ? passage.from : null;
    this.#shared.whenPrepared(() => {
      for (const [at, [to]] of passage.to.entries())
        this.#histories[at]?.pin(this.#shared.id, [from?.[at] ?? to, to], !isInPassage);
    });
  }

  #addTree({ root, loadsByKey }: LookupInputNode, emit: Emit): void {
    const lookups = tableLookupsOf(root);
    this.#lookups.push(...lookups);
    const [leftmost] = tableUsesOf(root);
    const [own, other] = lookups.slice(lookups.findIndex(({ use }) => use === leftmost));
    if (other !== undefined && !(loadsByKey && own?.index)) this.#orderedLookups.add(other);
    for (const node of tableUsesOf(root)) {
      const source = node.scan.source as StoredTable;
      const known = this.#tables.findIndex(({ stored }) => stored.id === source.stored.id);
      const table = known < 0 ? this.#tables.push(source) - 1 : known;
      const loadPrefix = node === leftmost ? prefixOf(loadsByKey ? undefined : own) : undefined;
      this.#uses.set(node, { node, root, emit, number: this.#uses.size, table, loadPrefix, ...readerOf(node) });
    }
  }

  #stepsAt({ sources }: Barrier): TableStep[] | undefined {
    const steps: TableStep[] = [];
    for (const [at, table] of this.#tables.entries()) {
      const history = this.#shared.historyOf(table.stored.id);
      const [step = 0, ends] = this.#passage?.to[at] ?? [];
      const found = history?.stepAt(sources.get(table.topic));
      if (history && found && found.step >= step && this.#canRead(table, history, found)) steps.push(found);
      else if (ends && areSameEnds(ends, sources.get(table.topic)))
        steps.push({ step, ends, badValues: undefined, timeMs: -1 });
      else return undefined;
    }
    return steps;
  }

  #canRead(table: StoredTable, { rows }: TableHistory, { step, badValues, addedColumns = 0 }: TableStep): boolean {
    const isOwn = ({ scan }: TableUse): boolean => scan.source.stored?.id === table.stored.id;
    if ([...this.#uses.values()].some((use) => isOwn(use.node) && use.addedColumns > addedColumns)) return false;
    if (findMigratedColumn(this.#badColumnsOf(table, badValues), table, this.#shared.currentOf(table))) return false;
    if (this.#passage !== undefined) return true;
    const ready = rows.indexes.readyAt(step);
    return this.#lookups.every(({ use, index }) => index === undefined || !isOwn(use) || ready.includes(index.id));
  }

  #badColumnsOf(table: StoredTable, badValues: BadValues | undefined): BadValues {
    if (badValues === undefined) return [];
    const scans = Array.from(this.#uses.keys(), ({ scan }) => scan);
    return badColumnsReadBy(scans, table, badValues);
  }

  /** The view lacks the rows with a bad value in a column that it reads. */
  #countBadRows(table: StoredTable, { badValues }: TableStep): void {
    const bad = this.#badColumnsOf(table, badValues);
    const rows = bad.reduce((sum, [, count]) => sum + count, 0);
    const name = defaultSpelling(table.name);
    const reason = `A value does not fit the column ${name}.${defaultSpelling(bad[0]?.[0] ?? "")}. A SELECT of that column names its row.`;
    this.#failures.setRows({ doing: readingOf(table), cause: rows && conditionError("data_exception", reason) }, rows);
  }

  /** Returns false if there is nothing to read. */
  #begin(barrier: Barrier): boolean {
    const steps = this.#stepsAt(barrier);
    const from = this.#passage?.to.map(([step]) => step) ?? null;
    if (steps === undefined || steps.every(({ step }, at) => step === from?.[at])) return false;
    for (const [at, step] of steps.entries())
      if (step.step !== from?.[at]) this.#countBadRows(this.#tables[at] as StoredTable, step);
    const to = steps.map(({ step, ends }) => [step, ends] as const);
    const timeMs = Math.max(this.timeMs, ...steps.map((step) => step.timeMs));
    this.#passage = { from, to, timeMs, use: 0, cursor: "", chunkEnd: null, emitted: 0, readRows: 0 };
    return true;
  }

  *#pass(passage: Passage): Work {
    for (const use of [...this.#uses.values()].slice(passage.use)) {
      const { from, to } = passage;
      const isChanged = from?.[use.table] !== to[use.table]?.[0];
      const prefix = from === null ? this.#loadPrefixOf(use) : isChanged ? rowsPrefix : undefined;
      passage.cursor ||= prefix ?? "";
      assert(passage.cursor.startsWith(prefix ?? ""), "The view's load has begun in another order. REFRESH the view.");
      while (prefix !== undefined && passage.cursor < prefix + afterAllKeys) {
        const changes = this.#readChunk(use, passage, prefix + afterAllKeys);
        yield* this.#emitResults(use, passage, changes);
        Object.assign(passage, { cursor: passage.chunkEnd, chunkEnd: null, emitted: 0 });
        if (from !== null || use.loadPrefix !== undefined) passage.readRows += changes.length;
        if (passage.cursor < prefix + afterAllKeys) yield;
      }
      Object.assign(passage, { use: use.number + 1, cursor: "" });
    }
  }

  /** Returns undefined if the load need not scan the use. */
  #loadPrefixOf({ root, node, table, loadPrefix }: Use): string | undefined {
    const mayHaveErrors =
      this.#failures.has(readingOf(this.#tables[table] as StoredTable)) || canFailAboveLeftmost(subtreeOf(root, node));
    return loadPrefix ?? (mayHaveErrors ? rowsPrefix : undefined);
  }

  /** Reads the next chunk and fixes its end in the passage, so that a restart reads the same changes again. */
  #readChunk(use: Use, passage: Passage, end: string): TimedChange[] {
    const history = this.#histories[use.table] as TableHistory;
    const [from, [to]] = [passage.from?.[use.table], passage.to[use.table] as Passage["to"][number]];
    const { chunkRows } = tableReading;
    const changes: TimedChange[] = [];
    let [next, rows] = [passage.cursor, 0];
    // A chunk that a restart repeats has counted its bad rows already.
    const isNew = passage.chunkEnd === null;
    const add = (before: Row | undefined, after: Row | undefined): void => {
      rows++;
      const [old, row] = [before && use.rowOf(before), after && use.rowOf(after)];
      if (isNew && before !== undefined && old === undefined) this.#countBadRow(use, before, -1);
      if (isNew && after !== undefined && row === undefined) this.#countBadRow(use, after, 1);
      if (old !== undefined && row !== undefined && isIdentical(old, row)) return;
      if (old !== undefined) changes.push({ row: old, weight: -1, timestamp: -1 });
      if (row !== undefined) changes.push({ row, weight: 1, timestamp: (after as TableEntry)[0] });
    };
    const visit = (entry: Row): void => add(undefined, entry);
    const last = passage.chunkEnd ?? end;
    for (let parts = 0; next < last; parts++) {
      if (passage.chunkEnd === null && (rows >= chunkRows || parts >= partsPerChunkMax)) break;
      if (from === undefined) {
        const countMax = passage.chunkEnd === null ? chunkRows - rows : chunkRows;
        next = history.visit([next, last], to, { countMax, decode: use.decode, visit }) ?? last;
      } else {
        const part = history.changes(next, from, to, chunkRows);
        for (const [key, before, after] of part.items) if (key < last) add(before, after);
        next = part.next ?? end;
      }
    }
    this.#joins.work += next < end ? Math.max(rows, chunkRows) : rows;
    passage.chunkEnd ??= next;
    return changes;
  }

  #countBadRow({ node: { scan }, badRowOf }: Use, entry: Row, rows: 1 | -1): void {
    const { position, values } = badRowOf(entry);
    const cause = badValueError(scan.source, position, (entry as TableEntry)[3]);
    this.#failures.countSourceRow(scan.source, { doing: readingOf(scan.source), cause, values, rows });
  }

  *#emitResults({ root, node, emit, loadPrefix }: Use, passage: Passage, changes: readonly TimedChange[]): Work {
    if (passage.from === null && loadPrefix === undefined) {
      for (const _ of this.#joins.changesOf(subtreeOf(root, node), node, changes) ?? []);
      return;
    }
    const { origin } = this.#circuit;
    let [count, isFirst] = [0, true];
    for (const batch of this.#joins.changesOf(root, node, changes) ?? []) {
      if (!isFirst) yield;
      isFirst = false;
      for (const { row, weight, timestamp } of batch) {
        if (++count <= passage.emitted) continue;
        origin.timestamp = timestamp;
        emit(row, weight);
      }
      origin.timestamp = -1;
      passage.emitted = Math.max(passage.emitted, count);
    }
    assert(count === passage.emitted, "The view's joins have other results than before its restart. REFRESH the view.");
  }

  readonly #open = (lookup: TableLookup): TableFinder => {
    const use = this.#uses.get(lookup.use) as Use;
    const [prefix, { order, isUnique }] = [prefixOf(lookup), lookup];
    const path = { name: prefix + order.length, prefix, order, isUnique };
    const isOrdered = this.#orderedLookups.has(lookup);
    return (key, moment) =>
      moment === undefined ? this.#find(use, path, key, isOrdered) : this.#findAt(use, path, key, moment);
  };

  #find(use: Use, path: KeyPath, key: Row, isOrdered: boolean): Rows {
    const { number, table, rowOf, decode } = use;
    const passage = this.#passage as Passage;
    const to = (passage.to[table] as Passage["to"][number])[0];
    const step = number < passage.use ? to : (passage.from?.[table] ?? to);
    const history = this.#histories[table] as TableHistory;
    const isShared = !isOrdered || passage.from !== null;
    const entries = isShared ? history.lookUp(path, key, step, tableReading.lookupRows) : undefined;
    if (entries !== undefined) return [mapBatch(entries.slice(), key, rowOf)];
    const first = path.prefix + orderedKeyOfColumns(key, path.order);
    if (!path.isUnique) return this.#scan(use, [[first, first + afterAllKeys, step]]);
    const entry = history.get(first, step, decode);
    const row = entry && rowOf(entry);
    return [row === undefined ? [] : [row]];
  }

  #findAt(use: Use, path: KeyPath, key: Row, moment: Moment): Rows {
    const passage = this.#passage as Passage;
    const [to] = passage.to[use.table] as Passage["to"][number];
    const from = passage.from?.[use.table] ?? to;
    const first = path.prefix + orderedKeyOfColumns(key, path.order);
    const end = first + afterAllKeys;
    const cursor = moment === "before" ? passage.cursor : (passage.chunkEnd as string);
    const split = path.prefix === rowsPrefix ? cursor : first + cursor.slice(rowsPrefix.length);
    const ranges = [
      [first, split < end ? split : end, to],
      [split > first ? split : first, end, from],
    ] as const;
    // The range that comes first is the one in which a bulk INSERT or DELETE has left rows.
    return this.#scan(use, moment === "before" ? ranges : ranges.toReversed());
  }

  *#scan(
    { table, rowOf, decode }: Use,
    ranges: readonly (readonly [first: string, end: string, step: number])[],
  ): Generator<Row[]> {
    for (const [first, end, step] of ranges)
      for (let next: string | undefined = first; next !== undefined && next < end;) {
        const rows: Row[] = [];
        const visit = (entry: Row): void => {
          const row = rowOf(entry);
          if (row !== undefined) rows.push(row);
        };
        const countMax = tableReading.lookupRows;
        // The table can have been opened again since the last part.
        next = (this.#histories[table] as TableHistory).visit([next, end], step, { countMax, decode, visit });
        if (next !== undefined) this.#joins.work += countMax;
        yield rows;
      }
  }
}

const readingOf = ({ name }: DataSource): string => `reading ${defaultSpelling(name)}`;

const prefixOf = (lookup: TableLookup | undefined): string =>
  lookup?.index ? indexPrefix(lookup.index.id) : rowsPrefix;

function readerOf({ scan }: TableUse): Pick<Use, "rowOf" | "badRowOf" | "decode" | "addedColumns"> {
  const { missing, ...layout } = layoutOf(scan.source);
  const names = columnNamesOf(scan);
  const indexes = names.map((name) => scan.source.columns.findIndex((column) => column.name === name));
  const width = relationOfSource(scan.source, scan.source.name).columns.length;
  // The scales follow the columns of a scan.
  const positions = scan.columns.map((index, at) => {
    if (index >= width) return layout.scalePositions[index - width] as number;
    return layout.positions[indexes[at] as number] ?? (names[at] === "ROWOFFSET" ? layout.offsetAt : -1);
  });
  const ofColumns = positions.filter((position) => layout.positions.includes(position));
  const ofEntry = names.map((name) => ["ROWTIME", "ROWPARTITION"].indexOf(name));
  const integers = indexes.flatMap((index, at) => (scan.source.columns[index]?.type.kind === "INT" ? at : []));
  const rowOf: Use["rowOf"] = (entry) => {
    const values = (entry as TableEntry)[3];
    if (badPositionsOf(values)?.some((position) => ofColumns.includes(position))) return undefined;
    const row = newRow(positions.length);
    for (let at = 0; at < positions.length; at++) {
      const position = positions[at] as number;
      row[at] = position < 0 ? (entry[ofEntry[at] as number] ?? null) : valueAt(values, position, missing);
    }
    // A former copy takes the values of a column that has become bigint.
    for (const at of integers)
      if (Number(row[at]) !== (Number(row[at]) | 0))
        throw new WiderValueError(
          `The column ${defaultSpelling(scan.source.name)}.${defaultSpelling(names[at] as string)} is integer in the view, but bigint in the table, and a value does not fit. REFRESH the view.`,
        );
    return row;
  };
  const badRowOf: Use["badRowOf"] = (entry) => {
    const row = (entry as TableEntry)[3];
    const bad = badPositionsOf(row) ?? [];
    const good = positions.flatMap((position, at) =>
      ofColumns.includes(position) && !bad.includes(position)
        ? [[scan.columns[at] as number, valueAt(row, position, missing)] as const]
        : [],
    );
    return { position: bad.find((position) => ofColumns.includes(position)) as number, values: new Map(good) };
  };
  // The error of a bad value names the row's key.
  const keys = layout.positions.filter((_, at) => scan.source.columns[at]?.role === "key");
  return {
    rowOf,
    badRowOf,
    decode: decoderOfColumns([...positions, ...keys]),
    addedColumns: countAddedColumns(scan.source, ofColumns),
  };
}
