/**
 * Turns an application's values into jobs, and stores them and their cancellations, alone or in a transaction.
 *
 * Invariant: calls that wait for the same topics continue in the order in which they were made, so an `add` never
 * overtakes a cancellation.
 */
import type { World } from "@samsa/env";
import type { Deadline } from "../cluster/deadline.ts";
import { KafkaError } from "../kafka-error.ts";
import { copyRecord, validateHeaders, validateKeyOrValue } from "../producer/placing/encoded-record.ts";
import { createTypeHeaderAppender } from "../values/type-headers.ts";
import { encodeValue, textOrBytes, type ValueType } from "../values/value-type.ts";
import type { PlainJobIds } from "./job-ids.ts";
import { type JobToWrite, refuseJobHeaders, retryHeaderBytes } from "./job-record.ts";
import type { JobWriter, PlacedJob } from "./job-writer.ts";
import type { AddJobOptions } from "./queue-options.ts";
import type { JobKind, QueueTopics } from "./queue-topics.ts";
import { type EventRecord, isScheduled, recordOfAdd, recordOfCancel } from "./scheduler/job-events.ts";

const idBytes = 16;
const idsAtOnce = 256;

export interface JobSenderContext<Value> {
  readonly queue: string;
  readonly world: World;
  readonly writer: JobWriter;
  readonly topics: QueueTopics;
  readonly plainIds: PlainJobIds;
  readonly type: ValueType<Value>;
}

export class JobSender<Value> {
  readonly #context: JobSenderContext<Value>;
  readonly #completeHeaders: (headers: JobToWrite["headers"]) => JobToWrite["headers"];
  /** Random bytes for the next ids. */
  #random: Buffer = Buffer.alloc(0);

  constructor(context: JobSenderContext<Value>) {
    this.#context = context;
    this.#completeHeaders = createTypeHeaderAppender({ key: textOrBytes, value: context.type });
  }

  /** Resolves with the job's id. */
  async add(value: Value, options: AddJobOptions, deadline: Deadline | undefined): Promise<string> {
    const { queue, writer, topics } = this.#context;
    const { group, priority, replace, transaction } = options;
    const kind = isScheduled(options) ? "scheduled" : "plain";
    let job = this.createJob(value, options);
    let recordBytesMax = topics.recordBytesMax[kind];
    if (recordBytesMax === undefined) {
      // The caller may change the bytes while the topics are created.
      const { value: bytes, headers = [] } = copyRecord({ ...job, topic: queue, partition: 0, timestamp: 0 });
      job = { ...job, value: bytes, headers };
      recordBytesMax = await this.#awaitTopics(kind, deadline);
    }
    const nameBytes = kind === "plain" ? 0 : Buffer.byteLength(job.id) + Buffer.byteLength(group ?? "");
    this.checkSize(job, recordBytesMax - nameBytes);
    const placed =
      kind === "plain" ? writer.place(job) : placeEvent(recordOfAdd(queue, job, { group, priority, replace }));
    await this.#send(placed, transaction, deadline);
    return job.id;
  }

  /** Resolves with the offset of the cancellation in the scheduler's log. */
  async cancel(id: string, transaction: AddJobOptions["transaction"], deadline: Deadline): Promise<number> {
    const { queue, topics } = this.#context;
    if (topics.recordBytesMax.scheduled === undefined) await this.#awaitTopics("scheduled", deadline);
    return (await this.#send(placeEvent(recordOfCancel(queue, id)), transaction, deadline)).offset;
  }

  createJob(value: Value, options: AddJobOptions): JobToWrite {
    const { queue, world, type, plainIds } = this.#context;
    const { id, delayMs, headers } = options;
    const what = (): string => `a job for ${queue}`;
    const given = validateHeaders(headers, queue) ?? [];
    refuseJobHeaders("queue.add", given);
    return {
      id: id ?? (isScheduled(options) ? this.#createId() : plainIds.create(this.#createId())),
      at: delayMs !== undefined && delayMs > 0 ? world.clock.nowMs() + Math.ceil(delayMs) : 0,
      attempt: 1,
      error: undefined,
      key: null,
      value: validateKeyOrValue(encodeValue(type, value, what), what),
      headers: this.#completeHeaders([...given]),
    };
  }

  checkSize({ value, headers }: JobToWrite, recordBytesMax: number): void {
    const bytesMax = recordBytesMax - retryHeaderBytes;
    const sizeOf = (part: JobToWrite["value"]): number => (part === null ? 0 : Buffer.byteLength(part));
    let bytes = sizeOf(value);
    // Each of a header's two lengths takes up to five bytes.
    for (const header of headers) bytes += sizeOf(header.key) + sizeOf(header.value) + 10;
    if (bytes <= bytesMax) return;
    const message = `a job for ${this.#context.queue} has ${bytes} bytes, but at most ${bytesMax} are allowed: max.message.bytes of its topics, less ${retryHeaderBytes} for the headers of retries`;
    throw new KafkaError("MESSAGE_TOO_LARGE", message);
  }

  #createId(): string {
    if (this.#random.length === 0) this.#random = this.#context.world.random.bytes(idBytes * idsAtOnce);
    const id = this.#random.toString("hex", 0, idBytes);
    this.#random = this.#random.subarray(idBytes);
    return id;
  }

  /** A call without a deadline takes as many steps as one with it. */
  #awaitTopics(kind: JobKind, deadline: Deadline | undefined): Promise<number> {
    const { queue, topics } = this.#context;
    const creating = topics.create(kind);
    return deadline?.within(creating, `the topics of ${queue} were not found`) ?? creating.then((bytes) => bytes);
  }

  #send(placed: PlacedJob, transaction: AddJobOptions["transaction"], deadline: Deadline | undefined) {
    const { queue, writer } = this.#context;
    const sending = transaction?.sendEncoded(placed.topic, placed.record);
    if (sending === undefined) return writer.send(placed, deadline?.remaining);
    return deadline?.within(sending, `a job for ${queue} was not stored`) ?? sending;
  }
}

const placeEvent = ({ topic, partition, key, value, headers }: EventRecord): PlacedJob => ({
  topic,
  record: { partition, key, value, headers },
});
