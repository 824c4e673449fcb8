/**
 * Copies audit events to `samsa.audit.topic`, in order and in the background, and creates the topic if it is missing.
 *
 * Invariant: an event is retried until it is committed, unless the queue is full or the node stops. A retry after a lost
 * response writes it again, with the same id.
 */
import { backoffMs, type Logger, messageOf, sleep, type World } from "@samsa/env";
import type { ControllerRequests } from "@samsa/metadata";
import { errorByCode, errorCode } from "@samsa/protocol";
import { buildRecordBatch } from "@samsa/protocol/records";
import { appendToTopic, type TopicAppendContext } from "../topics/append-to-topic.ts";
import { type AuditEvent, auditTrailLoggerName } from "./audit-event.ts";

export interface AuditTopicWriterOptions extends TopicAppendContext {
  readonly world: World;
  readonly controller: ControllerRequests;
}

interface AuditRecord {
  readonly timestamp: number;
  readonly key: null;
  readonly value: Buffer;
}

const queuedBytesMax = 16 * 1024 * 1024;
const batchBytesMax = 128 * 1024;
const flushMsMax = 2000;
const retryMs = { min: 50, max: 5000 };
/** A new topic or a new leader takes a few attempts. */
const quietAttempts = 8;
const createTopicsVersion = 7;
const createTimeoutMs = 30_000;

export class AuditTopicWriter {
  readonly #topic: string;
  readonly #options: AuditTopicWriterOptions;
  readonly #logger: Logger;
  readonly #queue: AuditRecord[] = [];
  #queuedBytes = 0;
  #omitted = 0;
  #writing: Promise<void> | undefined;
  #isClosed = false;

  constructor(topic: string, options: AuditTopicWriterOptions) {
    this.#topic = topic;
    this.#options = options;
    this.#logger = options.world.logger.child(auditTrailLoggerName);
  }

  add(event: AuditEvent): void {
    if (this.#isClosed || this.#queuedBytes >= queuedBytesMax) {
      this.#omitted++;
      return;
    }
    const { world, nodeId: node } = this.#options;
    const timestamp = world.clock.nowMs();
    // biome-ignore lint/style/noRestrictedGlobals: only formats the time of the world's clock
    const time = new Date(timestamp).toISOString();
    const value = Buffer.from(JSON.stringify({ time, ...event, node, id: world.random.bytes(12).toString("hex") }));
    this.#queue.push({ timestamp, key: null, value });
    this.#queuedBytes += value.length;
    this.#writing ??= this.#writeQueued();
  }

  async flush(): Promise<void> {
    if (this.#writing === undefined) return;
    await Promise.race([this.#writing, sleep(this.#options.world.clock, flushMsMax, { background: true })]);
  }

  close(): void {
    this.#isClosed = true;
    this.#omitted += this.#queue.splice(0).length;
    this.#reportOmitted();
  }

  async #writeQueued(): Promise<void> {
    for (let failures = 0; this.#queue.length > 0;) {
      try {
        await this.#writeBatch();
        this.#reportOmitted();
        failures = 0;
      } catch (error) {
        if (++failures === quietAttempts)
          this.#logger.warn(`Audit events wait for the topic ${this.#topic}: ${messageOf(error)}`);
        await sleep(this.#options.world.clock, backoffMs(retryMs, failures - 1), { background: true });
      }
    }
    this.#writing = undefined;
  }

  async #writeBatch(): Promise<void> {
    const records: AuditRecord[] = [];
    let bytes = 0;
    for (const record of this.#queue) {
      records.push(record);
      bytes += record.value.length;
      if (bytes >= batchBytesMax) break;
    }
    if (this.#options.partitions.visible.topics.topic(this.#topic) === undefined) await this.#createTopic();
    const code = await appendToTopic(this.#options, this.#topic, 0, buildRecordBatch({ records }));
    if (code !== errorCode.NONE) throw new Error(errorByCode(code).name);
    this.#queue.splice(0, records.length);
    this.#queuedBytes -= bytes;
  }

  async #createTopic(): Promise<void> {
    const configs = Object.entries({ "retention.ms": "-1", "cleanup.policy": "delete" }).map(([name, value]) => ({
      name,
      value,
    }));
    const topic = { name: this.#topic, numPartitions: 1, replicationFactor: -1, assignments: [], configs };
    const request = { topics: [topic], timeoutMs: createTimeoutMs, validateOnly: false };
    const { topics } = await this.#options.controller.createTopics(request, { apiVersion: createTopicsVersion });
    for (const { errorCode: code, errorMessage } of topics)
      if (code !== errorCode.NONE && code !== errorCode.TOPIC_ALREADY_EXISTS)
        throw new Error(errorMessage || errorByCode(code).name);
  }

  #reportOmitted(): void {
    if (this.#omitted > 0)
      this.#logger.warn(`The topic ${this.#topic} lacks audit events that this log has`, { count: this.#omitted });
    this.#omitted = 0;
  }
}
