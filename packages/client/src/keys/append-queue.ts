/**
 * Sends the conditional appends of one topic to one broker. The appends of one turn of the event loop share a request,
 * and so do all that arrive while the broker has enough requests. It sends each append once, and never retries.
 */
import { appendToKeysRequest } from "@samsa/protocol/messages/append-to-keys-request";
import {
  type AppendToKeysResponseKeyAppendResult as AppendResult,
  appendToKeysResponse,
} from "@samsa/protocol/messages/append-to-keys-response";
import type { Cluster } from "../cluster/cluster.ts";
import { Deadline } from "../cluster/deadline.ts";
import { formatBrokerAddress } from "../connections/broker-address.ts";
import type { BrokerConnection } from "../connections/broker-connection.ts";
import { KafkaError } from "../kafka-error.ts";

export interface QueuedAppend {
  readonly partition: number;
  readonly expectedOffset: number;
  /** One batch. */
  readonly records: Buffer;
  readonly deadline: Deadline;
}

export interface AppendDestination {
  readonly topic: string;
  readonly broker: number;
  /** Retries have their own connection, because an append that waits for a transaction delays those behind it. */
  readonly purpose: "key appends" | "repeated key appends";
}

interface Waiting {
  readonly append: QueuedAppend;
  readonly resolve: (result: AppendResult) => void;
  readonly reject: (error: unknown) => void;
}

const api = { request: appendToKeysRequest, response: appendToKeysResponse };
const requestsInFlightMax = 2;
const requestAppendsMax = 1000;
/** A single append may be larger. */
const requestBytesMax = 1_048_576;
/** How long the leader may wait for its replicas. */
const brokerTimeoutMs = 10_000;

export class AppendQueue {
  readonly #cluster: Cluster;
  readonly #destination: AppendDestination;
  readonly #waiting: Waiting[] = [];
  #requestsInFlight = 0;
  #isScheduled = false;

  constructor(cluster: Cluster, destination: AppendDestination) {
    this.#cluster = cluster;
    this.#destination = destination;
  }

  send(append: QueuedAppend): Promise<AppendResult> {
    const result = new Promise<AppendResult>((resolve, reject) => this.#waiting.push({ append, resolve, reject }));
    this.#schedule();
    return append.deadline.within(result, `broker ${this.#destination.broker} did not respond`);
  }

  /** Rejects with UNSUPPORTED_VERSION if the broker has no conditional appends. */
  async connect(deadline: Deadline): Promise<BrokerConnection> {
    const { topic, broker, purpose } = this.#destination;
    const connection = await this.#cluster.connection({ broker }, deadline, purpose);
    if (connection.offers(api)) return connection;
    throw new KafkaError(
      "UNSUPPORTED_VERSION",
      `append to ${topic} needs Samsa 0.14 or later, but ${formatBrokerAddress(connection.address)} does not support AppendToKeys. Apache Kafka has no conditional appends; use send, or a decider of a streams application`,
    );
  }

  #schedule(): void {
    if (this.#isScheduled || this.#waiting.length === 0) return;
    this.#isScheduled = true;
    this.#cluster.world.clock.defer(() => {
      this.#isScheduled = false;
      while (this.#waiting.length > 0 && this.#requestsInFlight < requestsInFlightMax) void this.#request(this.#take());
    });
  }

  #take(): Waiting[] {
    let [count, bytes] = [0, 0];
    for (const { append } of this.#waiting) {
      bytes += append.records.length;
      if (count === requestAppendsMax || (count > 0 && bytes > requestBytesMax)) break;
      count++;
    }
    return this.#waiting.splice(0, count);
  }

  /** Never rejects. */
  async #request(taken: readonly Waiting[]): Promise<void> {
    const { topic } = this.#destination;
    this.#requestsInFlight++;
    try {
      // Connecting and the request have their own timeouts.
      const deadline = new Deadline(this.#cluster.world.clock, Number.POSITIVE_INFINITY);
      const connection = await this.connect(deadline);
      // The callers of the others have given up.
      const sent = taken.filter(({ append }) => !append.deadline.hasEnded);
      if (sent.length === 0) return;
      const message = { topic, timeoutMs: brokerTimeoutMs, appends: sent.map(({ append }) => append) };
      const { results } = await connection.call(api, () => message);
      for (const [index, result] of results.entries()) sent[index]?.resolve(result);
    } catch (error) {
      for (const { reject } of taken) reject(error);
    } finally {
      this.#requestsInFlight--;
      this.#schedule();
    }
  }
}
