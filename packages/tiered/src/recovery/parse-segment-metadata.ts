/** What a segment's manifest repeats of the records of `__remote_log_metadata`. */
import { ProtocolError } from "@samsa/protocol";
import { JsonFieldReader } from "../layout/json-fields.ts";
import type { SegmentMetadata } from "../layout/manifest.ts";
import type { TieredPartition } from "../layout/object-names.ts";

export interface StoredSegmentMetadata extends SegmentMetadata {
  /** The name of the topic in the cluster that has copied the segment. */
  readonly originalTopic: string;
}

/** The name of the segment's objects shows what partition it belongs to. Throws `ProtocolError`. */
export function parseSegmentMetadata(
  text: string,
  {
    partition,
    id,
    startOffset,
  }: { readonly partition: TieredPartition; readonly id: string; readonly startOffset: number },
): StoredSegmentMetadata {
  const manifest = JsonFieldReader.parse("manifest", text);
  const metadata = manifest.fields("remoteLogSegmentMetadata");
  const endOffset = metadata.wholeNumber("endOffset");
  if (metadata.wholeNumber("startOffset") !== startOffset || endOffset < startOffset) {
    throw new ProtocolError(
      "manifest.remoteLogSegmentMetadata",
      `has offsets that differ from those in the object's name`,
    );
  }
  const starts = metadata.fields("segmentLeaderEpochs");
  const epochs = Array.from(starts.entries(), ([epoch]) => ({
    epoch: epochOf(epoch),
    startOffset: starts.wholeNumber(epoch),
  }));
  const topicIdPartition = metadata.fields("remoteLogSegmentId").fields("topicIdPartition");
  return {
    partition,
    id,
    startOffset,
    endOffset,
    originalTopic: topicIdPartition.fields("topicPartition").text("topic"),
    // Records without a timestamp have -1.
    maxTimestamp: metadata.get("maxTimestampMs") === -1 ? -1 : metadata.wholeNumber("maxTimestampMs"),
    brokerId: metadata.wholeNumber("brokerId"),
    createdMs: metadata.wholeNumber("eventTimestampMs"),
    epochs: epochs.sort((one, other) => one.epoch - other.epoch),
    sizeInBytes: manifest.fields("chunkIndex").wholeNumber("originalFileSize"),
    hasAbortedTransactions: metadata.get("txnIdxEmpty") !== true,
  };
}

function epochOf(text: string): number {
  const epoch = Number(text);
  if (!Number.isSafeInteger(epoch) || epoch < 0 || epoch >= 2 ** 31) {
    throw new ProtocolError("manifest.remoteLogSegmentMetadata.segmentLeaderEpochs", "has an invalid epoch");
  }
  return epoch;
}
