/**
 * Replays a whole partition into a state machine: records with the producer of their transaction, and transaction
 * markers.
 *
 * Most of a log are commits and states of transactions that later ones replace. So the batches of each read are first
 * visited from the last to the first, and replaced records are not decoded.
 *
 * Invariant: a record is skipped only if a later, committed record has its key, and its own transaction has ended.
 */
import type { TimeSlice } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { decodeControlRecord, findBatchEndPosition, forEachRecord, recordBatch } from "@samsa/protocol/records";
import type { CoordinatorLog } from "./coordinator-log.ts";
import type { CoordinatorState, ProducerIdAndEpoch, ReplayContext } from "./coordinator-state.ts";
import { RecordKeySet } from "./record-key-set.ts";
import type { RecordSerde } from "./record-serde.ts";

/** Coordinators write batches of at most `max.message.bytes`, so one that decompresses to more is corrupt. */
const readOptions = { decompressedBytesMax: 64 * 1024 * 1024 };

export interface ReplayOptions<Record> {
  readonly serde: RecordSerde<Record>;
  readonly slices: TimeSlice;
  readonly isOver: () => boolean;
}

interface StoredRecord extends ReplayContext {
  readonly kind: "record";
  readonly key: Buffer | null;
  readonly value: Buffer | null;
}

interface StoredMarker {
  readonly kind: "marker";
  readonly producer: ProducerIdAndEpoch;
  readonly outcome: "COMMIT" | "ABORT";
}

/**
 * Resolves to the log's end offset, or to undefined if `isOver` returns true in the meantime. Rejects if the log cannot
 * be read.
 */
export async function replayCoordinatorLog<Record>(
  log: CoordinatorLog,
  state: CoordinatorState<Record>,
  options: ReplayOptions<Record>,
): Promise<number | undefined> {
  // Appends of the previous coordinator may still be in progress.
  await log.whenWritten();
  let offset = log.startOffset;
  // The end offset can increase meanwhile, because markers may arrive at any time.
  while (offset < log.endOffset) {
    const { endOffset } = log;
    const batches = await log.read(offset);
    await options.slices.pause();
    if (options.isOver()) return undefined;
    const positions: number[] = [];
    for (let at = 0; at < batches.length; at = findBatchEndPosition(batches, at)) positions.push(at);
    await replayBatches(batches, positions, state, options);
    if (options.isOver()) return undefined;
    const last = positions.at(-1);
    // The end offset can be above the last batch.
    offset = last === undefined ? endOffset : recordBatch.lastOffset(batches, last) + 1;
  }
  return offset;
}

async function replayBatches<Record>(
  batches: Buffer,
  positions: readonly number[],
  state: CoordinatorState<Record>,
  { serde, slices }: ReplayOptions<Record>,
): Promise<void> {
  const scan = new BackwardScan(serde.replaceableTypes ?? []);
  for (const at of positions.toReversed()) {
    scan.visit(batches, at);
    if (slices.isOverAfterStep()) await slices.pause();
  }
  for (const stored of scan.needed.reverse()) {
    if (stored.kind === "marker") state.endTransaction(stored.producer, stored.outcome === "COMMIT");
    else {
      const record = serde.decode(stored.key, stored.value);
      if (record !== undefined) state.replay(record, stored);
    }
    if (slices.isOverAfterStep()) await slices.pause();
  }
}

/** Takes batches from the last to the first, and collects what must be replayed. */
class BackwardScan {
  /** The last one first. */
  readonly needed: (StoredRecord | StoredMarker)[] = [];
  readonly #replaceableTypes: readonly number[];
  readonly #laterKeys = new RecordKeySet();
  /** The next marker of each producer id. */
  readonly #outcomes = new Map<number, StoredMarker["outcome"]>();

  constructor(replaceableTypes: readonly number[]) {
    this.#replaceableTypes = replaceableTypes;
  }

  visit(batches: Buffer, at: number): void {
    if (recordBatch.isControl(batches, at)) this.#visitMarker(batches, at);
    else this.#visitRecords(batches, at);
  }

  #visitMarker(batches: Buffer, at: number): void {
    const producer = producerOf(batches, at);
    forEachRecord(batches, at, readOptions, ({ key, value }) => {
      const outcome = decodeControlRecord(key, value)?.type;
      if (outcome !== "COMMIT" && outcome !== "ABORT") return;
      this.#outcomes.set(producer.producerId, outcome);
      this.needed.push({ kind: "marker", producer, outcome });
    });
  }

  #visitRecords(batches: Buffer, at: number): void {
    const producer = recordBatch.isTransactional(batches, at) ? producerOf(batches, at) : undefined;
    const outcome = producer === undefined ? "COMMIT" : this.#outcomes.get(producer.producerId);
    const records: StoredRecord[] = [];
    forEachRecord(batches, at, readOptions, (record) => {
      const { bytes, keyStart, keyLength, valueLength, offset } = record;
      // A tombstone also deletes the offsets of open transactions.
      if (outcome !== undefined && valueLength >= 0 && this.#laterKeys.has(bytes, keyStart, keyLength)) return;
      // The read buffer is not kept, so the record needs copies of its parts.
      records.push({ kind: "record", key: copied(record.key), value: copied(record.value), offset, producer });
    });
    for (const record of records.reverse()) {
      this.needed.push(record);
      const { key, value } = record;
      if (outcome === "COMMIT" && key !== null && value !== null && this.#isReplaceable(key)) this.#laterKeys.add(key);
    }
  }

  #isReplaceable(key: Buffer): boolean {
    return key.length >= Int16Array.BYTES_PER_ELEMENT && this.#replaceableTypes.includes(key.readInt16BE(0));
  }
}

function producerOf(batches: Buffer, at: number): ProducerIdAndEpoch {
  return { producerId: recordBatch.producerId(batches, at), producerEpoch: recordBatch.producerEpoch(batches, at) };
}

function copied(bytes: Buffer | null): Buffer | null {
  return bytes === null ? null : Buffer.from(bytes);
}

/**
 * Returns the error that clients get when the log refused or lost an append. It makes them look for the coordinator
 * again.
 */
export function appendErrorToCoordinatorError(error: number): number {
  switch (error) {
    case errorCode.NOT_LEADER_OR_FOLLOWER:
    case errorCode.KAFKA_STORAGE_ERROR:
      return errorCode.NOT_COORDINATOR;
    default:
      return errorCode.COORDINATOR_NOT_AVAILABLE;
  }
}
