/**
 * Compares the fields of a record with the columns. A field without a column is *unread*, and is normally ignored. It
 * is reported in two cases: in a primary key, because rows that differ only in that field replace each other, and
 * beside a column without a field, because the field may have been renamed.
 */
import type { AnnotatedType } from "@samsa/registry/types";
import type { SqlType } from "../../../common/values/sql-type.ts";
import { alignTypeToColumn, matchFieldsToColumns, nestedKindsByColumnKind } from "./aligned-types.ts";

export interface FieldMismatchOptions {
  /** Rows replace each other if their primary keys become equal, so a primary key must not lose anything. */
  readonly part: "primaryKey" | "key" | "value";
  /** Outermost fields and columns that need no counterpart, in upper case. */
  readonly ignored?: readonly string[];
  /** Whether JSON has all its fields, also those that are null. Otherwise only a schema shows that one is missing. */
  readonly hasAllFields?: boolean;
}

/** `columnPath` is empty for the outermost fields. */
export const joinFieldPath = (columnPath: string, name: string): string =>
  `${columnPath === "" ? "" : `${columnPath}->`}\`${name}\``;

export const isFieldIgnored = ({ ignored }: FieldMismatchOptions, columnPath: string, name: string): boolean =>
  columnPath === "" && ignored?.includes(name.toUpperCase()) === true;

/**
 * `missing` has the columns without a field, and `unread` the fields without a column. A missing field alone is no
 * loss: the row is older than its column, or its producer has dropped the field.
 */
export function fieldMismatchReport(
  check: FieldMismatchOptions,
  columnPath: string,
  names: Readonly<Record<"missing" | "unread", readonly string[]>>,
): string | undefined {
  const [missing, unread] = [names.missing, names.unread].map((list) =>
    list.filter((name) => !isFieldIgnored(check, columnPath, name)).join(", "),
  );
  if (unread === "") return undefined;
  if (check.part === "primaryKey") {
    const where = columnPath === "" ? "" : ` in ${columnPath}`;
    return `The key also has ${unread}, which the PRIMARY KEY lacks${where}. Rows that differ only there replace each other.`;
  }
  if (missing === "") return undefined;
  const subject = columnPath || (check.part === "key" ? "The key" : "The row");
  return `${subject} has no field for ${missing}, which is NULL. It may have been renamed: no column reads ${unread}.`;
}

/** The losses of all records with this schema, at any depth. */
export function* schemaMismatchReports(
  check: FieldMismatchOptions,
  written: AnnotatedType,
  column: SqlType,
  path: string,
): Generator<string> {
  const type = alignTypeToColumn(written, column);
  if (type.kind === "list" && column.kind === "ARRAY")
    yield* schemaMismatchReports(check, type.items, column.items, `${path}[]`);
  if (type.kind === "map" && column.kind === "MAP")
    yield* schemaMismatchReports(check, type.values, column.values, `${path}[]`);
  if (
    type.kind === "union" &&
    (column.kind !== "STRUCT" || !matchFieldsToColumns(type.branches, column.fields).some(Boolean))
  ) {
    const reports = type.branches
      .filter((branch) => branch.type.kind === nestedKindsByColumnKind[column.kind])
      .map((branch) => [...schemaMismatchReports(check, branch.type, column, path)]);
    // The columns of a value may be meant for one of the branches.
    if (check.part === "primaryKey" || reports.every(({ length }) => length > 0)) yield* reports.flat();
    return;
  }
  if (column.kind !== "STRUCT" || (type.kind !== "struct" && type.kind !== "union")) return;
  const members = type.kind === "struct" ? type.fields : type.branches;
  const fields = matchFieldsToColumns(members, column.fields);
  const read = new Set(fields);
  const missing = column.fields.filter((_, index) => fields[index] === undefined).map(({ name }) => name);
  const unread = members.filter((field) => !read.has(field)).map(({ name }) => name);
  // The conversion refuses a value of a branch without a column.
  const loss = type.kind === "struct" ? fieldMismatchReport(check, path, { missing, unread }) : undefined;
  if (loss !== undefined) yield loss;
  for (const [index, own] of column.fields.entries()) {
    const field = fields[index];
    if (field !== undefined) yield* schemaMismatchReports(check, field.type, own.type, joinFieldPath(path, own.name));
  }
}
