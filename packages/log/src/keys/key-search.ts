/**
 * One bounded search for the records of a key: through the index as far as that reaches, and by scanning elsewhere.
 * The index only says where to look. Keys and transactions are always checked in the log.
 *
 * Invariants: `[#low, #high)` is the part of the range that is not searched yet, and `#records` are all matches outside
 * it; so the search can stop at any time, and another one continues without a gap.
 */
import { FileSystemError } from "@samsa/env";
import { errorCode, type Int64, ProtocolError } from "@samsa/protocol";
import { type RecordView, recordBatch, timestampType } from "@samsa/protocol/records";
import { batchLastOffset, batchLeaderEpoch } from "../batches/batch-header.ts";
import type { PartitionLogState } from "../partition-state.ts";
import { abortedTransactionsInRange } from "../reading/aborted-transactions.ts";
import { hashKey } from "./key-hash.ts";
import type { KeyIndex } from "./key-index.ts";
import type { KeyEntry } from "./key-run.ts";
import { readAtPlace } from "./read-at-place.ts";
import {
  LogReadError,
  ReadInterruptedError,
  type StoredRecords,
  scanBytes,
  visitMs,
  visitStoredRecords,
} from "./stored-records.ts";

/** What the searches of one request may still use. A search that begins with some of each makes progress. */
export interface KeySearchBudget {
  /** For the returned records. The first one may exceed it, unless `hasRecords`. */
  bytes: number;
  hasRecords: boolean;
  /** Estimated CPU time. */
  workMs: number;
  /** By the monotonic clock: the end of waiting for remote storage. */
  readonly deadlineMs: number;
}

export interface KeySearchRequest {
  readonly key: Buffer;
  readonly fromOffset: number;
  /** Exclusive, and at most the log end offset. */
  readonly toOffset: number;
  readonly newestFirst: boolean;
  readonly recordsMax: number;
  readonly budget: KeySearchBudget;
}

export interface KeyRecord {
  readonly offset: number;
  readonly timestamp: Int64;
  readonly isLogAppendTime: boolean;
  readonly leaderEpoch: number;
  readonly value: Buffer | null;
  readonly headers: { readonly key: Buffer; readonly value: Buffer | null }[];
}

export interface KeySearchResult {
  readonly error: number;
  readonly records: KeyRecord[];
  /** The `fromOffset` of the rest of the range; with `newestFirst`, its `toOffset`. */
  readonly nextOffset: number;
  /** `blocked`: the next record of the key is in a transaction whose end is not committed yet. */
  readonly outcome: "complete" | "incomplete" | "blocked";
}

const entriesPerLookupMax = 256;
/** A batch with more entries of the key than this is read whole. */
const extractsPerBatchMax = 8;
const lookupMs = 0.005;
/** What a record and a header need in a response and in memory, besides their bytes. */
const overheadBytes = 32;

export class KeySearch {
  readonly #state: PartitionLogState;
  readonly #stored: StoredRecords;
  readonly #request: KeySearchRequest;
  readonly #records: KeyRecord[] = [];
  #truncations = 0;
  #low: number;
  #high: number;
  #stop: "incomplete" | "blocked" | undefined;
  /** The number of offsets that the next read of a backward scan tries to cover. */
  #span = 1024;

  constructor(state: PartitionLogState, stored: StoredRecords, request: KeySearchRequest) {
    this.#state = state;
    this.#stored = stored;
    this.#request = request;
    this.#low = request.fromOffset;
    this.#high = request.toOffset;
  }

  async run(): Promise<KeySearchResult> {
    const state = this.#state;
    let error: number = errorCode.NONE;
    this.#truncations = state.truncations;
    try {
      for (this.#low = Math.max(this.#low, state.logStartOffset); this.#continues;) await this.#step();
    } catch (thrown) {
      error = this.#errorCodeOf(thrown);
    }
    const nextOffset = this.#request.newestFirst ? this.#high : this.#low;
    const outcome = this.#low >= this.#high ? "complete" : (this.#stop ?? "incomplete");
    return { error, records: this.#records, nextOffset, outcome };
  }

  get #continues(): boolean {
    const { recordsMax, budget } = this.#request;
    return this.#low < this.#high && this.#stop === undefined && this.#records.length < recordsMax && budget.workMs > 0;
  }

  #errorCodeOf(error: unknown): number {
    if (error instanceof ReadInterruptedError) return errorCode.NONE;
    if (error instanceof LogReadError) return error.code;
    if (error instanceof FileSystemError) {
      this.#state.fail(error);
      return errorCode.KAFKA_STORAGE_ERROR;
    }
    if (!(error instanceof ProtocolError)) throw error;
    this.#state.context.world.logger.error("log is corrupt", { partition: this.#state.name, problem: error.message });
    return errorCode.CORRUPT_MESSAGE;
  }

  /** A compaction removes aborted records with their transactions, so earlier reads must not meet later state. */
  #checkUnchanged(): void {
    const state = this.#state;
    if (state.isClosed || state.failure !== undefined) throw new LogReadError(errorCode.KAFKA_STORAGE_ERROR);
    if (state.isTruncating || state.truncations !== this.#truncations) throw new ReadInterruptedError();
  }

  #step(): Promise<void> {
    this.#checkUnchanged();
    const { keyIndex: index, context } = this.#state;
    const indexedTo = index?.toOffset ?? 0;
    const { newestFirst } = this.#request;
    if (index !== undefined && (newestFirst ? this.#high <= indexedTo : this.#low < indexedTo))
      return this.#lookUp(index, Math.min(this.#high, indexedTo));
    return context.keyIndexBudget.run("scan", () =>
      newestFirst ? this.#scanBackward(indexedTo) : this.#scanForward(),
    );
  }

  async #lookUp(index: KeyIndex, toOffset: number): Promise<void> {
    const { key, newestFirst, recordsMax, budget } = this.#request;
    const fromOffset = this.#low;
    const entriesMax = Math.min(entriesPerLookupMax, recordsMax - this.#records.length);
    const hash = hashKey(index.seed, key, 0, key.length);
    const entries = await index.find({ hash, fromOffset, toOffset, newestFirst, entriesMax });
    for (const [at, entry] of entries.entries()) {
      if (!this.#continues) return;
      if (entry.offset < this.#low || entry.offset >= this.#high) continue;
      await this.#follow(entry, entries[at + extractsPerBatchMax]?.offset);
      budget.workMs -= lookupMs;
    }
    if (entries.length < entriesMax && this.#stop === undefined && this.#records.length < recordsMax)
      this.#pass(fromOffset, toOffset);
    await this.#state.context.turnBudget.spendAndWait(0, lookupMs * (1 + entries.length));
  }

  /** If compaction has removed the entry's record, the read returns a later batch. */
  async #follow(entry: KeyEntry, laterOffset: number | undefined): Promise<void> {
    const { offset } = entry;
    this.#checkUnchanged();
    const placed = readAtPlace(this.#state, entry, laterOffset);
    if (placed === undefined) {
      await this.#stored.read({ offset, bytesMax: 1 }, this.#request.budget.deadlineMs, async ([batch]) => {
        if (batch !== undefined) await this.#search(batch, true);
      });
    } else await this.#search(placed.batch, !placed.isExtract);
    if (this.#stop === undefined) this.#pass(offset, offset + 1);
  }

  #scanForward(): Promise<void> {
    const read = { offset: this.#low, bytesMax: scanBytes };
    return this.#stored.read(read, this.#request.budget.deadlineMs, async (batches) => {
      if (batches.length === 0) this.#low = this.#high;
      for (const batch of batches) if (this.#continues) await this.#search(batch, true);
    });
  }

  /** The log can only be read forwards, so this looks for an offset from which one read reaches `#high`. */
  #scanBackward(indexedTo: number): Promise<void> {
    const offset = Math.max(this.#low, indexedTo, this.#high - this.#span);
    const { budget } = this.#request;
    return this.#stored.read({ offset, bytesMax: scanBytes }, budget.deadlineMs, async (batches, { sizeInBytes }) => {
      const last = batches.at(-1);
      const reached = last === undefined ? this.#high : batchLastOffset(last, 0) + 1;
      if (reached < this.#high) {
        this.#span = Math.min(reached - offset, this.#high - reached);
        return;
      }
      for (const batch of batches.reverse()) {
        if (!this.#continues) return;
        if (firstOffsetOf(batch) < this.#high) await this.#search(batch, true);
      }
      if (this.#stop === undefined && this.#records.length < this.#request.recordsMax) this.#pass(offset, this.#high);
      if (2 * sizeInBytes <= scanBytes || reached > offset + 2 * this.#span) this.#span *= 2;
    });
  }

  /** Marks everything up to the far end of [from, to) as searched. */
  #pass(from: number, to: number): void {
    if (this.#request.newestFirst) this.#high = Math.max(this.#low, Math.min(this.#high, from));
    else this.#low = Math.min(this.#high, Math.max(this.#low, to));
  }

  async #search(batch: Buffer, isWhole: boolean): Promise<void> {
    const { key, newestFirst, recordsMax, budget } = this.#request;
    const wanted = recordsMax - this.#records.length;
    let matches: KeyRecord[] = [];
    const visit = (record: RecordView): void => {
      if (!hasKey(record, key) || record.offset < this.#low || record.offset >= this.#high) return;
      if (newestFirst || matches.length < wanted) matches.push(copyRecord(batch, record));
      if (matches.length > 2 * wanted) matches = matches.slice(-wanted);
    };
    await visitStoredRecords(this.#state.context, batch, visit);
    budget.workMs -= visitMs(batch);
    const fate = matches.length === 0 ? undefined : await this.#fateOf(batch);
    if (fate === "open") this.#stop = "blocked";
    if (fate === "committed") for (const record of newestFirst ? matches.reverse() : matches) this.#take(record);
    if (!isWhole || this.#stop !== undefined || this.#records.length === recordsMax) return;
    const endOffset = batchLastOffset(batch, 0) + 1;
    this.#pass(recordBatch.magic(batch, 0) === 2 ? firstOffsetOf(batch) : endOffset - 1, endOffset);
  }

  #take(record: KeyRecord): void {
    const { budget, recordsMax } = this.#request;
    if (this.#stop !== undefined || this.#records.length === recordsMax) return;
    let bytes = overheadBytes + (record.value?.length ?? 0);
    for (const { key, value } of record.headers) bytes += overheadBytes + key.length + (value?.length ?? 0);
    if (budget.hasRecords && bytes > budget.bytes) {
      this.#stop = "incomplete";
      return;
    }
    budget.bytes -= bytes;
    budget.hasRecords = true;
    this.#records.push(record);
    this.#pass(record.offset, record.offset + 1);
  }

  async #fateOf(batch: Buffer): Promise<"committed" | "aborted" | "open"> {
    const state = this.#state;
    this.#checkUnchanged();
    if (recordBatch.magic(batch, 0) < 2 || !recordBatch.isTransactional(batch, 0)) return "committed";
    const producerId = recordBatch.producerId(batch, 0);
    const offset = batchLastOffset(batch, 0);
    if (state.producers.isUnstable(producerId, offset)) return "open";
    const read = { offset, bytesMax: 1, includeAborted: true };
    const aborted =
      offset >= state.localStartOffset
        ? abortedTransactionsInRange(state, offset, offset + 1)
        : await this.#stored.read(read, this.#request.budget.deadlineMs, async (batches, result) => {
            if (batches.length === 0) throw new ReadInterruptedError();
            return result.abortedTransactions;
          });
    const isAborted = aborted.some((each) => each.producerId === producerId && each.firstOffset <= offset);
    return isAborted ? "aborted" : "committed";
  }
}

/** 0 for the old formats, whose headers only have the last offset. */
function firstOffsetOf(batch: Buffer): number {
  return recordBatch.magic(batch, 0) === 2 ? recordBatch.baseOffset(batch, 0) : 0;
}

/** Keys often share a prefix, so the comparison begins at the end. */
function hasKey({ bytes, keyStart, keyLength }: RecordView, key: Buffer): boolean {
  if (keyLength !== key.length) return false;
  for (let at = keyLength - 1; at >= 0; at--) if (bytes[keyStart + at] !== key[at]) return false;
  return true;
}

function copyRecord(batch: Buffer, record: RecordView): KeyRecord {
  const { offset, timestamp, valueStart, valueLength } = record;
  const copy = Buffer.from(record.bytes.subarray(valueStart, record.end));
  const part = (start: number, length: number): Buffer =>
    copy.subarray(start - valueStart, start - valueStart + length);
  const headers: KeyRecord["headers"] = [];
  record.forEachHeader((keyStart, keyLength, start, length) => {
    headers.push({ key: part(keyStart, keyLength), value: length < 0 ? null : part(start, length) });
  });
  const isLogAppendTime =
    recordBatch.magic(batch, 0) === 2 && recordBatch.timestampType(batch, 0) === timestampType.LOG_APPEND_TIME;
  const value = valueLength < 0 ? null : part(valueStart, valueLength);
  return { offset, timestamp, isLogAppendTime, leaderEpoch: batchLeaderEpoch(batch, 0), value, headers };
}
