/** Formats the records of `__remote_log_metadata` like Kafka's tool, which prints Java objects and no keys. */
import { ProtocolError } from "@samsa/protocol";
import { decodeRemoteLogRecord, type RemoteLogRecord } from "@samsa/tiered";
import type { FormattedKeyValue, RecordContents } from "./record-contents.ts";

const segmentStates = [
  "COPY_SEGMENT_STARTED",
  "COPY_SEGMENT_FINISHED",
  "DELETE_SEGMENT_STARTED",
  "DELETE_SEGMENT_FINISHED",
];
const partitionStates = ["DELETE_PARTITION_MARKED", "DELETE_PARTITION_STARTED", "DELETE_PARTITION_FINISHED"];

export function formatRemoteLogRecord({ offset, value }: RecordContents): FormattedKeyValue {
  return { key: undefined, value: textOf(offset, value) };
}

function textOf(offset: number, value: Buffer | null): string {
  try {
    if (value === null) return `Error at offset ${offset}, skipping. The record has no value.`;
    return recordText(decodeRemoteLogRecord(value));
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return `Error at offset ${offset}, skipping. ${error.message}`;
  }
}

function recordText({ type, message }: RemoteLogRecord): string {
  if (type === "partition") {
    const { topicIdPartition, remotePartitionDeleteState: state, eventTimestampMs, brokerId } = message;
    return javaObject("RemotePartitionDeleteMetadata", {
      topicPartition: partitionText(topicIdPartition),
      state: stateText(partitionStates, state),
      eventTimestampMs,
      brokerId,
    });
  }
  const { id, topicIdPartition } = message.remoteLogSegmentId;
  const segmentId = { topicIdPartition: partitionText(topicIdPartition), id };
  const remoteLogSegmentId = javaObject("RemoteLogSegmentId", segmentId);
  const state = stateText(segmentStates, message.remoteLogSegmentState);
  const { customMetadata: custom, eventTimestampMs, brokerId } = message;
  const customMetadata = custom === null ? "Optional.empty" : `Optional[CustomMetadata{${custom.length} bytes}]`;
  if (type === "update") {
    const fields = { remoteLogSegmentId, customMetadata, state, eventTimestampMs, brokerId };
    return javaObject("RemoteLogSegmentMetadataUpdate", fields);
  }
  const { startOffset, endOffset, maxTimestampMs, segmentSizeInBytes, txnIndexEmpty: txnIdxEmpty } = message;
  const epochs = message.segmentLeaderEpochs.toSorted((one, other) => one.leaderEpoch - other.leaderEpoch);
  const segmentLeaderEpochs = `{${epochs.map(({ leaderEpoch, offset }) => `${leaderEpoch}=${offset}`).join(", ")}}`;
  return javaObject("RemoteLogSegmentMetadata", {
    remoteLogSegmentId,
    startOffset,
    endOffset,
    brokerId,
    maxTimestampMs,
    eventTimestampMs,
    segmentLeaderEpochs,
    segmentSizeInBytes,
    customMetadata,
    state,
    txnIdxEmpty,
  });
}

function stateText(names: readonly string[], state: number): string {
  return names[state] ?? String(state);
}

function partitionText({ id, name, partition }: { id: string; name: string; partition: number }): string {
  return `${id}:${name}-${partition}`;
}

function javaObject(name: string, fields: object): string {
  const parts = Object.entries(fields).map(([field, value]) => `${field}=${value}`);
  return `${name}{${parts.join(", ")}}`;
}
