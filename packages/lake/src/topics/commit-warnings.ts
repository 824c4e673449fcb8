/** What a table's readers should know about its records. Commits store it in properties, and `samsa tables` shows it. */

import type { Type } from "@samsa/values";
import { listTimeDigits } from "../columns/changed-values.ts";
import type { Column, ColumnType, PrimitiveType } from "../columns/column.ts";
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
import type { TableMetadata } from "../table/table-metadata.ts";
import { addBase64Paths } from "./base64-decimals.ts";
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
  readonly partitions: number;
  /** The records of a table with the latest rows, before their placeholders are replaced. */
  readonly unfilled: readonly DecodedRecord[];
}

/** The properties that a commit of these records sets. */
export function commitWarningProperties(
  { properties }: TableMetadata,
  records: readonly DecodedRecord[],
  { columns, listed, ignoredTypes, partitions, unfilled }: CommittedTable,
): Record<string, string> {
  const names = new Set(columns.map(({ name }) => name));
  const unlisted = columns.filter(({ name }) => !listed.has(name));
  const cut = new Set<string>(JSON.parse(properties[cutProperty] ?? "[]"));
  const encoded = new Set<string>(JSON.parse(properties[encodedProperty] ?? "[]"));
  const unitless = new Set<string>(JSON.parse(properties[unitlessProperty] ?? "[]"));
  const ambiguous = new Set<string>(JSON.parse(properties[ambiguousProperty] ?? "[]"));
  const base64 = new Set<string>(JSON.parse(properties[base64Property] ?? "[]"));
  addBase64Paths(records, { ambiguous, base64 });
  for (const types of ignoredTypes)
    for (const path of findColumnPaths(columns, types, isTimeInNumber)) unitless.add(path);
  for (const types of countRecordsByFieldTypes(records).keys()) {
    for (const [name, type] of types) if (names.has(name) && listTimeDigits(type).includes(9)) cut.add(name);
    for (const path of findColumnPaths(unlisted, types, isBytesInText)) encoded.add(path);
    for (const path of findColumnPaths(unlisted, types, isTimeInNumber)) unitless.add(path);
    for (const path of findColumnPaths(columns, types, isDecimalInBytes)) if (ambiguous.has(path)) base64.add(path);
  }
  const unapplied = records.reduce((sum, { isUnapplied }) => sum + Number(isUnapplied === true), 0);
  const truncation = partitions > 1 ? records.findLast(({ isTruncation }) => isTruncation === true) : undefined;
  const keyForms = keyFormsAfter(properties[keyFormsProperty] ?? "[]", records);
  return {
    ...(keyForms !== (properties[keyFormsProperty] ?? "[]") && { [keyFormsProperty]: keyForms }),
    ...(cut.size > 0 && { [cutProperty]: JSON.stringify([...cut]) }),
    ...(encoded.size > 0 && { [encodedProperty]: JSON.stringify([...encoded]) }),
    ...(unitless.size > 0 && { [unitlessProperty]: JSON.stringify([...unitless]) }),
    ...(ambiguous.size > 0 && { [ambiguousProperty]: JSON.stringify([...ambiguous]) }),
    ...(base64.size > 0 && { [base64Property]: JSON.stringify([...base64]) }),
    ...(unapplied > 0 && { [unappliedProperty]: String(Number(properties[unappliedProperty] ?? 0) + unapplied) }),
    ...(records.some(({ isIgnoredTruncation }) => isIgnoredTruncation) && { [ignoredTruncationProperty]: "true" }),
    ...(records.some(({ isMergedTruncation }) => isMergedTruncation) && { [mergedTruncationProperty]: "true" }),
    ...(unfilled.some(isKeyChangeWithPlaceholder) && { [movedValuesProperty]: "true" }),
    ...(truncation && { [truncationProperty]: String(truncation.timestampMs) }),
  };
}

type TypePairTest = (column: PrimitiveType, source: Type) => boolean;

/** The earlier rows of such a column can have plain text, or the same encoding from records without types. */
const isBytesInText: TypePairTest = (column, source) => column === "string" && source.kind === "bytes";

/** Such a column has no unit, so nothing converts the numbers if that of the source changes. */
const isTimeInNumber: TypePairTest = (column, source) =>
  /^(?:int|long|float|double|decimal)/.test(column) && (source.kind === "date" || "digits" in source);

const isDecimalInBytes: TypePairTest = (_column, source) => source.kind === "decimal" && source.encoding === "bytes";

function findColumnPaths(columns: readonly Column[], types: FieldTypes, test: TypePairTest): readonly string[] {
  const pathsOf = (name: string, type: ColumnType, source: Type | undefined): readonly string[] => {
    if (source === undefined) return [];
    if (typeof type === "string") return test(type, source) ? [name] : [];
    if (type.type === "list" && source.kind === "list") return pathsOf(name, type.element, source.items);
    if (type.type === "map" && source.kind === "map") return pathsOf(name, type.value, source.values);
    if (type.type !== "struct" || source.kind !== "struct") return [];
    const members = new Map(source.fields.map((field) => [field.name, field.type]));
    return findColumnPaths(type.fields, members, test).map((path) => `${name}.${path}`);
  };
  return columns.flatMap(({ name, type }) => pathsOf(name, type, types.get(name)));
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
  const { [encodedProperty]: encoded, [unitlessProperty]: unitless, [base64Property]: base64 } = properties;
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
    cut && `Times are cut from nanoseconds to microseconds in: ${(JSON.parse(cut) as string[]).join(", ")}.`,
    encoded &&
      `Records have bytes for columns of text: ${(JSON.parse(encoded) as string[]).join(", ")}. Their rows have hex or base64, in the column or in kafka_unfit.`,
    unitless &&
      `Records have times for columns of numbers: ${(JSON.parse(unitless) as string[]).join(", ")}. Each row has the unit of its record, so the units differ if the source's type has changed.`,
    base64 &&
      `Records without types seem to have decimals in base64 for: ${(JSON.parse(base64) as string[]).join(", ")}. Those that look like a number, such as "1234", may be stored as that number. The others are in kafka_unfit.`,
    unapplied &&
      `${unapplied} updates or deletions have no key, so they changed no row. Each is a row with the change in kafka_unfit. The source table needs a primary key.`,
    truncatedMs &&
      `The source table was truncated at the timestamp ${truncatedMs}, and the topic has several partitions. Rows of that millisecond in other partitions were kept, as are older records that become readable later.`,
  ].flatMap((note) => note || []);
}
