/**
 * The records of the crash suites. Each contains its producer and its number, which determine the rest, so a reader can
 * verify that it is complete and which one it is.
 */
import assert from "node:assert/strict";
import { buildRecordBatch, type Record as LogRecord, type RecordToWrite } from "@samsa/protocol/records";

/** Combines producer and number in one integer. */
export type RecordId = number;

const numbersMax = 2 ** 32;

export function recordId(producer: number, number: number): RecordId {
  return producer * numbersMax + number;
}

export function producerOf(id: RecordId): number {
  return Math.floor(id / numbersMax);
}

export function numberOf(id: RecordId): number {
  return id % numbersMax;
}

export function describeRecordId(id: RecordId | undefined): string {
  return id === undefined || id < 0 ? "nothing" : `record ${numberOf(id)} of producer ${producerOf(id)}`;
}

/**
 * Increases with the number, and is close to the current time, because producers expire by their records' timestamps.
 */
export function timestampOf(id: RecordId, startMs: number): number {
  return startMs + numberOf(id);
}

function valueTextOf(id: RecordId): string {
  const name = `${producerOf(id)}:${numberOf(id)};`;
  return name.repeat(1 + ((numberOf(id) * 7 + producerOf(id)) % 23));
}

/**
 * Keyed records have few keys, so that compaction can remove most of them. The keys change from time to time, so that
 * some tombstones remain the last record of their key.
 */
const keysCount = 40;
const recordsOfKeys = 512;
const tombstoneEvery = 7;
const idHeader = "id";

function mixed(id: RecordId): number {
  const mix = Math.imul(numberOf(id) ^ (producerOf(id) << 20), 0x9e3779b1);
  return (mix ^ (mix >>> 15)) >>> 0;
}

/** Returns the key of a keyed record as a number. */
export function keyOf(id: RecordId): number {
  return Math.floor(numberOf(id) / recordsOfKeys) * keysCount + (mixed(id) % keysCount);
}

/** Returns whether a keyed record is a tombstone. */
export function isTombstone(id: RecordId): boolean {
  return Math.floor(mixed(id) / keysCount) % tombstoneEvery === 0;
}

function keyedRecordOf(id: RecordId, startMs: number): RecordToWrite {
  return {
    timestamp: timestampOf(id, startMs),
    key: Buffer.from(`key-${keyOf(id)}`),
    value: isTombstone(id) ? null : Buffer.from(valueTextOf(id)),
    headers: [{ key: idHeader, value: Buffer.from(`${producerOf(id)}:${numberOf(id)}`) }],
  };
}

function recordOf(id: RecordId, startMs: number): RecordToWrite {
  const key = Buffer.from(`${producerOf(id)}-${numberOf(id)}`);
  return { timestamp: timestampOf(id, startMs), key, value: Buffer.from(valueTextOf(id)) };
}

export interface BatchMaker {
  readonly producer: number;
  readonly startMs: number;
  readonly compression: 0 | 1 | 2 | 3 | 4;
  /** Undefined for a producer without sequence numbers. */
  readonly producerId: number | undefined;
  readonly isTransactional?: boolean;
  /** Records with few keys, including tombstones. */
  readonly isKeyed?: boolean;
}

export function batchOf(maker: BatchMaker, first: number, count: number): Buffer {
  const records = Array.from({ length: count }, (_, index) =>
    (maker.isKeyed === true ? keyedRecordOf : recordOf)(recordId(maker.producer, first + index), maker.startMs),
  );
  const { compression, producerId, isTransactional = false } = maker;
  const producer =
    producerId === undefined ? {} : { producerId, producerEpoch: 0, baseSequence: first, isTransactional };
  return buildRecordBatch({ records, compression, ...producer });
}

/** Returns which record this is; fails if any part of it has changed. */
export function identifyRecord(record: LogRecord, startMs: number): RecordId {
  const value = record.value?.toString() ?? "";
  const match = /^(\d+):(\d+);/.exec(value);
  assert(match !== null, `offset ${record.offset}: no record of ours: ${value.slice(0, 40)}`);
  const id = recordId(Number(match[1]), Number(match[2]));
  const made = recordOf(id, startMs);
  const isWhole = value === valueTextOf(id) && record.timestamp === made.timestamp && sameBytes(record.key, made.key);
  assert(isWhole, `offset ${record.offset}: ${describeRecordId(id)} is not as it was made`);
  return id;
}

/** The same for a keyed record. */
export function identifyKeyedRecord(record: LogRecord, startMs: number): RecordId {
  const header = record.headers.find(({ key }) => key === idHeader)?.value?.toString() ?? "";
  const match = /^(\d+):(\d+)$/.exec(header);
  assert(match !== null, `offset ${record.offset}: no keyed record of ours`);
  const id = recordId(Number(match[1]), Number(match[2]));
  const made = keyedRecordOf(id, startMs);
  const isWhole =
    sameBytes(record.value, made.value) && sameBytes(record.key, made.key) && record.timestamp === made.timestamp;
  assert(isWhole, `offset ${record.offset}: ${describeRecordId(id)} is not as it was made`);
  return id;
}

function sameBytes(left: Buffer | null, right: Buffer | null): boolean {
  return left === null || right === null ? left === right : left.equals(right);
}
