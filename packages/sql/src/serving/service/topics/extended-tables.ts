/**
 * Decides whether ADD COLUMN of a large stored table can return at once. The server then builds a new copy of the table's
 * rows from its topic. Meanwhile reads use the former copy: its rows get the defaults of the new columns, because no
 * record before the offsets that are logged with the statement has their fields.
 */
import type { Kafka } from "@samsa/client";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type { CatalogueStatement, StatementOutcome } from "../../../engine/catalogue/catalogue-statement.ts";
import { tablesWithNewCopies } from "../../../engine/catalogue/stored-tables.ts";
import { fetchNewestRecords } from "../../../engine/topics/newest-records.ts";
import { partitionRangesOf } from "../../../engine/topics/topic-records.ts";
import { sameColumnIn } from "../../../language/sources/record-fields.ts";
import { hasJsonFields } from "../../../language/sources/source.ts";
import { fieldNameOf } from "../../../storage/formats/row-format.ts";
import { hasSmallTopic } from "../../reads/pull/restoring-table.ts";

/** Returns the end offsets of the table's topic if all its rows have the defaults of the new columns. */
export async function fetchExtensionOffsets(
  kafka: Kafka,
  statement: CatalogueStatement,
  { catalogue, addedColumns }: StatementOutcome,
  before: Catalogue,
): Promise<number[] | undefined> {
  const [table] = tablesWithNewCopies(before, catalogue);
  const old = table && before.sources.get(table.name);
  if (!table?.ownsTopic || !hasJsonFields(table) || old?.stored === undefined) return undefined;
  if (statement.type === "alter table" && statement.isRefresh) return undefined;
  if (addedColumns === undefined || addedColumns.filledColumns.length > 0) return undefined;
  const added = table.columns.filter((column) => sameColumnIn(old, column) === undefined);
  const keepsOthers = old.columns.every(
    (column) => JSON.stringify(sameColumnIn(table, column)?.type) === JSON.stringify(column.type),
  );
  if (!keepsOthers || added.some(({ role, formerFields }) => role !== "value" || formerFields)) return undefined;
  if (await hasSmallTopic(kafka, table)) return undefined;
  // A producer, or the table before a restore, can have written a field that was not declared.
  const fields = added.map((column) => `${JSON.stringify(fieldNameOf(column).toUpperCase())}:`);
  const newest = (await fetchNewestRecords(kafka, table.topic)).map(({ value }) => value.toString().toUpperCase());
  if (newest.some((json) => fields.some((field) => json.includes(field)))) return undefined;
  const ends: number[] = [];
  for (const { partition, endOffset } of await partitionRangesOf(kafka, new Map([[table.topic, "earliest"]])))
    ends[partition] = endOffset;
  return ends;
}
