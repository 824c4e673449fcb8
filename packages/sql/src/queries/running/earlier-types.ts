/** Finds the types that a query has read before its start, so that a change between two runs is reported. */
import type { Kafka } from "@samsa/client";
import { rowTypeOfEnvelope, typesHeaderName } from "@samsa/values";
import { hasWrappedColumns } from "../../formats/create-format.ts";
import { createJsonDocumentParser, createTypeChangeReporter } from "../../formats/documents.ts";
import {
  detectTypesHeaderChanges,
  type FieldMeanings,
  recordAssumedDigitsOfColumns,
  typeChangeWarning,
} from "../../formats/typed/changed-types.ts";
import { createRowReader, lastHeaderValue, loadRecordSchemas } from "../../graph/row-reader.ts";
import { columnsWithRole, type DataSource } from "../../sources/source.ts";
import type { SqlSemanticsVersion } from "../../sources/statement-version.ts";
import { fetchNewestRecords } from "../newest-records.ts";
import type { OffsetRanges } from "../topic-records.ts";

/**
 * Compares the last records within `ranges` with the meanings that the query has now, and adds those that it lacks.
 * Returns undefined if no such record remains.
 */
export async function findChangesSinceRecords(
  kafka: Kafka,
  source: DataSource,
  ranges: OffsetRanges,
  meanings: FieldMeanings,
): Promise<string[] | undefined> {
  const records = await fetchNewestRecords(kafka, source.topic, ranges);
  if (records.length === 0) return undefined;
  const reader = createRowReader(source);
  const parse = createJsonDocumentParser();
  let hasUntypedJson = false;
  for (const record of records) {
    await loadRecordSchemas(source, record);
    try {
      if (source.valueFormat.name === "JSON" && lastHeaderValue(record.headers, typesHeaderName) === undefined)
        hasUntypedJson ||= parse(record.value).type === undefined;
      reader.read(source.window === undefined ? record.key : null, record.value, record.headers);
    } catch {
      // The query has reported this record when it read it.
    }
  }
  if (hasUntypedJson) recordAssumedDigitsOfColumns(reader.notes.firstMeanings, source.columns);
  return compareMeanings(reader.notes.firstMeanings, meanings);
}

function compareMeanings(earlierMeanings: FieldMeanings, meanings: FieldMeanings): string[] {
  return [...earlierMeanings].flatMap(([path, earlier]) => {
    const meaning = meanings.get(path) ?? earlier;
    meanings.set(path, meaning);
    return meaning === earlier ? [] : [typeChangeWarning(path, earlier, meaning)];
  });
}

/**
 * Without the records, the query may have read any version of the subjects. One of an earlier release has also read JSON
 * without `samsa.types`.
 */
export async function findChangesWithoutRecords(
  source: DataSource,
  version: SqlSemanticsVersion,
  meanings: FieldMeanings,
): Promise<string[]> {
  const changes = new Set<string>();
  for (const part of ["key", "value"] as const) {
    const [format, columns] = [source[`${part}Format`], columnsWithRole(source, part)];
    const subject = format.schemas;
    if (columns.length === 0 || subject?.registry.isConfigured === false) continue;
    const firstMeanings: FieldMeanings = new Map();
    const report = (change: string): void => void changes.add(change);
    if (subject === undefined) {
      detectTypesHeaderChanges(columns, hasWrappedColumns(format, columns, part), undefined, firstMeanings);
      recordAssumedDigitsOfColumns(firstMeanings, columns);
    } else
      for (const stored of await subject.registry.versions(subject.name))
        try {
          const whole = subject.typeOf(stored);
          const type = source.envelope === "DEBEZIUM" && part === "value" ? rowTypeOfEnvelope(whole) : whole;
          const isWrapped = source.envelope ? type?.kind === "struct" : hasWrappedColumns(format, columns, part);
          createTypeChangeReporter(columns, isWrapped, { firstMeanings, report })(type, format.name === "JSON_SR");
        } catch {
          // This version lacks the message of VALUE_SCHEMA_FULL_NAME.
        }
    if (version < 3 && format.name.startsWith("JSON")) compareMeanings(firstMeanings, meanings).forEach(report);
  }
  return [...changes];
}
