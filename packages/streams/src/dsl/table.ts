/** A table: the latest value of each key, and its updates. */
import { KafkaError } from "@samsa/client";
import { requireSynchronous, type Synchronous } from "../checks/synchronous.ts";
import type { TopologyBuilder } from "../graph/topology-builder.ts";
import { type TableMapOptions, tableMapOperator } from "../operators/tables/table-map.ts";
import { tableRegroupOperator } from "../operators/tables/table-regroup.ts";
import { mappedValueGetter, materializedValueGetter, type TableValueGetter } from "../operators/tables/table-rows.ts";
import { tableToStreamOperator } from "../operators/tables/table-to-stream.ts";
import { serializeWithoutWrappingError } from "../records/record-bytes.ts";
import type { RecordTypes } from "../records/stream-record.ts";
import type { View } from "../runtime/queries.ts";
import { keyValueStore } from "../stores/key-value-store.ts";
import { GroupedTable } from "./aggregations/grouped-table.ts";
import { addForeignKeyJoin, type ForeignKeyJoinOptions } from "./joins/foreign-key-join.ts";
import { addTableJoin, type JoinKind } from "./joins/table-join.ts";
import { type KnownRecordTypes, type Materialized, type Named, withDefaultTypes } from "./options.ts";
import { Stream } from "./stream.ts";
import { addSuppression, type SuppressOptions } from "./suppress.ts";

/** The step that produces a table. */
export interface TableStep<Key, Value> extends KnownRecordTypes<Key, Value> {
  readonly name: string;
  /** True if the table keeps old versions and marks late updates. */
  readonly isVersioned?: boolean;
  /**
   * Makes the step send the old values with its changes. Returns false if it has no old values to send; with `mustKeep`
   * it starts to store them.
   */
  readonly enableSendingOldValues: (mustKeep: boolean) => boolean;
  /** Returns access to the rows, for steps that look them up. The rows are stored from then on. */
  readonly rows: () => TableValueGetter<Key, Value>;
}

type OuterJoiner<Value, Other, Result> = (value: Value | null, other: Other | null) => Synchronous<Result>;

/** Without `on`, the tables are joined by their keys. */
type JoinOptions<Key, Value, ForeignKey, Result> =
  Materialized<Key, Result> | ForeignKeyJoinOptions<Key, Value, ForeignKey, Result>;

/** The latest value of each key, and its updates. `builder.table()` creates it. */
export class Table<Key, Value> {
  readonly #topology: TopologyBuilder;
  readonly #step: TableStep<Key, Value>;

  /** @internal */
  constructor(topology: TopologyBuilder, step: TableStep<Key, Value>) {
    this.#topology = topology;
    this.#step = step;
  }

  /** Keeps the rows that `test` accepts, and deletes the others from the result. */
  filter(test: (value: Value, key: Key) => boolean, options: Materialized<Key, Value> = {}): Table<Key, Value> {
    const map = (value: Value, key: Key): Value | null => (requireSynchronous(test(value, key)) ? value : null);
    const types = { key: options.key ?? this.#step.key, value: options.value ?? this.#step.value };
    return this.#map(
      "KTABLE-FILTER-",
      { map, hidesUnseen: this.#step.isVersioned !== true, old: { isSent: this.#step.enableSendingOldValues(false) } },
      options,
      types,
    );
  }

  /** Maps the value of each row. `map` is not called for deleted rows. */
  mapValues<Result>(
    map: (value: Value, key: Key) => Synchronous<Result>,
    options: Materialized<Key, Result> = {},
  ): Table<Key, Result> {
    const types = { key: options.key ?? this.#step.key, value: options.value };
    const mapped = (value: Value, key: Key): Result => requireSynchronous(map(value, key)) as Result;
    return this.#map("KTABLE-MAPVALUES-", { map: mapped, hidesUnseen: false, old: { isSent: false } }, options, types);
  }

  /** Inner join: one row for each key that is in both tables. */
  join<Other, Result>(
    other: Table<Key, Other>,
    joiner: (value: Value, other: Other) => Synchronous<Result>,
    options?: Materialized<Key, Result>,
  ): Table<Key, Result>;
  /** Foreign-key join: `on` returns the key of the matching row in the other table. */
  join<ForeignKey, Other, Result>(
    other: Table<ForeignKey, Other>,
    joiner: (value: Value, other: Other) => Synchronous<Result>,
    options: ForeignKeyJoinOptions<Key, Value, ForeignKey, Result>,
  ): Table<Key, Result>;
  join<ForeignKey, Other, Result>(
    other: Table<ForeignKey, Other>,
    joiner: (value: Value, other: Other) => Synchronous<Result>,
    options: JoinOptions<Key, Value, ForeignKey, Result> = {},
  ): Table<Key, Result> {
    return this.#join("inner", other, joiner as OuterJoiner<Value, Other, Result>, options);
  }

  /** Left join: one row for each key of this table. `joiner` gets null if the other table has no matching row. */
  leftJoin<Other, Result>(
    other: Table<Key, Other>,
    joiner: (value: Value, other: Other | null) => Synchronous<Result>,
    options?: Materialized<Key, Result>,
  ): Table<Key, Result>;
  leftJoin<ForeignKey, Other, Result>(
    other: Table<ForeignKey, Other>,
    joiner: (value: Value, other: Other | null) => Synchronous<Result>,
    options: ForeignKeyJoinOptions<Key, Value, ForeignKey, Result>,
  ): Table<Key, Result>;
  leftJoin<ForeignKey, Other, Result>(
    other: Table<ForeignKey, Other>,
    joiner: (value: Value, other: Other | null) => Synchronous<Result>,
    options: JoinOptions<Key, Value, ForeignKey, Result> = {},
  ): Table<Key, Result> {
    return this.#join("left", other, joiner as OuterJoiner<Value, Other, Result>, options);
  }

  /** Outer join: one row for each key of either table. `joiner` gets null for the missing row. */
  outerJoin<Other, Result>(
    other: Table<Key, Other>,
    joiner: OuterJoiner<Value, Other, Result>,
    options: Materialized<Key, Result> = {},
  ): Table<Key, Result> {
    return this.#join("outer", other, joiner, options);
  }

  /**
   * Groups the rows by a new key, so that they can be aggregated. Rows whose new key or value is null are left out.
   * `name` names the step and its repartition topic.
   */
  groupBy<NewKey, Result>(
    map: (value: Value, key: Key) => readonly [NewKey | null, Result | null],
    { name: given, key, value }: RecordTypes<NewKey, Result> & Named,
  ): GroupedTable<NewKey, Result> {
    const name = this.#topology.names.step("KTABLE-SELECT-", given);
    const isSameKey = (one: NewKey, other: NewKey): boolean =>
      serializeWithoutWrappingError(key, one).equals(serializeWithoutWrappingError(key, other));
    this.#step.enableSendingOldValues(true);
    this.#topology.addProcessor(name, [this.#step.name], tableRegroupOperator({ map, isSameKey }));
    this.#topology.regroupSteps.add(name);
    return new GroupedTable(this.#topology, { name, key, value, repartitionName: given });
  }

  /** Emits fewer updates: only the final one of each window, or the latest one of each row after a delay. */
  suppress(options: SuppressOptions<Key>): Table<Key, Value> {
    return new Table(this.#topology, addSuppression(this.#topology, this.#step, options));
  }

  /** Converts the updates to a stream. A deleted row becomes a record with the value null. */
  toStream(options: Named = {}): Stream<Key, Value> {
    const name = this.#topology.names.step("KTABLE-TOSTREAM-", options.name);
    this.#topology.addProcessor(name, [this.#step.name], tableToStreamOperator());
    this.#topology.tableUses.set(name, "updates");
    return new Stream(this.#topology, { name, key: this.#step.key, value: this.#step.value, hasNewKey: false });
  }

  /**
   * Identifies the rows for `application.read` and for the test driver's `view`. A table that is read from a topic is
   * stored from then on. Throws KafkaError BAD_OPTION if another table has no store.
   */
  get view(): View<Key, Value> {
    const { view } = this.#step.rows();
    if (view === undefined)
      throw new KafkaError(
        "BAD_OPTION",
        `${this.#step.name} cannot be queried, because it is not materialized: set { store }`,
      );
    return { store: view };
  }

  /** @internal */
  get step(): TableStep<Key, Value> {
    return this.#step;
  }

  #join<ForeignKey, Other, Result>(
    kind: JoinKind,
    other: Table<ForeignKey, Other>,
    joiner: OuterJoiner<Value, Other, Result>,
    options: JoinOptions<Key, Value, ForeignKey, Result>,
  ): Table<Key, Result> {
    const topology = this.#topology;
    const join = joiner as (value: Value | null, other: Other | null) => Result;
    if ("on" in options && kind !== "outer")
      return new Table(topology, addForeignKeyJoin(topology, kind, [this.#step, other.#step], join, options));
    const sides = [this.#step, other.#step as unknown as TableStep<Key, Other>] as const;
    return new Table(topology, addTableJoin(topology, kind, sides, join, options));
  }

  #map<Result>(
    prefix: "KTABLE-FILTER-" | "KTABLE-MAPVALUES-",
    mapping: Omit<TableMapOptions<Key, Value, Result>, "store">,
    options: Materialized<Key, Result>,
    types: KnownRecordTypes<Key, Result>,
  ): Table<Key, Result> {
    const { store } = options;
    const name = this.#topology.names.step(prefix, options.name);
    if (store !== undefined)
      this.#topology.addStore(
        store,
        keyValueStore(withDefaultTypes(types, `the store ${store}`, this.#topology)),
        options,
      );
    this.#topology.addProcessor(
      name,
      [this.#step.name],
      tableMapOperator({ ...mapping, store }),
      ...(store === undefined ? [] : [store]),
    );
    const enableSendingOldValues = (mustKeep: boolean): boolean => {
      if (store !== undefined || this.#step.enableSendingOldValues(mustKeep)) mapping.old.isSent = true;
      return mapping.old.isSent;
    };
    const rows = (): TableValueGetter<Key, Result> =>
      store === undefined ? mappedValueGetter(this.#step.rows(), mapping.map) : materializedValueGetter(store);
    const isVersioned = store === undefined && this.#step.isVersioned === true;
    return new Table(this.#topology, { ...types, name, isVersioned, enableSendingOldValues, rows });
  }
}
