/**
 * A consumer at the end of many partitions, with an incremental fetch session (KIP-227) like the Java client. With
 * raw frames, because librdkafka does not support sessions, and Kafka's own tools read either one partition or as
 * a group.
 */
import assert from "node:assert/strict";
import { openRawConnection, type RawConnection } from "@samsa/interop-tests/raw-connection";
import { decodeMessage, errorCode } from "@samsa/protocol";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { buildFetchRequest, endOffsetOf, fetchVersion } from "./raw-load.ts";

export class SessionConsumer {
  /** The number of records so far. */
  records = 0;
  sessionId = 0;
  #sessionEpoch = 0;
  #isOver = false;
  readonly #topic: string;
  readonly #offsets: number[];
  readonly #connection: RawConnection;

  private constructor(connection: RawConnection, topic: string, offsets: number[]) {
    this.#connection = connection;
    this.#topic = topic;
    this.#offsets = offsets;
  }

  /** Opens a session over all partitions of the topic, each of which contains one record, and starts after that. */
  static async open(bootstrap: string, topic: string, partitions: number): Promise<SessionConsumer> {
    const connection = await openRawConnection(bootstrap);
    const consumer = new SessionConsumer(connection, topic, new Array(partitions).fill(1));
    await consumer.#fetch(consumer.#offsets.entries(), 0);
    assert.notEqual(consumer.sessionId, 0, "there is a session");
    return consumer;
  }

  /** Reads until `stop` is called. */
  async run(): Promise<void> {
    let moved: Iterable<readonly [number, number]> = [];
    while (!this.#isOver) moved = await this.#fetch(moved, 500);
    this.#connection.close();
  }

  stop(): void {
    this.#isOver = true;
  }

  async #fetch(moved: Iterable<readonly [number, number]>, maxWaitMs: number): Promise<[number, number][]> {
    const { sessionId } = this;
    const topic = this.#topic;
    const request = buildFetchRequest(topic, moved, { sessionId, sessionEpoch: this.#sessionEpoch++, maxWaitMs });
    const body = await this.#connection.request(fetchRequest, fetchVersion, request);
    const response = decodeMessage(fetchResponse, fetchVersion, body);
    assert.equal(response.errorCode, errorCode.NONE);
    this.sessionId = response.sessionId;
    const next: [number, number][] = [];
    for (const { partitionIndex, errorCode: error, records } of response.responses[0]?.partitions ?? []) {
      assert.equal(error, errorCode.NONE);
      const after = endOffsetOf(records ?? Buffer.alloc(0));
      if (after === undefined) continue;
      const before = this.#offsets[partitionIndex] ?? 0;
      this.records += after - before;
      this.#offsets[partitionIndex] = after;
      next.push([partitionIndex, after]);
    }
    return next;
  }
}
