/**
 * Turns the values of an inserted or updated row into the record for the topic of its stream or table: evaluates INSERT
 * INTO … VALUES, adds defaults, checks NOT NULL, and encodes the key and the value in the source's formats.
 */

import { messageOf } from "@samsa/env";
import { decodeTextToBytes } from "@samsa/values";
import type { Expression } from "../../common/parser/expression-tree.ts";
import { defaultSpelling } from "../../common/parser/names.ts";
import { formatDidYouMeanHint } from "../../common/parser/nearest-name.ts";
import { printExpression } from "../../common/parser/print-expression.ts";
import type { Identifier, SyntaxNode } from "../../common/parser/tree.ts";
import { withViolation } from "../../common/parser/violations.ts";
import { StatementError } from "../../common/statement-error.ts";
import { lossyInsertWarnings } from "../../common/values/insert-losses.ts";
import { isJsonType } from "../../common/values/postgresql-types.ts";
import { bigintType } from "../../common/values/sql-type.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import { withoutTrailingZeros } from "../../common/values/trailing-zeros.ts";
import { takeValueLosses } from "../../common/values/value-losses.ts";
import { coerceToType } from "../../language/expressions/coerce.ts";
import { compileExpression } from "../../language/expressions/compile.ts";
import type { PlanContext } from "../../language/planning/plan-context.ts";
import { scopeOfRelation } from "../../language/planning/stage.ts";
import { compileWrittenValue } from "../../language/postgresql/binding/row-expressions.ts";
import { refusingAt } from "../../language/postgresql/expressions/evaluation.ts";
import { dialectOf, postgresqlVersion } from "../../language/settings/statement-version.ts";
import { columnsAsWritten } from "../../language/sources/field-names.ts";
import { fieldNamesOf } from "../../language/sources/record-fields.ts";
import {
  changeEventsReadOnlyMessage,
  columnsWithRole,
  type DataSource,
  isGeneratedKey,
  readOnlyReason,
  type SourceColumn,
} from "../../language/sources/source.ts";
import type { InsertValues } from "../../language/statements/insert.ts";
import { createRowFormat, nullValueSkippedWarning, type RecordPart } from "../../storage/formats/create-format.ts";
import { SchemaNotReady } from "../../storage/formats/registry/subject.ts";
import type { FormatColumn, RowFormat } from "../../storage/formats/row-format.ts";

export interface RecordToInsert {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  /** Undefined for the current time. */
  readonly timestamp: number | undefined;
  /** Warnings about values that the columns or the formats cannot keep exactly. */
  readonly losses: readonly string[];
}

/** ROWTIME can be inserted like a column. */
export const rowTimeColumn: SourceColumn = { name: "ROWTIME", type: bigintType, role: "value" };

/** Throws StatementError if the values do not match the columns. */
export function evaluateInsertedValues(
  insert: InsertValues,
  source: DataSource,
  context: PlanContext,
): { readonly given: Map<string, SqlValue>; readonly losses: ReadonlySet<string> } {
  checkSourceWritable(source, insert);
  const { columns: names, values } = insert;
  const own = insertedColumns(source);
  const columns = names.length === 0 ? own : names.map((name) => columnCalled(name, source, own));
  if (columns.length !== values.length)
    throw new StatementError(
      insert,
      `INSERT needs one value for each column, but has ${columns.length} columns and ${values.length} values.`,
    );
  const given = new Map<string, SqlValue>();
  const losses = new Set<string>();
  for (const [index, column] of columns.entries()) {
    const value = values[index];
    if (given.has(column.name)) throw new StatementError(names[index] ?? insert, `${column.name} is specified twice.`);
    if (value !== undefined) given.set(column.name, evaluateForColumn(value, column, context, losses));
  }
  return { given, losses };
}

/** For a source that does not check its writes. */
export function insertStatementToRecord(
  insert: InsertValues,
  source: DataSource,
  context: PlanContext,
): RecordToInsert {
  const { given, losses } = evaluateInsertedValues(insert, source, context);
  try {
    const record = columnValuesToRecord(withDefaults(given, source, context), source, insert);
    return { ...record, losses: [...losses, ...record.losses] };
  } catch (error) {
    if (error instanceof StatementError || error instanceof SchemaNotReady) throw error;
    throw new StatementError(insert, messageOf(error));
  }
}

/** The columns of an INSERT that names none. */
export function insertedColumns(source: DataSource): SourceColumn[] {
  return source.columns.filter(
    ({ name, role }) => (role === "key" || role === "value") && !isGeneratedKey(source, name),
  );
}

/** Adds the DEFAULT of each missing column, except for serial ones. */
export function withDefaults(
  given: Map<string, SqlValue>,
  { columns }: DataSource,
  context: PlanContext,
): Map<string, SqlValue> {
  for (const { name, type, default: initial } of columns)
    if (typeof initial === "object" && !given.has(name)) {
      const own = dialectOf(context).hasExactTypes ? context : { ...context, version: postgresqlVersion };
      given.set(name, compileWrittenValue(initial.expression, type, [], own)([]));
    }
  return given;
}

function columnCalled(name: Identifier, source: DataSource, own: readonly SourceColumn[]): SourceColumn {
  const column = [rowTimeColumn, ...own].find((each) => each.name === name.name);
  if (column !== undefined) return column;
  const names = own.map((each) => each.name);
  throw new StatementError(name, `${source.name} has no column ${name.name}.${formatDidYouMeanHint(name.name, names)}`);
}

/** Evaluates an expression without columns, and converts it to the type of the column. Adds to `losses`. */
export function evaluateForColumn(
  expression: Expression,
  { name, type }: SourceColumn,
  context: PlanContext,
  losses?: Set<string>,
): SqlValue {
  if (dialectOf(context).hasExactTypes)
    return refusingAt(expression, () => compileWrittenValue(expression, type, [], context)([]));
  // As in JSON, BYTES are Base64.
  if (type.kind === "BYTES" && expression.type === "text") {
    const lines = expression.value.split(/[\r\n]/);
    const bytes = decodeTextToBytes(lines.map((line) => line.trim()).join(""), "base64");
    if (bytes !== undefined) return bytes;
    throw new StatementError(
      expression,
      "This is not valid Base64. For the bytes of a text use TO_BYTES(text, 'utf8').",
    );
  }
  const given = compileExpression(expression, scopeOfRelation({ columns: [] }), context);
  const value = coerceToType(given, type, expression);
  takeValueLosses();
  try {
    if (given.type !== null)
      for (const loss of lossyInsertWarnings(given.evaluate([]), given.type, type, name)) losses?.add(loss);
    const result = value.evaluate([]);
    for (const loss of takeValueLosses()) losses?.add(`${name}: ${loss}`);
    return result;
  } catch (error) {
    const reason = messageOf(error);
    throw new StatementError(expression, `${printExpression(expression)} cannot be evaluated: ${reason}`);
  }
}

export function checkSourceWritable(source: DataSource, node: SyntaxNode): void {
  const { name, isReadOnly, columns, window, envelope } = source;
  if (isReadOnly)
    throw new StatementError(node, `${name} is read-only, because ${readOnlyReason(source)}.`, "wrong_object_type");
  if (envelope !== undefined) throw new StatementError(node, changeEventsReadOnlyMessage(source), "wrong_object_type");
  if (window !== undefined)
    throw new StatementError(node, `${name} has windowed keys, so only queries can write to it.`);
  if (columns.some(({ role }) => role === "headers" || typeof role === "object"))
    throw new StatementError(node, `${name} has header columns, which INSERT does not support.`);
}

/** Missing columns are NULL, or are left out of JSON that has the field names of its topic. */
export function columnValuesToRecord(
  given: ReadonlyMap<string, SqlValue>,
  source: DataSource,
  node: SyntaxNode,
): RecordToInsert {
  const keys = columnsWithRole(source, "key");
  // As in the topic of a view, the value is the whole row.
  const isKeyOnly = source.declaration !== undefined && columnsWithRole(source, "value").length === 0;
  const repeatsKey =
    (source.ownsTopic ?? isKeyOnly) && source.valueFormat.name === "JSON" && source.valueFormat.isWrapped !== false;
  const values = source.columns.filter(
    ({ name, role }) => role === "value" || (repeatsKey && role === "key" && !isGeneratedKey(source, name)),
  );
  const missing = values.find(({ name, isNotNull }) => isNotNull && (given.get(name) ?? null) === null);
  const nullError = ({ name }: SourceColumn, message: string): Error =>
    withViolation(
      { table: defaultSpelling(source.name), column: defaultSpelling(name) },
      new StatementError(node, message, "not_null_violation"),
    );
  if (missing !== undefined)
    throw nullError(missing, `The column ${defaultSpelling(missing.name)} is NOT NULL, but has no value.`);
  const nullDocument = values.find(({ name, type }) => isJsonType(type) && given.get(name) === "null");
  if (nullDocument !== undefined)
    throw new StatementError(
      node,
      `JSON's null is not supported as the whole value of ${defaultSpelling(nullDocument.name)}, because it would be read as NULL. Write NULL, or another document.`,
      "feature_not_supported",
    );
  const valuesOf = (columns: readonly SourceColumn[], keepsZeros = false): SqlValue[] =>
    columns.map(({ name, type }) => withoutTrailingZeros(given.get(name) ?? null, keepsZeros ? null : type));
  const keyValues = valuesOf(keys);
  if (source.kind === "TABLE" && keyValues.includes(null)) {
    const names = keys.map(({ name }) => name).join(", ");
    throw nullError(
      keys[keyValues.indexOf(null)] as SourceColumn,
      `A row of the table ${source.name} needs its key ${names}.`,
    );
  }
  const time = given.get(rowTimeColumn.name) ?? null;
  const losses: string[] = [];
  const report = (loss: string): void => void losses.push(loss);
  const { fieldNames, isWrapped } = source.valueFormat;
  const omitsMissing = fieldNames !== undefined && fieldNames.length > 0 && isWrapped !== false;
  const hasValue = values.some(({ name }) => given.has(name));
  // A reader fills a missing field with the default with which its column was added, so such a field is never left out.
  const isNeeded = (column: SourceColumn): boolean =>
    source.missingFields !== undefined && fieldNamesOf(column).some((name) => source.missingFields?.has(name));
  const omitted = values.map((column) => omitsMissing && hasValue && !given.has(column.name) && !isNeeded(column));
  const encode = (part: RecordPart, row: readonly SqlValue[]): Uint8Array | null => {
    const isWritten = (_: unknown, index: number): boolean => part === "key" || !omitted[index];
    const format = writingFormatOf(source, part, part === "key" ? "" : omitted.join(), () =>
      columnsAsWritten(source, part, part === "key" ? keys : values).filter(isWritten),
    );
    return bytesOf(format.encode(row.filter(isWritten), 0, report));
  };
  const value = encode("value", valuesOf(values, source.keepsScales));
  if (value === null && source.kind === "TABLE")
    throw new StatementError(
      node,
      `INSERT cannot delete rows, but ${source.valueFormat.name} encodes a single NULL column as a tombstone.`,
    );
  if (value === null && values.length > 0) report(nullValueSkippedWarning);
  return {
    key: keys.length === 0 ? null : encode("key", keyValues),
    value,
    timestamp: time === null ? undefined : Number(time),
    losses,
  };
}

export function encodeKey(values: readonly SqlValue[], source: DataSource): Uint8Array | null {
  return bytesOf(createRowFormat(source.keyFormat, columnsAsWritten(source, "key"), "key").encode(values, 0));
}

/** Creating a format costs more than encoding a row, and the rows of a statement mostly have the same columns. */
const lastFormats = {
  key: new WeakMap<DataSource, { readonly layout: string; readonly format: RowFormat }>(),
  value: new WeakMap<DataSource, { readonly layout: string; readonly format: RowFormat }>(),
};

function writingFormatOf(
  source: DataSource,
  part: RecordPart,
  layout: string,
  columnsOf: () => readonly FormatColumn[],
): RowFormat {
  const last = lastFormats[part].get(source);
  if (last?.layout === layout) return last.format;
  const settings = source[`${part}Format`];
  const format = createRowFormat(settings, columnsOf(), part);
  // Other formats depend on the schemas that are loaded.
  if (settings.name === "JSON") lastFormats[part].set(source, { layout, format });
  return format;
}

function bytesOf(written: string | Uint8Array | null): Uint8Array | null {
  return typeof written === "string" ? Buffer.from(written) : written;
}
