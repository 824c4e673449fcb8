/** Finds columns for which records declare a type that they cannot hold. The table's properties list these columns. */

import { type Problem, problemIfAny } from "@samsa/health/problems";
import { isNestedType, mapTypeMembers, type Type } from "@samsa/values";
import { listTimeDigits } from "../columns/changed-values.ts";
import type { Column, ColumnType, PrimitiveType } from "../columns/column.ts";
import { toIcebergPrimitiveType } from "../columns/column-types.ts";
import type { DecodedRecord, FieldTypes } from "../columns/decoded-record.ts";
import { countRecordsByFieldTypes } from "../columns/schema-evolution.ts";
import type { TableMetadata } from "../table/table-metadata.ts";

/** A JSON list of the columns with times whose source has nanoseconds. */
const cutProperty = "samsa.cut.columns";
/** A JSON list of the columns of text whose source has bytes. */
const encodedProperty = "samsa.encoded.columns";
/** A JSON list of the columns of numbers whose source has times. */
const unitlessProperty = "samsa.unitless.columns";

/** A JSON list of the columns of text whose source has times as numbers, or decimals as bytes. */
const opaqueProperty = "samsa.opaque.columns";

export interface CommittedColumns {
  readonly columns: readonly Column[];
  /** The types of `--columns`. */
  readonly listed: FieldTypes;
  /** See `RecordDecoder`. */
  readonly ignoredTypes: Iterable<FieldTypes>;
}

const pathsIn = (property: string | undefined): readonly string[] => JSON.parse(property ?? "[]");

/** The properties that a commit of these records sets. */
export function columnWarningProperties(
  metadata: TableMetadata,
  records: readonly DecodedRecord[],
  { columns, listed, ignoredTypes }: CommittedColumns,
): Record<string, string> {
  const { properties } = metadata;
  const lists = new Map<string, Set<string>>();
  const add = (property: string, paths: Iterable<string>): void => {
    for (const path of paths)
      lists.set(property, (lists.get(property) ?? new Set(pathsIn(properties[property]))).add(path));
  };
  const names = new Set(columns.map(({ name }) => name));
  const unlisted = columns.filter(({ name }) => !listed.has(name));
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
  }
  return Object.fromEntries(Array.from(lists, ([property, paths]) => [property, JSON.stringify([...paths])]));
}

type TypePairTest = (column: PrimitiveType, source: Type) => boolean;

/** The earlier rows of such a column can have plain text, or the same encoding from records without types. */
const isBytesInText: TypePairTest = (column, source) => column === "string" && source.kind === "bytes";

/** Such a column has no unit, so nothing converts the numbers if that of the source changes. */
const isTimeInNumber: TypePairTest = (column, source) =>
  /^(?:int|long|float|double|decimal)/.test(column) && (source.kind === "date" || "digits" in source);

/** A decimal with more than 38 digits is converted to text from the start. */
const isOpaqueNumberInText: TypePairTest = (column, source) =>
  column === "string" &&
  hasOpaqueNumber(source) &&
  (isNestedType(source) || toIcebergPrimitiveType(source) !== "string");

/** Whether the type has a time as a number or a decimal as bytes, at any depth. */
function hasOpaqueNumber(type: Type, seen = new Set<Type>()): boolean {
  if (type.kind === "decimal") return type.encoding === "bytes";
  if (type.kind === "date" || "digits" in type) return type.encoding !== "text" && type.encoding !== "message";
  if (!isNestedType(type) || seen.has(type)) return false;
  seen.add(type);
  let isFound = false;
  mapTypeMembers(type, (member) => {
    isFound ||= hasOpaqueNumber(member, seen);
    return member;
  });
  return isFound;
}

function findColumnPaths(columns: readonly Column[], types: FieldTypes, test: TypePairTest): readonly string[] {
  return leavesOf(columns, types).flatMap(({ path, column, source }) => (test(column, source) ? path : []));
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

export function columnProblemsOf({ properties }: TableMetadata): Problem[] {
  const cut = properties[cutProperty];
  const { [encodedProperty]: encoded, [unitlessProperty]: unitless, [opaqueProperty]: opaque } = properties;
  return [
    ...problemIfAny("precision-lost", "", [
      cut && `Times are cut from nanoseconds to microseconds in: ${pathsIn(cut).join(", ")}.`,
    ]),
    ...problemIfAny("types-differ", "", [
      encoded &&
        `Records have bytes for columns of text: ${pathsIn(encoded).join(", ")}. Their rows have hex or base64, in the column or in kafka_unfit.`,
      unitless &&
        `Records have times for columns of numbers: ${pathsIn(unitless).join(", ")}. Each row has the unit of its record, so the units differ if the source's type has changed.`,
      opaque &&
        `Records have times as numbers or decimals as bytes for columns of text: ${pathsIn(opaque).join(", ")}. Rows can have the number or the base64 of their record, without its unit or scale.`,
    ]),
  ];
}
