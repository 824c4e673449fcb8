/**
 * How long the next record of each partition has been waiting for a group. Each lookup reads from the log, so it is
 * only repeated when the group's offset has moved, and only for some partitions at a time.
 */
import type { Admin, TopicPartition } from "@samsa/client";
import type { Clock } from "@samsa/env";

const concurrentRequestsMax = 50;

interface Behind extends TopicPartition {
  readonly offset: number | null;
  readonly lag: number | null;
}

interface Known {
  readonly offset: number;
  readonly sinceMs: number;
}

const nameOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;

export class RecordAgeCache {
  readonly #admin: Admin;
  readonly #clock: Clock;
  readonly #known = new Map<string, Known>();

  constructor(admin: Admin, clock: Clock) {
    this.#admin = admin;
    this.#clock = clock;
  }

  /** Returns milliseconds for each partition: 0 if no record is waiting, null if the time is not known yet. */
  async waitingMs(partitions: readonly Behind[]): Promise<(number | null)[]> {
    const unknown = partitions.flatMap(({ topic, partition, offset, lag }) =>
      offset !== null && lag !== null && lag > 0 && this.#known.get(nameOf({ topic, partition }))?.offset !== offset
        ? [{ topic, partition, offset, lag }]
        : [],
    );
    const requested = unknown.toSorted((a, b) => b.lag - a.lag).slice(0, concurrentRequestsMax);
    const responses = await this.#admin.groups.waitingMs(requested);
    const nowMs = this.#clock.monotonicMs();
    for (const [index, { waitingMs }] of responses.entries()) {
      const about = requested[index];
      if (about !== undefined && waitingMs !== undefined)
        this.#known.set(nameOf(about), { offset: about.offset, sinceMs: nowMs - waitingMs });
    }
    return partitions.map((each) => {
      if (each.lag === 0) return 0;
      const known = this.#known.get(nameOf(each));
      return known === undefined || known.offset !== each.offset ? null : Math.max(0, nowMs - known.sinceMs);
    });
  }
}
