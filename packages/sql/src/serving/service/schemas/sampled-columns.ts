/** Infers column types from sampled JSON records, for a CREATE without columns. They must also fit later values. */

import { getOwnField, isRawJsonNumber, type PlainObject } from "@samsa/values";
import { postgresqlDialect } from "../../../common/dialects.ts";
import { parseDecimal } from "../../../common/values/decimals.ts";
import {
  isUndetermined,
  numericType,
  postgresqlTypes,
  undeterminedType,
} from "../../../common/values/postgresql-types.ts";
import { bigintType, booleanType, doubleType, type SqlType, varcharType } from "../../../common/values/sql-type.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { columnsOfFields, type InferredColumn } from "../../../storage/formats/typed/sql-types.ts";

interface SampledColumns {
  readonly columns: InferredColumn[];
  readonly notices: string[];
}

/** A leading zero or plus belongs to a code, such as a postcode or a telephone number. */
const isNumberText = (value: unknown): boolean =>
  typeof value === "string" && /^-?(?:0|[1-9]\d*)(?:\.\d+)?$/.test(value);
const isNumber = (value: unknown): boolean =>
  typeof value === "number" || typeof value === "bigint" || isRawJsonNumber(value);

/** `rows`: the newest first. `timeColumn` has the event time, and `old` is the source that is replaced. */
export function sampleColumns(
  rows: readonly PlainObject[],
  timeColumn: string | undefined,
  old: DataSource | undefined,
): SampledColumns {
  // The rows of a CSV file have only strings. Other producers have chosen them.
  const hasCells = rows.every((row) => Object.values(row).every((value) => typeof (value ?? "") === "string"));
  const fields = fieldNamesOf(rows).map((name) => ({ name, type: { kind: "string" } as const }));
  const columns = new Map(old && valueColumnsOf(old).map((column) => [column.name, column]));
  const [undetermined, converted, mixed]: [string[], string[], string[]] = [[], [], []];
  for (const column of columnsOfFields(fields, { dialect: postgresqlDialect })) {
    const { name, written = name } = column;
    const earlier = columns.get(name) ?? (old && columns.get(name.toUpperCase()));
    if (earlier !== undefined && !isUndetermined(earlier.type)) continue;
    const all = rows.map((row) => getOwnField(row, written) ?? null).filter((value) => value !== null);
    const values = all.filter((value) => value !== "");
    const sampled = values.length === 0 && all.length > 0 && !hasCells ? varcharType : typeOfValues(values, hasCells);
    const type = sampled === numericType && name.toUpperCase() === timeColumn?.toUpperCase() ? bigintType : sampled;
    const numbers = values.filter(hasCells ? isNumberText : isNumber);
    if (type === undeterminedType) undetermined.push(written);
    else if (hasCells && type === numericType) converted.push(written);
    else if (type === varcharType && 2 * numbers.length > values.length) mixed.push(written);
    columns.set((earlier ?? column).name, { ...(earlier ?? column), type });
  }
  const noticeOf = (names: readonly string[], text: string): string[] =>
    names.length === 0 ? [] : [`${text}: ${names.join(", ")}. List the columns to choose their types.`];
  const notices = [
    ...noticeOf(undetermined, "These columns have no value yet, so they need a cast to be compared"),
    ...noticeOf(converted, "These strings are read as numeric, so a record with another text there is skipped"),
    ...noticeOf(mixed, "These columns have numbers and other values, so they are compared as text"),
  ];
  return { columns: [...columns.values()], notices };
}

/** A column also reads a field that older rows have in another case. */
function fieldNamesOf(rows: readonly PlainObject[]): string[] {
  const known = new Set<string>();
  return rows.flatMap((row) => {
    const names = Object.keys(row).filter((name) => !known.has(name.toUpperCase()));
    for (const name of names) known.add(name.toUpperCase());
    return names;
  });
}

function valueColumnsOf({ columns, declaration }: DataSource): InferredColumn[] {
  return columns.flatMap(({ name, type, role }, index) =>
    role === "value" ? [{ ...declaration?.columns[index]?.name, name, type }] : [],
  );
}

function typeOfValues(values: readonly unknown[], hasCells: boolean): SqlType {
  if (values.length === 0) return undeterminedType;
  if (hasCells) return values.every(isNumberText) && values.every(fitsNumeric) ? numericType : varcharType;
  // JavaScript writes 20.00 as 20, so integers do not show that no fraction follows.
  if (values.every(isNumber)) return values.every(fitsNumeric) ? numericType : doubleType;
  if (values.every((value) => typeof value === "boolean")) return booleanType;
  return values.some((value) => typeof value === "object" && !isNumber(value)) ? postgresqlTypes.jsonb : varcharType;
}

function fitsNumeric(value: unknown): boolean {
  const text = isRawJsonNumber(value) ? value.rawJSON : String(value);
  const { precision, scale } = numericType;
  return Math.abs(Number(text)) < 10 ** (precision - scale) && (parseDecimal(text)?.scale ?? Infinity) <= scale;
}
