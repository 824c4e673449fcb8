/** Creates the topics of one queue when they are first needed. A failed attempt is repeated by the next call. */
import type { Logger } from "@samsa/env";
import type { Kafka } from "../kafka.ts";
import type { JobWriter } from "./job-writer.ts";
import { createQueueTopics, isSamsaCluster, recreateDeletedTopics, refuseTopicOfEvents } from "./queue-setup.ts";
import { announceSchedulerTopics } from "./scheduler/scheduled-work.ts";
import { createSchedulerTopics, recreateDeletedSchedulerTopics } from "./scheduler/scheduler-topics.ts";

/** The topics for `scheduled` jobs include those for `plain` jobs. */
export type JobKind = "plain" | "scheduled";

export class QueueTopics {
  readonly #kafka: Kafka;
  readonly #queue: string;
  readonly #writer: JobWriter;
  readonly #logger: Logger;
  /** The attempts that run or have succeeded. */
  readonly attempts: Map<JobKind, Promise<number>> = new Map();
  /** The size limit of a record, once the topics exist. */
  readonly recordBytesMax: Partial<Record<JobKind, number>> = {};

  constructor(kafka: Kafka, queue: string, writer: JobWriter, logger: Logger) {
    this.#kafka = kafka;
    this.#queue = queue;
    this.#writer = writer;
    this.#logger = logger;
  }

  /** Resolves with the size limit of a record. */
  create(kind: JobKind): Promise<number> {
    return this.attempts.getOrInsertComputed(kind, () =>
      (kind === "plain" ? this.#createPlain() : this.#createScheduled()).catch((error: unknown) => {
        this.attempts.delete(kind);
        throw error;
      }),
    );
  }

  async #createPlain(): Promise<number> {
    const kafka = this.#kafka;
    await refuseTopicOfEvents(kafka.admin(), this.#queue);
    const bytesMax = await createQueueTopics(kafka, this.#queue, this.#logger);
    if (await isSamsaCluster(kafka.cluster)) this.#writer.useLargeBatches();
    this.recordBytesMax.plain = bytesMax;
    recreateDeletedTopics(kafka, this.#queue, this.#logger);
    return bytesMax;
  }

  async #createScheduled(): Promise<number> {
    const kafka = this.#kafka;
    const bytesMax = await this.create("plain");
    await createSchedulerTopics(kafka, this.#queue, bytesMax);
    recreateDeletedSchedulerTopics(kafka, this.#queue, this.#logger);
    announceSchedulerTopics(kafka);
    this.recordBytesMax.scheduled = bytesMax;
    return bytesMax;
  }
}
