/** All aggregations of one group share its parent step and its repartition topic. */
import type { ValueType } from "@samsa/client";
import type { TopologyBuilder } from "../../graph/topology-builder.ts";
import type { OperatorFactory } from "../../operators/operator.ts";
import type { TableValueGetter } from "../../operators/tables/table-rows.ts";
import type { RecordTypes } from "../../records/stream-record.ts";
import type { StoreDefinition } from "../../stores/store-definition.ts";
import { type KnownRecordTypes, type Materialized, withDefaultTypes } from "../options.ts";
import { addRepartition, createRepartitionNames } from "../repartition.ts";
import { Table } from "../table.ts";

export interface GroupedStreamStep<Key, Value> extends KnownRecordTypes<Key, Value> {
  readonly name: string;
  readonly hasNewKey: boolean;
  /** The given name of the repartition topic. If undefined, the topic is named after the store. */
  readonly repartitionName: string | undefined;
}

/** The aggregating step, and how its totals are stored. */
export interface AggregationStep<RowKey, Total> {
  readonly operator: OperatorFactory;
  readonly storeDefinition: StoreDefinition;
  readonly rowKey: RecordTypes<RowKey, Total>["key"];
  /** For steps that look up totals. */
  readonly rows: TableValueGetter<RowKey, Total>;
}

export class StreamGrouping<Key, Value> {
  readonly #topology: TopologyBuilder;
  readonly step: GroupedStreamStep<Key, Value>;
  /** The source of the repartition topic, if that has a given name. All aggregations of this group share it. */
  #sharedSource: string | undefined;

  constructor(topology: TopologyBuilder, step: GroupedStreamStep<Key, Value>) {
    this.#topology = topology;
    this.step = step;
  }

  /** `valueType` is the type of the totals if the options specify none. */
  addTotal<RowKey, Total>(
    prefix: "KSTREAM-AGGREGATE-" | "KSTREAM-REDUCE-",
    options: Materialized<Key, Total>,
    valueType: ValueType<Total> | undefined,
    stepOf: (store: string, types: RecordTypes<Key, Total>) => AggregationStep<RowKey, Total>,
  ): Table<RowKey, Total> {
    const store = options.store ?? this.#topology.names.store(prefix);
    const name = this.#topology.names.step(prefix, options.name);
    const known = { key: options.key ?? this.step.key, value: options.value ?? valueType };
    const types = withDefaultTypes(known, `the store ${store}`, this.#topology);
    const { operator, storeDefinition, rowKey, rows } = stepOf(store, types);
    const parent = this.step.hasNewKey ? this.#repartitioned(store) : this.step.name;
    this.#topology.addStore(store, storeDefinition, options);
    this.#topology.addProcessor(name, [parent], operator, store);
    return new Table(this.#topology, {
      key: rowKey,
      value: types.value,
      name,
      enableSendingOldValues: () => true,
      rows: () => rows,
    });
  }

  #repartitioned(store: string): string {
    const { name, repartitionName } = this.step;
    const repartition = createRepartitionNames(this.#topology, repartitionName ?? store);
    if (this.#sharedSource !== undefined) return this.#sharedSource;
    const types = withDefaultTypes(this.step, `the topic ${repartition.topic}`, this.#topology);
    addRepartition(this.#topology, name, repartition, types);
    if (repartitionName !== undefined) this.#sharedSource = repartition.source;
    return repartition.source;
  }
}
