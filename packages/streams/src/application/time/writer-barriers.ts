/**
 * Advances the time of a topic that other applications write. One of their tasks may be far ahead of another, so a time
 * that was read there counts only when they have processed everything that was in their inputs by then.
 *
 * A *stopped writer* has no instance, but has unread records. It may return and write earlier results, or it may have
 * been replaced under another id. Only its user knows which, so the wait continues and is reported.
 */
import { type Kafka, KafkaError } from "@samsa/client";
import {
  Deadline,
  explainStoppedWriter,
  listOffsetsForTimestamp,
  listOffsetsTimestamps,
} from "@samsa/client/internals";
import { type Logger, messageOf, sleep } from "@samsa/env";
import { describeStreamsGroup } from "../../group/describe-group.ts";

/** After this long the wait for a running writer fails with a warning, which names the partitions that are behind. */
const waitMsMax = 300_000;
/** How often a wait checks whether the writer has stopped, or was deleted. */
const checkIntervalMs = 5000;
/** A shorter absence is taken for a restart. */
const stoppedMsMin = 30_000;
/** A permission can be granted later, but brokers log each denial. */
const askAgainMs = 600_000;

/** One wait for a stopped writer. Several topics or views of an application can wait for the same writer. */
export interface StoppedWriterWait {
  readonly writer: string;
}

export interface WriterBarriersOptions {
  readonly kafka: Kafka;
  readonly logger: Logger;
  /** The application's waits, which it reports. */
  readonly stoppedWriterWaits: Set<StoppedWriterWait>;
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
        logger.warn(`The watermark of ${topic} waits for its writers (${writers}): ${messageOf(error)}`);
      })
      .finally(() => this.#waitingTopics.delete(topic));
  }

  async #pass(topic: string, writers: string, passed: (partition: number, end: number) => void): Promise<void> {
    const { kafka, idleMs, signal } = this.#options;
    const { cluster } = kafka;
    // The writers' own producers get as long as those of any input.
    await sleep(cluster.world.clock, idleMs, { signal });
    signal.throwIfAborted();
    for (const writer of writers.split(",")) await this.#awaitWriter(writer);
    const deadline = this.#newDeadline(signal);
    const partitions = (await cluster.topic(topic, deadline)).partitions.map(({ partition }) => ({ topic, partition }));
    const how = { isReadCommitted: false, deadline };
    for (const end of await listOffsetsForTimestamp(cluster, partitions, listOffsetsTimestamps.latest, how))
      passed(end.partition, end.offset);
  }

  /** A writer that was deleted, or that runs in another cluster, has no group. */
  async #awaitWriter(writer: string): Promise<void> {
    const { kafka, logger, signal } = this.#options;
    const nowMs = kafka.cluster.world.clock.monotonicMs();
    if (nowMs - (this.#refusedMs.get(writer) ?? Number.NEGATIVE_INFINITY) < askAgainMs) return;
    try {
      if ((await describeStreamsGroup(kafka, writer, this.#newDeadline(signal))) !== undefined)
        await this.#awaitBacklog({ writer });
    } catch (error) {
      if (!KafkaError.is(error) || !error.code.endsWith("_AUTHORIZATION_FAILED")) throw error;
      if (!this.#refusedMs.has(writer))
        logger.warn(`Final results cannot wait for a backlog of ${writer}, which writes an input: ${error.message}`);
      this.#refusedMs.set(writer, nowMs);
    }
  }

  async #awaitBacklog(wait: StoppedWriterWait): Promise<void> {
    const ending = new AbortController();
    const signal = AbortSignal.any([ending.signal, this.#options.signal]);
    try {
      await Promise.race([this.#untilCaughtUp(wait, signal), this.#watchUntilDeleted(wait, signal)]);
    } finally {
      ending.abort();
      this.#options.stoppedWriterWaits.delete(wait);
    }
  }

  /** The wait for a stopped writer has no timeout, which would interrupt its report. */
  async #untilCaughtUp(wait: StoppedWriterWait, signal: AbortSignal): Promise<void> {
    const { kafka, stoppedWriterWaits } = this.#options;
    for (;;) {
      const deadline = this.#newDeadline(signal);
      try {
        return await kafka.admin().groups.caughtUp(wait.writer, deadline.remaining);
      } catch (error) {
        if (signal.aborted || !deadline.isOver || !stoppedWriterWaits.has(wait)) throw error;
      }
    }
  }

  /** Keeps the wait among `stoppedWriterWaits` while the writer is stopped. */
  async #watchUntilDeleted(wait: StoppedWriterWait, signal: AbortSignal): Promise<void> {
    const { kafka, logger, stoppedWriterWaits } = this.#options;
    const { clock } = kafka.cluster.world;
    for (let runningMs = clock.monotonicMs(); ;) {
      await sleep(clock, checkIntervalMs, { signal });
      signal.throwIfAborted();
      const group = await describeStreamsGroup(kafka, wait.writer, this.#newDeadline(signal));
      signal.throwIfAborted();
      if (group === undefined) return;
      if (group.members.length > 0) runningMs = clock.monotonicMs();
      if (clock.monotonicMs() - runningMs < stoppedMsMin) stoppedWriterWaits.delete(wait);
      else if (!stoppedWriterWaits.has(wait)) {
        stoppedWriterWaits.add(wait);
        logger.warn(explainStoppedWriter(wait.writer));
      }
    }
  }

  #newDeadline(signal: AbortSignal): Deadline {
    return new Deadline(this.#options.kafka.cluster.world.clock, waitMsMax, signal);
  }
}
