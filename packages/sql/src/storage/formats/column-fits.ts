/**
 * Checks whether a database's change event has each column that a view reads, with the type that the view expects. The
 * result for one column is its *fit*. Fits show migrations: after DROP COLUMN the fit is `missing`, and after a change
 * from integer to text it is `converted` for '12' but `unfit` for 'abc'.
 *
 * A *loss* is the message about a value that did not reach its column unchanged.
 */

import { isPlainObject, type RecordTypes, type Type, withSqlType } from "@samsa/values";
import type { Dialect } from "../../common/dialects.ts";
import { memoize } from "../../common/memoize.ts";
import { formatPostgresqlType } from "../../common/values/postgresql-types.ts";
import { isSameType, type SqlType } from "../../common/values/sql-type.ts";
import { createDocumentRowReader, type DecodedDocument, withHeaderTypes } from "./documents.ts";
import type { FormatColumn } from "./row-format.ts";
import { matchFieldsToColumns } from "./typed/aligned-types.ts";
import { sqlTypeOfValueType } from "./typed/sql-types.ts";
import { joinFieldPath } from "./typed/unread-fields.ts";

export interface ColumnFit {
  readonly name: string;
  readonly isKey: boolean;
  /** A field with another type is `converted`, or `unfit` if that has lost its value or some digits. */
  readonly state: "declared" | "converted" | "unfit" | "missing";
  /** Names both types. */
  readonly change?: string;
  /**
   * Set if the database's own type cannot hold the value here either, as with the numeric NaN. That is no migration.
   */
  readonly isUnsupported?: true;
  /** The database's type if the column is `converted`, or `none` for JSON without types. */
  readonly ownType?: SqlType | "none";
}

interface FitOptions {
  readonly keys: readonly FormatColumn[];
  readonly columns: readonly FormatColumn[];
  /** The row's type in the record header `samsa.types`. */
  readonly written: Type | undefined;
  /** The database's names of its types, without which an interval is a text. */
  readonly sqlTypes: RecordTypes["sqlTypes"];
  readonly dialect: Dialect;
  /** The losses of the row that was read last. */
  readonly losses: Set<string>;
  /** The loss of each column that could not be read, by its name. */
  readonly failures: ReadonlyMap<string, string>;
  /** True if an unfit value either stops the view or is replaced by a later record. */
  readonly removesLosses: boolean;
}

/** The returned function is called after a row was read. */
export function createFitCheck(options: FitOptions): (row: DecodedDocument) => readonly ColumnFit[] {
  const { keys, columns, written, sqlTypes, dialect, losses, failures, removesLosses } = options;
  const all = [...keys, ...columns];
  const ofType = (isJson: boolean) =>
    memoize((schema: Type | undefined) => {
      const type = withHeaderTypes(schema, written);
      if (type?.kind !== "struct") return undefined;
      const fields = matchFieldsToColumns(type.fields, all);
      const sqlTypeOf = (own: Type): SqlType => sqlTypeOfValueType(own, { dialect, isJson });
      return all.map(({ name, type: declared }, index): ColumnFit => {
        const [field, isKey] = [fields[index], index < keys.length];
        if (field === undefined) return { name, isKey, state: "missing" };
        const actual = sqlTypeOf(field.type);
        if (isSameType(actual, declared)) return { name, isKey, state: "declared" };
        const change = `is ${formatPostgresqlType(declared)} in the view, but ${formatPostgresqlType(actual)} in the database`;
        const ownType = sqlTypeOf(withSqlType(field.type, sqlTypes?.get(field.name)));
        return { name, isKey, state: "converted", change, ownType };
      });
    });
  const [ofJson, ofSchema] = [ofType(true), ofType(false)];
  const ofNames = createNameCheck(all, keys.length);
  const unsupportedTestOf = memoize((fit: ColumnFit) => createUnsupportedTest(fit, written));
  const withLosses = (fit: ColumnFit, row: DecodedDocument): ColumnFit => {
    if (failures.has(fit.name) && unsupportedTestOf(fit)(row)) return { ...fit, isUnsupported: true };
    if (fit.state !== "converted") return fit;
    const path = joinFieldPath("", fit.name);
    const loss = failures.get(fit.name) ?? [...losses].find((each) => each.startsWith(path));
    if (loss === undefined) return fit;
    if (removesLosses) losses.delete(loss);
    return { ...fit, state: "unfit" };
  };
  return (row) => {
    const { plain, type, isJson } = row;
    const fits = (isJson ? ofJson : ofSchema)(type) ?? ofNames(isPlainObject(plain) ? Object.keys(plain) : []);
    return losses.size === 0 ? fits : fits.map((fit) => withLosses(fit, row));
  };
}

/** For a value that its column has refused, the returned function says whether the database's own type would too. */
function createUnsupportedTest(fit: ColumnFit, written: Type | undefined): (row: DecodedDocument) => boolean {
  const { name, ownType, state } = fit;
  if (ownType === undefined) return () => state === "declared";
  if (ownType === "none") return (row) => isNonFinite(row.plain, name);
  const read = createDocumentRowReader([{ name, type: ownType }], true, { written });
  return (row) => {
    try {
      read(row, [null], 0);
      return false;
    } catch {
      return true;
    }
  };
}

/**
 * Whether the field is NaN or infinite. Without a type, only these words tell such a value from a value of a new type.
 */
function isNonFinite(row: unknown, name: string): boolean {
  const field = Object.entries(row ?? {}).find(([each]) => each.toUpperCase() === name.toUpperCase());
  return /^(?:-?infinity|NaN)$/i.test(String(field?.[1]));
}

/** Checks only the names, for JSON without types. Most rows have the same fields as the previous row. */
function createNameCheck(
  columns: readonly FormatColumn[],
  keyCount: number,
): (names: readonly string[]) => ColumnFit[] {
  let last: { readonly names: readonly string[]; readonly fits: ColumnFit[] } | undefined;
  return (names) => {
    if (last?.names.length === names.length && last.names.every((name, index) => name === names[index]))
      return last.fits;
    const present = new Set(names.map((name) => name.toUpperCase()));
    const fits = columns.map(
      ({ name }, index): ColumnFit => ({
        name,
        isKey: index < keyCount,
        state: present.has(name.toUpperCase()) ? "declared" : "missing",
        ownType: "none",
      }),
    );
    last = { names, fits };
    return fits;
  };
}
