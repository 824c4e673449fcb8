/** A record without deserialization. Its fields are views into the response, whose memory is never reused. */
import { RecordView } from "@samsa/protocol/records";

export interface RawRecord {
  readonly offset: number;
  readonly timestamp: number;
  /** Whether the timestamp is from the producer, or from the broker when it appended the record. */
  readonly timestampType: "create" | "append";
  readonly leaderEpoch: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  /** Undefined when the record has no headers, as most records. */
  readonly headers: RecordView | undefined;
}

/**
 * Copies the part of a view that is needed to read the headers later. The view itself is reused for the next record.
 */
export function copyHeaderBytes(view: RecordView): RecordView | undefined {
  if (view.headerCount === 0) return undefined;
  const kept = new RecordView();
  kept.bytes = view.bytes;
  kept.headerCount = view.headerCount;
  kept.headersStart = view.headersStart;
  kept.end = view.end;
  return kept;
}
