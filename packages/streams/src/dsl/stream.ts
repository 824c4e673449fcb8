/** A stream of records, and the steps that process it. */

import type { ValueType } from "@samsa/client";
import type { Synchronous } from "../checks/synchronous.ts";
import { checkWholeNumbers } from "../checks/whole-numbers.ts";
import type { JoinSide } from "../formats/index.ts";
import type { StepNamePrefix } from "../graph/names.ts";
import type { RecordPartitioner, TopicNameExtractor } from "../graph/topology.ts";
import type { TopologyBuilder } from "../graph/topology-builder.ts";
import { flatMapOperator } from "../operators/flat-map.ts";
import { streamTableJoinOperator } from "../operators/joins/stream-table-join.ts";
import { type MapAsyncOperatorOptions, mapAsyncOperator } from "../operators/map-async.ts";
import type { OperatorFactory } from "../operators/operator.ts";
import {
  customProcessorOperator,
  type Processor,
  type RecordContext,
  type ValueContext,
} from "../operators/process.ts";
import {
  branchOperator,
  filterOperator,
  mapKeyValueOperator,
  mapValuesOperator,
  passThroughOperator,
  peekOperator,
  printOperator,
  recordWithKeyAndValue,
  recordWithValue,
  selectKeyOperator,
} from "../operators/stateless.ts";
import { asyncCallTimeoutMs } from "../operators/suspended-step-calls.ts";
import { withWaiting } from "../operators/waiting-steps.ts";
import type { RecordTypes } from "../records/stream-record.ts";
import { Grouped } from "./aggregations/grouped.ts";
import type { WithStores } from "./custom-stores.ts";
import type { SinkTopic } from "./declared-topics.ts";
import { GlobalTable, type LookupOptions } from "./global-table.ts";
import { addStreamJoin, type JoinedStream, type StreamJoinOptions } from "./joins/stream-join.ts";
import { addJoinGraceBuffer, type TableJoinOptions } from "./joins/stream-table-grace.ts";
import type { JoinKind } from "./joins/table-join.ts";
import {
  type KnownRecordTypes,
  type MaterializedSource,
  type Named,
  type Partitioner,
  type Produced,
  type Typed,
  withDefaultType,
  withDefaultTypes,
} from "./options.ts";
import { addRepartition, createRepartitionNames, type RepartitionOptions } from "./repartition.ts";
import { Table } from "./table.ts";
import { addTableSource } from "./table-source.ts";
import { partitionWithoutWindow } from "./windowed-types.ts";

/** The step that produces a stream. */
export interface StreamStep<Key, Value> extends KnownRecordTypes<Key, Value> {
  readonly name: string;
  /**
   * True if the key may have changed. Records of one key can then be in several partitions until they are
   * repartitioned.
   */
  readonly hasNewKey: boolean;
}

type Test<Key, Value> = (value: Value, key: Key) => boolean;
type LeftJoiner<Key, Value, Other, Result> = (value: Value, other: Other | null, key: Key) => Synchronous<Result>;
type OuterJoiner<Key, Value, Other, Result> = (
  value: Value | null,
  other: Other | null,
  key: Key,
) => Synchronous<Result>;

type Joinable<Key, RowKey, Other> = Stream<Key, Other> | Table<Key, Other> | GlobalTable<RowKey, Other>;
type JoinOptions<Key, Value, RowKey, Result> =
  TableJoinOptions<Key, Result> | StreamJoinOptions<Key, Result> | LookupOptions<Key, Value, RowKey, Result>;

/** A stream of records. `builder.stream()` creates it. */
export class Stream<Key, Value> {
  readonly #topology: TopologyBuilder;
  readonly #step: StreamStep<Key, Value>;
  /** If another stream already reads the same topics: the number of this call of `stream`; otherwise 0. */
  readonly #repeatedSource: number;
  /** The source of the repartition topic for joins with tables. Joins without a name share it. */
  #joinedSource: string | undefined;

  /** @internal */
  constructor(topology: TopologyBuilder, step: StreamStep<Key, Value>, repeatedSource = 0) {
    this.#topology = topology;
    this.#step = step;
    this.#repeatedSource = repeatedSource;
  }

  /** Keeps the records that `test` accepts. */
  filter<Kept extends Value>(test: (value: Value, key: Key) => value is Kept, options?: Named): Stream<Key, Kept>;
  filter(test: Test<Key, Value>, options?: Named): Stream<Key, Value>;
  filter(test: Test<Key, Value>, options: Named = {}): Stream<Key, Value> {
    const name = this.#add("KSTREAM-FILTER-", options, filterOperator(test));
    return this.#next({ ...this.#step, name });
  }

  /**
   * Replaces each value and keeps its key, so that later steps need no repartition topic.
   * @example
   * const amounts = builder.stream(orders).mapValues(({ cents }) => cents, { value: json<number>() });
   */
  mapValues<Result>(
    map: (value: Value, key: Key) => Synchronous<Result>,
    options: Typed<Key, Result> = {},
  ): Stream<Key, Result> {
    const name = this.#add("KSTREAM-MAPVALUES-", options, mapValuesOperator(map));
    return this.#next({ ...this.#step, name, key: options.key ?? this.#step.key, value: options.value });
  }

  /**
   * Maps each value with an asynchronous function. Up to `concurrency` calls run at once; calls for the same key run
   * one after the other, and their results stay in order. A call fails after `handlerTimeoutMs` or its alias
   * `timeoutMs`, five minutes by default.
   */
  mapAsync<Result>(
    map: MapAsyncOperatorOptions<Key, Value, Result>["map"],
    options: Typed<Key, Result> &
      Pick<MapAsyncOperatorOptions<Key, Value, Result>, "concurrency"> &
      Partial<Pick<MapAsyncOperatorOptions<Key, Value, Result>, "timeoutMs">> & { readonly handlerTimeoutMs?: number },
  ): Stream<Key, Result> {
    const { concurrency, timeoutMs = asyncCallTimeoutMs, handlerTimeoutMs = timeoutMs } = options;
    checkWholeNumbers({ concurrency, timeoutMs, handlerTimeoutMs }, 1);
    const keyType = withDefaultType(options.key ?? this.#step.key, "key", "mapAsync", this.#topology);
    const name = this.#addProcessor(
      "KSTREAM-PROCESSOR-",
      options,
      withWaiting(mapAsyncOperator({ map, concurrency, timeoutMs: handlerTimeoutMs, keyType })),
    );
    return this.#next({ ...this.#step, name, key: keyType, value: options.value });
  }

  /** Runs your own processor, which can forward any records, use stores and set timers. */
  process<NewKey, Result>(
    create: () => Processor<Key, Value, RecordContext<NewKey, Result>>,
    options: Typed<NewKey, Result> & WithStores = {},
  ): Stream<NewKey, Result> {
    const operator = withWaiting(customProcessorOperator(create, options.stores));
    const name = this.#addProcessor("KSTREAM-PROCESSOR-", options, operator);
    return this.#next({ name, key: options.key, value: options.value, hasNewKey: true });
  }

  /**
   * Like `process`, but forwarded records keep the key of the current record, so that later aggregations need no
   * repartition topic.
   */
  processValues<Result>(
    create: () => Processor<Key, Value, ValueContext<Result>>,
    options: Typed<Key, Result> & WithStores = {},
  ): Stream<Key, Result> {
    const operator = withWaiting(customProcessorOperator(create, options.stores));
    const name = this.#addProcessor("KSTREAM-PROCESSVALUES-", options, operator);
    return this.#next({ ...this.#step, name, key: options.key ?? this.#step.key, value: options.value });
  }

  /** Replaces each record with any number of values, which keep its key. */
  flatMapValues<Result>(
    map: (value: Value, key: Key) => Iterable<Synchronous<Result>>,
    options: Typed<Key, Result> = {},
  ): Stream<Key, Result> {
    const name = this.#add("KSTREAM-FLATMAPVALUES-", options, flatMapOperator(map, recordWithValue));
    return this.#next({ ...this.#step, name, key: options.key ?? this.#step.key, value: options.value });
  }

  /** Replaces each record with the `[key, value]` that `map` returns. */
  map<NewKey, Result>(
    map: (value: Value, key: Key) => readonly [Synchronous<NewKey>, Synchronous<Result>],
    options: Typed<NewKey, Result> = {},
  ): Stream<NewKey, Result> {
    const name = this.#add("KSTREAM-MAP-", options, mapKeyValueOperator(map));
    return this.#next({ name, key: options.key, value: options.value, hasNewKey: true });
  }

  /** Replaces each record with any number of `[key, value]` pairs. */
  flatMap<NewKey, Result>(
    map: (value: Value, key: Key) => Iterable<readonly [Synchronous<NewKey>, Synchronous<Result>]>,
    options: Typed<NewKey, Result> = {},
  ): Stream<NewKey, Result> {
    const name = this.#add("KSTREAM-FLATMAP-", options, flatMapOperator(map, recordWithKeyAndValue));
    return this.#next({ name, key: options.key, value: options.value, hasNewKey: true });
  }

  /** Changes the key of each record and keeps its value. */
  rekey<NewKey>(
    by: (value: Value, key: Key) => Synchronous<NewKey>,
    options: Typed<NewKey, Value> = {},
  ): Stream<NewKey, Value> {
    const name = this.#add("KSTREAM-KEY-SELECT-", options, selectKeyOperator(by));
    return this.#next({ name, key: options.key, value: options.value ?? this.#step.value, hasNewKey: true });
  }

  /** Calls `look` for each record and passes the record on unchanged. A promise is awaited first. */
  peek<Seen>(look: (value: Value, key: Key) => Seen, options: Named = {}): Stream<Key, Value> {
    const name = this.#add("KSTREAM-PEEK-", options, withWaiting(peekOperator(look)));
    return this.#next({ ...this.#step, name });
  }

  /** Calls `look` for each record. Nothing is passed on. A promise is awaited before the next record. */
  forEach<Seen>(look: (value: Value, key: Key) => Seen, options: Named = {}): void {
    this.#add("KSTREAM-FOREACH-", options, withWaiting(peekOperator(look)));
  }

  /** Logs each record, prefixed with `label` or the name of the step. */
  print({ label, ...options }: Named & { readonly label?: string } = {}): void {
    this.#add("KSTREAM-PRINTER-", options, printOperator(label));
  }

  /** Merges both streams. The order between their records is undefined. */
  merge<Other>(other: Stream<Key, Other>, options: Named = {}): Stream<Key, Value | Other> {
    const [one, two] = [this.#step, other.#step];
    const name = this.#topology.names.step("KSTREAM-MERGE-", options.name);
    // Kafka Streams merges sources of the same topics last, so their edges come last in `describe()`.
    const isSwapped = this.#repeatedSource > other.#repeatedSource;
    this.#topology.addProcessor(name, isSwapped ? [two.name, one.name] : [one.name, two.name], passThroughOperator());
    // The types are known only if both streams have the same ones.
    const key = one.key === two.key ? one.key : undefined;
    const isSame = (one.value as unknown) === two.value;
    return new Stream<Key, Value | Other>(this.#topology, {
      name,
      key,
      value: isSame ? (one.value as KnownRecordTypes<Key, Value | Other>["value"]) : undefined,
      hasNewKey: one.hasNewKey || two.hasNewKey,
    });
  }

  /** Sends each record to the first branch whose test accepts it, or to `rest` if none does. */
  split<Tests extends Record<string, Test<Key, Value>> & { readonly rest?: never }>(
    tests: Tests,
    options: Named = {},
  ): Record<Exclude<keyof Tests, "rest"> | "rest", Stream<Key, Value>> {
    const { names } = this.#topology;
    const splitter = names.step("KSTREAM-BRANCH-", options.name);
    const branches = Object.entries(tests).map(([name, test], index) => ({
      name,
      test,
      step: `${splitter}${index + 1}`,
    }));
    const rest = `${splitter}0`;
    this.#topology.addProcessor(splitter, [this.#step.name], branchOperator(branches, rest));
    const streams = [...branches, { name: "rest", step: rest }].map(({ name, step }) => {
      names.number();
      this.#topology.addProcessor(step, [splitter], passThroughOperator());
      return [name, this.#next({ ...this.#step, name: step })];
    });
    return Object.fromEntries(streams);
  }

  /**
   * Sends the records through a repartition topic, so that all records of a key are in the same partition. `name` names
   * the topic.
   */
  repartition(
    options: Produced<Key, Value> & Pick<RepartitionOptions<Key, Value>, "partitions"> = {},
  ): Stream<Key, Value> {
    const { partitions, partitioner } = options;
    if (partitions !== undefined) checkWholeNumbers({ partitions }, 1);
    const name = options.name ?? this.#topology.names.step("KSTREAM-REPARTITION-");
    const types = withDefaultTypes(this.#typesWith(options), `repartition after ${this.#step.name}`, this.#topology);
    const how = { ...(partitions === undefined ? {} : { partitions }), partitionOf: partitionBy(partitioner) };
    return this.#next({ ...types, name: this.#repartitioned(name, types, how), hasNewKey: false });
  }

  /**
   * Joins records that have the same key and are at most `withinMs` apart. Records with a null key or value are
   * ignored.
   */
  join<Other, Result>(
    other: Stream<Key, Other>,
    joiner: (value: Value, other: Other, key: Key) => Synchronous<Result>,
    options: StreamJoinOptions<Key, Result>,
  ): Stream<Key, Result>;
  /**
   * Joins each record with the row that the table has for its key when the record is processed. Records without a
   * matching row are dropped. The types in `options` are those of the results.
   */
  join<Row, Result>(
    table: Table<Key, Row>,
    joiner: (value: Value, row: Row, key: Key) => Synchronous<Result>,
    options?: TableJoinOptions<Key, Result>,
  ): Stream<Key, Result>;
  /** Joins each record with the row of the global table whose key `on` returns. */
  join<RowKey, Row, Result>(
    table: GlobalTable<RowKey, Row>,
    joiner: (value: Value, row: Row, key: Key) => Synchronous<Result>,
    options: LookupOptions<Key, Value, RowKey, Result>,
  ): Stream<Key, Result>;
  join<RowKey, Other, Result>(
    other: Joinable<Key, RowKey, Other>,
    joiner: (value: Value, other: Other, key: Key) => Synchronous<Result>,
    options: JoinOptions<Key, Value, RowKey, Result> = {},
  ): Stream<Key, Result> {
    return this.#join("inner", other, joiner as OuterJoiner<Key, Value, Other, Result>, options);
  }

  /**
   * Like `join`, but a record of this stream without a match has a result too: `joiner` gets null for the other value.
   */
  leftJoin<Other, Result>(
    other: Stream<Key, Other>,
    joiner: LeftJoiner<Key, Value, Other, Result>,
    options: StreamJoinOptions<Key, Result>,
  ): Stream<Key, Result>;
  /** Like `join`, but `joiner` gets null if there is no matching row. */
  leftJoin<Row, Result>(
    table: Table<Key, Row>,
    joiner: LeftJoiner<Key, Value, Row, Result>,
    options?: TableJoinOptions<Key, Result>,
  ): Stream<Key, Result>;
  leftJoin<RowKey, Row, Result>(
    table: GlobalTable<RowKey, Row>,
    joiner: LeftJoiner<Key, Value, Row, Result>,
    options: LookupOptions<Key, Value, RowKey, Result>,
  ): Stream<Key, Result>;
  leftJoin<RowKey, Other, Result>(
    other: Joinable<Key, RowKey, Other>,
    joiner: LeftJoiner<Key, Value, Other, Result>,
    options: JoinOptions<Key, Value, RowKey, Result> = {},
  ): Stream<Key, Result> {
    return this.#join("left", other, joiner as OuterJoiner<Key, Value, Other, Result>, options);
  }

  /** Like `join`, but unmatched records of either stream have a result too: `joiner` gets null for the other value. */
  outerJoin<Other, Result>(
    other: Stream<Key, Other>,
    joiner: OuterJoiner<Key, Value, Other, Result>,
    options: StreamJoinOptions<Key, Result>,
  ): Stream<Key, Result> {
    return this.#join("outer", other, joiner, options);
  }

  /** Groups the records by their key, for an aggregation. */
  groupByKey(options: Typed<Key, Value> = {}): Grouped<Key, Value> {
    const types = this.#typesWith(options);
    return new Grouped(this.#topology, { ...this.#step, ...types, repartitionName: options.name });
  }

  /**
   * Groups the records by a new key. `name` names the step and its repartition topic.
   * @example
   * const counts = builder.stream(orders).groupBy(({ customer }) => customer, { key: text }).count();
   */
  groupBy<NewKey>(
    by: (value: Value, key: Key) => Synchronous<NewKey>,
    options: Typed<NewKey, Value> = {},
  ): Grouped<NewKey, Value> {
    return this.rekey(by, options).groupByKey(options);
  }

  /** Converts the stream to a table with the latest value of each key. A null value deletes the row. */
  toTable(options: MaterializedSource<Key, Value> = {}): Table<Key, Value> {
    const { names } = this.#topology;
    const { store } = options;
    const name = names.step("KSTREAM-TOTABLE-", options.name);
    // Kafka Streams assigns a number to the store even if none is needed.
    const storeName = store ?? names.store("KSTREAM-TOTABLE-");
    const known = this.#typesWith(options);
    const parent = this.#step.hasNewKey
      ? this.#repartitioned(name, withDefaultTypes(known, `the topic before ${name}`, this.#topology))
      : this.#step.name;
    const step = { ...known, name, parent, store: storeName, isStoreNamed: store !== undefined, settings: options };
    return new Table(this.#topology, addTableSource(this.#topology, step));
  }

  /**
   * Writes the records to a topic, which must exist unless the broker creates topics automatically. `topic` can be a
   * name, a topic from `kafka.topic` with its types, or a function that returns the name for each record.
   * @example
   * const amounts = kafka.topic("amounts", { value: json<number>() });
   * builder.stream(orders).mapValues(({ cents }) => cents).to(amounts);
   */
  to(topic: string | TopicNameExtractor<Key, Value> | SinkTopic<Key, Value>, options: Produced<Key, Value> = {}): void {
    if (typeof topic === "object") {
      const key = options.key ?? (topic.key as ValueType<Key>);
      const value = options.value ?? (topic.value as ValueType<Value>);
      this.to(topic.name, { ...options, key, value });
      return;
    }
    const what = typeof topic === "string" ? `the topic ${topic}` : `what goes to the topics of ${topic.name}`;
    const types = withDefaultTypes(this.#typesWith(options), what, this.#topology);
    const name = this.#topology.names.step("KSTREAM-SINK-", options.name);
    const partitionOf = partitionBy(options.partitioner) ?? partitionWithoutWindow(types.key);
    this.#topology.addSink(name, this.#step.name, topic, types, partitionOf);
  }

  #join<RowKey, Other, Result>(
    kind: JoinKind,
    other: Joinable<Key, RowKey, Other>,
    joiner: OuterJoiner<Key, Value, Other, Result>,
    options: JoinOptions<Key, Value, RowKey, Result>,
  ): Stream<Key, Result> {
    if (other instanceof GlobalTable)
      return this.#lookUp(kind, other, joiner, options as LookupOptions<Key, Value, RowKey, Result>);
    if (other instanceof Table)
      return this.#joinTable(kind === "left" ? "KSTREAM-LEFTJOIN-" : "KSTREAM-JOIN-", other, joiner, options);
    const left = this.#joined(options, "left");
    const right = other.#joined(options, "right");
    const name = addStreamJoin(this.#topology, kind, [left, right], joiner, options as StreamJoinOptions<Key, Result>);
    return this.#next({ name, key: left.key, value: options.value, hasNewKey: false });
  }

  #lookUp<RowKey, Row, Result>(
    kind: JoinKind,
    { rows, view }: GlobalTable<RowKey, Row>,
    joiner: LeftJoiner<Key, Value, Row, Result>,
    { on, ...options }: LookupOptions<Key, Value, RowKey, Result>,
  ): Stream<Key, Result> {
    const isLeft = kind === "left";
    // Kafka Streams uses this name for inner joins too.
    const name = this.#add("KSTREAM-LEFTJOIN-", options, streamTableJoinOperator({ rows, on, joiner, isLeft }));
    this.#topology.globalLookups.set(name, view.store);
    if (isLeft) this.#topology.leftJoins.add(name);
    return this.#next({ ...this.#step, name, key: options.key ?? this.#step.key, value: options.value });
  }

  #joined({ name, key }: Typed<Key, unknown>, side: JoinSide): JoinedStream<Key, Value> {
    const types = withDefaultTypes(
      { key: key ?? this.#step.key, value: this.#step.value },
      `the ${side} stream of a join`,
      this.#topology,
    );
    if (!this.#step.hasNewKey) return { ...types, name: this.#step.name };
    const topic = name === undefined ? undefined : `${name}-${side}`;
    return { ...types, name: this.#repartitionedForJoin({ key: types.key, name: topic }) };
  }

  #joinTable<Row, Result>(
    prefix: "KSTREAM-JOIN-" | "KSTREAM-LEFTJOIN-",
    table: Table<Key, Row>,
    joiner: LeftJoiner<Key, Value, Row, Result>,
    options: TableJoinOptions<Key, Result>,
  ): Stream<Key, Result> {
    const key = options.key ?? this.#step.key ?? table.step.key;
    const parent = this.#step.hasNewKey ? this.#repartitionedForJoin({ name: options.name, key }) : this.#step.name;
    const name = this.#topology.names.step(prefix, options.name);
    const isLeft = prefix === "KSTREAM-LEFTJOIN-";
    const rows = table.step.rows();
    const on = (_value: Value, key: Key): Key => key;
    this.#topology.meet(name, parent, table.step.name);
    const types = { key, value: this.#step.value };
    const waiting = addJoinGraceBuffer(this.#topology, name, types, table.step, options);
    const operator = streamTableJoinOperator({ rows, on, joiner, isLeft, ...(waiting !== undefined && { waiting }) });
    const stores = waiting === undefined ? rows.stores : [...rows.stores, waiting.store];
    this.#topology.addProcessor(name, [parent], operator, ...stores);
    this.#topology.tableUses.set(name, "lookups");
    if (isLeft) this.#topology.leftJoins.add(name);
    return this.#next({ name, key, value: options.value, hasNewKey: false });
  }

  #repartitionedForJoin({
    name,
    key,
  }: Pick<KnownRecordTypes<Key, unknown>, "key"> & { name: string | undefined }): string {
    const repartition = createRepartitionNames(this.#topology, name ?? this.#step.name);
    if (this.#joinedSource !== undefined && name === undefined)
      return this.#topology.shareSource(repartition.source, this.#joinedSource);
    const known = { key, value: this.#step.value };
    const types = withDefaultTypes(known, `the topic ${repartition.topic}`, this.#topology);
    addRepartition(this.#topology, this.#step.name, repartition, types);
    this.#joinedSource = repartition.source;
    return repartition.source;
  }

  #add(prefix: StepNamePrefix, options: Named, operator: OperatorFactory<Key, Value>): string {
    const name = this.#topology.names.step(prefix, options.name);
    this.#topology.addProcessor(name, [this.#step.name], operator);
    return name;
  }

  /** A named processor uses up no number, as in Kafka Streams. */
  #addProcessor(
    prefix: "KSTREAM-PROCESSOR-" | "KSTREAM-PROCESSVALUES-",
    options: Named & WithStores,
    operator: OperatorFactory<Key, Value>,
  ): string {
    const name = options.name ?? this.#topology.names.step(prefix);
    this.#topology.addProcessor(name, [this.#step.name], operator);
    this.#topology.connectStores(
      name,
      (options.stores ?? []).map((store) => store.name),
    );
    return name;
  }

  #next<NextKey, NextValue>(step: StreamStep<NextKey, NextValue>): Stream<NextKey, NextValue> {
    return new Stream(this.#topology, step);
  }

  #typesWith({ key, value }: Typed<Key, Value>): KnownRecordTypes<Key, Value> {
    return { key: key ?? this.#step.key, value: value ?? this.#step.value };
  }

  /** Returns the name of the step that reads the repartition topic. */
  #repartitioned(name: string, types: RecordTypes<Key, Value>, how?: RepartitionOptions<Key, Value>): string {
    const repartition = createRepartitionNames(this.#topology, name);
    addRepartition(this.#topology, this.#step.name, repartition, types, how);
    return repartition.source;
  }
}

function partitionBy<Key, Value>(
  partitioner: Partitioner<Key, Value> | undefined,
): RecordPartitioner<Key, Value> | undefined {
  return partitioner && (({ key, value }, partitionCount) => partitioner(value, key, partitionCount));
}
