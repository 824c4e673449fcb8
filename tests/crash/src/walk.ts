/**
 * Reads partitions from a running node and compares them with their ledgers: all new records, also with read_committed,
 * then samples by offset and timestamp; for keyed partitions all remaining records.
 */
import assert from "node:assert/strict";
import type { RawConnection } from "@samsa/interop-tests/raw-connection";
import { type AbortedTransaction, batchesOf, fetch, latest, listOffset, type Partition } from "./calls.ts";
import { KeyedLedger } from "./keyed-ledger.ts";
import { LedgerError, type PartitionLedger } from "./ledger.ts";
import type { Random } from "./random.ts";
import { identifyKeyedRecord, identifyRecord, timestampOf } from "./records.ts";
import type { TransactionLedger } from "./transaction-ledger.ts";

export interface WatchedPartition extends Partition {
  readonly ledger: PartitionLedger | KeyedLedger;
  /** Set if the partition's producers use transactions. */
  readonly transactions?: TransactionLedger | undefined;
}

interface Walked {
  readonly found: number;
  readonly notFound: number;
}

const walkBytesMax = 512 * 1024;

/** Waits until the partition has a leader, which can take a moment after a start. */
export async function logEndOffset(connection: RawConnection, partition: Partition): Promise<number> {
  for (let attempt = 0; attempt < 2000; attempt++) {
    const { errorCode, offset } = await listOffset(connection, partition, latest);
    if (errorCode === 0) return offset;
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
  throw new LedgerError(`${partition.topic}-${partition.partition} is not served`);
}

/** Reads everything after the previous walk. There must be no appends meanwhile. */
export async function verifyNewRecords(
  connection: RawConnection,
  partition: WatchedPartition,
  startMs: number,
): Promise<Walked> {
  const { ledger, transactions } = partition;
  if (ledger instanceof KeyedLedger) return walkKeyed(connection, partition, ledger, startMs);
  const walked = await walkAll(connection, partition, ledger, startMs);
  if (transactions !== undefined) await walkCommitted(connection, partition, transactions, startMs);
  return walked;
}

async function walkAll(
  connection: RawConnection,
  partition: Partition,
  ledger: PartitionLedger,
  startMs: number,
): Promise<Walked> {
  const end = await logEndOffset(connection, partition);
  while (ledger.walkedTo < end) {
    const { errorCode, records } = await fetch(connection, partition, ledger.walkedTo, walkBytesMax);
    if (errorCode !== 0) throw new LedgerError(`${ledger.name}: fetch at ${ledger.walkedTo}: error ${errorCode}`);
    const before = ledger.walkedTo;
    for (const batch of batchesOf(records)) {
      if (batch.marker !== undefined) {
        ledger.walkedMarker(batch.baseOffset);
        continue;
      }
      const ids = batch.records.map((record) => identifyRecord(record, startMs));
      assert.equal(batch.lastOffset - batch.baseOffset + 1, ids.length, "offsets of a batch are contiguous");
      ledger.walked(batch.baseOffset, ids);
    }
    if (ledger.walkedTo === before) throw new LedgerError(`${ledger.name}: nothing to read at ${before} of ${end}`);
  }
  return ledger.walkEnds(end);
}

/** Reads everything that compaction has left, from the beginning. */
async function walkKeyed(
  connection: RawConnection,
  partition: Partition,
  ledger: KeyedLedger,
  startMs: number,
): Promise<Walked> {
  const end = await logEndOffset(connection, partition);
  const read: { offset: number; id: number }[] = [];
  for (let at = 0; at < end;) {
    const { errorCode, records } = await fetch(connection, partition, at, walkBytesMax);
    if (errorCode !== 0) throw new LedgerError(`${ledger.name}: fetch at ${at}: error ${errorCode}`);
    const batches = batchesOf(records);
    for (const batch of batches) {
      const left = batch.records.map((record) => ({ offset: record.offset, id: identifyKeyedRecord(record, startMs) }));
      const ids = left.map(({ id }) => id);
      ledger.walkedHead(batch.producerId, batch.lastSequence, ids);
      // The first batch may start before the requested offset.
      read.push(...left.filter(({ offset }) => offset >= at));
    }
    const last = batches.at(-1)?.lastOffset;
    if (last === undefined) throw new LedgerError(`${ledger.name}: nothing to read at ${at} of ${end}`);
    at = last + 1;
  }
  return ledger.walked(read, end);
}

/** Reads the partition like a consumer with `isolation.level=read_committed`, up to the last stable offset. */
async function walkCommitted(
  connection: RawConnection,
  partition: Partition,
  transactions: TransactionLedger,
  startMs: number,
): Promise<void> {
  for (;;) {
    const at = transactions.stableTo;
    const response = await fetch(connection, partition, at, walkBytesMax, { readCommitted: true });
    if (response.errorCode !== 0)
      throw new LedgerError(`${transactions.name}: fetch at ${at}: error ${response.errorCode}`);
    if (at >= response.lastStableOffset) return;
    readCommitted(response.records, response.aborted, transactions, startMs);
    if (transactions.stableTo === at) throw new LedgerError(`${transactions.name}: nothing stable to read at ${at}`);
  }
}

function readCommitted(
  records: Buffer,
  aborted: readonly AbortedTransaction[],
  transactions: TransactionLedger,
  startMs: number,
): void {
  const ahead = [...aborted];
  const abortedProducers = new Set<number>();
  for (const batch of batchesOf(records)) {
    while (ahead[0] !== undefined && ahead[0].firstOffset <= batch.lastOffset)
      abortedProducers.add((ahead.shift() as AbortedTransaction).producerId);
    if (batch.marker === "ABORT") abortedProducers.delete(batch.producerId);
    if (batch.marker === undefined) {
      const isShown = !(batch.isTransactional && abortedProducers.has(batch.producerId));
      for (const record of batch.records) transactions.read(record.offset, identifyRecord(record, startMs), isShown);
    }
    transactions.stableTo = batch.lastOffset + 1;
  }
}

/** Reads at some random offsets and timestamps, which uses the indexes. */
export async function verifyRandomOffsets(
  connection: RawConnection,
  partition: WatchedPartition,
  startMs: number,
  random: Random,
  samples: number,
): Promise<void> {
  const { ledger, transactions } = partition;
  // Keyed partitions are always read completely from the beginning.
  if (ledger instanceof KeyedLedger || ledger.walkedTo === 0) return;
  for (let index = 0; index < samples; index++) {
    const offset = random.integer(ledger.walkedTo);
    const { errorCode, records } = await fetch(connection, partition, offset, 1 + random.integer(20_000));
    if (errorCode !== 0) throw new LedgerError(`${ledger.name}: fetch at ${offset}: error ${errorCode}`);
    const batches = batchesOf(records);
    const [first] = batches;
    if (first === undefined || first.baseOffset > offset || first.lastOffset < offset)
      throw new LedgerError(`${ledger.name}: fetch at ${offset} begins at ${first?.baseOffset}`);
    for (const batch of batches)
      if (batch.marker === undefined)
        for (const record of batch.records) ledger.readAgain(record.offset, identifyRecord(record, startMs));
  }
  // Markers have their own timestamps.
  if (transactions !== undefined) return;
  const timestamp = timestampOf(ledger.at(random.integer(ledger.walkedTo)) ?? 0, startMs);
  const { offset } = await listOffset(connection, partition, timestamp);
  const expected = ledger.offsetForTimestamp(timestamp);
  if (offset !== expected)
    throw new LedgerError(`${ledger.name}: ListOffsets for ${timestamp} says ${offset}, expected ${expected}`);
}
