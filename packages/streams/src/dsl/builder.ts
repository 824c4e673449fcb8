/** Defines an application: the streams and tables that it reads from topics, and what it makes of them. */

import { KafkaError, type ValueType } from "@samsa/client";
import { checkCall } from "@samsa/client/internals";
import { checkWholeNumbers } from "../checks/whole-numbers.ts";
import type { DeciderTypes } from "../event-sourcing/decide-commands.ts";
import type { Decider } from "../event-sourcing/decider.ts";
import { deciderTopicNames } from "../event-sourcing/topics.ts";
import { functions } from "../generated/calls.ts";
import { describeTopology } from "../graph/describe.ts";
import { mergeRepartitions } from "../graph/merge-repartitions.ts";
import type { TimestampExtractor, Topology } from "../graph/topology.ts";
import { type StoreSettings, TopologyBuilder } from "../graph/topology-builder.ts";
import { resolveWatermarkSettings, type WatermarkOptions } from "../graph/watermark-settings.ts";
import type { RecordTypes } from "../records/stream-record.ts";
import type { StoreDefinition } from "../stores/store-definition.ts";
import { type Aggregate, addCommandHandlerStep, type DeciderOptions } from "./aggregate.ts";
import type { CustomStore } from "./custom-stores.ts";
import type { SourceTopic } from "./declared-topics.ts";
import { GlobalTable } from "./global-table.ts";
import { Graph } from "./graph.ts";
import { type MaterializedSource, type Typed, withDefaultTypes } from "./options.ts";
import { Stream } from "./stream.ts";
import { Table } from "./table.ts";
import { addTableSource } from "./table-source.ts";

/** How to read a topic. The types default to those of a declared topic, and then to those of the builder. */
export interface SourceOptions<Key, Value> extends Typed<Key, Value> {
  /**
   * Where to start reading when the application has no committed offset; `earliest` by default. An array has one offset
   * per partition.
   */
  readonly from?: "earliest" | "latest" | readonly number[];
  /**
   * Extracts the timestamp of a record. The record is dropped if the result is negative. The second argument is the
   * highest timestamp so far in the partition, or -1.
   */
  readonly timestamp?: TimestampExtractor<Key, Value>;
}

/** What a table requires of its topic. */
export interface TableTopicOptions {
  /**
   * Accepts a topic with a retention, as for a cache of recent rows. By default `run` refuses that for a global table,
   * and for a new table if records are gone already.
   */
  readonly allowExpiry?: boolean;
}

/** The options of `new Builder`. */
export interface BuilderOptions<Key = unknown, Value = unknown> {
  /** The default type of keys. */
  readonly key?: ValueType<Key>;
  /** The default type of values. */
  readonly value?: ValueType<Value>;
  /**
   * `merge-repartitions`: steps after a change of key share one repartition topic. When you turn it on for an existing
   * application, records that are still in the other repartition topics are not processed.
   *
   * `single-store-self-join`: a stream that is joined with itself needs one store instead of two.
   */
  readonly optimize?: readonly ("merge-repartitions" | "single-store-self-join")[];
  /**
   * By default the slowest input partition closes windows, so that a backlog or a replay gives the same results as a
   * live run. An object tunes that. With `false` the fastest one closes them, as in Kafka Streams, and a backlog can be
   * dropped as late; that is needed only beside instances in Java, which pass no watermarks on.
   */
  readonly watermarks?: boolean | WatermarkOptions;
  /**
   * Receives the records that are too late for a window or a join, with their origin in the headers `samsa.late.*`. By
   * default `run` creates `APPLICATION_ID-late-records` for them. With `false` they are only counted and logged.
   */
  readonly lateRecordsTopic?: string | false;
  /**
   * The size of the record cache of an instance. With it, aggregations and stored tables emit one result for each key
   * and commit, or more if it is full. 0 by default: every update is emitted.
   */
  readonly cacheBytes?: number;
}

/** Defines the topology of an application. Pass it to `run`, or to `test` in unit tests. */
export class Builder<DefaultKey = unknown, DefaultValue = unknown> {
  readonly #topology: TopologyBuilder;
  /** The sources of streams, by their topics. */
  readonly #streamSources = new Map<string, string>();
  readonly #mergesRepartitions: boolean;
  /** The number of calls of `stream` for topics that an earlier call already reads. */
  #repeatedSources = 0;

  /** `key` and `value` are the default types for sources and steps that specify none. */
  constructor(options: BuilderOptions<DefaultKey, DefaultValue> = {}) {
    checkCall(functions["new Builder"], [options]);
    const { optimize = [], watermarks, lateRecordsTopic, cacheBytes = 0, ...types } = options;
    checkWholeNumbers({ cacheBytes }, 0);
    this.#mergesRepartitions = optimize.includes("merge-repartitions");
    this.#topology = new TopologyBuilder(types);
    this.#topology.watermarksOfTimedSteps = resolveWatermarkSettings(watermarks ?? true);
    if (watermarks !== undefined) this.#topology.watermarks = this.#topology.watermarksOfTimedSteps;
    this.#topology.namesWriter = watermarks !== false;
    if (lateRecordsTopic === "") throw new KafkaError("BAD_OPTION", "lateRecordsTopic must not be empty");
    this.#topology.lateRecordsTopic = lateRecordsTopic;
    this.#topology.cacheBytes = cacheBytes;
    this.#topology.hasSingleStoreSelfJoins = optimize.includes("single-store-self-join");
  }

  /**
   * Reads the topics as a stream. Missing keys and values are null, whatever their types say. A second call for the
   * same topics shares the source: the options of the first call decide how records are read.
   * @example
   * builder.stream(orders).filter(({ cents }) => cents > 10_000).to("large-orders");
   */
  stream<Key = DefaultKey, Value = DefaultValue>(
    topics: string | readonly string[] | SourceTopic<Key, Value>,
    options: SourceOptions<Key, Value> = {},
  ): Stream<Key, Value> {
    const { from, timestamp } = options;
    const isList = typeof topics !== "string" && "length" in topics;
    const { topic, key, value } = this.#sourceOf(isList ? topics.join(", ") : topics, options);
    const list = isList ? topics : [topic];
    const name = this.#topology.names.step("KSTREAM-SOURCE-", options.name);
    const sorted = JSON.stringify([...list].sort());
    const first = this.#streamSources.get(sorted);
    if (first !== undefined) {
      this.#repeatedSources++;
      this.#topology.shareSource(name, first);
      return new Stream(this.#topology, { name, key, value, hasNewKey: false }, this.#repeatedSources);
    }
    this.#topology.addSource(name, list, { key, value });
    this.#streamSources.set(sorted, name);
    if (from !== undefined && from !== "earliest") this.#topology.starts.set(name, from);
    if (timestamp !== undefined) this.#topology.times.set(name, timestamp as TimestampExtractor);
    return new Stream(this.#topology, { name, key, value, hasNewKey: false });
  }

  /**
   * Reads the topic as a table: the latest value of each key. The rows are stored if `store` is set or a later step
   * needs them.
   * @example
   * const names = builder.table("customers", { key: text, value: text, store: "names" });
   * const named = builder.stream(orders).join(names, (order, name) => ({ ...order, name }));
   */
  table<Key = DefaultKey, Value = DefaultValue>(
    topic: string | SourceTopic<Key, Value>,
    options: MaterializedSource<Key, Value> & TableTopicOptions = {},
  ): Table<Key, Value> {
    const { store } = options;
    const { topic: topicName, key, value } = this.#sourceOf(topic, options);
    const { names } = this.#topology;
    // Kafka Streams assigns a number to the store even if none is needed.
    const storeName = store ?? names.store(`${topicName}-`);
    const source = names.step("KSTREAM-SOURCE-", options.name === undefined ? undefined : `${options.name}-source`);
    const name = names.step("KTABLE-SOURCE-", options.name);
    this.#topology.addSource(source, [topicName], { key, value });
    if (options.allowExpiry !== true) this.#topology.tableTopics.set(topicName, "table");
    const step = {
      name,
      parent: source,
      store: storeName,
      isStoreNamed: store !== undefined,
      settings: options,
      key,
      value,
    };
    return new Table(this.#topology, addTableSource(this.#topology, step));
  }

  /**
   * A table that every instance reads completely before it processes the first record of a stream. Any stream can look
   * up any row, but each instance needs the memory and network traffic for the whole table.
   */
  globalTable<Key = DefaultKey, Value = DefaultValue>(
    topic: string | SourceTopic<Key, Value>,
    options: Typed<Key, Value> & TableTopicOptions & { readonly store?: string } = {},
  ): GlobalTable<Key, Value> {
    const { name: given, store } = options;
    const { topic: topicName, ...types } = this.#sourceOf(topic, options);
    const { names } = this.#topology;
    const storeName = store ?? names.store(`${topicName}-`);
    const name = names.step("KSTREAM-SOURCE-", given === undefined ? undefined : `${given}-source`);
    const processor = names.step("KTABLE-SOURCE-", given);
    this.#topology.addGlobalSource({ name, processor, topic: topicName, store: storeName }, types);
    if (options.allowExpiry !== true) this.#topology.tableTopics.set(topicName, "global");
    return new GlobalTable(storeName);
  }

  /**
   * Adds a store for your own processors, which list it in their `stores` option. `keyValueStore`, `versionedStore`,
   * `windowStore` and `sessionStore` return a `definition`.
   */
  store<Key, Value, Store>(
    name: string,
    definition: StoreDefinition<Key, Value, Store>,
    settings: StoreSettings = {},
  ): CustomStore<Key, Value, Store> {
    this.#topology.addStore(name, definition as StoreDefinition, settings);
    return { name, view: { store: name } };
  }

  /**
   * Event sourcing: `decide` turns a command into events, and `evolve` applies an event to the state. Commands are read
   * from the topic `<name>-commands`, and events are written to `<name>-events`.
   * @example
   * const change = json<{ cents: number }>();
   * const types = { id: text, command: change, event: change, state: json<number>() };
   * const accounts = builder.decider("accounts", account, types, { version: 1 });
   */
  decider<Id, Command, Event, State, CommandInput = never>(
    name: string,
    decider: Decider<Command, Event, State>,
    types: DeciderTypes<Id, Command, Event, State, CommandInput>,
    options: DeciderOptions = {},
  ): Aggregate<Id, Command, Event, State, CommandInput> {
    const states = addCommandHandlerStep(this.#topology, name, decider, types, options);
    const events = this.stream(deciderTopicNames(name).events, {
      name: `${name}-events`,
      key: types.id,
      value: types.event,
    });
    return { name, types, events, states };
  }

  /** Adds steps by name, like the Processor API of Kafka Streams. */
  graph(): Graph {
    return new Graph(this.#topology);
  }

  /** Returns the same text as Kafka Streams' `Topology.describe()`. */
  describe(): string {
    return describeTopology(this.topology.steps);
  }

  #sourceOf<Key, Value>(
    source: string | SourceTopic<Key, Value>,
    { key, value }: Typed<Key, Value>,
  ): RecordTypes<Key, Value> & { readonly topic: string } {
    if (typeof source !== "string") return { topic: source.name, key: key ?? source.key, value: value ?? source.value };
    return { topic: source, ...withDefaultTypes({ key, value }, `the topic ${source}`, this.#topology) };
  }

  /**
   * For materialized views, which add their own operators.
   * @internal
   */
  get topologyBuilder(): TopologyBuilder {
    return this.#topology;
  }

  /** @internal */
  get topology(): Topology {
    return this.#mergesRepartitions ? mergeRepartitions(this.#topology) : this.#topology;
  }
}
