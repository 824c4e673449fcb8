/**
 * Writes the configuration topic. Only the leader of the workers does, so a new leader fences the earlier ones.
 *
 * Invariant: what is decided in `change` is decided from all records that earlier leaders have written.
 */
import { type Kafka, KafkaError } from "@samsa/client";
import { Deadline, type FencedWriter } from "@samsa/client/internals";
import type { RecordToStore } from "./configurations.ts";

export interface ConfigurationWriterOptions {
  readonly topic: string;
  readonly groupId: string;
  /** Rejects unless this worker is the leader. Otherwise it would fence the leader. */
  readonly requireLeader: () => Promise<void>;
  /** Resolves when everything in the topic is replayed. */
  readonly caughtUp: () => Promise<void>;
}

export type ConfigRecordWriter = (records: readonly RecordToStore[]) => Promise<void>;

/** Clients wait for the response. */
const storingMsMax = 20_000;
/** Several records are stored in one batch, which a topic limits to 1 MB by default. */
const batchBytesMax = 500_000;
/** The number of attempts if another worker has written in between. */
const triesMax = 3;
/** Brokers forget a producer after a day, so the writer must fence itself again before that. */
const writerMsMax = 12 * 60 * 60 * 1000;

export class ConfigurationWriter {
  readonly #writer: FencedWriter;
  readonly #options: ConfigurationWriterOptions;
  readonly #kafka: Kafka;
  /** In monotonic time; undefined if this worker must take over first. */
  #writerSinceMs: number | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(kafka: Kafka, options: ConfigurationWriterOptions) {
    const { topic, groupId } = options;
    this.#kafka = kafka;
    this.#options = options;
    this.#writer = kafka.fencedWriter({ topic, partition: 0, transactionalId: `${groupId}-leader` });
  }

  get #deadline(): Deadline {
    return new Deadline(this.#kafka.cluster.world.clock, storingMsMax);
  }

  /**
   * Changes are decided one after the other, and a change again if another leader has written in between. What `write`
   * gets is replayed when it resolves.
   */
  async change<Result>(decide: (write: ConfigRecordWriter) => Promise<Result>): Promise<Result> {
    // All that come during an election wait for it together.
    await this.#options.requireLeader();
    const turn = this.#last.then(() => this.#execute(decide));
    this.#last = turn.catch(() => {});
    return turn;
  }

  async #execute<Result>(decide: (write: ConfigRecordWriter) => Promise<Result>): Promise<Result> {
    for (let tries = 1; ; tries++) {
      await this.#options.requireLeader();
      try {
        await this.#becomeWriter();
        return await decide((records) => this.#write(records));
      } catch (error) {
        if (!KafkaError.is(error)) throw error;
        this.#writerSinceMs = undefined;
        const isFenced = error.code === "INVALID_PRODUCER_EPOCH" || error.code === "PRODUCER_FENCED";
        if (!isFenced || tries === triesMax) throw error;
      }
    }
  }

  async #becomeWriter(): Promise<void> {
    const nowMs = this.#kafka.cluster.world.clock.monotonicMs();
    if (this.#writerSinceMs !== undefined && nowMs - this.#writerSinceMs < writerMsMax) return;
    await this.#writer.takeOver(this.#deadline);
    await this.#options.caughtUp();
    this.#writerSinceMs = nowMs;
  }

  async #write(records: readonly RecordToStore[]): Promise<void> {
    let batch: { readonly key: string; readonly value: string | null }[] = [];
    let bytes = 0;
    const append = async (): Promise<void> => {
      if (batch.length > 0) await this.#writer.append(batch, this.#deadline);
      batch = [];
      bytes = 0;
    };
    for (const { key, value } of records) {
      const text = value === undefined ? null : JSON.stringify(value);
      const size = Buffer.byteLength(key) + Buffer.byteLength(text ?? "");
      if (bytes + size > batchBytesMax) await append();
      batch.push({ key, value: text });
      bytes += size;
    }
    await append();
    await this.#options.caughtUp();
  }
}
