/**
 * Aggregates several streams with the same type of keys into one total. Each stream has its own function that adds a
 * value.
 */
import { KafkaError } from "@samsa/client";
import { checkCall } from "@samsa/client/internals";
import { requireSynchronous } from "../../checks/synchronous.ts";
import { methodsOfCogrouped } from "../../generated/calls.ts";
import type { TopologyBuilder } from "../../graph/topology-builder.ts";
import { type AggregationDefinition, customAggregator } from "../../operators/aggregate.ts";
import type { SessionWindows } from "../../operators/session-aggregate.ts";
import type { SlidingWindows } from "../../operators/sliding-aggregate.ts";
import { passThroughOperator } from "../../operators/stateless.ts";
import type { TimeWindows } from "../../operators/window-aggregate.ts";
import type { RecordTypes } from "../../records/stream-record.ts";
import type { Windowed } from "../../stores/window-store.ts";
import { type Materialized, withDefaultTypes } from "../options.ts";
import { addRepartition, createRepartitionNames } from "../repartition.ts";
import { Table } from "../table.ts";
import { createKeyedAggregationStep } from "./aggregations.ts";
import type { AggregationStep, GroupedStreamStep } from "./group.ts";
import type { Grouped } from "./grouped.ts";
import { sessionAggregationStrategy, type WindowOptions, windowedAggregationStrategy } from "./windowed-aggregation.ts";

type Add<Key, Value, Total> = (total: Total, value: Value, key: Key) => Total;

/** A stream that adds to the total, with its own type of values. */
interface Part<Key, Total> {
  readonly step: GroupedStreamStep<Key, unknown>;
  readonly add: Add<Key, unknown, Total>;
}

/** There is no `emit`, because Kafka Streams has none here. */
type Kept = Pick<WindowOptions, "retentionMs">;

/** Several grouped streams that are aggregated into one table. */
export class Cogrouped<Key, Total> {
  readonly #topology: TopologyBuilder;
  readonly #parts: readonly Part<Key, Total>[];
  /** The sources of the repartition topics. All totals share them. */
  readonly #sources: Map<GroupedStreamStep<Key, unknown>, string>;

  /** @internal */
  constructor(
    topology: TopologyBuilder,
    parts: readonly Part<Key, Total>[] = [],
    sources: Map<GroupedStreamStep<Key, unknown>, string> = new Map(),
  ) {
    this.#topology = topology;
    this.#parts = parts;
    this.#sources = sources;
  }

  /** Adds another stream to the total. */
  cogroup<Value>(grouped: Grouped<Key, Value>, add: Add<Key, Value, Total>): Cogrouped<Key, Total> {
    const { step } = grouped;
    if (this.#parts.some((part) => part.step === step))
      throw new KafkaError("BAD_OPTION", `${step.name} would be added to the same aggregate twice`);
    const part = { step, add } as Part<Key, Total>;
    return new Cogrouped(this.#topology, [...this.#parts, part], this.#sources);
  }

  /** Computes one total for each key from all streams. It starts as `initial()`. */
  aggregate(initial: () => Total, options: Materialized<Key, Total> = {}): Table<Key, Total> {
    return this.#total(createKeyedAggregationStep<Key, unknown, Total>, initial, options);
  }

  /** Aggregates by key and window. */
  window(windows: TimeWindows | SlidingWindows, options?: Kept): CogroupedWindows<Key, Total>;
  window(windows: SessionWindows, options?: Kept): CogroupedSessions<Key, Total>;
  window(
    windows: TimeWindows | SlidingWindows | SessionWindows,
    kept: Kept = {},
  ): CogroupedWindows<Key, Total> | CogroupedSessions<Key, Total> {
    return "gapMs" in windows ? this.#sessions(windows, kept) : this.#windows(windows, kept);
  }

  #windows(windows: TimeWindows | SlidingWindows, kept: Kept): CogroupedWindows<Key, Total> {
    const totals = windowedAggregationStrategy<Key, unknown>(windows, kept);
    return { aggregate: (initial, options = {}) => this.#total(totals, initial, options) };
  }

  #sessions(windows: SessionWindows, kept: Kept): CogroupedSessions<Key, Total> {
    const sessions = sessionAggregationStrategy<Key, unknown>(windows, kept);
    return {
      aggregate: (initial, merge, options = {}) => {
        const merging = (total: Total | null, next: Total, key: Key): Total =>
          requireSynchronous(merge(total ?? initial(), next, key));
        return this.#total((how, types) => sessions({ ...how, merge: merging }, types), initial, options);
      },
    };
  }

  #total<RowKey>(
    totalsBy: (
      how: AggregationDefinition<Key, unknown, Total>,
      types: RecordTypes<Key, Total>,
    ) => AggregationStep<RowKey, Total>,
    initial: () => Total,
    options: Materialized<Key, Total>,
  ): Table<RowKey, Total> {
    // The results of `window` are no classes, so they have no check of their own.
    checkCall(methodsOfCogrouped.aggregate, [initial, options]);
    const { names } = this.#topology;
    const store = options.store ?? names.store("COGROUPKSTREAM-AGGREGATE-");
    const known = { key: options.key ?? this.#parts[0]?.step.key, value: options.value };
    const types = withDefaultTypes(known, `the store ${store}`, this.#topology);
    const parents = this.#parts.map(({ step }) => (step.hasNewKey ? this.#repartitioned(step, store) : step.name));
    const suffixed = (suffix: string): string | undefined => options.name && `${options.name}-cogroup-${suffix}`;
    const steps = this.#parts.map(({ add }, index) => ({
      ...totalsBy({ ...customAggregator(initial, add), store }, types),
      name: names.step("COGROUPKSTREAM-AGGREGATE-", suffixed(`agg-${index}`)),
    }));
    const name = names.step("COGROUPKSTREAM-MERGE-", suffixed("merge"));
    const [first] = steps;
    if (first === undefined) throw new Error("a cogroup needs at least one stream");
    this.#topology.addStore(store, first.storeDefinition, options);
    this.#topology.meet(name, ...parents);
    for (const [index, step] of steps.entries())
      this.#topology.addProcessor(step.name, [parents[index] as string], step.operator, store);
    this.#topology.addProcessor(
      name,
      steps.map((step) => step.name),
      passThroughOperator(),
    );
    const { rowKey, rows } = first;
    return new Table(this.#topology, {
      key: rowKey,
      value: types.value,
      name,
      enableSendingOldValues: () => true,
      rows: () => rows,
    });
  }

  /** Returns the name of the step that reads the repartition topic. */
  #repartitioned(step: GroupedStreamStep<Key, unknown>, store: string): string {
    const isTaken = this.#parts.some((part) => part.step !== step && part.step.hasNewKey && !part.step.repartitionName);
    if (isTaken && step.repartitionName === undefined)
      throw new KafkaError(
        "BAD_OPTION",
        `${step.name} and another stream of ${store} change their keys: use groupBy(…, { name }), so that each has its own repartition topic`,
      );
    const repartition = createRepartitionNames(this.#topology, step.repartitionName ?? store);
    const known = this.#sources.get(step);
    if (known !== undefined) return known;
    addRepartition(
      this.#topology,
      step.name,
      repartition,
      withDefaultTypes(step, `the topic ${repartition.topic}`, this.#topology),
    );
    this.#sources.set(step, repartition.source);
    return repartition.source;
  }
}

/** Cogrouped streams with time windows. */
export interface CogroupedWindows<Key, Total> {
  /** Computes one total for each key and window from all streams. It starts as `initial()`. */
  aggregate(initial: () => Total, options?: Materialized<Key, Total>): Table<Windowed<Key>, Total>;
}

/** Cogrouped streams with session windows. */
export interface CogroupedSessions<Key, Total> {
  /** `merge` combines the totals of two sessions that have become one. It gets the earlier one first. */
  aggregate(
    initial: () => Total,
    merge: (total: Total, next: Total, key: Key) => Total,
    options?: Materialized<Key, Total>,
  ): Table<Windowed<Key>, Total>;
}
