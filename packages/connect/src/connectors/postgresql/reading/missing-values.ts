/**
 * Lets SQL read a new column with a constant default before the table's rows are written again.
 *
 * For example, `ALTER TABLE orders ADD paid boolean DEFAULT false` rewrites no row. PostgreSQL stores `false` as the
 * column's *missing value*, and gives it to the older rows when it reads them. The next survey copies that value from the
 * catalog. The header of newer records then has `"missingValues":{"paid":"false"}`, and SQL gives `false` to the records
 * that lack the field. So the snapshot that the other readers need can run in the background.
 *
 * A *survey* compares the catalog with the table's *fingerprint*, which is what the last survey has stored about it:
 *
 * - A new column gets a missing value if `findAddedColumns` accepts the column, and all readers can hold the value.
 * - A column keeps its value as long as the older records have a known name and the same type for it.
 * - The queries of a new column without a missing value wait for the snapshot.
 *
 * The value is stored in the fingerprint, because PostgreSQL forgets it at a rewrite such as VACUUM FULL.
 * `findMissingValues` decides at each survey, and the class `MissingValues` holds the result for those who build records.
 *
 * Invariant: a record has the name of a column with a missing value only for that column.
 */
import { memoize } from "../../../connector/memoize.ts";
import type { FormerColumnNames, FormerNames } from "../../debezium/renamed-columns.ts";
import { type CatalogColumn, formatTableName, type PostgresTableInfo } from "../catalog/table-catalog.ts";
import type { Queries } from "../connections/statements.ts";
import { hasNewFiles, keepsValuesOf, type MissingValue, type TableFingerprint } from "./table-fingerprints.ts";

/** Each record of a table has all its missing values. */
const valuesMax = 64;
const valueLengthMax = 200;

/**
 * Values that some readers cannot hold: special numbers and times, years beyond 9999, very large numbers, more than the
 * 40 decimal places of SQL's `numeric`, and arrays with bounds or several dimensions. In a record such a value fails
 * only the reads of its row.
 */
const unusualValue = /\b(?:NaN|infinity|BC|24:00)\b|\d{5}-\d\d-\d\d|(?<![.\d])\d{20}|\.\d{41}|^\[-?\d+:|^\{\{/i;

/** A table as the catalog has it now. */
export interface FilledTable {
  readonly table: PostgresTableInfo;
  readonly columns: readonly CatalogColumn[];
  readonly formerNames: readonly FormerNames[];
  /** Whether records have the column outside their key. */
  isValue(column: CatalogColumn): boolean;
  /** Whether ALTER TYPE has changed the text of the type's values. */
  isTypeAltered?(typeId: number): boolean;
  /** Whether records can have the name already, although the table's fingerprint lacks it. */
  isNameWritten?(name: string): boolean;
}

/** Returns the stored values that still apply, and those of the new columns. `earlier`: the table at the last survey. */
export async function findMissingValues(
  database: Queries,
  earlier: TableFingerprint | undefined,
  current: FilledTable,
): Promise<MissingValue[]> {
  const { table, columns, formerNames, isValue, isTypeAltered } = current;
  if (earlier?.id !== table.id || earlier.key.length === 0) return [];
  const values = (earlier.missingValues ?? []).filter(([position]) => {
    const column = columns.find((each) => each.position === position);
    if (column === undefined || !isValue(column) || isTypeAltered?.(column.typeId)) return false;
    const isNameKnown =
      earlier.columns.some(([at, name]) => at === position && name === column.name) ||
      formerNames.some(([at]) => at === position);
    return isNameKnown && keepsValuesOf(earlier, table, column);
  });
  for (const column of findAddedColumns(earlier, current)) {
    const text = values.length < valuesMax ? await readMissingValue(database, table, column) : undefined;
    if (text !== undefined && text.length <= valueLengthMax && !unusualValue.test(text))
      values.push([column.position, text]);
  }
  return values;
}

/** Returns the new columns with a default whose names no record can have had. There are none after a rewrite. */
function findAddedColumns(earlier: TableFingerprint, current: FilledTable): CatalogColumn[] {
  const { table, columns, isValue, isNameWritten } = current;
  const lastPosition = Math.max(...earlier.columns.map(([position]) => position));
  const added = columns.filter(({ position }) => position > lastPosition);
  // A gap is a dropped column that no survey has seen. Records can have had it under any name.
  const hasGap = added.some(({ position }, index) => position !== lastPosition + 1 + index);
  if (added.length === 0 || hasGap || hasNewFiles(earlier, table)) return [];
  const names = [
    ...earlier.columns.map(([, name]) => name),
    ...(earlier.formerNames ?? []).flatMap(([, former]) => former),
    ...columns.map(({ name }) => name),
  ];
  // SQL finds a field in any case.
  const isNameNew = (name: string): boolean =>
    names.filter((each) => each.toUpperCase() === name.toUpperCase()).length === 1 && !isNameWritten?.(name);
  return added.filter((column) => column.isFilled && !column.isGenerated && isValue(column) && isNameNew(column.name));
}

/** Undefined unless all partitions have the same value. */
async function readMissingValue(
  database: Queries,
  table: PostgresTableInfo,
  { name, typeId, typeModifier }: CatalogColumn,
): Promise<string | undefined> {
  const ids = (table.isPartitioned ? table.partitions : [table]).map(({ id }) => id);
  const found = await database.query<{ text: string }>(
    `SELECT array_to_string(attmissingval, '') AS text FROM pg_attribute
      WHERE attrelid = ANY(string_to_array($1, ',')::oid[]) AND attname = $2::text::name AND atthasmissing
        AND atttypid = $3::text::oid AND atttypmod = $4::text::int4`,
    [ids.join(), name, String(typeId), String(typeModifier)],
  );
  const text = found[0]?.text;
  return found.length === ids.length && found.every((each) => each.text === text) ? text : undefined;
}

/** The missing values of the tables' columns, for their records. */
export class MissingValues {
  readonly #names: FormerColumnNames;
  /** By table and current name. */
  readonly #tables = new Map<string, ReadonlyMap<string, string>>();
  /** By table, the names that have got into records since its values were set. */
  readonly #mapped = new Map<string, Set<string>>();

  constructor(names: FormerColumnNames) {
    this.#names = names;
  }

  /** Takes the result of a survey. */
  set({ table, columns }: Pick<FilledTable, "table" | "columns">, values: readonly MissingValue[]): void {
    const byName = values.flatMap(([at, text]) =>
      columns.filter(({ position }) => position === at).map(({ name }) => [name, text] as const),
    );
    this.#mapped.delete(formatTableName(table));
    if (byName.length > 0) this.#tables.set(formatTableName(table), new Map(byName));
    else this.#tables.delete(formatTableName(table));
  }

  /** Also notes that records get this name. A change that is older than the catalog can have a former name. */
  valueForRecords(table: string, column: string): string | undefined {
    memoize(this.#mapped, table, () => new Set<string>()).add(column);
    return this.#tables.get(table)?.get(this.#names.allNamesOf(table, column).at(-1) ?? column);
  }

  has(table: string, column: string): boolean {
    return this.#tables.get(table)?.has(column) === true;
  }

  /**
   * Whether records have got this column since the last survey. Their header was built before the missing value was
   * known, so the survey must not give the column one.
   */
  wasMapped(table: string, column: string): boolean {
    return this.#mapped.get(table)?.has(column) === true;
  }
}
