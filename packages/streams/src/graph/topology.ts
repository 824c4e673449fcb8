/** The steps of an application as plain data, with separate tables for their functions. */

import type { EventReplay } from "../event-sourcing/event-replay.ts";
import type { OperatorFactory } from "../operators/operator.ts";
import type { RecordTypes, StreamRecord } from "../records/stream-record.ts";
import type { StoreRows } from "../stores/rows.ts";
import type { StoreDefinition } from "../stores/store-definition.ts";
import type { StepLabels } from "./step-labels.ts";
import type { WatermarkSettings } from "./watermark-settings.ts";

export interface SourceStep {
  readonly kind: "source";
  readonly name: string;
  readonly topics: readonly string[];
}

export interface ProcessorStep {
  readonly kind: "processor";
  readonly name: string;
  readonly parents: readonly string[];
  /** The names of the stores that the step reads or writes. */
  readonly stores: readonly string[];
}

export interface SinkStep {
  readonly kind: "sink";
  readonly name: string;
  readonly parents: readonly string[];
  readonly topic: string | TopicNameExtractor;
}

/** Returns the topic for a record. Brokers are not informed of these topics in advance, so they must exist. */
export type TopicNameExtractor<Key = unknown, Value = unknown> = (record: StreamRecord<Key, Value>) => string;

/**
 * The topic of a global table. Every instance reads all of its partitions, completely before the first task starts, and
 * then continuously. There are no tasks for it, but it has a number among the sub-topologies.
 */
export interface GlobalSourceStep {
  readonly kind: "global";
  readonly name: string;
  /** Kafka Streams has a second step that stores the rows. */
  readonly processor: string;
  readonly topic: string;
  /** The name of its store in `globalStores`. */
  readonly store: string;
}

export type TopologyStep = SourceStep | ProcessorStep | SinkStep | GlobalSourceStep;

/** A step that joins records of several sources by key. */
export interface CoPartitionedJoin {
  readonly step: string;
  /** The sources whose topics must have the same number of partitions. */
  readonly sources: readonly string[];
}

/** Returns the partition of a record, or null to choose it by the key. */
export type RecordPartitioner<Key = unknown, Value = unknown> = (
  record: StreamRecord<Key, Value>,
  partitionCount: number,
) => number | null;

/**
 * Returns the timestamp of a record. The record is dropped if it is negative. `partitionTimeMs` is the highest
 * timestamp so far in the partition, or -1.
 */
export type TimestampExtractor<Key = unknown, Value = unknown> = (
  record: StreamRecord<Key, Value>,
  partitionTimeMs: number,
) => number;

/** A topic in the form that the client's administration takes. */
export interface TopicToCreate {
  readonly name: string;
  readonly partitions?: number;
  readonly configs: Readonly<Record<string, string>>;
}

export interface DeciderDescription {
  readonly name: string;
  readonly version: number | undefined;
  readonly partialStores: readonly string[];
  /** Starts to compute the states of one partition from its events. */
  readonly replay: (rows: StoreRows, partition: number) => EventReplay;
}

/** What a step needs of a table: each of its updates, the row at the time of a record, or the results of closed windows. */
export type TableUse = "updates" | "lookups" | "final-results";

export interface Topology {
  /** Each step comes after its parents. */
  readonly steps: readonly TopologyStep[];
  readonly labels: StepLabels;
  /** The store of the global table that each of these joins reads. */
  readonly globalLookups: ReadonlyMap<string, string>;
  /** The function that creates each processor's operator, by the processor's name. */
  readonly operators: ReadonlyMap<string, OperatorFactory>;
  /** The types with which each source reads and each sink writes, by its name. */
  readonly types: ReadonlyMap<string, RecordTypes>;
  /** The timestamp extractors, by the name of the source. */
  readonly times: ReadonlyMap<string, TimestampExtractor>;
  /** Where sources start if the group has no committed offset. Without an entry they start at the first record. */
  readonly starts: ReadonlyMap<string, "latest" | readonly number[]>;
  /** The partitioners of sinks, by name. Without an entry the key decides. */
  readonly partitioners: ReadonlyMap<string, RecordPartitioner>;
  /** The stores, by name. */
  readonly stores: ReadonlyMap<string, StoreDefinition>;
  /** The names of stores that the program has not chosen. */
  readonly generatedStores: ReadonlySet<string>;
  /** The topics of `builder.table` and `builder.globalTable`, except those that may expire. */
  readonly tableTopics: ReadonlyMap<string, "table" | "global">;
  /** Stores of global tables, by name. All tasks of an instance share them. */
  readonly globalStores: ReadonlyMap<string, StoreDefinition>;
  /** The repartition topics, without the application id. */
  readonly repartitionTopics: ReadonlySet<string>;
  /** The numbers of partitions that the application has set for repartition topics. */
  readonly repartitionPartitions: ReadonlyMap<string, number>;
  /** The source topic of each table that joins wait for, by its repartition topic. */
  readonly awaitedTables: Map<string, string>;
  /** Undefined if no step depends on time, or if windows close by stream time, as in Kafka Streams. */
  readonly watermarks: WatermarkSettings | undefined;
  /**
   * With watermarks: whether sessions, sliding windows and joins refuse each record that is more than the grace period
   * behind its partition, as in SQL. Otherwise they take it while its own window is open.
   */
  readonly hasStrictGrace: boolean;
  /** The sources that neither advance a watermark nor hold it back. */
  readonly untimedSources: ReadonlySet<string>;
  /** The limit of the record cache; 0 if there is none. */
  readonly cacheBytes: number;
  /** By the name of the step. Without an entry, a step needs only the latest change of each row. */
  readonly tableUses: ReadonlyMap<string, TableUse>;
  /** The steps of a table's `groupBy`. */
  readonly regroupSteps: ReadonlySet<string>;
  /** Whether results that may be out of order name the application in a header; see `WritersHeader`. */
  readonly namesWriter: boolean;
  /** Undefined: the default topic, which `run` sets if `mayHaveLateRecords`. */
  readonly lateRecordsTopic: string | false | undefined;
  readonly mayHaveLateRecords: boolean;
  /** Whether that topic gets input records, because nobody else can read the format of the repartition topics. */
  readonly keepsOriginals: boolean;
  /** Called for records that arrive after a grace period. */
  readonly lateListeners: ((reason: string) => void)[];
  /** External topics that the application creates if they are missing. */
  readonly topicsToCreate: readonly TopicToCreate[];
  readonly deciders: readonly DeciderDescription[];
  /** In building order. */
  readonly coPartitionedJoins: readonly CoPartitionedJoin[];
  /**
   * A source with the same topics as an earlier source shares that one. Keys are the names that Kafka Streams gives the
   * later sources, values are the names of the earlier ones.
   */
  readonly sharedSources: ReadonlyMap<string, string>;
}

export function parentStepNames(step: TopologyStep): readonly string[] {
  return step.kind === "source" || step.kind === "global" ? [] : step.parents;
}

/** Returns the parents of a step, or the sinks that write a source's repartition topics. */
export function stepsBefore({ steps, repartitionTopics }: Topology, name: string): readonly string[] {
  const step = steps.find((each) => each.name === name);
  if (step?.kind !== "source") return step === undefined ? [] : parentStepNames(step);
  const topics = step.topics.filter((topic) => repartitionTopics.has(topic));
  const writes = (each: TopologyStep): boolean => each.kind === "sink" && topics.some((topic) => topic === each.topic);
  return steps.filter(writes).map((each) => each.name);
}
