/** The names of a table's files: they have the time and a part of the table's UUID, by which orphans are recognized. */
import type { Random } from "@samsa/env";
import type { TableMetadata } from "./table-metadata.ts";

const timeDigits = 12;
const uuidDigits = 12;
/** The files of earlier releases have no UUID. */
const ownName = /\/([0-9a-f]{12})-[0-9a-f]{20}(?:_(\w+))?(?:-\w+|\.v2)?\.(?:parquet|avro)$/;

type Table = Pick<TableMetadata, "table-uuid">;

/** Returns a name that nobody else uses. */
export function createUniqueFileId(table: Table, random: Random, nowMs: number): string {
  const time = Math.max(0, nowMs).toString(16).padStart(timeDigits, "0");
  return `${time}-${random.bytes(10).toString("hex")}_${uuidPartOf(table)}`;
}

function uuidPartOf(table: Table): string {
  return table["table-uuid"].replaceAll(/\W/g, "").slice(-uuidDigits).toLowerCase();
}

/** Whether the file's name shows that Samsa wrote it for a table with another UUID. */
export function isFileOfOtherTable(table: Table, url: string): boolean {
  const part = ownName.exec(url)?.[2];
  return part !== undefined && part !== uuidPartOf(table);
}

/**
 * A node of the first release would drop nested columns when it merges a file that it takes for its own. With this suffix
 * it takes the file for another engine's, and merges it only if it knows the types of all columns.
 */
export const dataFileSuffix = ".v2.parquet";

/** Returns when Samsa wrote the file; undefined if somebody else did. */
export function fileCreationMs(url: string): number | undefined {
  const time = ownName.exec(url)?.[1];
  return time === undefined ? undefined : Number.parseInt(time, 16);
}
