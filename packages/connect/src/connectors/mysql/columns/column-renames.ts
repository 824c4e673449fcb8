/** Applies the rules of `renamed-columns.ts` to the layouts of MySQL's tables. */
import type { SourceBatch } from "../../../connector/index.ts";
import type { OffsetReader } from "../../../connector/rows/comparable.ts";
import { SnapshottedTables } from "../../debezium/known-tables.ts";
import { type FormerNames, findFormerNames, RenamedColumns } from "../../debezium/renamed-columns.ts";
import type { MysqlColumn, TableMappingSettings } from "../records/table-mapping.ts";
import { isSameName, type NumberedColumn, type TableLayout } from "./table-layout.ts";

/** The oldest dropped columns of a table are forgotten. */
const droppedColumnsMax = 1000;

/** The type is the last one in the catalog, where the column had `typedName`. */
type ColumnMark = readonly [position: number, name: string, typedName: string, type: string | null];

interface SurveyedTable {
  readonly id: number;
  /** Also those that were dropped. */
  readonly columns: readonly ColumnMark[];
  readonly key: readonly number[];
  readonly omitted: readonly number[];
  readonly formerNames: readonly FormerNames[];
}

/** What a snapshot must write again: whole rows, or only the values of these columns. With none, SQL need not wait. */
export type OutdatedByRename = "rows" | readonly string[] | undefined;

export interface ColumnRenamesOptions extends Pick<TableMappingSettings, "isIncluded" | "keyColumnsOf"> {
  readonly prefix: string;
  readonly offsetOf: OffsetReader;
  /** Without it, no rename is followed. */
  readonly writesFormerNames: boolean;
}

export class ColumnRenames {
  readonly #options: ColumnRenamesOptions;
  readonly #stored: SnapshottedTables<SurveyedTable>;
  readonly #tables: Map<string, SurveyedTable>;
  readonly #renamed: RenamedColumns;
  #isStored = true;

  constructor(options: ColumnRenamesOptions) {
    this.#options = options;
    this.#stored = new SnapshottedTables(options, options.prefix, "column renames");
    this.#tables = new Map(this.#stored.tables);
    this.#renamed = new RenamedColumns(options.writesFormerNames);
  }

  get hasFormerNames(): boolean {
    return [...this.#tables.values()].some(({ formerNames }) => formerNames.length > 0);
  }

  /** No row is read under a name that its statement has not announced, so a mapping never causes a snapshot. */
  readonly formerNamesOf = (table: string, column: string): readonly string[] => {
    const names = this.allNamesOf(table, column);
    return names.slice(0, names.indexOf(column));
  };

  allNamesOf(table: string, column: string): readonly string[] {
    return this.#renamed.allNamesOf(table, column);
  }

  /** For those who only describe the table. */
  load(table: string, layout: TableLayout): void {
    const renamed = this.#describe(table, layout);
    this.#renamed.set(renamed, findFormerNames(this.#tables.get(table), renamed));
  }

  /** Call it after each change of the layout. `catalog`: the same columns with their types, if the catalog has them now. */
  survey(table: string, layout: TableLayout, catalog?: readonly MysqlColumn[]): OutdatedByRename {
    const known = this.#tables.get(table);
    const earlier = known?.id === layout.id ? known : undefined;
    const surveyed = this.#renamed.survey(this.#describe(table, layout), earlier);
    const marks = new Map(earlier?.columns.map((mark) => [mark[0], mark]));
    const followed = new Set(surveyed.formerNames.map(([position]) => position));
    const columns = [...(surveyed.cause?.columns ?? [])];
    let lacksRows = known !== undefined && earlier === undefined && mayHideRename(known, layout);
    const current = layout.columns.map((column, at): ColumnMark => {
      const { name, position } = column;
      const [, earlierName = name, typedName = name, earlierType = null] = marks.get(position) ?? [];
      const isCopied = this.#isWritten(table, column) || !earlier?.omitted.includes(position);
      lacksRows ||= earlierName !== name && isCopied && !followed.has(position);
      const type = catalog?.[at]?.type.text;
      if (type === undefined) return [position, name, typedName, earlierType];
      // Other code compares types by the name of their column, so it would miss another type under a new name.
      if (typedName !== name && type !== earlierType && followed.has(position)) columns.push(name);
      return [position, name, name, type];
    });
    const isDropped = ([position, name]: ColumnMark): boolean =>
      !layout.columns.some((each) => each.position === position || isSameName(each.name, name));
    const outdated = lacksRows ? "rows" : surveyed.cause || columns.length > 0 ? columns : undefined;
    const next: SurveyedTable = {
      id: layout.id,
      columns: [...current, ...(earlier?.columns ?? []).filter(isDropped).slice(0, droppedColumnsMax)],
      key: layout.columns.flatMap(({ position, isKey }) => (isKey ? position : [])),
      omitted: layout.columns.flatMap((column) => (this.#isWritten(table, column) ? [] : column.position)),
      formerNames: surveyed.formerNames,
    };
    this.#isStored &&= JSON.stringify(next) === JSON.stringify(known);
    this.#tables.set(table, next);
    // A view can read a column under a former name.
    return Array.isArray(outdated) ? outdated.flatMap((name) => this.allNamesOf(table, name)) : outdated;
  }

  /** Call it when the table is dropped or replaced. */
  forget(table: string): void {
    if (this.#tables.delete(table)) this.#isStored = false;
  }

  /** Yield the result after that of the layouts. */
  store(hasLayout: (table: string) => boolean): SourceBatch[] {
    for (const table of this.#tables.keys()) if (!hasLayout(table)) this.forget(table);
    if (this.#isStored) return [];
    this.#isStored = true;
    return this.#stored.store(new Map(this.#tables));
  }

  #describe(table: string, { id, columns }: TableLayout) {
    const { isIncluded, keyColumnsOf } = this.#options;
    const isValue = ({ name, isKey }: NumberedColumn): boolean =>
      !isKey && keyColumnsOf(table) === undefined && isIncluded(table, name);
    return { name: table, id, columns, isValue };
  }

  #isWritten(table: string, { name, isKey }: NumberedColumn): boolean {
    const { isIncluded, keyColumnsOf } = this.#options;
    return (keyColumnsOf(table)?.includes(name) ?? isKey === true) || isIncluded(table, name);
  }
}

/** Takes a table whose columns have changed without a statement. Its former names end, and a new name can be a rename. */
function mayHideRename({ columns, formerNames }: SurveyedTable, layout: TableLayout): boolean {
  return (
    formerNames.length > 0 ||
    looksRenamed(
      columns.map(([, name]) => name),
      layout.columns,
    )
  );
}

/** Whether one name has gone, and another one has come. */
export function looksRenamed(before: readonly string[], after: readonly { readonly name: string }[]): boolean {
  const now = after.map(({ name }) => name);
  return before.some((name) => !now.includes(name)) && now.some((name) => !before.includes(name));
}
