/** Warnings about columns whose rows lack a unit or an encoding. The table's properties list these columns. */
import { isNestedType, mapTypeMembers, type Type } from "@samsa/values";
import { type AssumedEncodings, opaqueEncodingOf } from "../columns/assumed-encodings.ts";
import { listTimeDigits } from "../columns/changed-values.ts";
import { type Column, type ColumnType, isSupportedColumn, type PrimitiveType } from "../columns/column.ts";
import { toIcebergPrimitiveType, valueTypeOfColumn } from "../columns/column-types.ts";
import type { DecodedRecord, FieldTypes } from "../columns/decoded-record.ts";
import { countRecordsByFieldTypes } from "../columns/schema-evolution.ts";
import { currentSchema, type TableMetadata } from "../table/table-metadata.ts";

/** A JSON list of the columns with times whose source has nanoseconds. */
const cutProperty = "samsa.cut.columns";
/** A JSON list of the columns of text whose source has bytes. */
const encodedProperty = "samsa.encoded.columns";
/** A JSON list of the columns of numbers whose source has times. */
const unitlessProperty = "samsa.unitless.columns";
/** A JSON list of the columns of numbers that got a text such as "1234" from a record without types. */
const ambiguousProperty = "samsa.ambiguous.columns";
/** A JSON list of the columns in which such a text is probably base64. */
const base64Property = "samsa.base64.columns";
/** A JSON list of the columns that got a value whose encoding or unit is only known from `--columns`. */
const assumedProperty = "samsa.assumed.columns";
/** A JSON list of the listed columns for which records declare another encoding or unit. */
const contradictedProperty = "samsa.contradicted.columns";
/** A JSON list of the columns of text whose source has times as numbers, or decimals as bytes. */
const opaqueProperty = "samsa.opaque.columns";

export interface CommittedColumns {
  readonly columns: readonly Column[];
  /** The types of `--columns`. */
  readonly listed: FieldTypes;
  /** See `RecordDecoder`. */
  readonly ignoredTypes: Iterable<FieldTypes>;
  readonly assumed: AssumedEncodings;
  /** Whether the commit also has rows of plain JSON that needed no decoding. */
  readonly hasScannedRows: boolean;
}

const pathsIn = (property: string | undefined): readonly string[] => JSON.parse(property ?? "[]");

/** The properties that a commit of these records sets. */
export function columnWarningProperties(
  metadata: TableMetadata,
  records: readonly DecodedRecord[],
  { columns, listed, ignoredTypes, assumed, hasScannedRows }: CommittedColumns,
): Record<string, string> {
  const { properties } = metadata;
  const lists = new Map<string, Set<string>>();
  const add = (property: string, paths: Iterable<string>): void => {
    for (const path of paths)
      lists.set(property, (lists.get(property) ?? new Set(pathsIn(properties[property]))).add(path));
  };
  const names = new Set(columns.map(({ name }) => name));
  const unlisted = columns.filter(({ name }) => !listed.has(name));
  const encodings = new Map(leavesOf(columns, listed).map(({ path, source }) => [path, opaqueEncodingOf(source)]));
  const isContradicted: TypePairTest = (_column, source, path) => {
    const [own, expected] = [opaqueEncodingOf(source), encodings.get(path)];
    return own !== undefined && expected !== undefined && own !== expected;
  };
  const withOtherRows = currentSchema(metadata).fields.filter(({ name }) => !listed.has(name));
  const earlierBase64 = new Set(pathsIn(properties[base64Property]));
  const isFirstDecimalInText: TypePairTest = (column, source, path) =>
    column === "string" && isDecimalInBytes(column, source, path) && !earlierBase64.has(path);
  add(ambiguousProperty, assumed.ambiguous);
  add(base64Property, assumed.base64);
  add(assumedProperty, assumed.opaque);
  for (const types of ignoredTypes) {
    add(unitlessProperty, findColumnPaths(unlisted, types, isTimeInNumber));
    add(
      opaqueProperty,
      findColumnPaths(unlisted, types, (column, source) => column === "string" && hasOpaqueNumber(source)),
    );
  }
  for (const types of countRecordsByFieldTypes(records).keys()) {
    for (const [name, type] of types) if (names.has(name) && listTimeDigits(type).includes(9)) add(cutProperty, [name]);
    add(encodedProperty, findColumnPaths(unlisted, types, isBytesInText));
    add(unitlessProperty, findColumnPaths(unlisted, types, isTimeInNumber));
    add(opaqueProperty, findColumnPaths(unlisted, types, isOpaqueNumberInText));
    add(opaqueProperty, findColumnPaths(withOtherRows, types, isFirstDecimalInText));
    add(base64Property, findColumnPaths(columns, types, isDecimalInBytes));
    add(contradictedProperty, findColumnPaths(columns, types, isContradicted));
  }
  const inBase64 = lists.get(base64Property) ?? earlierBase64;
  if (inBase64.size > 0) {
    const untyped = records.filter(({ isUntyped }) => isUntyped === true);
    const withUntypedValues = unlisted.filter(
      ({ name }) => hasScannedRows || untyped.some(({ fields }) => (fields?.get(name) ?? null) !== null),
    );
    const types = new Map(unlisted.filter(isSupportedColumn).map(({ name, type }) => [name, valueTypeOfColumn(type)]));
    const isBase64InText: TypePairTest = (column, _source, path) => column === "string" && inBase64.has(path);
    add(opaqueProperty, findColumnPaths(withUntypedValues, types, isBase64InText));
    const isListedAsDigits: TypePairTest = (column, source, path) =>
      column === "string" && source.kind === "decimal" && assumed.base64.has(path);
    add(opaqueProperty, findColumnPaths(columns, listed, isListedAsDigits));
  }
  return Object.fromEntries(Array.from(lists, ([property, paths]) => [property, JSON.stringify([...paths])]));
}

type TypePairTest = (column: PrimitiveType, source: Type, path: string) => boolean;

/** The earlier rows of such a column can have plain text, or the same encoding from records without types. */
const isBytesInText: TypePairTest = (column, source) => column === "string" && source.kind === "bytes";

/** Such a column has no unit, so nothing converts the numbers if that of the source changes. */
const isTimeInNumber: TypePairTest = (column, source) =>
  /^(?:int|long|float|double|decimal)/.test(column) && (source.kind === "date" || "digits" in source);

const isDecimalInBytes: TypePairTest = (_column, source) => source.kind === "decimal" && source.encoding === "bytes";

/** A decimal with more than 38 digits is converted to text from the start. */
const isOpaqueNumberInText: TypePairTest = (column, source) =>
  column === "string" &&
  hasOpaqueNumber(source) &&
  (isNestedType(source) || toIcebergPrimitiveType(source) !== "string");

/** Whether the type has a time as a number or a decimal as bytes, at any depth. */
function hasOpaqueNumber(type: Type, seen = new Set<Type>()): boolean {
  if (!isNestedType(type)) return type.kind !== "bytes" && opaqueEncodingOf(type) !== undefined;
  if (seen.has(type)) return false;
  seen.add(type);
  let isFound = false;
  mapTypeMembers(type, (member) => {
    isFound ||= hasOpaqueNumber(member, seen);
    return member;
  });
  return isFound;
}

function findColumnPaths(columns: readonly Column[], types: FieldTypes, test: TypePairTest): readonly string[] {
  return leavesOf(columns, types).flatMap(({ path, column, source }) => (test(column, source, path) ? path : []));
}

/** A primitive column or nested field, and the type that records have for it. */
interface Leaf {
  readonly path: string;
  readonly column: PrimitiveType;
  readonly source: Type;
}

function leavesOf(columns: readonly Column[], types: FieldTypes, prefix = ""): readonly Leaf[] {
  const below = (path: string, type: ColumnType, source: Type | undefined): readonly Leaf[] => {
    if (source === undefined) return [];
    if (typeof type === "string") return [{ path, column: type, source }];
    if (type.type === "list" && source.kind === "list") return below(path, type.element, source.items);
    if (type.type === "map" && source.kind === "map") return below(path, type.value, source.values);
    if (type.type !== "struct" || source.kind !== "struct") return [];
    return leavesOf(type.fields, new Map(source.fields.map((field) => [field.name, field.type])), `${path}.`);
  };
  return columns.flatMap(({ name, type }) => below(prefix + name, type, types.get(name)));
}

export function columnWarningsOf({ properties }: TableMetadata): readonly (string | undefined)[] {
  const cut = properties[cutProperty];
  const { [encodedProperty]: encoded, [unitlessProperty]: unitless, [opaqueProperty]: opaque } = properties;
  const inBoth = (one: string, other: string): string => {
    const others = new Set(pathsIn(properties[other]));
    return pathsIn(properties[one])
      .filter((path) => others.has(path))
      .join(", ");
  };
  const base64 = inBoth(ambiguousProperty, base64Property);
  const contradicted = inBoth(assumedProperty, contradictedProperty);
  return [
    cut && `Times are cut from nanoseconds to microseconds in: ${pathsIn(cut).join(", ")}.`,
    encoded &&
      `Records have bytes for columns of text: ${pathsIn(encoded).join(", ")}. Their rows have hex or base64, in the column or in kafka_unfit.`,
    unitless &&
      `Records have times for columns of numbers: ${pathsIn(unitless).join(", ")}. Each row has the unit of its record, so the units differ if the source's type has changed.`,
    opaque &&
      `Records have times as numbers or decimals as bytes for columns of text: ${pathsIn(opaque).join(", ")}. Rows can have the number or the base64 of their record, without its unit or scale.`,
    contradicted &&
      `Records declare another encoding, scale or unit than --columns for: ${contradicted}. Records without types were read as listed, so their rows may be wrong. If so, list a type such as "bytes as hex" or "timestamp(3)". Then samsa tables rebuild fills the table again, with only the records that the topic still has.`,
    base64 &&
      `Records without types seem to have decimals in base64 for: ${base64}. Those that look like a number, such as "1234", may be stored as that number. The others are in kafka_unfit.`,
  ];
}
