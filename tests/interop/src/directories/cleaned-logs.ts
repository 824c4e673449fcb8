/**
 * Compares two log directories that were compacted from identical files, batch by batch. Two kinds of batches cannot be
 * identical and are compared by their content: those whose delete horizon was set by the compaction (a timestamp), and
 * those that were compressed again (by another library).
 */
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { decompress, readRecords, recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";

const decompressedBytesMax = 1 << 24;

/** Returns for each topic the offset up to which its first partition was compacted. */
export function cleanedOffsets(logDirectory: string): Map<string, number> {
  const file = join(logDirectory, "cleaner-offset-checkpoint");
  if (!existsSync(file)) return new Map();
  const lines = readFileSync(file, "utf8")
    .split("\n")
    .slice(2)
    .filter((line) => line !== "");
  return new Map(lines.map((line) => [line.split(" ")[0] ?? "", Number(line.split(" ")[2])]));
}

export interface ComparedLogs {
  batches: number;
  exact: number;
  empty: number;
  horizons: number;
  sizeInBytes: number;
}

/** Throws at the first batch that differs. */
export function compareCompactedLogs(theirDirectory: string, ourDirectory: string, topic: string): ComparedLogs {
  const [theirs, ours] = [segmentNames(theirDirectory, topic), segmentNames(ourDirectory, topic)];
  assert.deepEqual(ours, theirs, `segments of ${topic}`);
  const compared: ComparedLogs = { batches: 0, exact: 0, empty: 0, horizons: 0, sizeInBytes: 0 };
  for (const name of theirs) {
    const read = (directory: string) => readFileSync(join(directory, `${topic}-0`, name));
    compareSegment(read(theirDirectory), read(ourDirectory), `${topic}/${name}`, compared);
  }
  return compared;
}

function segmentNames(logDirectory: string, topic: string): string[] {
  const names = readdirSync(join(logDirectory, `${topic}-0`));
  return names.filter((name) => name.endsWith(".log")).sort();
}

function compareSegment(theirs: Buffer, ours: Buffer, name: string, compared: ComparedLogs): void {
  let at = 0;
  let ourAt = 0;
  while (at < theirs.length) {
    assert(ourAt < ours.length, `${name} ends early, at ${recordBatch.baseOffset(theirs, at)}`);
    const one = theirs.subarray(at, at + recordBatch.sizeInBytes(theirs, at));
    const other = ours.subarray(ourAt, ourAt + recordBatch.sizeInBytes(ours, ourAt));
    compared.batches++;
    if (recordBatch.recordCount(one, 0) === 0) compared.empty++;
    if (recordBatch.hasDeleteHorizon(one, 0)) compared.horizons++;
    if (one.equals(other)) compared.exact++;
    else compareWords(one, other, `${name}, batch at offset ${recordBatch.baseOffset(one, 0)}`);
    at += one.length;
    ourAt += other.length;
  }
  assert.equal(ourAt, ours.length, `${name} goes on`);
  compared.sizeInBytes += ours.length;
}

function compareWords(one: Buffer, other: Buffer, what: string): void {
  const isAllowed = recordBatch.hasDeleteHorizon(one, 0) || recordBatch.compression(one, 0) !== 0;
  assert(isAllowed, `${what} differs`);
  assert.deepEqual(contentOf(other), contentOf(one), what);
}

/** The content of a batch, without the timestamp of its delete horizon and its compressed size. */
function contentOf(b: Buffer) {
  assert(recordBatch.isCrcValid(b, 0));
  const hasHorizon = recordBatch.hasDeleteHorizon(b, 0);
  return {
    baseOffset: recordBatch.baseOffset(b, 0),
    epoch: recordBatch.partitionLeaderEpoch(b, 0),
    attributes: recordBatch.attributes(b, 0),
    lastOffsetDelta: recordBatch.lastOffsetDelta(b, 0),
    baseTimestamp: hasHorizon ? "horizon" : recordBatch.baseTimestamp(b, 0),
    maxTimestamp: recordBatch.maxTimestamp(b, 0),
    producer: [recordBatch.producerId(b, 0), recordBatch.producerEpoch(b, 0), recordBatch.baseSequence(b, 0)],
    plain: hasHorizon
      ? "horizon"
      : decompress(recordBatch.compression(b, 0), b.subarray(recordBatchHeaderBytes), {
          bytesMax: decompressedBytesMax,
        }),
    records: readRecords(b, 0, { decompressedBytesMax }),
  };
}
