/**
 * The rows of a topic in memory: replayed from its first record, and then followed.
 *
 * ```ts
 * const products = await kafka.table("products", { value: json(Product) });
 * await products.reached(await producer.send("products", record));
 * ```
 *
 * Invariant: a position advances only after its records are applied.
 */
import { type Logger, sleep } from "@samsa/env";
import { checkOption, requiredRule } from "../check-options.ts";
import { type CallOptions, Deadline } from "../cluster/deadline.ts";
import type { PartitionLag } from "../consumer/consumer.ts";
import { nonEmptyNameRule } from "../consumer/consumer-option-rules.ts";
import { HandlerPacer } from "../consumer/handler-pacer.ts";
import type { RawRecord } from "../consumer/reading/batches/raw-record.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import { ReplayedTopic } from "../replay/replayed-topic.ts";
import { prepareDeserialization } from "../values/prepare-record.ts";
import { type TableChange, TableChanges } from "./table-changes.ts";
import { checkTableOptions, type TableOptions } from "./table-options.ts";
import { defaultBytesMax, TableRows } from "./table-rows.ts";
import { TableSource } from "./table-source.ts";

export interface TableContext {
  readonly kafka: Kafka;
  readonly logger: Logger;
  /** The default timeout of a call. */
  readonly timeoutMs: number;
  readonly closed: () => void;
}

/** The position of a record, such as the result of `send`. */
export interface RecordPosition {
  readonly topic?: string;
  readonly partition: number;
  readonly offset: number;
}

const prepareRetryMs = 1000;

/** A topic as rows in memory. `kafka.table()` creates it. */
export class TopicTable<Key, Row> {
  /** The name of the topic that the table follows. */
  readonly topic: string;
  readonly #context: TableContext;
  readonly #rows: TableRows<Key, Row>;
  readonly #source: TableSource;
  readonly #replayed: ReplayedTopic<RawRecord>;
  readonly #loops = new Set<TableChanges<Key, Row>>();
  readonly #closing = new AbortController();
  #isLoaded = false;
  #failure: Error | undefined;

  /** @internal */
  constructor(context: TableContext, topic: string, options: TableOptions<unknown, unknown, Row, Key>) {
    const { kafka, logger } = context;
    checkOption("kafka.table", "topic", topic, requiredRule(nonEmptyNameRule));
    checkTableOptions(options);
    this.topic = topic;
    this.#context = context;
    this.#rows = new TableRows(topic, options, logger, (key) => {
      for (const loop of this.#loops) loop.add(key);
    });
    this.#source = new TableSource(topic, {
      ...context,
      needsHistory: Boolean(options.evolve) || typeof options.asOfMs === "number",
      hasLatestRows: !options.evolve && !options.by,
      allowsExpiry: options.allowExpiry === true,
      prepare: (record) => this.#prepare(record),
      bytesMax: options.bytesMax ?? defaultBytesMax,
      isLoading: () => !this.#isLoaded,
      releasing: (count) => {
        for (const loop of this.#loops) loop.expectAtOnce(count);
      },
    });
    this.#replayed = new ReplayedTopic({
      source: this.#source,
      clock: kafka.cluster.world.clock,
      logger,
      pacer: new HandlerPacer(kafka.cluster.world.clock),
      replay: (record, partition) => this.#rows.apply(record, partition),
      onFailure: {
        clear: (replayed, isRecreated) => {
          const keepsRows = this.#isLoaded && this.#source.hasMissedDeletions && !isRecreated;
          (keepsRows ? this.#rows.reload(replayed) : this.#rows.clear(replayed)).catch((error: unknown) => {
            this.#failUnlessReplayable(error);
            this.#replayed.close();
          });
        },
        stop: (error) => this.#failUnlessReplayable(error),
      },
      errorFor: (reason) =>
        reason === "closed"
          ? (this.#failure ?? new KafkaError("CLOSED", `the table of ${topic} is closed`))
          : new KafkaError("TIMED_OUT", `too many calls wait for the table of ${topic}`),
    });
  }

  /** @internal */
  async load({ asOfMs, ...options }: CallOptions & { readonly asOfMs?: number }): Promise<void> {
    try {
      const deadline = this.#deadline({ ...options, timeoutMs: options.timeoutMs ?? Number.POSITIVE_INFINITY });
      if (typeof asOfMs === "number") await deadline.within(this.#refuseCompaction(), "the table did not load");
      await this.#replayed.open(deadline);
      this.#rows.endLoad();
      this.#isLoaded = true;
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  /** The current rows. Keys are compared by their content. Throws if the table has failed, because they are stale. */
  get rows(): ReadonlyMap<Key, Row> {
    if (this.#failure !== undefined) throw this.#failure;
    return this.#rows.map;
  }

  /** Resolves when the table has all records that were committed before the call. */
  async caughtUp(options: CallOptions = {}): Promise<void> {
    await this.#replayed.caughtUp(this.#deadline(options));
  }

  /** Resolves when the table has these records, such as the result of `send`. */
  async reached(sent: RecordPosition | readonly RecordPosition[], options: CallOptions = {}): Promise<void> {
    const deadline = this.#deadline(options);
    const ends = new Map<number, number>();
    for (const { topic = this.topic, partition, offset } of [sent].flat()) {
      if (topic !== this.topic)
        throw new KafkaError("BAD_OPTION", `the table of ${this.topic} cannot reach a record of ${topic}`);
      if (!(offset >= 0))
        throw new KafkaError("BAD_OPTION", "table.reached needs an offset: await the send, and do not use acks: 0");
      ends.set(partition, Math.max(ends.get(partition) ?? 0, offset + 1));
    }
    // This finds a new partition at once.
    if ([...ends.keys()].some((partition) => !this.#replayed.positions.has(partition)))
      await this.#source.ends(deadline);
    await this.#replayed.reachedAll(ends, deadline);
    if (this.#rows.isReloading) await this.#replayed.caughtUp(deadline);
  }

  /**
   * Yields the rows that change after this call, until the table is closed or the signal aborts. A key that changes
   * several times before the loop takes it comes once, with its latest row.
   */
  changes({ signal }: { readonly signal?: AbortSignal } = {}): AsyncIterableIterator<TableChange<Key, Row>> {
    const end = (): void => loop.end();
    const pacer = new HandlerPacer(this.#context.kafka.cluster.world.clock);
    const loop: TableChanges<Key, Row> = new TableChanges(this.rows, pacer, () => {
      this.#loops.delete(loop);
      signal?.removeEventListener("abort", end);
    });
    this.#loops.add(loop);
    signal?.addEventListener("abort", end);
    if (this.#closing.signal.aborted || signal?.aborted === true) end();
    return loop;
  }

  /** Returns the number of records that the table is behind in each partition, by the brokers' last responses. */
  lag(): PartitionLag[] {
    const { positions } = this.#replayed;
    return Array.from(this.#source.knownEnds, ([partition, end]) => ({
      topic: this.topic,
      partition,
      records: Math.max(0, end - (positions.get(partition) ?? 0)),
    }));
  }

  /** Stops following the topic. The rows stay readable. */
  async close(): Promise<void> {
    this.#closing.abort();
    this.#replayed.close();
    for (const loop of this.#loops) loop.end();
    this.#context.closed();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** A loaded table outlasts an outage of its schema registry. */
  #prepare(record: RawRecord): Promise<unknown> | undefined {
    return prepareDeserialization(this.#rows.types, record)?.catch(async (error: unknown) => {
      if (!this.#isLoaded) throw error;
      const { kafka, logger } = this.#context;
      const { signal } = this.#closing;
      logger.warn("A table cannot deserialize a record yet, and will retry", { topic: this.topic, error });
      await sleep(kafka.cluster.world.clock, prepareRetryMs, { signal });
      if (!signal.aborted) await this.#prepare(record);
    });
  }

  #failUnlessReplayable(error: unknown): Error | undefined {
    if (KafkaError.is(error) && (error.code === "OFFSET_OUT_OF_RANGE" || (error.retriable && this.#isLoaded)))
      return undefined;
    this.#failure = error as Error;
    if (this.#isLoaded) this.#context.logger.error("A table has failed", { topic: this.topic, error });
    for (const loop of this.#loops) loop.end(error);
    return this.#failure;
  }

  async #refuseCompaction(): Promise<void> {
    const resource = { type: "topic", name: this.topic } as const;
    const [found] = await this.#context.kafka.admin().configs.describe([resource], { keys: ["cleanup.policy"] });
    if (found?.error !== undefined) throw found.error;
    if (found?.configs[0]?.value?.includes("compact"))
      throw new KafkaError("BAD_OPTION", `asOfMs needs the earlier values of each key, but ${this.topic} is compacted`);
  }

  /** Throws if the table follows its topic no longer. */
  #deadline({ timeoutMs = this.#context.timeoutMs, signal }: CallOptions): Deadline {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#closing.signal.aborted) throw new KafkaError("CLOSED", `the table of ${this.topic} is closed`);
    return new Deadline(this.#context.kafka.cluster.world.clock, timeoutMs, signal);
  }
}
