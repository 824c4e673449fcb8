/**
 * A lease that lets a server answer reads from its own task without asking the brokers. While a process is frozen, its
 * task can move to another server, which then publishes later steps. So reads rely on the steps that this server knows
 * only for a short time after it has read the progress topic to its end.
 */

import type { Kafka } from "@samsa/client";
import { Deadline, fetchAvailableEnds } from "@samsa/client/internals";
import { Lease, leaseMs } from "../../common/lease.ts";
import { fetchOffsetOf, type LogTail, type LogTails } from "./log-tails.ts";

const timeoutMs = 1000;
/** A server without brokers must not delay each read. Its reads get a warning instead. */
const leaseWithoutResponseMs = 10_000;

/** Follows the progress topics on this server. */
export interface ProgressReader {
  readonly kafka: Kafka;
  readonly tails: LogTails;
  /** Calls `find` after each change until it has a result. Returns undefined at the deadline. */
  until<Result>(find: () => Result | undefined, deadline: Deadline): Promise<Result | undefined>;
}

export class StepLease {
  /** False if no broker has responded to the last renewal. */
  hasBrokers = true;
  readonly #tail: LogTail;
  readonly #epochs: ProgressReader;
  readonly #lease: Lease;

  constructor(tail: LogTail, epochs: ProgressReader) {
    this.#tail = tail;
    this.#epochs = epochs;
    this.#lease = new Lease(epochs.kafka.cluster.world.clock);
  }

  /** Returns whether the lease is valid, and renews the lease in the background when that is due. */
  check(): boolean {
    if (this.#lease.needsRenewal) void this.#lease.renew(() => this.#renew());
    return this.#lease.isValid;
  }

  async wait(): Promise<void> {
    // The running renewal can be from before a freeze, and then a second renewal is needed.
    for (let attempt = 0; attempt < 2 && !this.check(); attempt++) await this.#lease.renew(() => this.#renew());
  }

  async #renew(): Promise<void> {
    const { cluster } = this.#epochs.kafka;
    const { topic } = this.#tail;
    const startMs = cluster.world.clock.monotonicMs();
    const deadline = new Deadline(cluster.world.clock, timeoutMs);
    const ends = await fetchAvailableEnds(cluster, [topic], { isReadCommitted: true, deadline }).catch(() => undefined);
    const end = ends?.get(topic)?.[0];
    const isRead = (): true | undefined => (fetchOffsetOf(this.#tail) ?? 0) >= (end ?? 0) || undefined;
    const isConfirmed = end !== undefined && (await this.#epochs.until(isRead, deadline));
    const wasPaused = cluster.world.clock.monotonicMs() - startMs > leaseMs;
    this.hasBrokers = ends !== undefined || wasPaused;
    this.#lease.extendFrom(startMs, isConfirmed || wasPaused ? leaseMs : leaseWithoutResponseMs);
  }
}
