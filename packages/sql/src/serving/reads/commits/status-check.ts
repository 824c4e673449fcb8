/**
 * Reads the status topic to its end, which says what tables other servers write, and fetches the end offsets of tables
 * in the same request. A successful check renews the lease within which a SELECT may rely on that knowledge.
 */

import type { Kafka } from "@samsa/client";
import { Deadline, fetchAvailableEnds, type TopicEnds } from "@samsa/client/internals";
import type { Clock } from "@samsa/env";
import { Lease } from "../../../common/lease.ts";
import type { StatusTopic } from "../../../engine/status/status-topic.ts";

export interface CheckedEnds {
  /** The last stable offsets of those topics that are available. */
  readonly ends: TopicEnds;
  /** Whether each record of the status topic from before the call is replayed. */
  readonly isConfirmed: boolean;
}

const timeoutMs = 3000;
/** A server without brokers must not delay each read. */
const pauseAfterTimeoutMs = 10_000;

export class StatusCheck {
  /** While this lease is valid, the server has replayed each status record that is older than the lease. */
  readonly lease: Lease;
  readonly #status: StatusTopic;
  readonly #kafka: Kafka;
  readonly #clock: Clock;
  /** By the monotonic clock, when a check last timed out. A later check that succeeds clears this time. */
  #timedOutMs = Number.NEGATIVE_INFINITY;

  constructor(status: StatusTopic, kafka: Kafka) {
    this.#status = status;
    this.#kafka = kafka;
    this.#clock = kafka.cluster.world.clock;
    this.lease = new Lease(this.#clock);
  }

  get isTimingOut(): boolean {
    return this.#clock.monotonicMs() - this.#timedOutMs < pauseAfterTimeoutMs;
  }

  runInBackground(signal: AbortSignal): void {
    void this.lease.renew(() => this.run([], signal));
  }

  /** Never rejects. */
  async run(topics: readonly string[], signal: AbortSignal | undefined): Promise<CheckedEnds> {
    const status = this.#status;
    const startMs = this.#clock.monotonicMs();
    const deadline = new Deadline(this.#clock, timeoutMs, signal);
    const ignore = (): undefined => undefined;
    if (!status.isLoaded) await deadline.wait(status.load(), timeoutMs / 2).catch(ignore);
    const options = { isReadCommitted: true, deadline };
    const ends = await fetchAvailableEnds(this.#kafka.cluster, [status.name, ...topics], options).catch(ignore);
    const end = ends?.get(status.name)?.[0];
    const isConfirmed = end !== undefined && (await status.reached(end, deadline));
    const nowMs = this.#clock.monotonicMs();
    if (isConfirmed) {
      this.lease.extendFrom(startMs);
      if (startMs >= this.#timedOutMs) this.#timedOutMs = Number.NEGATIVE_INFINITY;
    } else if (nowMs - startMs > timeoutMs + 500 && !signal?.aborted) {
      // This process was frozen, so the requests have had no time.
      return this.run(topics, signal);
    } else if (deadline.isOver) this.#timedOutMs = nowMs;
    return { ends: ends ?? new Map(), isConfirmed };
  }
}
