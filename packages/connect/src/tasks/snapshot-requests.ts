/**
 * Requests for the snapshot of one table. They are stored in `connect-offsets`, so they survive restarts.
 *
 * A request and its completion have a source partition each. Workers write the one and the task the other, so a request
 * that arrives during a snapshot is not overwritten by that snapshot's end.
 */
import type { SnapshotRequest } from "../connector/index.ts";
import type { RecordToStore } from "../storage/configurations.ts";
import { noteKeys, snapshotRequestKind } from "../storage/notes.ts";
import type { SourceOffsetStore } from "../storage/offsets.ts";

export interface RequestedSnapshot extends Pick<SnapshotRequest, "table" | "truncate"> {
  /** Otherwise the worker has requested it, because it knows that the topic differs from the table. */
  readonly isByUser?: boolean;
}

export function snapshotRequestRecords(
  offsets: SourceOffsetStore,
  connector: string,
  { table, truncate, isByUser, id }: RequestedSnapshot & { readonly id: string },
): RecordToStore[] {
  return offsets.recordsForAllKeys(connector, noteKeys.snapshotRequest(table), {
    id,
    truncate,
    ...(isByUser && { by_user: true }),
  });
}

/** Returns `takeSnapshotRequests` for one run of a task. */
export function createSnapshotRequestReader(
  offsets: SourceOffsetStore,
  connector: string,
): () => readonly SnapshotRequest[] {
  /** The ids of the last requests, by their tables. */
  const taken = new Map<string, unknown>();
  return () =>
    offsets.of(connector).flatMap(({ partition: { samsa, table }, offset: { id, truncate, by_user: isByUser } }) => {
      if (samsa !== snapshotRequestKind || typeof table !== "string" || taken.get(table) === id) return [];
      taken.set(table, id);
      const partition = noteKeys.snapshotCompletion(table);
      if (offsets.get(connector, partition)?.id === id) return [];
      const completion = { records: [], partition, offset: { id } };
      return [{ table, truncate: truncate === true, completion, ...(isByUser === true && { isByUser }) }];
    });
}
