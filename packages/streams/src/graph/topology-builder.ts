/** Builds a topology step by step, and refuses what could not run. */
import assert from "node:assert";
import { KafkaError, type ValueType } from "@samsa/client";
import type { OperatorFactory } from "../operators/operator.ts";
import { timeRuleOf } from "../operators/time-rule.ts";
import type { RecordTypes } from "../records/stream-record.ts";
import { keyValueStore } from "../stores/key-value-store.ts";
import type { StoreDefinition } from "../stores/store-definition.ts";
import { StepNameGenerator } from "./names.ts";
import { StepLabels } from "./step-labels.ts";
import type {
  CoPartitionedJoin,
  DeciderDescription,
  GlobalSourceStep,
  RecordPartitioner,
  TableUse,
  TimestampExtractor,
  TopicNameExtractor,
  TopicToCreate,
  Topology,
  TopologyStep,
} from "./topology.ts";
import type { WatermarkSettings } from "./watermark-settings.ts";

/** The default types of keys and values. */
export interface DefaultRecordTypes {
  readonly key?: ValueType<unknown>;
  readonly value?: ValueType<unknown>;
}

/** The settings of a store that the application can choose. */
export interface StoreSettings {
  /**
   * Settings of the changelog topic, from which the store is restored. With `false` there is none, and the rows are
   * lost with the disk.
   */
  readonly changelog?: Readonly<Record<string, string>> | false;
  /** Where the rows are stored: `disk` by default. Tests always use memory. */
  readonly kind?: "disk" | "memory";
}

/** The steps around a repartition topic. */
export interface RepartitionNames {
  readonly topic: string;
  readonly filter: string;
  readonly sink: string;
  readonly source: string;
}

export class TopologyBuilder implements Topology {
  readonly names: StepNameGenerator = new StepNameGenerator();
  readonly generatedStores: ReadonlySet<string> = this.names.stores;
  readonly defaultTypes: DefaultRecordTypes;
  readonly steps: TopologyStep[] = [];
  readonly labels: StepLabels = new StepLabels();
  readonly globalLookups: Map<string, string> = new Map();
  readonly operators: Map<string, OperatorFactory> = new Map();
  readonly types: Map<string, RecordTypes> = new Map();
  readonly times: Map<string, TimestampExtractor> = new Map();
  readonly starts: Map<string, "latest" | readonly number[]> = new Map();
  readonly partitioners: Map<string, RecordPartitioner> = new Map();
  readonly stores: Map<string, StoreDefinition> = new Map();
  readonly globalStores: Map<string, StoreDefinition> = new Map();
  readonly repartitionTopics: Set<string> = new Set();
  readonly repartitionPartitions: Map<string, number> = new Map();
  readonly awaitedTables: Map<string, string> = new Map();
  watermarks: WatermarkSettings | undefined;
  /** They become `watermarks` with the first step that depends on time. Without one, nothing would use their cost. */
  watermarksOfTimedSteps: WatermarkSettings | undefined;
  hasStrictGrace = false;
  /** Whether a left or outer join without a grace period emits a record before its match can come. */
  emitsUnmatchedAtOnce = false;
  readonly tableTopics: Map<string, "table" | "global"> = new Map();
  readonly untimedSources: Set<string> = new Set();
  cacheBytes = 0;
  readonly tableUses: Map<string, TableUse> = new Map();
  readonly regroupSteps: Set<string> = new Set();
  namesWriter = false;
  lateRecordsTopic: string | false | undefined;
  mayHaveLateRecords = false;
  keepsOriginals = false;
  readonly lateListeners: ((reason: string) => void)[] = [];
  readonly topicsToCreate: TopicToCreate[] = [];
  readonly deciders: DeciderDescription[] = [];
  readonly coPartitionedJoins: CoPartitionedJoin[] = [];
  readonly sharedSources: Map<string, string> = new Map();
  /** The repartitions that the application has not requested explicitly. */
  readonly mergeableRepartitions: RepartitionNames[] = [];
  /** Whether joining a stream with itself needs only one store. */
  hasSingleStoreSelfJoins = false;
  /** Joins that have a result for records without a key. */
  readonly leftJoins: Set<string> = new Set();
  /** The sources that reach a step without a topic in between, by the name of the step. */
  readonly #sources = new Map<string, readonly string[]>();

  constructor(defaultTypes: DefaultRecordTypes = {}) {
    this.defaultTypes = defaultTypes;
  }

  addSource(name: string, topics: readonly string[], types: RecordTypes): void {
    if (topics.length === 0) throw new KafkaError("BAD_OPTION", `${name} has no topic to read`);
    this.#checkUnread(name, topics);
    this.#add({ kind: "source", name, topics });
    this.types.set(name, types);
  }

  addGlobalSource(source: Omit<GlobalSourceStep, "kind">, types: RecordTypes): void {
    const { name, topic, store } = source;
    this.#checkUnread(name, [topic]);
    this.#checkNewStore(store);
    this.#add({ ...source, kind: "global" });
    this.types.set(name, types);
    this.globalStores.set(store, { ...keyValueStore(types), changelog: false });
  }

  /** Whether both names stand for the same step. */
  isSameStep(one: string, other: string): boolean {
    return (this.sharedSources.get(one) ?? one) === (this.sharedSources.get(other) ?? other);
  }

  /** Lets a second source share the topics of `source`. Returns `name`, to which steps can be added. */
  shareSource(name: string, source: string): string {
    if (name === source) return name;
    this.sharedSources.set(name, source);
    this.#sources.set(name, [name]);
    return name;
  }

  /**
   * Declares that `step` joins the records of these steps by key, so that their topics must have the same number of
   * partitions. Must be called before `step` is added.
   */
  meet(step: string, ...steps: readonly string[]): void {
    const sources = this.#sourcesOf(steps);
    this.coPartitionedJoins.push({ step, sources });
    this.#sources.set(step, sources);
  }

  addProcessor(name: string, parents: readonly string[], operator: OperatorFactory, ...stores: string[]): void {
    const steps = parents.map((parent) => this.sharedSources.get(parent) ?? parent);
    // A stream that is merged with itself has its records only once, as in Kafka Streams.
    this.#add({ kind: "processor", name, parents: [...new Set(steps)], stores }, parents);
    this.operators.set(name, operator);
    if (timeRuleOf(operator) !== undefined) this.watermarks ??= this.watermarksOfTimedSteps;
    if (timeRuleOf(operator)?.isLate !== undefined) this.mayHaveLateRecords = true;
  }

  /** Connects stores to an existing step. */
  connectStores(name: string, stores: readonly string[]): void {
    // Every task can use global tables, so they connect no steps.
    const own = stores.filter((store) => !this.globalStores.has(store));
    for (const store of own)
      if (!this.stores.has(store))
        throw new KafkaError("BAD_OPTION", `${name} cannot use the store ${store}, which does not exist`);
    const index = this.steps.findIndex((step) => step.name === name);
    const step = this.steps[index];
    assert(step?.kind === "processor", `${name} does not support stores`);
    this.steps[index] = { ...step, stores: [...new Set([...step.stores, ...own])] };
  }

  addSink<Key, Value>(
    name: string,
    parents: string | readonly string[],
    topic: string | TopicNameExtractor<Key, Value>,
    types: RecordTypes<Key, Value>,
    partitionOf?: RecordPartitioner<Key, Value>,
  ): void {
    const steps = [parents].flat().map((parent) => this.sharedSources.get(parent) ?? parent);
    this.#add({ kind: "sink", name, parents: steps, topic: topic as string | TopicNameExtractor });
    this.types.set(name, types);
    if (partitionOf !== undefined) this.partitioners.set(name, partitionOf as RecordPartitioner);
  }

  /** `settings` are the application's settings of the changelog. False: there is no changelog. */
  addStore(name: string, definition: StoreDefinition, { changelog: settings = {}, kind }: StoreSettings = {}): void {
    this.#checkNewStore(name);
    if (definition.layout === "versions") this.mayHaveLateRecords = true;
    const changelog = settings !== false && definition.changelog !== false && { ...definition.changelog, settings };
    this.stores.set(name, { ...definition, changelog, ...(kind !== undefined && { kind }) });
  }

  #checkNewStore(name: string): void {
    if (this.stores.has(name) || this.globalStores.has(name))
      throw new KafkaError("BAD_OPTION", `the store name ${name} is used twice; each store needs its own name`);
  }

  #checkUnread(name: string, topics: readonly string[]): void {
    for (const topic of topics) {
      if (topic === this.lateRecordsTopic)
        throw new KafkaError(
          "BAD_OPTION",
          `${name} cannot read ${topic}, the topic for late records: they could be late again for ever`,
        );
      const isRead = (step: TopologyStep): boolean =>
        step.kind === "source" ? step.topics.includes(topic) : step.kind === "global" && step.topic === topic;
      const reader = this.steps.find(isRead);
      if (reader !== undefined)
        throw new KafkaError("BAD_OPTION", `${name} cannot read the topic ${topic}: ${reader.name} already reads it`);
    }
  }

  #sourcesOf(steps: readonly string[]): readonly string[] {
    return [...new Set(steps.flatMap((step) => this.#sources.get(step) ?? []))];
  }

  #add(step: TopologyStep, parents: readonly string[] = []): void {
    if (this.steps.some(({ name }) => name === step.name))
      throw new KafkaError("BAD_OPTION", `the step name ${step.name} is used twice; each step needs its own name`);
    this.steps.push(step);
    this.labels.add(step.name);
    if (!this.#sources.has(step.name))
      this.#sources.set(step.name, step.kind === "source" ? [step.name] : this.#sourcesOf(parents));
  }
}
