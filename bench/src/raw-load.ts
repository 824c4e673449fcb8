/**
 * Generates load with raw frames, where a client library would be the bottleneck or would not allow to choose the
 * content of a request: prepared produce requests, fetches that only read the next offset, requests that must be
 * refused.
 */
import assert from "node:assert/strict";
import { connect, type Socket } from "node:net";
import { openRawConnection, type RawConnection } from "@samsa/interop-tests/raw-connection";
import { decodeMessage, encodeRequestFrame, errorCode } from "@samsa/protocol";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { listOffsetsRequest } from "@samsa/protocol/messages/list-offsets-request";
import { listOffsetsResponse } from "@samsa/protocol/messages/list-offsets-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import {
  buildRecordBatch,
  type Compression,
  compression,
  recordBatch,
  recordBatchHeaderBytes,
} from "@samsa/protocol/records";

const produceVersion = 9;
export const fetchVersion = 11;
const metadataVersion = 12;
const listOffsetsVersion = 6;
/** The special timestamp for the log end offset. */
const latest = -1;

function batch(count: number, valueBytes: number, codec: Compression = compression.NONE): Buffer {
  const value = Buffer.alloc(valueBytes, "v");
  const records = Array.from({ length: count }, () => ({ timestamp: Date.now(), key: null, value, headers: [] }));
  return buildRecordBatch({ records, compression: codec });
}

async function produceOne(connection: RawConnection, topic: string, index: number, records: Buffer): Promise<number> {
  const topicData = [{ name: topic, partitionData: [{ index, records }] }];
  const body = await connection.request(produceRequest, produceVersion, { acks: -1, timeoutMs: 30_000, topicData });
  return decodeMessage(produceResponse, produceVersion, body).responses[0]?.partitionResponses[0]?.errorCode ?? -1;
}

/** Retries until one record is acknowledged. */
export async function produceUntilAcknowledged(
  bootstrap: string,
  topic: string,
  partition: number,
  alive: () => void,
): Promise<void> {
  let connection: RawConnection | undefined;
  try {
    for (;;) {
      alive();
      try {
        connection ??= await openRawConnection(bootstrap);
        if ((await produceOne(connection, topic, partition, batch(1, 10))) === 0) return;
      } catch {
        // It does not listen yet, or has closed the connection.
        connection?.close();
        connection = undefined;
      }
      await new Promise((resolve) => setTimeout(resolve, 2));
    }
  } finally {
    connection?.close();
  }
}

/** Sends prepared frames and counts the responses without decoding them. */
export class FrameSender {
  readonly socket: Socket;
  onResponse: () => void = () => {};
  #lengthLeft = 0;
  #head = Buffer.alloc(0);

  private constructor(socket: Socket) {
    this.socket = socket;
    socket.on("data", (chunk: Buffer) => this.#take(chunk));
  }

  static open(bootstrap: string): Promise<FrameSender> {
    const [host = "", port] = bootstrap.split(":");
    return new Promise((resolve, reject) => {
      const socket = connect({ host, port: Number(port), noDelay: true });
      socket.once("error", reject);
      socket.once("connect", () => resolve(new FrameSender(socket)));
    });
  }

  /** Sends `count` frames, with `depth` in flight; resolves when all have a response. */
  sendAll(count: number, depth: number, frameAt: (index: number) => Buffer): Promise<void> {
    return new Promise((resolve) => {
      let sent = 0;
      let done = 0;
      const send = () => void this.socket.write(frameAt(sent++));
      this.onResponse = () => {
        if (++done === count) resolve();
        else if (sent < count) send();
      };
      for (let index = 0; index < Math.min(depth, count); index++) send();
    });
  }

  #take(chunk: Buffer): void {
    let at = 0;
    while (at < chunk.length) {
      if (this.#lengthLeft === 0) {
        const missing = 4 - this.#head.length;
        this.#head = Buffer.concat([this.#head, chunk.subarray(at, at + missing)]);
        at += missing;
        if (this.#head.length < 4) return;
        this.#lengthLeft = this.#head.readInt32BE(0);
        this.#head = Buffer.alloc(0);
      }
      const taken = Math.min(this.#lengthLeft, chunk.length - at);
      this.#lengthLeft -= taken;
      at += taken;
      if (this.#lengthLeft === 0) this.onResponse();
    }
  }
}

export function produceFrame(topic: string, partitions: readonly number[], batchAt: (at: number) => Buffer): Buffer {
  const topicData = [{ name: topic, partitionData: partitions.map((index, at) => ({ index, records: batchAt(at) })) }];
  const message = { acks: -1, timeoutMs: 30_000, topicData };
  return Buffer.concat(encodeRequestFrame(produceRequest, produceVersion, 1, "bench", message));
}

/** A produce request with one batch for partition 0. */
export function batchesFrame(
  topic: string,
  options: { readonly records: number; readonly valueBytes: number; readonly compression?: Compression },
): Buffer {
  return produceFrame(topic, [0], () => batch(options.records, options.valueBytes, options.compression));
}

export interface SpreadTopic {
  readonly name: string;
  readonly partitions: number;
}

/**
 * Sends requests with one batch of 100-byte records each, to one partition after the other, with 32 in flight. Returns
 * the number of records.
 */
export async function produceSpread(
  bootstrap: string,
  topics: readonly SpreadTopic[],
  { requests, recordsPerBatch }: { readonly requests: number; readonly recordsPerBatch: number },
): Promise<number> {
  const records = batch(recordsPerBatch, 100);
  const sender = await FrameSender.open(bootstrap);
  const frames = topics.flatMap(({ name, partitions }) =>
    Array.from({ length: partitions }, (_, index) => produceFrame(name, [index], () => records)),
  );
  await sender.sendAll(requests, 32, (index) => frames[index % frames.length] as Buffer);
  sender.socket.destroy();
  return requests * recordsPerBatch;
}

/** Apache Kafka returns these errors for a while after it has acknowledged the creation of a topic. */
const notYet: ReadonlySet<number> = new Set([
  errorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorCode.LEADER_NOT_AVAILABLE,
  errorCode.NOT_LEADER_OR_FOLLOWER,
]);

/** Apache Kafka needs most of a minute for 10,000 partitions. */
const leaderMsMax = 300_000;

/** Writes one record to each partition of each topic. */
export async function fillPartitions(bootstrap: string, topics: readonly string[], partitions: number): Promise<void> {
  const indexes = Array.from({ length: partitions }, (_, index) => index);
  for (const topic of topics) await fillLedPartitions(bootstrap, topic, indexes);
}

/** Writes one record to each partition, as soon as the broker leads it. */
export async function fillLedPartitions(address: string, topic: string, partitions: readonly number[]): Promise<void> {
  const connection = await openRawConnection(address);
  const records = batch(1, 100);
  const deadlineMs = performance.now() + leaderMsMax;
  for (let left = partitions; left.length > 0; ) {
    assert(performance.now() < deadlineMs, `${topic}: partition ${left[0]} has no leader after ${leaderMsMax} ms`);
    const topicData = [{ name: topic, partitionData: left.map((index) => ({ index, records })) }];
    const body = await connection.request(produceRequest, produceVersion, { acks: -1, timeoutMs: 60_000, topicData });
    const results = decodeMessage(produceResponse, produceVersion, body).responses[0]?.partitionResponses ?? [];
    for (const { errorCode: error } of results) assert(error === 0 || notYet.has(error), `${topic}: error ${error}`);
    left = results.filter(({ errorCode: error }) => error !== 0).map(({ index }) => index);
  }
  connection.close();
}

/** Returns the number of records in the topics, because the responses to prepared frames are not checked. */
export async function countRecords(bootstrap: string, topics: readonly SpreadTopic[]): Promise<number> {
  let count = 0;
  for (const { name, partitions } of topics)
    count += await countPartitionRecords(
      bootstrap,
      name,
      Array.from({ length: partitions }, (_, index) => index),
    );
  return count;
}

/** Rejects unless the broker leads all these partitions. */
export async function countPartitionRecords(
  address: string,
  name: string,
  partitions: readonly number[],
): Promise<number> {
  const connection = await openRawConnection(address);
  const items = partitions.map((partitionIndex) => ({ partitionIndex, timestamp: latest }));
  const request = { replicaId: -1, topics: [{ name, partitions: items }] };
  const body = await connection.request(listOffsetsRequest, listOffsetsVersion, request);
  connection.close();
  const [topic] = decodeMessage(listOffsetsResponse, listOffsetsVersion, body).topics;
  let count = 0;
  for (const { errorCode: error, offset } of topic?.partitions ?? []) {
    assert.equal(error, 0, name);
    count += Number(offset);
  }
  return count;
}

/** A produce request with one record of 100 bytes. */
export function singleRecordFrame(topic: string, partition: number): Buffer {
  return produceFrame(topic, [partition], () => batch(1, 100));
}

export interface FetchSessionPosition {
  readonly sessionId: number;
  readonly sessionEpoch: number;
}

const sessionless: FetchSessionPosition = { sessionId: 0, sessionEpoch: -1 };

/** Reads partition 0 from `offset` on, and waits up to half a minute for records. */
export function fetchFrame(
  topic: string,
  offset: number,
  session: FetchSessionPosition = sessionless,
  partitionMaxBytes?: number,
): Buffer {
  const message = buildFetchRequest(topic, [[0, offset]], { ...session, maxWaitMs: 30_000 }, partitionMaxBytes);
  return Buffer.concat(encodeRequestFrame(fetchRequest, fetchVersion, 1, "bench", message));
}

/** A request for each partition, by its offset. */
export function buildFetchRequest(
  topic: string,
  offsets: Iterable<readonly [partition: number, fetchOffset: number]>,
  options: FetchSessionPosition & { readonly maxWaitMs: number },
  partitionMaxBytes = 1_000_000,
) {
  const partitions = Array.from(offsets, ([partition, fetchOffset]) => ({
    partition,
    fetchOffset,
    currentLeaderEpoch: -1,
    partitionMaxBytes,
  }));
  const topics = partitions.length === 0 ? [] : [{ topic, partitions }];
  return { minBytes: 1, maxBytes: 50_000_000, topics, ...options };
}

/** Returns the offset after the last batch with a complete header; undefined if there is none. */
export function endOffsetOf(records: Buffer): number | undefined {
  let end: number | undefined;
  for (let at = 0; at + recordBatchHeaderBytes <= records.length; at += recordBatch.sizeInBytes(records, at)) {
    end = recordBatch.lastOffset(records, at) + 1;
  }
  return end;
}

/** Reads `bytes` from `offset` on, with fetches of at most 1 MB; returns the number of bytes received. */
export async function fetchFrom(bootstrap: string, topic: string, offset: number, bytes: number): Promise<number> {
  const connection = await openRawConnection(bootstrap);
  let next = offset;
  let got = 0;
  while (got < bytes) {
    const request = buildFetchRequest(topic, [[0, next]], { ...sessionless, maxWaitMs: 500 });
    const body = await connection.request(fetchRequest, fetchVersion, request);
    const data = decodeMessage(fetchResponse, fetchVersion, body).responses[0]?.partitions[0];
    assert.equal(data?.errorCode, 0);
    const records = data?.records;
    if (!records || records.length === 0) break;
    got += records.length;
    next = endOffsetOf(records) ?? next;
  }
  connection.close();
  return got;
}

/** Returns the milliseconds until the last byte of a Metadata response for all topics, the best of nine. */
export async function measureMetadataMs(bootstrap: string): Promise<number> {
  const sender = await FrameSender.open(bootstrap);
  const frame = Buffer.concat(encodeRequestFrame(metadataRequest, metadataVersion, 1, "bench", { topics: null }));
  const times: number[] = [];
  for (let round = 0; round < 9; round++) {
    const startedMs = performance.now();
    await sender.sendAll(1, 1, () => frame);
    times.push(performance.now() - startedMs);
  }
  sender.socket.destroy();
  return Math.min(...times);
}

/** The topics for `checkInvalidRequestsFail`, which checks that invalid requests are refused with the right error under load. */
export const invalidRequestTopics = [
  { name: "refuse-plain" },
  { name: "refuse-compacted", configs: { "cleanup.policy": "compact" } },
  { name: "refuse-late", configs: { "message.timestamp.after.max.ms": "60000" } },
];

export async function checkInvalidRequestsFail(bootstrap: string): Promise<void> {
  const connection = await openRawConnection(bootstrap);
  const recordOf = (timestamp: number, key: Buffer | null) => ({
    timestamp,
    key,
    value: Buffer.from("v"),
    headers: [],
  });
  const now = Date.now();
  const three = [0, 1, 2].map((delta) => recordOf(now + delta, Buffer.from("k")));
  const cases: [topic: string, what: string, records: Buffer, error: number][] = [];
  for (const [name, codec] of Object.entries(compression)) {
    const falseCount = buildRecordBatch({ compression: codec, records: three });
    falseCount.writeInt32BE(4, 57);
    falseCount.writeInt32BE(3, 23);
    recordBatch.setCrc(falseCount, 0, recordBatch.computeCrc(falseCount, 0));
    cases.push(["refuse-plain", `false record count, ${name}`, falseCount, errorCode.INVALID_RECORD]);
    const nullKey = buildRecordBatch({ compression: codec, records: [...three, recordOf(now, null)] });
    cases.push(["refuse-compacted", `null key, ${name}`, nullKey, errorCode.INVALID_RECORD]);
    const late = buildRecordBatch({ compression: codec, records: [...three, recordOf(now + 3_600_000, null)] });
    cases.push(["refuse-late", `timestamp too late, ${name}`, late, errorCode.INVALID_TIMESTAMP]);
    const badCrc = buildRecordBatch({ compression: codec, records: three });
    recordBatch.setCrc(badCrc, 0, (recordBatch.crc(badCrc, 0) ^ 1) >>> 0);
    cases.push(["refuse-plain", `bad CRC, ${name}`, badCrc, errorCode.CORRUPT_MESSAGE]);
  }
  for (const [topic, what, records, expected] of cases) {
    assert.equal(await produceOne(connection, topic, 0, records), expected, `${what}: refused as Apache Kafka does`);
  }
  assert.equal(await produceOne(connection, "refuse-plain", 0, batch(3, 10)), 0, "a lawful batch is taken");
  connection.close();
}
