/** Which values fit into which columns, and their cells there. The package `values` converts them. */
import {
  createDecoder,
  createEncoder,
  getOwnField,
  isMap,
  isNestedType,
  isPlainObject,
  isRawJsonNumber,
  printJson,
  type StructType,
  type Type,
  UnconvertibleValue,
  type ValueDecoder,
} from "@samsa/values";
import { createLossyConversionCheck, createTimeTruncationCheck } from "./changed-values.ts";
import type { Cell, ColumnType, PrimitiveType, StructColumnType } from "./column.ts";
import { valueTypeOfColumn } from "./column-types.ts";
import { type DecodedValue, isUnchangedPlaceholder, plainValueOf, RawJsonText } from "./decoded-record.ts";
import { createValueShapeCheck, isNumericValue } from "./value-forms.ts";

/** A value that is not in its cell, or not all of it. */
export class UnconvertibleCellValue {
  /** For `kafka_unfit`. */
  readonly original: unknown;
  /** A struct keeps the fields that fit, a time its microseconds, and a view's numeric its first places. */
  readonly cell: Cell;

  constructor(original: unknown, cell: Cell = null) {
    this.original = original;
    this.cell = cell;
  }
}

/** `value` is neither null nor undefined. */
export type CellConverter = (value: unknown, record: DecodedValue) => Cell | UnconvertibleCellValue;

const anyJson: Type = { kind: "json", encoding: "inline" };
const asLong = createDecoder({ kind: "int64" });

/** The type of a new column for a value of JSON. Undefined if no column can hold it. */
export function columnTypeOfJson(value: unknown): PrimitiveType | undefined {
  if (typeof value === "boolean") return "boolean";
  if (!isNumericValue(value)) return "string";
  const long = asLong(value);
  if (typeof long === "number") return "long";
  if (!isRawJsonNumber(value) || !/^-?\d+$/.test(value.rawJSON)) return "double";
  return long instanceof UnconvertibleValue ? undefined : "long";
}

/** `source` is undefined for a value with one of JSON's own types. */
export function createCellConverter(source: Type | undefined, column: ColumnType): CellConverter {
  if (source?.kind === "struct" && typeof column === "object" && column.type === "struct")
    return structConverter(source, column);
  const converter = wholeConverter(keepsTextOfBytes(source, column) ? textList : source, column);
  if (source === undefined || !("digits" in source) || source.digits !== 3 || source.encoding !== undefined)
    return converter;
  // Milliseconds are the unit of numbers, also in a column of numbers. Otherwise text keeps all digits that the column has.
  if (column === "int" || column === "long") return converter;
  const ofText = wholeConverter({ ...source, digits: 6, encoding: "text" }, column);
  return (value) => (typeof value === "string" ? ofText : converter)(value);
}

const textList: Type = { kind: "list", items: { kind: "string" } };

/** A column of text gets a list of bytes as the record has it, like those of earlier records without types. */
function keepsTextOfBytes(source: Type | undefined, column: ColumnType): boolean {
  if (source?.kind !== "list" || source.items.kind !== "bytes") return false;
  if (source.items.encoding === undefined || source.items.encoding === "wrapper") return false;
  const target = valueTypeOfColumn(column);
  return (target.kind === "list" ? target.items : target).kind === "string";
}

/** For the cells of a column that gets a wider type. They pass the same checks as the values of new records. */
export function createCellWidener(
  column: ColumnType,
  wider: PrimitiveType,
): (cell: Cell) => Cell | UnconvertibleCellValue {
  const source = valueTypeOfColumn(column);
  const [encode, cellOf] = [createEncoder(source), wholeConverter(source, wider)];
  return (cell) => (cell === null ? null : cellOf(encode(cell)));
}

function wholeConverter(
  source: Type | undefined,
  column: ColumnType,
): (value: unknown) => Cell | UnconvertibleCellValue {
  const target = valueTypeOfColumn(column, source);
  const decode = createDecoder(source ?? anyJson, target, { isStrict: true });
  const accepts = createValueShapeCheck(source, target);
  const isChanged = source && createLossyConversionCheck(source, target);
  const isCut = createTimeTruncationCheck(source ?? anyJson, target);
  const shortened = source?.kind === "decimal" && source.sqlType ? placesCutter(source.scale, decode) : undefined;
  const keepsText = column === "string";
  return (value) => {
    if (keepsText && value instanceof RawJsonText) return value.text;
    // JSON text is not parsed for a flat column that refuses it.
    const parsed = isNestedType(target) ? plainValueOf(value) : value;
    if (accepts?.(parsed) === false) return new UnconvertibleCellValue(value);
    const plain = plainValueOf(parsed);
    const cell = decode(plain);
    // The original of a decimal in bytes is its text.
    if (cell instanceof UnconvertibleValue)
      return new UnconvertibleCellValue(
        source === undefined || isNestedType(source) ? value : cell.original,
        shortened?.(plain),
      );
    if (!isStorable(cell) || isChanged?.(plain) === true) return new UnconvertibleCellValue(value);
    return isCut?.(plain) === true ? new UnconvertibleCellValue(value, cell) : cell;
  };
}

/** A quotient of a view can have more places than any column. */
function placesCutter(scale: number, decode: ValueDecoder): (plain: unknown) => Cell {
  const surplus = new RegExp(`(?<=\\.\\d{${scale}})\\d+$`);
  return (plain) => {
    const cell = decode(printJson(plain).replace(surplus, ""));
    return cell instanceof UnconvertibleValue ? null : cell;
  };
}

/** UTF-8 has no form for half of a surrogate pair, which JSON can escape. The keys of a map must differ, and not be null. */
function isStorable(cell: Cell): boolean {
  if (typeof cell === "string") return cell.isWellFormed();
  if (typeof cell !== "object" || cell === null) return true;
  if (Array.isArray(cell)) return cell.every(isStorable);
  if (!isMap(cell)) return true;
  // A Map compares binary and nested keys by their identity.
  const objectKeys = [...cell.keys()].filter((key) => typeof key === "object");
  return (
    !cell.has(null) && new Set(objectKeys.map(printJson)).size === objectKeys.length && [...cell].every(isStorable)
  );
}

/** An unconvertible value takes only its own field, so that one value does not empty the whole row of an envelope. */
function structConverter(source: StructType, column: StructColumnType): CellConverter {
  const sources = new Map(source.fields.map((field) => [field.name, field]));
  const members = column.fields.flatMap(({ name, type }, position) => {
    const field = sources.get(name);
    return field
      ? [{ name, position, property: field.property ?? name, cellOf: createCellConverter(field.type, type) }]
      : [];
  });
  const properties = new Set(members.map(({ property }) => property));
  return (value, record) => {
    const plain = plainValueOf(value);
    if (!isPlainObject(plain)) return new UnconvertibleCellValue(value);
    const cells = new Array<Cell>(column.fields.length).fill(null);
    const rest = new Map<string, unknown>();
    for (const { name, position, property, cellOf } of members) {
      const member = getOwnField(plain, property) ?? null;
      if (member === null) continue;
      const cell = isUnchangedPlaceholder(record, member) ? new UnconvertibleCellValue(member) : cellOf(member, record);
      if (cell instanceof UnconvertibleCellValue) rest.set(name, cell.original);
      cells[position] = cell instanceof UnconvertibleCellValue ? cell.cell : cell;
    }
    for (const name of Object.keys(plain))
      if (!properties.has(name) && (plain[name] ?? null) !== null) rest.set(name, plain[name]);
    return rest.size === 0 ? cells : new UnconvertibleCellValue(rest, cells);
  };
}
