/**
 * `.snapshot` files contain a partition's producers at an offset, so that a start need not read the whole log. Format:
 * version (int16), CRC-32C of everything after it (uint32), entries.
 *
 * Invariant: a snapshot is used as a whole or not at all; it is corrupt if its version, CRC or length is wrong. It
 * contains only the last batch of each producer.
 */
import { Reader, Writer } from "@samsa/protocol";
import { crc32c } from "@samsa/protocol/records";
import { ProducerEntry } from "./producer-entry.ts";

const snapshotVersion = 1;
const crcAt = 2;
const countAt = 6;
const entriesAt = 10;
const entryBytes = 46;

/** The generated codec is not used, because its objects for all entries could fill the heap. */
export function encodeProducerSnapshot(entries: Iterable<ProducerEntry>): Buffer {
  const writer = new Writer();
  writer.int16(snapshotVersion);
  writer.raw(Buffer.alloc(entriesAt - crcAt));
  for (const entry of entries) writeEntry(writer, entry);
  const content = writer.toBuffer();
  content.writeInt32BE((content.length - entriesAt) / entryBytes, countAt);
  content.writeUInt32BE(crc32c(content.subarray(countAt)), crcAt);
  return content;
}

/** Returns undefined if the content is corrupt. */
export function decodeProducerSnapshot(content: Buffer): ProducerEntry[] | undefined {
  const entries = iterateProducerSnapshot(content);
  return entries && [...entries];
}

/** Like `decodeProducerSnapshot`, but decodes one entry at a time. */
export function iterateProducerSnapshot(content: Buffer): Iterable<ProducerEntry> | undefined {
  if (content.length < entriesAt || content.readInt16BE(0) !== snapshotVersion) return undefined;
  if (content.readUInt32BE(crcAt) !== crc32c(content.subarray(countAt))) return undefined;
  const count = content.readInt32BE(countAt);
  if (count < 0 || entriesAt + count * entryBytes > content.length) return undefined;
  return readEntries(new Reader(content, entriesAt), count);
}

function writeEntry(writer: Writer, entry: ProducerEntry): void {
  const { lastSequence = -1, lastOffset = -1, offsetDelta = 0 } = entry.lastBatch ?? {};
  writer.int64(entry.producerId);
  writer.int16(entry.epoch);
  writer.int32(lastSequence);
  writer.int64(lastOffset);
  writer.int32(offsetDelta);
  writer.int64(entry.lastTimestamp);
  writer.int32(entry.coordinatorEpoch);
  writer.int64(entry.transactionFirstOffset);
}

function* readEntries(reader: Reader, count: number): Generator<ProducerEntry> {
  for (let left = count; left > 0; left--) {
    const entry = new ProducerEntry(Number(reader.int64()));
    entry.epoch = reader.int16();
    const lastSequence = reader.int32();
    const lastOffset = Number(reader.int64());
    const offsetDelta = reader.int32();
    entry.lastTimestamp = reader.int64();
    entry.coordinatorEpoch = reader.int32();
    entry.transactionFirstOffset = Number(reader.int64());
    if (lastOffset >= 0) entry.keep({ lastSequence, lastOffset, offsetDelta, timestamp: Number(entry.lastTimestamp) });
    yield entry;
  }
}
