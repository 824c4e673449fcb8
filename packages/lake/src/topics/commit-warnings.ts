/** What a table's readers should know about its records. Commits store it in properties, and `samsa tables` shows it. */

import { isNestedType, mapTypeMembers, type Type } from "@samsa/values";
import { type AssumedEncodings, opaqueEncodingOf } from "../columns/assumed-encodings.ts";
import { listTimeDigits } from "../columns/changed-values.ts";
import { type Column, type ColumnType, isSupportedColumn, type PrimitiveType } from "../columns/column.ts";
import { toIcebergPrimitiveType, valueTypeOfColumn } from "../columns/column-types.ts";
import type { DecodedRecord, FieldTypes } from "../columns/decoded-record.ts";
import { countRecordsByFieldTypes } from "../columns/schema-evolution.ts";
import { binaryKeyCollisionWarning } from "../latest/key-encodings.ts";
import { findMissingOrderColumn } from "../latest/required-columns.ts";
import { isRecordTruncated, lastTruncateRecords } from "../latest/truncations.ts";
import { isKeyChangeWithPlaceholder } from "../latest/unchanged-values.ts";
import { branchBeforeRebuildWarnings, outdatedBranchProblems, rollbackProblem } from "../table/replaced-columns.ts";
import { relaxedRequiredColumnsWarning } from "../table/required-values.ts";
import { rollbackWarning } from "../table/rollbacks.ts";
import { ignoredFeatureWarnings } from "../table/supported-features.ts";
import { currentSchema, type TableMetadata } from "../table/table-metadata.ts";
import { compactionLossWarning } from "./compacted-records.ts";
import { forgottenDeletionWarning } from "./forgotten-deletions.ts";
import { misorderedRecordsWarning } from "./late-records.ts";
import { recreatedTableWarning } from "./recreated-tables.ts";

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
const unappliedProperty = "samsa.unapplied.changes";
/** The time of the last truncate record in a topic with several partitions. */
const truncationProperty = "samsa.truncation.ms";
const ignoredTruncationProperty = "samsa.truncation.ignored";
const mergedTruncationProperty = "samsa.truncation.merged";
/** A JSON list of the first form of the keys since the last truncate record, and of the first other one. */
const keyFormsProperty = "samsa.key.forms";
const keyFormLengthMax = 2000;
const movedValuesProperty = "samsa.moved.values";

interface CommittedTable {
  readonly columns: readonly Column[];
  /** The types of `--columns`. */
  readonly listed: FieldTypes;
  /** See `RecordDecoder`. */
  readonly ignoredTypes: Iterable<FieldTypes>;
  readonly assumed: AssumedEncodings;
  /** Whether the commit also has rows of plain JSON that needed no decoding. */
  readonly hasScannedRows: boolean;
  readonly partitions: number;
  /** The records of a table with the latest rows, before their placeholders are replaced. */
  readonly unfilled: readonly DecodedRecord[];
}

/** The properties that a commit of these records sets. */
export function commitWarningProperties(
  metadata: TableMetadata,
  records: readonly DecodedRecord[],
  table: CommittedTable,
): Record<string, string> {
  const { properties } = metadata;
  const { partitions, unfilled } = table;
  const unapplied = records.reduce((sum, { isUnapplied }) => sum + Number(isUnapplied === true), 0);
  const truncation = partitions > 1 ? records.findLast(({ isTruncation }) => isTruncation === true) : undefined;
  const keyForms = keyFormsAfter(properties[keyFormsProperty] ?? "[]", records);
  return {
    ...(keyForms !== (properties[keyFormsProperty] ?? "[]") && { [keyFormsProperty]: keyForms }),
    ...columnListProperties(metadata, records, table),
    ...(unapplied > 0 && { [unappliedProperty]: String(Number(properties[unappliedProperty] ?? 0) + unapplied) }),
    ...(records.some(({ isIgnoredTruncation }) => isIgnoredTruncation) && { [ignoredTruncationProperty]: "true" }),
    ...(records.some(({ isMergedTruncation }) => isMergedTruncation) && { [mergedTruncationProperty]: "true" }),
    ...(unfilled.some(isKeyChangeWithPlaceholder) && { [movedValuesProperty]: "true" }),
    ...(truncation && { [truncationProperty]: String(truncation.timestampMs) }),
  };
}

const pathsIn = (property: string | undefined): readonly string[] => JSON.parse(property ?? "[]");

function columnListProperties(
  metadata: TableMetadata,
  records: readonly DecodedRecord[],
  { columns, listed, ignoredTypes, assumed, hasScannedRows }: CommittedTable,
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
  const isFirstDecimalInText: TypePairTest = (column, source, path) =>
    column === "string" &&
    isDecimalInBytes(column, source, path) &&
    !pathsIn(properties[base64Property]).includes(path);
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
  const inBase64 = lists.get(base64Property) ?? new Set(pathsIn(properties[base64Property]));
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

function keyFormsAfter(stored: string, records: readonly DecodedRecord[]): string {
  const truncations = lastTruncateRecords(records);
  const forms = new Set<string>(truncations.length > 0 ? [] : JSON.parse(stored));
  // Partitions are read one after the other, and the earlier form must come first.
  const keyed = records.filter((record) => record.keyForm !== undefined && !isRecordTruncated(truncations, record));
  for (const { keyForm = "" } of keyed.sort((one, other) => one.timestampMs - other.timestampMs))
    if (forms.size < 2) forms.add(keyForm.slice(0, keyFormLengthMax));
  return JSON.stringify([...forms]);
}

export function tableWarningsOf(metadata: TableMetadata): readonly string[] {
  const { properties } = metadata;
  const missing = findMissingOrderColumn(metadata);
  const { [cutProperty]: cut, [unappliedProperty]: unapplied, [truncationProperty]: truncatedMs } = properties;
  const { [encodedProperty]: encoded, [unitlessProperty]: unitless, [opaqueProperty]: opaque } = properties;
  const inBoth = (one: string, other: string): string => {
    const others = new Set(pathsIn(properties[other]));
    return pathsIn(properties[one])
      .filter((path) => others.has(path))
      .join(", ");
  };
  const base64 = inBoth(ambiguousProperty, base64Property);
  const contradicted = inBoth(assumedProperty, contradictedProperty);
  const [firstKey, laterKey] = JSON.parse(properties[keyFormsProperty] ?? "[]") as readonly string[];
  return [
    rollbackProblem(metadata),
    rollbackWarning(metadata),
    recreatedTableWarning(metadata),
    compactionLossWarning(metadata),
    binaryKeyCollisionWarning(metadata),
    misorderedRecordsWarning(metadata) ?? forgottenDeletionWarning(metadata),
    ...outdatedBranchProblems(metadata),
    ...branchBeforeRebuildWarnings(metadata),
    relaxedRequiredColumnsWarning(metadata),
    ...ignoredFeatureWarnings(metadata),
    properties[ignoredTruncationProperty] &&
      "The source table was truncated. A table of an earlier release keeps the earlier rows: delete them in an engine, or replace the table with --replace-table.",
    properties[mergedTruncationProperty] &&
      "A source table was truncated or read again. Its earlier rows were kept, because several tables write to the topic. Delete those that no longer exist in an engine.",
    properties[movedValuesProperty] &&
      "Changes of the primary key omit unchanged large values, which the table takes from the old key. If the source has repeated such records, as Debezium can after a restart, rows may have the large values of other rows. With REPLICA IDENTITY FULL, PostgreSQL always sends them.",
    missing &&
      `The column ${missing} was dropped. If a key has records in several partitions, an older one can replace a newer one. A truncate record stops the table.`,
    laterKey &&
      `The records' key has changed from ${firstKey} to ${laterKey}. New records do not replace or delete rows with the earlier key, so rows can be in the table twice. When the source has sent all rows again, delete those with the earlier kafka_key in an engine. Delete nothing if earlier and new rows have the same form of kafka_key, as when the records have only gained the header samsa.types, or if these are the key schemas of two tables that are routed to the topic.`,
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
    unapplied &&
      `${unapplied} updates or deletions have no key, so they changed no row. Each is a row with the change in kafka_unfit. The source table needs a primary key.`,
    truncatedMs &&
      `The source table was truncated at the timestamp ${truncatedMs}, and the topic has several partitions. Rows of that millisecond in other partitions were kept, as are older records that become readable later.`,
  ].flatMap((note) => note || []);
}
