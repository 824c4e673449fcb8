/**
 * The records that a new cluster's first controller starts with (features, SCRAM credentials …). They are stored in
 * `bootstrap.checkpoint`, at the top of the metadata directory: a snapshot without kraft.version, whose header has no
 * timestamp. Apache Kafka 4.4 reads that file too, but its `storage format` does not write it: there the records are in
 * the log's snapshot at offset 0, after the voters.
 */
import type { World } from "@samsa/env";
import { withErrorLocation } from "./metadata-file-error.ts";
import type { RecordSerde } from "./serde.ts";
import { decodeSnapshot, encodeSnapshot } from "./snapshot-format.ts";
import { snapshotFileName } from "./snapshot-name.ts";

const fileName = "bootstrap.checkpoint";

const firstSnapshot = `__cluster_metadata-0/${snapshotFileName({ offset: 0, epoch: 0 })}`;

/** Returns undefined if there are none. Rejects with `MetadataFileError` if a file is corrupt. */
export async function readBootstrapCheckpoint<T>(
  world: World,
  metadataDirectory: string,
  serde: RecordSerde<T>,
): Promise<readonly T[] | undefined> {
  for (const name of [fileName, firstSnapshot]) {
    const path = `${metadataDirectory}/${name}`;
    if ((await world.files.status(path)) === undefined) continue;
    const bytes = await world.files.readWhole(path);
    const records = withErrorLocation(path, () => decodeSnapshot(bytes, serde).batches.flat());
    if (records.length > 0) return records;
  }
  return undefined;
}

export async function writeBootstrapCheckpoint<T>(
  world: World,
  metadataDirectory: string,
  records: readonly T[],
  serde: RecordSerde<T>,
): Promise<void> {
  const head = { epoch: 0, lastContainedLogTimestampMs: 0, kraftVersion: 0, voters: undefined };
  const parts = encodeSnapshot(head, [records], serde, () => world.clock.nowMs());
  await world.files.replace(`${metadataDirectory}/${fileName}`, Buffer.concat([...parts]));
}
