/**
 * The records of `__remote_log_metadata`, framed like those of the metadata log: frame version, record type and message
 * version as unsigned varints, then the message.
 */
import { type MessageCodec, ProtocolError, Reader, Writer } from "@samsa/protocol";
import {
  type RemoteLogSegmentMetadataRecord,
  remoteLogSegmentMetadataRecord,
} from "@samsa/protocol/messages/remote-log-segment-metadata-record";
import {
  type RemoteLogSegmentMetadataUpdateRecord,
  remoteLogSegmentMetadataUpdateRecord,
} from "@samsa/protocol/messages/remote-log-segment-metadata-update-record";
import {
  type RemotePartitionDeleteMetadataRecord,
  remotePartitionDeleteMetadataRecord,
} from "@samsa/protocol/messages/remote-partition-delete-metadata-record";
import type { RecordHeader } from "@samsa/protocol/records";

const frameVersion = 1;
const messageVersion = 0;
/** Apache Kafka ignores headers. */
const fenceHeader = "samsa.fence";

export type RemoteLogRecord =
  /** A new segment. */
  | { readonly type: "segment"; readonly message: RemoteLogSegmentMetadataRecord }
  /**
   * Another state of a segment. With `fence`, the state "copied" sets that fence, and any other state only applies if
   * it is still the latest one (`RemoteLog.fence`).
   */
  | {
      readonly type: "update";
      readonly message: RemoteLogSegmentMetadataUpdateRecord;
      readonly fence?: string | undefined;
    }
  /** The deletion of a whole partition. */
  | { readonly type: "partition"; readonly message: RemotePartitionDeleteMetadataRecord };

const codecs: { readonly [Type in RemoteLogRecord["type"]]: MessageCodec<object> } = {
  segment: remoteLogSegmentMetadataRecord as MessageCodec<object>,
  update: remoteLogSegmentMetadataUpdateRecord as MessageCodec<object>,
  partition: remotePartitionDeleteMetadataRecord as MessageCodec<object>,
};

export function encodeRemoteLogRecord({ type, message }: RemoteLogRecord): Buffer {
  const writer = new Writer();
  writer.uvarint(frameVersion);
  writer.uvarint(codecs[type].apiKey);
  writer.uvarint(messageVersion);
  codecs[type].encode(writer, messageVersion, message);
  return writer.toBuffer();
}

export function buildRemoteLogRecordHeaders(record: RemoteLogRecord): RecordHeader[] {
  const fence = record.type === "update" ? record.fence : undefined;
  return fence === undefined ? [] : [{ key: fenceHeader, value: Buffer.from(fence) }];
}

/** Throws `ProtocolError`. */
export function decodeRemoteLogRecord(value: Buffer, headers: readonly RecordHeader[] = []): RemoteLogRecord {
  const reader = new Reader(value);
  const frame = reader.uvarint();
  if (frame !== frameVersion) throw new ProtocolError("RemoteLogRecord.frameVersion", `unknown frame version ${frame}`);
  const apiKey = reader.uvarint();
  const version = reader.uvarint();
  for (const type of ["segment", "update", "partition"] as const) {
    if (codecs[type].apiKey !== apiKey) continue;
    const message = codecs[type].decode(reader, version);
    if (reader.remaining > 0) throw new ProtocolError(type, `${reader.remaining} unexpected bytes follow the record`);
    const fence = headers.find(({ key }) => key === fenceHeader)?.value?.toString();
    // The cast is safe because the table pairs each type with its own codec.
    return { type, message, ...(fence !== undefined && { fence }) } as RemoteLogRecord;
  }
  throw new ProtocolError("RemoteLogRecord.type", `unknown record type ${apiKey}`);
}
