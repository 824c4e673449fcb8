/**
 * Runs an application without a broker, for its tests. You send records to its topics, and read everything that it
 * writes, including changelogs and repartition topics. When `send` returns, all results of the record have been
 * written.
 */

import type { ExternalLogger } from "@samsa/client";
import { KafkaError } from "@samsa/client";
import { adaptLogger, checkCall } from "@samsa/client/internals";
import { type Logger, silentLogger } from "@samsa/env";
import type { HeaderToWrite } from "@samsa/protocol/records";
import type { Builder } from "../dsl/builder.ts";
import type { SourceTopic } from "../dsl/declared-topics.ts";
import { functions } from "../generated/calls.ts";
import { changelogTopicName, resolveTopicName } from "../graph/internal-topics.ts";
import { TimePlan } from "../graph/time-plan.ts";
import type { Topology } from "../graph/topology.ts";
import type { Origin } from "../operators/operator.ts";
import { deserializeValue, serializeValue } from "../records/record-bytes.ts";
import type { RecordTypes } from "../records/stream-record.ts";
import type { OutgoingRecord, TopicRecord } from "../records/topic-record.ts";
import { GlobalTables } from "../runtime/global-tables.ts";
import { InteractiveQueries, type Reader, type View } from "../runtime/queries.ts";
import { StepError, withReadableRecord } from "../runtime/step-error.ts";
import { StreamTask, type StreamTaskContext } from "../runtime/task.ts";
import { InMemoryStoreRows } from "../stores/memory/memory-rows.ts";
import type { StoreDefinition } from "../stores/store-definition.ts";
import { TestClock } from "./test-clock.ts";
import { TestWatermarks } from "./test-watermarks.ts";

/** The options of `test`. */
export interface TestOptions {
  /** The prefix of internal topics. The default is `app`. */
  readonly applicationId?: string;
  /** The initial time of the driver's clock. The default is 0. */
  readonly startMs?: number;
  /** Receives the log lines of the steps. */
  readonly logger?: Logger | ExternalLogger;
  /**
   * With `false`, records that the application writes but does not read itself are dropped, and `read` finds none. Use
   * it for long-running tests. True by default.
   */
  readonly keepsWritten?: boolean;
  /**
   * Continues with the state of another driver, by the names of the stores. Use it to test a restart, or a new version
   * of the application.
   */
  readonly continues?: TestDriver;
}

/** A record that a test sends or reads. */
export interface TestRecord<Key, Value> {
  readonly key: Key | null;
  readonly value: Value | null;
  readonly timestamp: number;
  readonly headers: readonly HeaderToWrite[];
}

/** Sends records to a topic of a topology under test. */
export interface TestInput<Key, Value> {
  /** The timestamp defaults to the driver's clock. `origin` is the position of the record, if it has one. */
  send(
    record: Pick<TestRecord<Key, Value>, "key" | "value"> &
      Partial<TestRecord<Key, Value>> & { readonly origin?: Pick<Origin, "partition" | "offset"> },
  ): void;
}

/** Accepts the records of a topic. */
type Receiver = Pick<StreamTask, "add">;

/**
 * Runs the steps of a builder without a broker, with a clock of their own.
 * @example
 * const driver = test(builder);
 * driver.topic("orders").send({ key: "ann", value: order });
 * console.log(driver.read("large-orders"));
 */
export function test(builder: Builder, options: TestOptions = {}): TestDriver {
  checkCall(functions.test, [builder, options]);
  return new TestDriver(builder.topology, options);
}

/** Runs a topology without a broker. `test(builder)` creates it. */
export class TestDriver {
  readonly #topology: Topology;
  readonly #applicationId: string;
  readonly #keepsWritten: boolean;
  readonly #rows = new Map<string, InMemoryStoreRows>();
  /**
   * All steps share one task, as in Kafka Streams' own driver, so that records with the same timestamp arrive in the
   * same order.
   */
  readonly #task: StreamTask;
  readonly #globalTables: GlobalTables;
  /** Records for global tables. They are applied after the current record. */
  readonly #globalRecords: TopicRecord[] = [];
  /** The written records that were not read yet, by topic. */
  readonly #written = new Map<string, OutgoingRecord[]>();
  /** The next offset of each topic that the application reads. */
  readonly #offsets = new Map<string, number>();
  readonly #queries = new InteractiveQueries({
    tasks: () => [this.#task, this.#globalTables],
    isOpening: () => false,
    turn: () => Promise.resolve(),
  });
  readonly #clock: TestClock;
  readonly #watermarks: TestWatermarks | undefined;
  /** The errors of closed windows. The first is thrown when all other results were written. */
  readonly #failures: Error[] = [];
  /** The topic of the last late record, whose types the late topic has. */
  #lateSource: string | undefined;

  /** @internal */
  constructor(
    topology: Topology,
    { applicationId = "app", startMs = 0, logger, keepsWritten = true, continues }: TestOptions,
    partitionCountOf?: StreamTaskContext["partitionCountOf"],
  ) {
    this.#topology = topology;
    this.#applicationId = applicationId;
    this.#keepsWritten = keepsWritten;
    this.#clock = new TestClock(startMs);
    const openRows = (name: string, { groupBytes }: StoreDefinition): InMemoryStoreRows => {
      const kept = continues === undefined ? undefined : continues.#rows.get(name);
      const rows = kept ?? new InMemoryStoreRows(groupBytes);
      this.#rows.set(name, rows);
      return rows;
    };
    this.#globalTables = new GlobalTables(topology, openRows);
    const timePlan = new TimePlan(topology, applicationId);
    this.#watermarks = topology.watermarks && new TestWatermarks(timePlan, topology.watermarks, this.#clock);
    const context: StreamTaskContext = {
      timePlan,
      partitionCountOf,
      handleFailure: (error) => void this.#failures.push(error),
      applicationId,
      logger: adaptLogger(logger ?? silentLogger),
      partition: 0,
      clock: this.#clock,
      emitIntervalMs: 0,
      send: (record, _step, source) => {
        if (record.topic === topology.lateRecordsTopic) this.#lateSource = source?.topic;
        this.#write(record);
      },
      wake: () => {},
      requestCommit: () => {},
      openRows,
      globalTables: this.#globalTables,
    };
    const steps = topology.steps.filter((step) => step.kind !== "global");
    this.#task = new StreamTask(topology, steps, context);
    if (continues !== undefined) this.#goOnBehind(continues);
    // Timers by the clock start now.
    this.#task.runTimers();
  }

  /** Returns an input for the topic. `types` is needed only if the application does not read it with the same types. */
  topic<Key = unknown, Value = unknown>(
    topic: string | SourceTopic<Key, Value>,
    types: RecordTypes<Key, Value> = this.#typesOf(topic),
  ): TestInput<Key, Value> {
    if (typeof topic !== "string") return this.topic(topic.name, types);
    const receiver = this.#receiver(topic);
    if (receiver === undefined) throw new KafkaError("BAD_OPTION", `the application does not read the topic ${topic}`);
    return {
      send: ({ key, value, timestamp, headers = [], origin }) => {
        const record = {
          topic,
          partition: undefined,
          key: key === null ? null : serializeValue(types.key, key, () => `a key for the topic ${topic}`),
          value: value === null ? null : serializeValue(types.value, value, () => `a value for the topic ${topic}`),
          timestamp: timestamp ?? this.#clock.nowMs(),
          headers,
        };
        // The clock of a test starts in 1970, so it cannot show that an event time is too far ahead.
        this.#add(receiver, origin, record, timestamp ?? -1);
        this.#processAll();
      },
    };
  }

  /**
   * Returns the records that were written since the last call. `types` is needed only if they differ from those with
   * which the application wrote them.
   */
  read<Key = unknown, Value = unknown>(
    topic: string | SourceTopic<Key, Value>,
    types: RecordTypes<Key, Value> = this.#typesOf(topic),
  ): TestRecord<Key, Value>[] {
    if (typeof topic !== "string") return this.read(topic.name, types);
    const records = this.#written.get(topic) ?? [];
    this.#written.delete(topic);
    return records.map(({ key, value, timestamp, headers }) => ({
      key: key === null ? null : deserializeValue(types.key, key, () => `a key of the topic ${topic}`),
      value: value === null ? null : deserializeValue(types.value, value, () => `a value of the topic ${topic}`),
      timestamp,
      headers,
    }));
  }

  /** Reads the rows of a table, like `read` of a running application. */
  view<Key, Value>(view: View<Key, Value>): Reader<Key, Value> {
    return this.#queries.read(view);
  }

  /** The topics with records that were not read yet. */
  get topics(): string[] {
    return [...this.#written.keys()].sort();
  }

  /**
   * The approximate memory of all stores.
   * @internal
   */
  get storedBytes(): number {
    let bytes = 0;
    for (const rows of this.#rows.values()) bytes += rows.bytes;
    return bytes;
  }

  /** Advances the clock and runs the timers that are due. With watermarks, quiet topics become idle. */
  advance(ms: number): void {
    this.#clock.advance(ms);
    this.#task.runTimers();
    this.#processAll();
  }

  /** Resolves when all asynchronous steps have ended and their results have been written. */
  async drained(): Promise<void> {
    for (let isAll = false; !isAll; isAll = !this.#processAll() && this.#task.isDrained) {
      await this.#task.drained().catch((error) => this.#skipFailed(error));
    }
  }

  /** Closes the application's processors. */
  async close(): Promise<void> {
    this.#queries.close();
    await this.#task.close();
  }

  #goOnBehind(last: TestDriver): void {
    for (const [topic, offset] of last.#offsets) this.#offsets.set(topic, offset);
    for (const [store, timeMs] of last.#task.processorTimesMs) this.#task.processorTimesMs.set(store, timeMs);
    for (const [topic, { timeMs, unconfirmed }] of last.#task.done)
      if (this.#task.topics.includes(topic)) this.#task.startAt(topic, timeMs, unconfirmed);
    const { watermarks } = last.#task;
    for (const topic of this.#task.topics)
      this.#task.watermarks?.raise(topic, watermarks?.ofInput(topic) ?? -1, watermarks?.pauseOf(topic));
  }

  /** Returns false if there was nothing to do. */
  #processAll(): boolean {
    let isAny = false;
    while (this.#processNext()) {
      isAny = true;
      // Timers by stream time run right after the record that makes them due.
      this.#task.runTimers();
    }
    for (const error of this.#failures.splice(0)) throw error;
    return isAny;
  }

  #processNext(): boolean {
    for (const record of this.#globalRecords.splice(0)) this.#globalTables.update(record);
    try {
      if (this.#task.processNext()) return true;
      this.#task.prepareCommit();
      return this.#task.processNext() || this.#watermarks?.raise(this.#task) === true;
    } catch (error) {
      return this.#skipFailed(error);
    }
  }

  /** Throws the error. The caller can send other records after it. */
  #skipFailed(error: unknown): never {
    this.#task.skip();
    throw error instanceof StepError ? withReadableRecord(error) : error;
  }

  #write(record: OutgoingRecord): void {
    // Each topic has one partition here. The partitioner is called anyway, so that its errors show.
    if (typeof record.partition === "function") record.partition(1);
    if (this.#keepsWritten) {
      const records = this.#written.get(record.topic);
      if (records === undefined) this.#written.set(record.topic, [record]);
      else records.push(record);
    }
    const receiver = this.#receiver(record.topic);
    if (receiver !== undefined) this.#add(receiver, undefined, record);
  }

  #add(
    receiver: Receiver,
    origin: Pick<Origin, "partition" | "offset"> | undefined,
    record: OutgoingRecord,
    ownMs?: number,
  ): void {
    this.#watermarks?.recordAdded(record.topic);
    const offset = this.#offsets.get(record.topic) ?? 0;
    this.#offsets.set(record.topic, offset + 1);
    receiver.add({ ...record, partition: 0, offset, ...origin }, ownMs);
  }

  #receiver(topic: string): Receiver | undefined {
    if (this.#globalTables.topics.includes(topic)) return { add: (record) => void this.#globalRecords.push(record) };
    return this.#task.topics.includes(topic) ? this.#task : undefined;
  }

  /** Returns the types with which the application reads or writes the topic. */
  #typesOf<Key, Value>(topic: string | SourceTopic<Key, Value>): RecordTypes<Key, Value> {
    if (typeof topic !== "string") return { key: topic.key, value: topic.value };
    const meant = topic === this.#topology.lateRecordsTopic ? (this.#lateSource ?? this.#task.topics[0]) : topic;
    const { steps, stores, types } = this.#topology;
    const isMeant = (name: string): boolean => resolveTopicName(this.#topology, this.#applicationId, name) === meant;
    const step = steps.find((each) =>
      each.kind === "source"
        ? each.topics.some(isMeant)
        : each.kind === "global"
          ? isMeant(each.topic)
          : each.kind === "sink" && typeof each.topic === "string" && isMeant(each.topic),
    );
    const store = [...stores].find(([name]) => changelogTopicName(this.#applicationId, name) === topic);
    // The topic was named by a function.
    const named = steps.find((each) => each.kind === "sink" && typeof each.topic === "function");
    const found = types.get(step?.name ?? "") ?? store?.[1] ?? types.get(named?.name ?? "");
    if (found === undefined) throw new KafkaError("BAD_OPTION", `the application does not write the topic ${topic}`);
    return found as RecordTypes<Key, Value>;
  }
}
