/**
 * A truncate record deletes all earlier rows of a table with the latest rows. In its own partition the offsets show
 * which these are. In other partitions only the timestamps do, and a record of the same millisecond counts as later.
 */
import { kafkaMetadataColumns } from "../columns/column.ts";
import type { DecodedRecord } from "../columns/decoded-record.ts";
import { readParquetInRowChunks } from "../files/read-parquet.ts";
import { isDeleteManifest, readCurrentManifests, readDeletedRows } from "../table/live-files.ts";
import { fieldIdsFromNameMapping } from "../table/name-mapping.ts";
import type { TableMetadata } from "../table/table-metadata.ts";
import type { Warehouse } from "../table/warehouse.ts";
import { partitionedTableError } from "./key-index.ts";
import type { LatestRecordsPerKey } from "./latest-records.ts";

type Origin = Pick<DecodedRecord, "partition" | "offset" | "timestampMs">;

const columns = [kafkaMetadataColumns[0], kafkaMetadataColumns[2], kafkaMetadataColumns[5]];

/** The last truncate record of each partition. */
export function lastTruncateRecords(records: readonly DecodedRecord[]): readonly Origin[] {
  const all = records.filter(({ isTruncation }) => isTruncation === true);
  return [...new Map(all.map((record) => [record.partition, record])).values()];
}

export function isRecordTruncated(truncations: readonly Origin[], { partition, offset, timestampMs }: Origin): boolean {
  return truncations.some((each) =>
    each.partition === partition ? offset <= each.offset : timestampMs < each.timestampMs,
  );
}

/** Adds the table's rows that the truncations delete. Rejects with `ObjectStoreError`, or with `LakeError`. */
export async function withTruncatedRowsDeleted(
  { warehouse, metadata }: { readonly warehouse: Warehouse; readonly metadata: TableMetadata },
  latest: LatestRecordsPerKey,
  truncations: readonly Origin[],
): Promise<LatestRecordsPerKey> {
  if (truncations.length === 0) return latest;
  const manifests = await readCurrentManifests(warehouse, metadata);
  const before = await readDeletedRows(warehouse, manifests);
  const deleted = new Map(latest.deleted);
  let { unfitDeleted } = latest;
  for (const { data_file: file } of manifests
    .filter((each) => !isDeleteManifest(each))
    .flatMap(({ entries }) => entries)) {
    const [gone, positions] = [before?.get(file.file_path), new Set(deleted.get(file.file_path))];
    let position = 0;
    for (const [partitions = [], times = [], unfit = []] of readParquetInRowChunks(
      await warehouse.read(file.file_path),
      columns,
      () => fieldIdsFromNameMapping(metadata),
    )) {
      for (let row = 0; row < partitions.length; row++, position++) {
        const origin = { partition: Number(partitions[row]), offset: -1, timestampMs: Number(times[row]) / 1000 };
        if (gone?.has(position) === true || positions.has(position) || !isRecordTruncated(truncations, origin))
          continue;
        positions.add(position);
        if (unfit[row] !== null) unfitDeleted++;
      }
    }
    if (positions.size > 0) deleted.set(file.file_path, positions);
  }
  const partitioned = manifests.flatMap((each) => (each.manifest.partition_spec_id === 0 ? [] : each.entries));
  if (partitioned.some(({ data_file }) => deleted.has(data_file.file_path))) throw partitionedTableError(metadata);
  return { records: latest.records, deleted, unfitDeleted };
}
