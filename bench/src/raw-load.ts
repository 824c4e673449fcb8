/**
 * Generates load with raw frames, where a client library would be the bottleneck or would not allow to choose the
 * content of a request: prepared produce requests, and fetches that only read the next offset.
 */
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, type OnReadOpts, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { openRawConnection, type RawConnection } from "@samsa/interop-tests/raw-connection";
import { decodeMessage, encodeRequestFrame, errorCode } from "@samsa/protocol";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import {
  buildRecordBatch,
  type Compression,
  compression,
  recordBatch,
  recordBatchHeaderBytes,
} from "@samsa/protocol/records";

export const produceVersion = 9;
export const fetchVersion = 11;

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

export interface Listener {
  readonly address: string;
  /** For TLS: the certificate to trust, as PEM. */
  readonly authority?: string | undefined;
}

/** An error only closes the open socket. */
export async function openSocket({ address, authority }: Listener, onread?: OnReadOpts): Promise<Socket> {
  const [host = "", port] = address.split(":");
  const options = { host, port: Number(port), ...(onread && { onread }) };
  const socket = authority === undefined ? connect(options) : connectTls({ ...options, ca: authority });
  await once(socket, authority === undefined ? "connect" : "secureConnect");
  return socket.setNoDelay(true).on("error", () => {});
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

  static async open(address: string, authority?: string): Promise<FrameSender> {
    return new FrameSender(await openSocket({ address, authority }));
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
  for (let left = partitions; left.length > 0;) {
    assert(performance.now() < deadlineMs, `${topic}: partition ${left[0]} has no leader after ${leaderMsMax} ms`);
    const topicData = [{ name: topic, partitionData: left.map((index) => ({ index, records })) }];
    const body = await connection.request(produceRequest, produceVersion, { acks: -1, timeoutMs: 60_000, topicData });
    const results = decodeMessage(produceResponse, produceVersion, body).responses[0]?.partitionResponses ?? [];
    for (const { errorCode: error } of results) assert(error === 0 || notYet.has(error), `${topic}: error ${error}`);
    left = results.filter(({ errorCode: error }) => error !== 0).map(({ index }) => index);
  }
  connection.close();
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
