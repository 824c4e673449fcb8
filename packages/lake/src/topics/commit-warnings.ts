/** What a table's readers should know about its records. Commits store it in properties, and `samsa tables` shows it. */

import { lateStartDetail, type Problem, problemIfAny } from "@samsa/health/problems";
import type { DecodedRecord } from "../columns/decoded-record.ts";
import { findMissingOrderColumn } from "../latest/required-columns.ts";
import { isRecordTruncated, lastTruncateRecords } from "../latest/truncations.ts";
import { isKeyChangeWithPlaceholder } from "../latest/unchanged-values.ts";
import type { TableMetadata } from "../table/table-metadata.ts";
import { type CommittedColumns, columnProblemsOf, columnWarningProperties } from "./column-warnings.ts";
import { beginsAfterDeletedRecords } from "./positions.ts";

const lateStartProperty = "samsa.late.start";
const unappliedProperty = "samsa.unapplied.changes";
/** The time of the last truncate record in a topic with several partitions. */
const truncationProperty = "samsa.truncation.ms";
const ignoredTruncationProperty = "samsa.truncation.ignored";
const mergedTruncationProperty = "samsa.truncation.merged";
/** A JSON list of the first form of the keys since the last truncate record, and of the first other one. */
const keyFormsProperty = "samsa.key.forms";
const keyFormLengthMax = 2000;
const movedValuesProperty = "samsa.moved.values";

interface CommittedTable extends CommittedColumns {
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
    ...(keyForms !== "[]" && beginsAfterDeletedRecords(metadata) && { [lateStartProperty]: "true" }),
    ...columnWarningProperties(metadata, records, table),
    ...(unapplied > 0 && { [unappliedProperty]: String(Number(properties[unappliedProperty] ?? 0) + unapplied) }),
    ...(records.some(({ isIgnoredTruncation }) => isIgnoredTruncation) && { [ignoredTruncationProperty]: "true" }),
    ...(records.some(({ isMergedTruncation }) => isMergedTruncation) && { [mergedTruncationProperty]: "true" }),
    ...(unfilled.some(isKeyChangeWithPlaceholder) && { [movedValuesProperty]: "true" }),
    ...(truncation && { [truncationProperty]: String(truncation.timestampMs) }),
  };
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

export function commitProblemsOf(metadata: TableMetadata): Problem[] {
  const { properties } = metadata;
  const missing = findMissingOrderColumn(metadata);
  const { [unappliedProperty]: unapplied, [truncationProperty]: truncatedMs } = properties;
  const [firstKey, laterKey] = JSON.parse(properties[keyFormsProperty] ?? "[]") as readonly string[];
  return [
    problemIfAny("rows-not-deleted", "", [
      properties[ignoredTruncationProperty] &&
        "The source table was truncated. A table of an earlier release keeps the earlier rows: delete them in an engine, or replace the table with --replace-table.",
      properties[mergedTruncationProperty] &&
        "A source table was truncated or read again. Its earlier rows were kept, because several tables write to the topic. Delete those that no longer exist in an engine.",
    ]),
    problemIfAny("records-missed", "", [properties[lateStartProperty] && lateStartDetail("table", "the topic")]),
    problemIfAny("table-altered", "", [
      missing &&
        `The column ${missing} was dropped. If a key has records in several partitions, an older one can replace a newer one. A truncate record stops the table.`,
    ]),
    problemIfAny("keys-changed", "", [
      laterKey &&
        `The records' key has changed from ${firstKey} to ${laterKey}. New records do not replace or delete rows with the earlier key, so rows can be in the table twice. When the source has sent all rows again, delete those with the earlier kafka_key in an engine. Delete nothing if earlier and new rows have the same form of kafka_key, as when the records have only gained the header samsa.types, or if these are the key schemas of two tables that are routed to the topic.`,
    ]),
    columnProblemsOf(metadata),
    problemIfAny("key-missing", "", [
      unapplied &&
        `${unapplied} updates or deletions have no key, so they changed no row. Each is a row with the change in kafka_unfit. The source table needs a primary key.`,
    ]),
    problemIfAny("risky-setting", "", [
      properties[movedValuesProperty] &&
        "Changes of the primary key omit unchanged large values, which the table takes from the old key. If the source has repeated such records, as Debezium can after a restart, rows may have the large values of other rows. With REPLICA IDENTITY FULL, PostgreSQL always sends them.",
      truncatedMs &&
        `The source table was truncated at the timestamp ${truncatedMs}, and the topic has several partitions. Rows of that millisecond in other partitions were kept, as are older records that become readable later.`,
    ]),
  ].flat();
}
