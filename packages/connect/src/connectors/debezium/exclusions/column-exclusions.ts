/**
 * Decides which columns a source writes. An excluded column stays excluded under a new name, and in a renamed table, for
 * as long as `column.exclude.list` matches the name that it had.
 *
 * Invariants for callers: a table's columns in the catalog are noted before it is mapped; all tables are noted before the
 * first `store`.
 */
import { createProblem, type RaiseProblem } from "@samsa/health/problems";
import type { SourceBatch } from "../../../connector/index.ts";
import type { OffsetReader } from "../../../connector/rows/comparable.ts";
import { excludedColumnsKind } from "../../../connector/rows/table-lists.ts";
import { SnapshottedTables } from "../known-tables.ts";
import { isNamedIn, tableNameMatcher } from "../table-names.ts";

export interface NotedColumn {
  readonly name: string;
  /** It survives a rename, for as long as the table keeps its id. */
  readonly position?: number;
  /** The full name of an excluded column that it may be, if the positions do not show that. */
  readonly origin?: string | undefined;
  /** The tables from which it is inherited, at any depth. */
  readonly inheritedFrom?: readonly string[] | null;
}

interface KnownColumn extends Pick<NotedColumn, "name" | "position"> {
  /** The full name for which the lists leave it out. */
  readonly as?: string;
}

interface KnownTable {
  readonly id?: number | undefined;
  readonly columns: readonly KnownColumn[];
  /** Changes that are not read yet can have these names. */
  readonly former: readonly KnownColumn[];
}

export interface ColumnChanges {
  /** Earlier records have these, and new ones do not. */
  readonly withdrawn: readonly string[];
  readonly admitted: readonly string[];
}

export interface ColumnExclusionsOptions {
  readonly config: Readonly<Record<"column.include.list" | "column.exclude.list", readonly string[]>>;
  readonly prefix: string;
  readonly offsetOf: OffsetReader;
  readonly raise?: RaiseProblem;
  /** Whether earlier records can have a column. It is asked if no run has stored the tables, as after an upgrade. */
  readonly wasWritten?: (table: string, column: string) => boolean;
}

const formerColumnsMax = 200;
const formerTablesMax = 1000;

export class ColumnExclusions {
  readonly #options: ColumnExclusionsOptions;
  readonly hasLists: boolean;
  readonly #isListed: (column: string) => boolean;
  readonly #isExcluded: (column: string) => boolean;
  /** It is empty without lists. */
  readonly #stored: SnapshottedTables<KnownTable>;
  readonly #tables: Map<string, KnownTable>;
  readonly #changes = new Map<string, ColumnChanges>();

  constructor(options: ColumnExclusionsOptions) {
    const { "column.include.list": included, "column.exclude.list": excluded } = options.config;
    const isAllowed = tableNameMatcher([], excluded);
    this.#options = options;
    this.hasLists = included.length + excluded.length > 0;
    this.#isListed = tableNameMatcher(included, excluded);
    this.#isExcluded = (column) => !isAllowed(column);
    this.#stored = new SnapshottedTables(options, options.prefix, excludedColumnsKind);
    this.#tables = new Map(this.#stored.tables);
  }

  /** A name that the catalog has never shown can be one that an excluded column had for a moment. */
  readonly isIncluded = (table: string, column: string): boolean => {
    const known = this.#tables.get(table);
    if (!this.hasLists) return true;
    if (!this.#isListed(`${table}.${column}`)) return false;
    const all = known ? [...known.columns, ...known.former] : [];
    const found = all.find(({ name }) => name === column);
    // Changes with a former name lack the column, even if the list now has only the column's new name.
    return found ? found.as === undefined : !all.some(({ as }) => as !== undefined && this.#isExcluded(as));
  };

  /** As they were last noted. */
  namesOf(table: string): Readonly<Record<"current" | "former", readonly string[]>> {
    const { columns = [], former = [] } = this.#tables.get(table) ?? {};
    return { current: columns.map(({ name }) => name), former: former.map(({ name }) => name) };
  }

  /** Returns the full name for which `column.exclude.list` keeps the column out. */
  originOf(table: string, column: string): string | undefined {
    const as = this.#tables.get(table)?.columns.find(({ name }) => name === column)?.as;
    return [as ?? [], `${table}.${column}`].flat().find(this.#isExcluded);
  }

  /** The results of `originOf`, by the names of the table's excluded columns. */
  secretsOf(table: string): ReadonlyMap<string, string> {
    const columns = this.#tables.get(table)?.columns ?? [];
    return new Map(columns.flatMap(({ name, as }) => (as !== undefined && this.#isExcluded(as) ? [[name, as]] : [])));
  }

  /** Whether the lists leave out the column with this full name, or name it as one that may be copied. */
  isDecided(column: string): boolean {
    return !this.#isListed(column) || isNamedIn(this.#options.config["column.include.list"], column);
  }

  /** `id`: the table's. The lists may have been written for later names than `past` ones, so none of these is admitted. */
  note(table: string, given: readonly NotedColumn[], id?: number, time: "current" | "past" = "current"): void {
    const own = this.#tables.get(table);
    if (!this.hasLists && own === undefined) return;
    const earlier = this.#findEarlier(table, given, id);
    const columns = given.map((column): KnownColumn => {
      const { name, position, inheritedFrom, origin = earlier && findOrigin(earlier, column, id) } = column;
      const as =
        this.#inheritedExclusionOf(table, name, inheritedFrom ?? []) ??
        (time === "past" && this.#isListed(`${table}.${name}`) ? origin : undefined) ??
        this.#exclusionOf(table, name, origin);
      return { name, ...(position !== undefined && { position }), ...(as !== undefined && { as }) };
    });
    const former = [...(earlier?.columns ?? []), ...(earlier?.former ?? [])]
      .filter(({ name }) => given.every((each) => each.name !== name))
      .map(({ name, as }) => ({ name, ...(as !== undefined && { as }) }));
    this.#tables.set(table, { id, columns, former: former.slice(0, formerColumnsMax) });
    this.#noteChanges(table, columns, own);
  }

  /** Returns each change once. */
  takeChanges(table: string): ColumnChanges {
    const changes = this.#changes.get(table);
    this.#changes.delete(table);
    return changes ?? { withdrawn: [], admitted: [] };
  }

  /** Yield the result after the position that lists the snapshots for `takeChanges`. */
  store(read: Pick<ReadonlySet<string>, "has">): SourceBatch[] {
    const gone = [...this.#tables.keys()].filter((table) => !read.has(table));
    for (const table of gone.slice(0, -formerTablesMax)) this.#tables.delete(table);
    if (!this.hasLists) this.#tables.clear();
    return this.#stored.store(new Map(this.#tables));
  }

  /** A new table that begins with the columns of another one can be that table, or a copy for a migration. */
  #findEarlier(table: string, columns: readonly NotedColumn[], id: number | undefined): KnownTable | undefined {
    const own = this.#tables.get(table);
    if (own !== undefined && own.id === id) return own;
    const renamed = id === undefined ? undefined : [...this.#tables.values()].findLast((each) => each.id === id);
    const isOriginal = (other: KnownTable): boolean =>
      other.columns.some(({ as }) => as !== undefined && this.#isExcluded(as)) &&
      other.columns.every(({ name }, at) => name === columns[at]?.name);
    return renamed ?? own ?? [...(this.#stored.tables?.values() ?? [])].find(isOriginal);
  }

  /** The rows of a child are also those of its parents, so it lacks the columns that they exclude. */
  #inheritedExclusionOf(table: string, name: string, parents: readonly string[]): string | undefined {
    if (isNamedIn(this.#options.config["column.include.list"], `${table}.${name}`)) return undefined;
    const formerNameIn = (parent: string) => this.#tables.get(parent)?.columns.find((each) => each.name === name)?.as;
    return parents.flatMap((parent) => [`${parent}.${name}`, formerNameIn(parent) ?? []].flat()).find(this.#isExcluded);
  }

  /** `origin`: the name for which the column was left out before. */
  #exclusionOf(table: string, name: string, origin: string | undefined): string | undefined {
    const { config, raise } = this.#options;
    const column = `${table}.${name}`;
    if (!this.#isListed(column)) return column;
    if (origin === undefined || !this.#isExcluded(origin) || isNamedIn(config["column.include.list"], column))
      return undefined;
    const detail = `The column ${column} is left out, because it may be the excluded ${origin} under a new name. Write its name in column.exclude.list, or set column.include.list=.*,${column} to copy it.`;
    raise?.(createProblem("column-omitted", table, detail));
    return origin;
  }

  #noteChanges(table: string, columns: readonly KnownColumn[], earlier: KnownTable | undefined): void {
    const before = (name: string): KnownColumn | undefined => earlier?.columns.find((each) => each.name === name);
    const wasWritten = (name: string): boolean => {
      if (earlier !== undefined) return before(name) !== undefined && before(name)?.as === undefined;
      const stored = this.#stored.tables;
      return stored === undefined ? this.#options.wasWritten?.(table, name) === true : stored.size === 0;
    };
    const withdrawn = columns.flatMap(({ name, as }) => (as !== undefined && wasWritten(name) ? name : []));
    const admitted = columns.flatMap(({ name, as }) => (as === undefined && before(name)?.as ? name : []));
    if (withdrawn.length + admitted.length === 0) return;
    const due = this.takeChanges(table);
    this.#changes.set(table, { withdrawn: [...due.withdrawn, ...withdrawn], admitted: [...due.admitted, ...admitted] });
  }
}

/** Returns the name for which the column was left out. */
function findOrigin(earlier: KnownTable, { name, position }: NotedColumn, id: number | undefined): string | undefined {
  if (id !== undefined && id === earlier.id) return earlier.columns.find((each) => each.position === position)?.as;
  return [...earlier.columns, ...earlier.former].find((each) => each.name === name)?.as;
}
