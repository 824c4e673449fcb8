/**
 * The batches that a source has yielded, until they are committed.
 *
 * Invariant: the source is read only while the queue is below its limits, so it holds at most these and one batch.
 */

import { json } from "@samsa/client";
import { scaledBudget, type World } from "@samsa/env";
import { parseRoundedJson } from "@samsa/values";
import type { Data, SourceBatch, SourceOffset, SourcePartition, SourceRecord } from "../connector/index.ts";
import type { OutdatedColumns, SourceTables } from "../connector/rows/boundaries.ts";
import { estimateValueBytes } from "../connector/values/value-bytes.ts";
import { copyData, copyMembers } from "../converters/copy-data.ts";
import { canonicalJson } from "../storage/json-objects.ts";
import { TaskStopped } from "./task-context.ts";

const queuedRecordsMax = 5000;
/** The requests of a transaction cost as much as a thousand rows of a snapshot. */
const snapshotRecordsMax = 15_000;
export const sourceQueueBytesMax = 16 * 1024 * 1024;

export interface QueuedBatch {
  readonly records: readonly SourceRecord[];
  readonly partition: SourcePartition;
  /** The same text for the same partition. */
  readonly partitionId: string;
  /** The partition when it was yielded, with the order of its names. */
  readonly partitionJson: string;
  readonly offset: SourceOffset;
  /** The offset when it was yielded. The source may change its object afterwards. */
  readonly offsetJson: string;
  readonly sizeInBytes: number;
}

/** A point between two transactions of the source's database. */
export interface Boundary {
  /** How many records the source has yielded before it. */
  readonly records: number;
  readonly position: unknown;
  /** The topics that are not at this point. */
  readonly uncovered: readonly string[];
  readonly tables: SourceTables;
  readonly outdatedColumns: OutdatedColumns | undefined;
}

export class SourceQueue {
  isInSnapshot = false;
  readonly #bytesMax: number;
  readonly #copiesRecords: boolean;
  #waiting: QueuedBatch[] = [];
  #batches = 0;
  #records = 0;
  #bytes = 0;
  #addedBatches = 0;
  #addedRecords = 0;
  #takenRecords = 0;
  /** The one that directly follows the taken records, and the last one among those that wait. */
  #boundaries: { taken?: Boundary | undefined; waiting?: Boundary } = {};

  /** `copiesRecords`: the source may change its records after it has yielded them. */
  constructor({ copiesRecords, memoryScale }: { readonly copiesRecords: boolean } & Pick<World, "memoryScale">) {
    this.#bytesMax = scaledBudget({ memoryScale }, sourceQueueBytesMax);
    this.#copiesRecords = copiesRecords;
  }

  get records(): number {
    return this.#records;
  }

  /** Whether `take` would return a batch. */
  get hasWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  get isFull(): boolean {
    // A batch without records needs memory, too.
    const recordsMax = this.isInSnapshot ? snapshotRecordsMax : queuedRecordsMax;
    return Math.max(this.#records, this.#batches) >= recordsMax || this.#bytes >= this.#bytesMax;
  }

  /** Throws TaskStopped if the batch does not have the documented form. */
  add({ records, offset, partition = {} }: SourceBatch): void {
    if (!Array.isArray(records)) throw new TaskStopped("The source must yield { records: […], offset: {…} }.");
    const offsetJson = jsonOf("offset", offset);
    const partitionId = jsonOf("partition", partition, canonicalJson);
    let sizeInBytes = offsetJson.length;
    for (const { key, value, headers = [] } of records as readonly SourceRecord[]) {
      sizeInBytes += dataBytes("value", value) + dataBytes("key", key ?? noData);
      for (const header of headers) sizeInBytes += estimateValueBytes(header.value);
    }
    const kept = this.#copiesRecords ? records.map(copyRecord) : records;
    const partitionJson = JSON.stringify(partition);
    const batch = { records: kept, partition, partitionId, partitionJson, offset, offsetJson, sizeInBytes };
    this.#waiting.push(batch);
    this.#count(batch, 1);
    this.#addedBatches++;
    this.#addedRecords += kept.length;
  }

  /** Returns a test of whether the batches that were added so far are released. */
  watchRelease(): () => boolean {
    const added = this.#addedBatches;
    return () => this.#addedBatches - this.#batches >= added;
  }

  /** Sets a boundary after the records that were added. */
  mark(position: unknown, uncovered: readonly string[], tables: SourceTables, outdatedColumns?: OutdatedColumns): void {
    const records = this.#addedRecords;
    this.#boundaries[records === this.#takenRecords ? "taken" : "waiting"] = {
      records,
      position,
      uncovered,
      tables,
      outdatedColumns,
    };
  }

  /** The boundary that directly follows the taken records. */
  get boundary(): Boundary | undefined {
    return this.#boundaries.taken;
  }

  clearBoundaries(): void {
    this.#boundaries = {};
  }

  /** Returns the batches that wait, up to their last boundary if they have one. They count until they are released. */
  take(): readonly QueuedBatch[] {
    const { waiting } = this.#boundaries;
    const end = waiting?.records ?? this.#addedRecords;
    if (end > this.#takenRecords) this.#boundaries = { taken: waiting };
    let count = 0;
    for (const { records } of this.#waiting) {
      if (this.#takenRecords + records.length > end) break;
      this.#takenRecords += records.length;
      count++;
    }
    return this.#waiting.splice(0, count);
  }

  release(batches: readonly QueuedBatch[]): void {
    for (const batch of batches) this.#count(batch, -1);
  }

  #count({ records, sizeInBytes }: QueuedBatch, sign: 1 | -1): void {
    this.#batches += sign;
    this.#records += sign * records.length;
    this.#bytes += sign * sizeInBytes;
  }
}

/** Sources may recognize their own objects, so only those that they have changed since are replaced. */
export function restoreYieldedPosition(batch: QueuedBatch): QueuedBatch {
  const restore = (value: SourceOffset, json: string) =>
    JSON.stringify(value) === json ? value : (parseRoundedJson(json) as SourceOffset);
  const { partition, partitionJson, offset, offsetJson } = batch;
  return { ...batch, partition: restore(partition, partitionJson), offset: restore(offset, offsetJson) };
}

function copyRecord(record: SourceRecord): SourceRecord {
  const members = {
    ...copyMembers(record, ["topic", "partition", "key", "isOrdered", "value", "headers", "timestampMs", "refused"]),
    onRefused: record.onRefused?.bind(record),
    onStored: record.onStored?.bind(record),
  };
  const { key, value, headers } = members;
  try {
    return { ...members, key: key && copyData(key), value: copyData(value), headers: headers?.map(copyData) };
  } catch {
    // The converter refuses it as a bad record.
    return members;
  }
}

const noData: Data = { value: null };

/** A value that is not wrapped would be written as null. */
function dataBytes(field: "key" | "value", data: Data): number {
  const isObject = typeof data === "object" && data !== null;
  if (isObject && ("value" in data || isEmptyData(data))) return estimateValueBytes(data.value);
  throw new TaskStopped(
    `The source has yielded a record whose ${field} is not wrapped. Write { ${field}: { value: … } }, with an optional schema beside the inner value.`,
  );
}

function isEmptyData(data: object): boolean {
  return Object.getPrototypeOf(data) === Object.prototype && Object.keys(data).every((name) => name === "schema");
}

/** It refuses what `JSON.stringify` would write as an empty object. */
const checkedJson = json();

function jsonOf(field: string, value: unknown, write?: (value: unknown) => string): string {
  const message = `The source has yielded a batch whose ${field} is not a JSON object. Write a bigint as a string, and a Map or Set as a list.`;
  try {
    const text = JSON.stringify(value);
    if (text === undefined || text.includes("{}")) checkedJson.encode(value);
    return write?.(value) ?? text;
  } catch (error) {
    throw new TaskStopped(message, { cause: error });
  }
}
