/**
 * A segment's manifest: JSON that specifies where the parts of its two other objects lie, and repeats what
 * `__remote_log_metadata` has of the segment. Written as Aiven's plug-in for Apache Kafka writes it.
 */
import { type Int64, ProtocolError } from "@samsa/protocol";
import type { SegmentEpoch } from "../metadata/remote-segment.ts";
import { type ByteRange, type ChunkIndex, fixedSizeChunkIndex, variableSizeChunkIndex } from "./chunk-index.ts";
import { JsonFieldReader } from "./json-fields.ts";
import type { TieredPartition } from "./object-names.ts";

/** The parts of the object with the indexes, in order. */
export const segmentIndexNames = ["offset", "timestamp", "producerSnapshot", "leaderEpoch", "transaction"] as const;
export type SegmentIndexName = (typeof segmentIndexNames)[number];

export interface SegmentManifest {
  readonly chunks: ChunkIndex;
  /** The byte ranges of the indexes in their object; a segment without aborted transactions has no index of them. */
  readonly indexes: ReadonlyMap<SegmentIndexName, ByteRange>;
  readonly isCompressed: boolean;
  /** Undefined if the segment is not encrypted. */
  readonly encryption: SegmentEncryption | undefined;
  /** See `ClosedSegment.committedLater`. Also undefined if Apache Kafka or an earlier release has copied the segment. */
  readonly committedLater: readonly number[] | undefined;
}

export interface SegmentEncryption {
  /** The name of the key pair, a colon, and the segment's own key, encrypted with the public key and in base64. */
  readonly dataKey: string;
  /** The additional authenticated data of each chunk and index, in base64. */
  readonly aad: string;
}

/** The fields of a new segment's manifest other than the byte ranges. */
export interface SegmentMetadata {
  readonly partition: TieredPartition;
  readonly id: string;
  readonly startOffset: number;
  readonly endOffset: number;
  readonly maxTimestamp: Int64;
  readonly brokerId: number;
  readonly createdMs: number;
  readonly epochs: readonly SegmentEpoch[];
  readonly sizeInBytes: number;
  readonly hasAbortedTransactions: boolean;
}

/**
 * The size of the ranges in which Apache Kafka with the plug-in reads our segments. They are stored as they are, so it
 * has no other effect.
 */
const chunkBytes = 4 * 1024 * 1024;

/** A field of Samsa alone. It is in `remoteLogSegmentMetadata`, which the plug-in does not read. */
const committedLaterField = "samsaCommittedLater";

export function formatSegmentManifest(
  segment: SegmentMetadata,
  indexes: ReadonlyMap<SegmentIndexName, Buffer>,
  committedLater?: readonly number[],
): string {
  const { sizeInBytes, partition } = segment;
  let position = 0;
  const ranges = segmentIndexNames.map((name) => {
    const size = indexes.get(name)?.length;
    const range = size === undefined ? null : { position, size };
    position += size ?? 0;
    return [name, range] as const;
  });
  return JSON.stringify({
    version: "1",
    chunkIndex: {
      type: "fixed",
      originalChunkSize: chunkBytes,
      originalFileSize: sizeInBytes,
      transformedChunkSize: chunkBytes,
      finalTransformedChunkSize: sizeInBytes === 0 ? 0 : ((sizeInBytes - 1) % chunkBytes) + 1,
    },
    segmentIndexes: Object.fromEntries(ranges),
    compression: false,
    remoteLogSegmentMetadata: {
      remoteLogSegmentId: {
        topicIdPartition: {
          topicId: partition.topicId,
          topicPartition: { topic: partition.topic, partition: partition.partition },
        },
        id: segment.id,
      },
      startOffset: segment.startOffset,
      endOffset: segment.endOffset,
      maxTimestampMs: Number(segment.maxTimestamp),
      brokerId: segment.brokerId,
      eventTimestampMs: segment.createdMs,
      segmentLeaderEpochs: Object.fromEntries(segment.epochs.map(({ epoch, startOffset }) => [epoch, startOffset])),
      txnIdxEmpty: !segment.hasAbortedTransactions,
      [committedLaterField]: committedLater,
    },
  });
}

/** Throws `ProtocolError`. */
export function parseSegmentManifest(text: string): SegmentManifest {
  const manifest = JsonFieldReader.parse("manifest", text);
  const version = manifest.get("version");
  if (version !== "1") throw new ProtocolError("manifest.version", `unknown version ${JSON.stringify(version)}`);
  const ranges = manifest.fields("segmentIndexes");
  const indexes = new Map<SegmentIndexName, ByteRange>();
  for (const name of segmentIndexNames) {
    // A segment without this index has null.
    if (typeof ranges.get(name) !== "object" || ranges.get(name) === null) continue;
    const range = ranges.fields(name);
    const from = range.wholeNumber("position");
    indexes.set(name, { from, to: from + range.wholeNumber("size") });
  }
  return {
    chunks: chunksOf(manifest.fields("chunkIndex")),
    indexes,
    isCompressed: manifest.get("compression") === true,
    encryption: encryptionOf(manifest),
    committedLater: committedLaterOf(manifest),
  };
}

function committedLaterOf(manifest: JsonFieldReader): readonly number[] | undefined {
  if ((manifest.get("remoteLogSegmentMetadata") ?? undefined) === undefined) return undefined;
  const offsets = manifest.fields("remoteLogSegmentMetadata").get(committedLaterField) ?? undefined;
  if (offsets === undefined) return undefined;
  if (Array.isArray(offsets) && offsets.every(Number.isSafeInteger)) return offsets;
  throw new ProtocolError(`manifest.remoteLogSegmentMetadata.${committedLaterField}`, "is not a list of offsets");
}

function encryptionOf(manifest: JsonFieldReader): SegmentEncryption | undefined {
  if ((manifest.get("encryption") ?? undefined) === undefined) return undefined;
  const encryption = manifest.fields("encryption");
  return { dataKey: String(encryption.get("dataKey")), aad: String(encryption.get("aad")) };
}

function chunksOf(index: JsonFieldReader): ChunkIndex {
  const sizes = {
    chunkBytes: index.wholeNumber("originalChunkSize"),
    segmentBytes: index.wholeNumber("originalFileSize"),
  };
  if (index.get("type") === "variable")
    return variableSizeChunkIndex({ ...sizes, packed: String(index.get("transformedChunks")) });
  return fixedSizeChunkIndex({
    ...sizes,
    storedBytes: index.wholeNumber("transformedChunkSize"),
    lastStoredBytes: index.wholeNumber("finalTransformedChunkSize"),
  });
}
