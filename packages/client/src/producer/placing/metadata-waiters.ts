/**
 * Records for topics or partitions that are not in the client's metadata yet. Each of them is requested separately, so
 * that none delays the others. Records for the same topic or partition keep their order.
 */
import type { Cluster } from "../../cluster/cluster.ts";
import { Deadline } from "../../cluster/deadline.ts";
import { KafkaError } from "../../kafka-error.ts";
import { RecordQueue, type WaitingRecord } from "./record-queue.ts";

export interface MetadataWaitersOptions {
  readonly cluster: Cluster;
  /** How long to wait for a missing topic. */
  readonly timeoutMs: number;
  /** Called for each waiting record when its topic or partition is known. */
  readonly found: (waiting: WaitingRecord) => void;
  readonly failed: (waiting: WaitingRecord, error: unknown) => void;
}

interface WaitingPartition {
  readonly topic: string;
  /** Undefined if the whole topic is unknown. */
  readonly partition: number | undefined;
  readonly line: RecordQueue;
}

/**
 * It takes a moment until all brokers know a new partition. After this many responses without it, the partition does
 * not exist.
 */
const responsesMax = 4;

export class MetadataWaiters {
  readonly #options: MetadataWaitersOptions;
  readonly #byPartition = new Map<string, WaitingPartition>();
  #seen: Cluster["metadata"] | undefined;

  constructor(options: MetadataWaitersOptions) {
    this.#options = options;
  }

  /** True most of the time. */
  get isEmpty(): boolean {
    return this.#byPartition.size === 0;
  }

  get lines(): RecordQueue[] {
    return Array.from(this.#byPartition.values(), ({ line }) => line);
  }

  add(topic: string, partition: number | undefined, waiting: WaitingRecord): void {
    const key = keyOf(topic, partition);
    let destination = this.#byPartition.get(key);
    if (destination === undefined) {
      destination = { topic, partition, line: new RecordQueue() };
      this.#byPartition.set(key, destination);
      this.#send(destination);
    }
    destination.line.push(waiting);
  }

  /** Continues with records whose topics or partitions have become known through other requests. */
  recheck(): void {
    const { metadata } = this.#options.cluster;
    if (metadata === this.#seen) return;
    this.#seen = metadata;
    for (const destination of this.#byPartition.values()) if (this.#isKnown(destination)) this.#found(destination);
  }

  failAll(error: unknown): void {
    for (const destination of this.#byPartition.values()) this.#fail(destination, error);
  }

  #isKnown({ topic, partition = 0 }: WaitingPartition): boolean {
    return (this.#options.cluster.metadata.topics.get(topic)?.partitions.length ?? 0) > partition;
  }

  #send(destination: WaitingPartition): void {
    const { cluster, timeoutMs } = this.#options;
    const deadline = new Deadline(cluster.world.clock, timeoutMs);
    const pending =
      destination.partition === undefined
        ? cluster.topic(destination.topic, deadline, "write")
        : this.#requestPartition(destination, deadline);
    pending.then(
      () => this.#found(destination),
      (error: unknown) => this.#fail(destination, error),
    );
  }

  #requestPartition(destination: WaitingPartition, deadline: Deadline): Promise<void> {
    const { cluster } = this.#options;
    let responses = 0;
    return cluster.persist(
      `requesting metadata of ${destination.topic}-${destination.partition}`,
      deadline,
      async () => {
        await cluster.refresh(deadline);
        if (this.#isKnown(destination)) return;
        const count = cluster.metadata.topics.get(destination.topic)?.partitions.length ?? 0;
        const message = `partition ${destination.partition} does not exist: ${destination.topic} has partitions 0 to ${count - 1}`;
        throw new KafkaError("BAD_OPTION", message, { retriable: ++responses < responsesMax });
      },
    );
  }

  #found(destination: WaitingPartition): void {
    if (!this.#remove(destination)) return;
    for (let next = destination.line.shift(); next !== undefined; next = destination.line.shift())
      this.#options.found(next);
  }

  #fail(destination: WaitingPartition, error: unknown): void {
    if (!this.#remove(destination)) return;
    for (let next = destination.line.shift(); next !== undefined; next = destination.line.shift())
      this.#options.failed(next, error);
  }

  /** Returns false when the waiter was already removed. */
  #remove(destination: WaitingPartition): boolean {
    const key = keyOf(destination.topic, destination.partition);
    return this.#byPartition.get(key) === destination && this.#byPartition.delete(key);
  }
}

/** A space can separate the two, because names of topics have none. */
function keyOf(topic: string, partition: number | undefined): string {
  return partition === undefined ? topic : `${topic} ${partition}`;
}
