/**
 * A queue of jobs with delays, retries and dead jobs, over three ordinary topics.
 *
 * ```ts
 * await mails.add(mail, { delayMs: 60_000 });
 * await mails.work(({ value, signal }) => send(value, signal));
 * ```
 *
 * Invariants: each added job succeeds or becomes dead. It can run twice after a failure, and its id never changes. No
 * job starts early by its worker's clock.
 */

import type { Logger, World } from "@samsa/env";
import { successful } from "../admin/requests/requests.ts";
import { checkOption, checkOptions, requiredRule } from "../check-options.ts";
import { type CallOptions, Deadline } from "../cluster/deadline.ts";
import { nonEmptyNameRule } from "../consumer/consumer-option-rules.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import { copyRecord, validateHeaders, validateKeyOrValue } from "../producer/placing/encoded-record.ts";
import { json } from "../values/json.ts";
import { createTypeHeaderAppender } from "../values/type-headers.ts";
import { encodeValue, textOrBytes, type ValueType } from "../values/value-type.ts";
import { copyJob, deadTopicOf, type JobToWrite, type StoredJob, withoutJobHeaders } from "./job-record.ts";
import { errorCharactersMax } from "./job-runner.ts";
import { JobWriter, jobProducerOptions } from "./job-writer.ts";
import {
  type AddJobOptions,
  addJobOptionRules,
  type Job,
  type QueueOptions,
  queueOptionRules,
  type WorkOptions,
  workOptionRules,
} from "./queue-options.ts";
import { configureQueueGroup, createQueueTopics } from "./queue-setup.ts";
import { deadJobBatches, type QueueCounts, readQueueCounts } from "./queue-state.ts";
import { QueueWorker, type StoppableWorker } from "./queue-worker.ts";

export interface QueueContext {
  readonly kafka: Kafka;
  readonly world: World;
  readonly logger: Logger;
  /** The workers of all queues of the client. */
  readonly workers: Set<StoppableWorker>;
  readonly closed: (queue: Queue<never>) => void;
}

/** The room for the error in UTF-8, the other headers of a retry and of a trace, and the header of the batch. */
const reservedBytes = 3 * errorCharactersMax + 1096;
const idBytes = 16;
const idsAtOnce = 256;

/** Adds and runs jobs. `kafka.queue()` creates it. */
export class Queue<Value> {
  readonly name: string;
  readonly #context: QueueContext;
  readonly #type: ValueType<Value>;
  readonly #completeHeaders: (headers: JobToWrite["headers"]) => JobToWrite["headers"];
  readonly #writer: JobWriter;
  readonly #workers = new Set<QueueWorker<Value>>();
  #setUp: Promise<number> | undefined;
  /** Known when the topics exist. */
  #recordBytesMax: number | undefined;
  /** Random bytes for the next ids. */
  #random: Buffer = Buffer.alloc(0);
  #closing: Promise<void> | undefined;

  /** @internal */
  constructor(context: QueueContext, name: string, options: QueueOptions<Value>) {
    const { kafka, world, logger } = context;
    checkOption("kafka.queue", "name", name, requiredRule(nonEmptyNameRule));
    checkOptions("kafka.queue", options as QueueOptions<never>, queueOptionRules, logger);
    this.name = name;
    this.#context = context;
    this.#type = options.value ?? json<Value>();
    this.#completeHeaders = createTypeHeaderAppender({ key: textOrBytes, value: this.#type });
    this.#writer = new JobWriter(name, kafka.producer(jobProducerOptions), world, logger);
  }

  /** Resolves with the job's id when the job is stored. The first call creates the queue's topics. */
  add(value: Value, options: AddJobOptions = {}): Promise<string> {
    const transaction = options?.transaction;
    if (transaction?.sendEncoded === undefined) return this.#add(value, options);
    // The transaction waits for the job, also if nobody awaits it.
    return transaction.including(() => this.#add(value, options));
  }

  async #add(value: Value, options: AddJobOptions): Promise<string> {
    checkOptions("queue.add", options, addJobOptionRules, this.#context.logger);
    let job = this.#createJob(value, options);
    let recordBytesMax = this.#recordBytesMax;
    if (recordBytesMax === undefined) {
      // The caller may change the bytes while the topics are created.
      const { value: bytes, headers = [] } = copyRecord({ ...job, topic: this.name, partition: 0, timestamp: 0 });
      job = { ...job, value: bytes, headers };
      recordBytesMax = await this.#createTopics();
    }
    this.#checkSize(job, recordBytesMax - reservedBytes);
    const { topic, record } = this.#writer.place(job);
    await (options.transaction?.sendEncoded(topic, record) ?? this.#writer.write(job));
    return job.id;
  }

  /**
   * Calls `handler` for each due job until `close()`. A job whose handler throws is retried after a backoff, and is
   * dead after its last attempt or a `PermanentError`.
   */
  async work(handler: (job: Job<Value>) => unknown, options: WorkOptions = {}): Promise<void> {
    const { kafka, world, logger, workers } = this.#context;
    checkOptions("queue.work", options, workOptionRules, logger);
    if (this.#closing !== undefined) throw new KafkaError("CLOSED", "the queue is closed");
    try {
      await this.#createTopics();
      await configureQueueGroup(kafka.admin(), this.name, logger);
    } catch (error) {
      if (this.#closing === undefined) throw error;
    }
    if (this.#closing !== undefined) return;
    const context = { kafka, world, logger, queue: this.name, writer: this.#writer, type: this.#type };
    const worker = new QueueWorker(context, handler, options);
    this.#workers.add(worker);
    workers.add(worker);
    await worker.ended.finally(() => {
      this.#workers.delete(worker);
      workers.delete(worker);
    });
  }

  /** Returns the numbers of pending, delayed and dead jobs. */
  counts(): Promise<QueueCounts> {
    return readQueueCounts(this.#context.kafka.admin(), this.name);
  }

  /** Makes the jobs that are dead now pending again, with all their attempts. Resolves with their number. */
  async redrive(): Promise<number> {
    const { kafka } = this.#context;
    let count = 0;
    for await (const records of deadJobBatches(kafka, this.name)) {
      const { partition, offset } = records.at(-1) as StoredJob;
      const deleteBelow = async (end: number) =>
        successful(await kafka.admin().records.delete([{ topic: deadTopicOf(this.name), partition, offset: end }]));
      // This deletes nothing, but fails without the permission. Otherwise each call would add the jobs again.
      if (count === 0) await deleteBelow(0);
      const fresh = { attempt: 1, at: 0, error: undefined };
      await Promise.all(records.map((record) => this.#writer.write(copyJob(record, fresh))));
      await deleteBelow(offset + 1);
      count += records.length;
    }
    return count;
  }

  /**
   * Starts no further job, and waits until the running ones end or time out. After `timeoutMs` their signals abort,
   * and other workers get them. It can be called several times. In a handler it does not wait.
   */
  async close({ timeoutMs = Number.POSITIVE_INFINITY, signal }: CallOptions = {}): Promise<void> {
    const deadline = new Deadline(this.#context.world.clock, timeoutMs, signal);
    const workers = [...this.#workers];
    const stopping = Promise.all(workers.map((worker) => worker.stop(deadline)));
    this.#closing ??= stopping.then(() => this.#closeWriter());
    if (workers.some(({ isCalling }) => isCalling)) this.#closing.catch(() => {});
    else await this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Jobs that wait for the topics are still written. */
  async #closeWriter(): Promise<void> {
    await this.#setUp?.catch(() => {});
    await this.#writer.close().finally(() => this.#context.closed(this as unknown as Queue<never>));
  }

  #createTopics(): Promise<number> {
    this.#setUp ??= createQueueTopics(this.#context.kafka.admin(), this.name).then(
      (bytesMax) => {
        this.#recordBytesMax = bytesMax;
        return bytesMax;
      },
      (error: unknown) => {
        this.#setUp = undefined;
        throw error;
      },
    );
    return this.#setUp;
  }

  #createJob(value: Value, { delayMs, headers }: AddJobOptions): JobToWrite {
    const { clock, random } = this.#context.world;
    const what = (): string => `a job for ${this.name}`;
    if (this.#random.length === 0) this.#random = random.bytes(idBytes * idsAtOnce);
    const id = this.#random.toString("hex", 0, idBytes);
    this.#random = this.#random.subarray(idBytes);
    return {
      id,
      at: delayMs !== undefined && delayMs > 0 ? clock.nowMs() + Math.ceil(delayMs) : 0,
      attempt: 1,
      error: undefined,
      key: null,
      value: validateKeyOrValue(encodeValue(this.#type, value, what), what),
      headers: this.#completeHeaders(withoutJobHeaders(validateHeaders(headers, this.name) ?? [])),
    };
  }

  #checkSize({ value, headers }: JobToWrite, bytesMax: number): void {
    const sizeOf = (part: JobToWrite["value"]): number => (part === null ? 0 : Buffer.byteLength(part));
    let bytes = sizeOf(value);
    // Each of a header's two lengths takes up to five bytes.
    for (const header of headers) bytes += sizeOf(header.key) + sizeOf(header.value) + 10;
    if (bytes <= bytesMax) return;
    const message = `a job for ${this.name} has ${bytes} bytes, but at most ${bytesMax} are allowed: max.message.bytes of its topics, less ${reservedBytes} for the headers of retries`;
    throw new KafkaError("MESSAGE_TOO_LARGE", message);
  }
}
