/** Reads a metadata directory without changing it, for checks before a node starts. */
import type { World } from "@samsa/env";
import { ProtocolError } from "@samsa/protocol";
import { decodeBatch, iterateBatchBytePositions } from "./batches.ts";
import type { RecordSerde } from "./serde.ts";
import { parseSnapshotFileName } from "./snapshot-name.ts";

/** The paths of the newest snapshot and of the segments that may have later records. Empty before the first fetch. */
export async function storedRecordFiles({ files }: Pick<World, "files">, metadataDirectory: string): Promise<string[]> {
  const directory = `${metadataDirectory}/__cluster_metadata-0`;
  if ((await files.status(directory)) === undefined) return [];
  // The names begin with offsets of a fixed width.
  const names = (await files.list(directory)).toSorted();
  const offsetOf = (name = "0") => Number.parseInt(name, 10);
  const snapshot = names.findLast((name) => parseSnapshotFileName(name)?.state === "whole" && offsetOf(name) > 0);
  const segments = names.filter((name) => /^\d{20}\.log$/.test(name));
  const first = segments.findLastIndex((name) => offsetOf(name) <= offsetOf(snapshot));
  const paths: string[] = [];
  for (const name of [...(snapshot === undefined ? [] : [snapshot]), ...segments.slice(Math.max(0, first))])
    if ((await files.status(`${directory}/${name}`))?.size !== 0) paths.push(`${directory}/${name}`);
  return paths;
}

/** The last stored record that matches. A file is read up to its first invalid batch, as a kill can leave one. */
export async function findLastStoredRecord<T>(
  world: Pick<World, "files">,
  metadataDirectory: string,
  serde: RecordSerde<T>,
  matches: (record: T) => boolean,
): Promise<T | undefined> {
  let last: T | undefined;
  for (const path of await storedRecordFiles(world, metadataDirectory)) {
    const bytes = await world.files.readWhole(path);
    try {
      for (const at of iterateBatchBytePositions(bytes))
        last = decodeBatch(bytes, at, serde).records.findLast(matches) ?? last;
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
    }
  }
  return last;
}
