/** Writes jobs to the topic that their time and their state call for. */
import type { Logger, World } from "@samsa/env";
import { Deadline } from "../cluster/deadline.ts";
import { KafkaError } from "../kafka-error.ts";
import type { Producer, RecordToSend, SendOptions } from "../producer/producer.ts";
import type { ProducerOptions } from "../producer/producer-options.ts";
import { deadTopicOf, delayedTopicOf, headersOfJob, type JobToWrite, levelOf } from "./job-record.ts";
import type { EventRecord } from "./scheduler/job-events.ts";

type Bytes = string | Uint8Array | null;

export interface PlacedJob {
  readonly topic: string;
  readonly record: RecordToSend<Bytes, Bytes>;
}

/** Apache Kafka sends whole batches to a worker, also for one job. `add` limits the size of jobs itself. */
export const jobProducerOptions: ProducerOptions<Bytes, Bytes> = {
  batchBytes: 16_384,
  requestBytesMax: 2 ** 30,
};
/** Samsa's brokers send only the acquired jobs of a batch. Five batches are in flight, so this limits a round trip. */
const largeBatchBytes = 131_072;
const retryMs = 1000;
const sizeCodes: ReadonlySet<string> = new Set(["MESSAGE_TOO_LARGE", "RECORD_LIST_TOO_LARGE"]);

export class JobWriter {
  readonly #queue: string;
  readonly #producer: Producer<Bytes, Bytes>;
  readonly #world: World;
  readonly #logger: Logger;
  /** Whether each job that becomes dead also gets a notice in the queue, for which a worker calls `onDead`. */
  writesNotices = false;

  constructor(queue: string, producer: Producer<Bytes, Bytes>, world: World, logger: Logger) {
    this.#queue = queue;
    this.#producer = producer;
    this.#world = world;
    this.#logger = logger;
  }

  useLargeBatches(): void {
    this.#producer.setBatchBytes(largeBatchBytes);
  }

  place(job: JobToWrite, isDead = false): PlacedJob {
    const record = { key: job.key, value: job.value, headers: headersOfJob(job), isCopy: job.isCopy };
    if (isDead)
      return {
        topic: deadTopicOf(this.#queue),
        record: { ...record, partition: 0, timestamp: job.timestamp ?? this.#world.clock.nowMs() },
      };
    const leftMs = job.at - this.#world.clock.nowMs();
    if (leftMs <= 0) return { topic: this.#queue, record };
    return { topic: delayedTopicOf(this.#queue), record: { ...record, partition: levelOf(leftMs) } };
  }

  write(job: JobToWrite, isDead = false): Promise<unknown> {
    return this.send(this.place(job, isDead));
  }

  /**
   * Writes the copy of a stored job, and retries while `isWanted`. Resolves with whether it is acknowledged, and never
   * rejects. A job from another producer may have no room for the headers; it then becomes dead.
   */
  async writeCopy(copy: JobToWrite, isWanted: () => boolean, toDead = false): Promise<boolean> {
    for (let job = copy, isDead = toDead, hasNotice = false; isWanted();) {
      try {
        // A notice that has no room for another attempt is dropped, since its job is dead already.
        if (isDead && job.deadAfter !== undefined) return true;
        // The notice comes first, so that no dead job lacks one.
        if (isDead && this.writesNotices && !hasNotice) await this.write(noticeOf(job));
        hasNotice ||= isDead;
        await this.write(job, isDead);
        return true;
      } catch (error) {
        const fields = { queue: this.#queue, job: job.id, error };
        if (KafkaError.is(error) && error.code === "CLOSED") break;
        const isTooLarge = KafkaError.is(error) && sizeCodes.has(error.code);
        if (isTooLarge && job.stack !== undefined) job = { ...job, stack: undefined };
        else if (isTooLarge && (job.value !== null || !isDead)) {
          const reason = `The job is too large to be copied${isDead ? ", so its value is left out" : ""}.`;
          this.#logger.error(`${reason} It is dead`, fields);
          job = { ...copy, ...(isDead && { key: null, value: null, headers: [] }) };
          job = { ...job, error: `${reason} ${copy.error ?? ""}`.trimEnd() };
          isDead = true;
        } else {
          this.#logger.warn("A job could not be copied, which will be retried", fields);
          await new Deadline(this.#world.clock, retryMs).sleep(retryMs);
        }
      }
    }
    return false;
  }

  /** Writes to a topic of the scheduler. The record belongs to the trace of its job, if it has one. */
  writeEvent({ topic, partition, key, value, headers }: EventRecord): Promise<{ readonly offset: number }> {
    return this.#producer.send(topic, { partition, key, value, headers, isCopy: true });
  }

  send({ topic, record }: PlacedJob, options?: SendOptions): Promise<{ readonly offset: number }> {
    return this.#producer.send(topic, record, options);
  }

  /** Writes a record that is not a job. */
  writeText(topic: string, value: string): Promise<{ readonly offset: number }> {
    return this.#producer.send(topic, { value, partition: 0 });
  }

  close(signal: AbortSignal): Promise<void> {
    return this.#producer.close({ signal });
  }
}

function noticeOf(job: JobToWrite): JobToWrite {
  return { ...job, deadAfter: job.attempt, attempt: 1, at: 0, stack: undefined, isSuspect: false };
}
