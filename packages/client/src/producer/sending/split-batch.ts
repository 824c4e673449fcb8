/** Splits a batch that a broker has rejected, so that as many of its records as possible are accepted. */
import { compression, forEachRecord, recordBatchHeaderBytes } from "@samsa/protocol/records";
import { ProducerBatch } from "./producer-batch.ts";

const plain = {
  compression: compression.NONE,
  producerId: -1,
  producerEpoch: -1,
  baseSequence: -1,
  isTransactional: false,
} as const;

/** Splits the batch into parts of half its size. A single record that is larger gets a part of its own. */
export function splitBatchInHalf(batch: ProducerBatch): ProducerBatch[] {
  const bytesMax = batch.writer.sizeInBytes / 2;
  return split(batch, ({ writer }, recordBytes) => writer.sizeInBytes + recordBytes > bytesMax);
}

/** Splits the batch so that each record at one of these indexes has a part of its own. */
export function splitBatchAroundRecords(batch: ProducerBatch, indexes: ReadonlySet<number>): ProducerBatch[] {
  return split(batch, (_part, _bytes, index) => indexes.has(index) || indexes.has(index - 1));
}

/** Splits the batch so that each unit has a part of its own. */
export function splitBatchIntoAtomicWrites(batch: ProducerBatch): ProducerBatch[] {
  return split(batch, (_part, _bytes, index) => batch.unitStarts?.has(index) === true);
}

/** Returns batches with the records that have not expired. */
export function withoutExpiredRecords(batch: ProducerBatch): ProducerBatch[] {
  return split(batch, () => false);
}

/** `isFull` returns whether the next record needs a new part. */
function split(
  batch: ProducerBatch,
  isFull: (part: ProducerBatch, recordBytes: number, index: number) => boolean,
): ProducerBatch[] {
  const parts: ProducerBatch[] = [];
  const { topic, partition, countExpired, settings } = batch;
  const bytes = batch.writer.finish(plain);
  let endOfLast = recordBatchHeaderBytes;
  forEachRecord(bytes, 0, { decompressedBytesMax: bytes.length }, (record) => {
    const recordBytes = record.end - endOfLast;
    endOfLast = record.end;
    if (record.index < countExpired) return;
    const sentMs = batch.sentMsOf(record.index);
    let part = parts.at(-1);
    if (part === undefined || isFull(part, recordBytes, record.index)) {
      const initialBytes = recordBatchHeaderBytes + recordBytes;
      part = new ProducerBatch({ topic, partition, createdMs: sentMs, initialBytes, settings });
      parts.push(part);
    }
    part.nextSentMs(sentMs, 0);
    if (batch.unitStarts?.has(record.index)) part.unitStarts?.add(part.count);
    part.add(Number(record.timestamp), record.key, record.value, record.headerCount > 0 ? record.headers : undefined);
  });
  batch.replaceBy(parts);
  return parts;
}
