/** A consumer that reads a whole topic with raw fetches, and only looks at the headers of its batches. */
import assert from "node:assert/strict";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import { buildFetchRequest, fetchVersion } from "../raw-load.ts";
import type { Leader } from "./leaders.ts";
import { ReadingConnection } from "./reading-connection.ts";

export interface Backlog {
  readonly topic: string;
  /** The same for each partition. */
  readonly partitionRecords: number;
}

/** The default of Java's consumer. */
const partitionBytesMax = 1024 * 1024;
/** Buffers are kept by their size, because the first write to new memory is slow. */
const freeBuffers = new Map<number, Buffer[]>();

export class BacklogReader implements Disposable {
  readonly #leaders: { connection: ReadingConnection; partitions: readonly number[] }[] = [];
  readonly #opened = new DisposableStack();

  static async open(leaders: readonly Leader[]): Promise<BacklogReader> {
    const reader = new BacklogReader();
    for (const { listener, partitions } of leaders) {
      const bytes = partitions.length * (partitionBytesMax + 1024);
      const free = freeBuffers.get(bytes) ?? [];
      freeBuffers.set(bytes, free);
      const buffer = reader.#opened.adopt(free.pop() ?? Buffer.alloc(bytes, 1), (used) => void free.push(used));
      const connection = reader.#opened.use(await ReadingConnection.open(listener, buffer));
      reader.#leaders.push({ connection, partitions });
    }
    return reader;
  }

  /** Reads from all leaders at once, and resolves with the bytes of the batches. */
  async read(backlog: Backlog): Promise<number> {
    const reads = this.#leaders.map(({ connection, partitions }) => readFrom(connection, partitions, backlog));
    return (await Promise.all(reads)).reduce((sum, bytes) => sum + bytes);
  }

  [Symbol.dispose](): void {
    this.#opened.dispose();
  }
}

async function readFrom(
  connection: ReadingConnection,
  partitions: readonly number[],
  { topic, partitionRecords }: Backlog,
): Promise<number> {
  const offsets = new Map(partitions.map((partition) => [partition, 0]));
  const options = { sessionId: 0, sessionEpoch: -1, maxWaitMs: 500 };
  let bytes = 0;
  while (offsets.size > 0) {
    const request = buildFetchRequest(topic, offsets, options, partitionBytesMax);
    const response = await connection.request(fetchRequest, fetchResponse, fetchVersion, request);
    assert.equal(response.errorCode, 0);
    for (const { partitionIndex, errorCode, records } of response.responses[0]!.partitions) {
      assert.equal(errorCode, 0);
      const read = countWholeBatches(records ?? Buffer.alloc(0));
      const offset = offsets.get(partitionIndex)! + read.records;
      assert(read.records === 0 || read.endOffset === offset, "no record is missing or repeated");
      bytes += read.bytes;
      if (offset === partitionRecords) offsets.delete(partitionIndex);
      else offsets.set(partitionIndex, offset);
    }
  }
  return bytes;
}

/** A response can end with a part of a batch. */
function countWholeBatches(batches: Buffer): { records: number; bytes: number; endOffset: number } {
  let [records, at, last] = [0, 0, 0];
  while (at + recordBatchHeaderBytes <= batches.length) {
    const end = at + recordBatch.sizeInBytes(batches, at);
    if (end > batches.length) break;
    records += recordBatch.recordCount(batches, at);
    last = at;
    at = end;
  }
  return { records, bytes: at, endOffset: records === 0 ? 0 : recordBatch.lastOffset(batches, last) + 1 };
}
