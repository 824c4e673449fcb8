/** The records of `__share_group_state`: snapshots of a share partition's state, and incremental updates. */
import type { Int64 } from "@samsa/protocol";
import { shareSnapshotKey } from "@samsa/protocol/messages/share-snapshot-key";
import { type ShareSnapshotValueStateBatch, shareSnapshotValue } from "@samsa/protocol/messages/share-snapshot-value";
import { shareUpdateKey } from "@samsa/protocol/messages/share-update-key";
import { shareUpdateValue } from "@samsa/protocol/messages/share-update-value";
import { type CoordinatorRecordUnion, createRecordSerde, type RecordSerde } from "../runtime/record-serde.ts";
import type { ShareStateBatch } from "./share-state-store.ts";

const kinds = {
  ShareSnapshot: { key: shareSnapshotKey, value: shareSnapshotValue, valueVersion: 0 },
  ShareUpdate: { key: shareUpdateKey, value: shareUpdateValue, valueVersion: 0 },
} as const;

export type ShareStateRecord = CoordinatorRecordUnion<typeof kinds>;

export const shareStateRecordSerde: RecordSerde<ShareStateRecord> = createRecordSerde(kinds);

/** Batches of record states in requests, responses and the log. */
type SentBatch = ShareSnapshotValueStateBatch;

export function toShareStateBatches(sent: readonly SentBatch[]): readonly ShareStateBatch[] {
  return sent.map(({ firstOffset, lastOffset, deliveryState, deliveryCount }) => ({
    first: int64ToOffset(firstOffset),
    last: int64ToOffset(lastOffset),
    state: deliveryState,
    deliveries: deliveryCount,
  }));
}

export function fromShareStateBatches(batches: readonly ShareStateBatch[]): SentBatch[] {
  return batches.map(({ first, last, state, deliveries }) => ({
    firstOffset: first,
    lastOffset: last,
    deliveryState: state,
    deliveryCount: deliveries,
  }));
}

/** Offsets in a log are always safe integers, and no value below -1 has a meaning. */
export function int64ToOffset(sent: Int64): number {
  return Math.min(Math.max(-1, Number(sent)), Number.MAX_SAFE_INTEGER);
}
