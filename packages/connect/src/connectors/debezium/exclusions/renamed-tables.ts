/** An excluded table stays excluded under a new name, for as long as the lists exclude the name that it had. */
import { createProblem, type Problem } from "@samsa/health/problems";
import type { SourceBatch } from "../../../connector/index.ts";
import type { OffsetReader } from "../../../connector/rows/comparable.ts";
import { excludedTableIdsKind } from "../../../connector/rows/table-lists.ts";
import { SnapshottedTables } from "../known-tables.ts";
import { isNamedIn, tableNameMatcher } from "../table-names.ts";

interface TableName {
  /** In MySQL, the database. */
  readonly schema: string;
  readonly table: string;
}

/** `id` survives a rename. In MySQL it is the list of columns. */
type IdentifiedTable = TableName & { readonly id: number | string };

/** `as`: the name that the lists exclude. It is null for a table that they allow. */
type Mark = readonly [id: number | string, as: TableName] | null;

interface TableLists {
  readonly "schema.exclude.list": readonly string[];
  readonly "table.include.list": readonly string[];
  readonly "table.exclude.list": readonly string[];
}

const nameOf = ({ schema, table }: TableName): string => `${schema}.${table}`;

export class RenamedTables {
  readonly hasLists: boolean;
  readonly #included: readonly string[];
  readonly #isAllowed: (table: TableName) => boolean;
  readonly #stored: SnapshottedTables<Mark>;
  /** It is empty while no table is excluded. */
  #marks: ReadonlyMap<string, Mark>;

  constructor(lists: TableLists, prefix: string, offsetOf: OffsetReader) {
    const { "schema.exclude.list": schemas, "table.exclude.list": tables } = lists;
    const [ofSchema, ofTable] = [tableNameMatcher([], schemas), tableNameMatcher([], tables)];
    this.hasLists = schemas.length + tables.length > 0;
    this.#included = lists["table.include.list"];
    this.#isAllowed = (table) => ofSchema(table.schema) && ofTable(nameOf(table));
    this.#stored = new SnapshottedTables({ offsetOf }, prefix, excludedTableIdsKind);
    this.#marks = this.#stored.tables ?? new Map();
  }

  /** Whether the table is excluded for this name or an earlier one. */
  isExcluded(table: TableName): boolean {
    const origin = this.#marks.get(nameOf(table))?.[1];
    return !this.#isAllowed(table) || (origin !== undefined && this.#isKept(nameOf(table), origin));
  }

  /** Whether `note` looks at its id. */
  needsId(table: TableName): boolean {
    const mark = this.#marks.get(nameOf(table));
    return !this.#isAllowed(table) || (this.#marks.size > 0 && mark !== null);
  }

  /** For a log that has the renames. Returns whether the new name is only excluded for the former one. */
  noteRename(source: TableName, target: TableName): boolean {
    if (!this.isExcluded(source) || !this.#isAllowed(target)) return false;
    const [id = "", origin = source] = this.#marks.get(nameOf(source)) ?? [];
    this.#marks = new Map(this.#marks).set(nameOf(target), [id, origin]);
    return this.isExcluded(target);
  }

  /** For a gap in such a log, before `note`. If no table has the id of an excluded one that is gone, any new table can be that one. */
  suspectNewTables(tables: readonly IdentifiedTable[], exists: (name: string) => boolean): void {
    const ids = new Set(tables.map(({ id }) => id));
    const [, gone] = [...this.#marks].find(([name, mark]) => mark && !exists(name) && !ids.has(mark[0])) ?? [];
    const added = tables.filter((table) => !this.#marks.has(nameOf(table)));
    if (gone) this.#marks = new Map([...this.#marks, ...added.map((table) => [nameOf(table), gone] as const)]);
  }

  /**
   * Takes all tables of the database. Returns a problem for each that is only excluded for an earlier name.
   * `reader`: if it is in the past and goes by names, then the names that are gone stay excluded.
   */
  note(tables: readonly IdentifiedTable[], reader: "current" | "past" = "current"): Problem[] {
    const ids = new Map(tables.map((table) => [nameOf(table), table.id]));
    const origins = new Map(
      [...this.#marks].flatMap(([name, mark]) => (mark && ids.get(name) !== mark[0] ? [mark] : [])),
    );
    const isStillNeeded = ([name, mark]: readonly [string, Mark]): boolean =>
      reader === "past" && mark !== null && name !== nameOf(mark[1]) && this.#isKept(name, mark[1]);
    const marks = new Map([...this.#marks].filter(isStillNeeded));
    const problems: Problem[] = [];
    for (const { id, schema, table } of tables) {
      const name = nameOf({ schema, table });
      // Migrations fill a table under an excluded name, and then let it replace one that is read.
      const origin = this.#marks.has(name) ? this.#marks.get(name)?.[1] : origins.get(id);
      if (!this.#isAllowed({ schema, table })) marks.set(name, [id, { schema, table }]);
      else if (origin === undefined || !this.#isKept(name, origin)) marks.set(name, null);
      else {
        marks.set(name, [id, origin]);
        const detail = `${name} is not read, because it may be the excluded ${nameOf(origin)} under a new name. Write its name in table.exclude.list, or set table.include.list=.*,${name} to read it.`;
        problems.push(createProblem("source-not-read", name, detail));
      }
    }
    this.#marks = [...marks.values()].some(Boolean) ? marks : new Map();
    return problems;
  }

  store(): SourceBatch[] {
    return this.#marks.size === 0 && this.#stored.tables === undefined ? [] : this.#stored.store(this.#marks);
  }

  #isKept(name: string, origin: TableName): boolean {
    return !this.#isAllowed(origin) && !isNamedIn(this.#included, name);
  }
}
