/**
 * Advances the time of a topic that other applications write. One of their tasks may be far ahead of another, so a time
 * that was read there counts only when they have processed everything that was in their inputs by then.
 */
import { type Kafka, KafkaError } from "@samsa/client";
import { Deadline, listOffsetsForTimestamp, listOffsetsTimestamps } from "@samsa/client/internals";
import { type Logger, messageOf, sleep } from "@samsa/env";
import { describeStreamsGroup } from "../../group/describe-group.ts";

/** After this long a wait fails with a warning, which names the partitions that are behind. */
const waitMsMax = 300_000;
/** A permission can be granted later, but brokers log each denial. */
const askAgainMs = 600_000;

export interface WriterBarriersOptions {
  readonly kafka: Kafka;
  readonly logger: Logger;
  readonly idleMs: number;
  readonly signal: AbortSignal;
  readonly failed: (error: unknown) => void;
}

export class WriterBarriers {
  readonly #options: WriterBarriersOptions;
  readonly #waitingTopics = new Set<string>();
  /** When the user was last refused the progress of each writer, by the monotonic clock. */
  readonly #refusedMs = new Map<string, number>();

  constructor(options: WriterBarriersOptions) {
    this.#options = options;
  }

  /**
   * Calls `passed` for each partition of the topic, with the offset before which the writers' present work ends. Does
   * nothing while an earlier call for the topic waits, so the caller repeats the call until its watermark has advanced.
   */
  pass(topic: string, writers: string, passed: (partition: number, end: number) => void): void {
    if (this.#waitingTopics.has(topic)) return;
    const { logger, signal, failed } = this.#options;
    this.#waitingTopics.add(topic);
    this.#pass(topic, writers, passed)
      .catch((error: unknown) => {
        if (signal.aborted) return;
        if (!KafkaError.is(error)) return failed(error);
        logger.warn(
          `The watermark of ${topic} waits for its writers (${writers}). If one of them will not run again, delete its group with samsa groups delete. ${messageOf(error)}`,
        );
      })
      .finally(() => this.#waitingTopics.delete(topic));
  }

  async #pass(topic: string, writers: string, passed: (partition: number, end: number) => void): Promise<void> {
    const { kafka, idleMs, signal } = this.#options;
    const { cluster } = kafka;
    // The writers' own producers get as long as those of any input.
    await sleep(cluster.world.clock, idleMs, { signal });
    const deadline = new Deadline(cluster.world.clock, waitMsMax, signal);
    deadline.check();
    for (const writer of writers.split(",")) await this.#awaitWriter(writer, deadline);
    const partitions = (await cluster.topic(topic, deadline)).partitions.map(({ partition }) => ({ topic, partition }));
    const how = { isReadCommitted: false, deadline };
    for (const end of await listOffsetsForTimestamp(cluster, partitions, listOffsetsTimestamps.latest, how))
      passed(end.partition, end.offset);
  }

  /** A writer that was deleted, or that runs in another cluster, has no group. */
  async #awaitWriter(writer: string, deadline: Deadline): Promise<void> {
    const { kafka, logger } = this.#options;
    const nowMs = kafka.cluster.world.clock.monotonicMs();
    if (nowMs - (this.#refusedMs.get(writer) ?? Number.NEGATIVE_INFINITY) < askAgainMs) return;
    try {
      if ((await describeStreamsGroup(kafka, writer, deadline)) !== undefined)
        await kafka.admin().groups.caughtUp(writer, deadline.remaining);
    } catch (error) {
      if (!KafkaError.is(error) || !error.code.endsWith("_AUTHORIZATION_FAILED")) throw error;
      if (!this.#refusedMs.has(writer))
        logger.warn(`Final results cannot wait for a backlog of ${writer}, which writes an input: ${error.message}`);
      this.#refusedMs.set(writer, nowMs);
    }
  }
}
