/** A repartition topic between two steps, so that the same task processes all records of a key. */
import { dropNullKeysOperator } from "../graph/missing-keys.ts";
import type { RecordPartitioner } from "../graph/topology.ts";
import type { RepartitionNames, TopologyBuilder } from "../graph/topology-builder.ts";
import type { RecordTypes } from "../records/stream-record.ts";

const suffix = "-repartition";
/** Steps around a topic with a numbered name have numbered names too. */
const numberedName = /^KSTREAM.*-\d{10}$/;

/** `name` is the prefix of the other names. Always uses up three numbers. */
export function createRepartitionNames(builder: TopologyBuilder, name: string): RepartitionNames {
  const topic = name.endsWith(suffix) ? name : name + suffix;
  const sink = builder.names.step("KSTREAM-SINK-");
  const filterName = builder.names.step("KSTREAM-FILTER-");
  const source = builder.names.step("KSTREAM-SOURCE-");
  if (numberedName.test(name)) return { topic, filter: filterName, sink, source };
  return { topic, filter: `${topic}-filter`, sink: `${topic}-sink`, source: `${topic}-source` };
}

/** Partitions that the application has chosen, instead of those by keys and co-partitioned topics. */
export interface RepartitionOptions<Key, Value> {
  readonly partitions?: number;
  readonly partitionOf?: RecordPartitioner<Key, Value> | undefined;
}

export function addRepartition<Key, Value>(
  builder: TopologyBuilder,
  parent: string,
  repartition: RepartitionNames,
  types: RecordTypes<Key, Value>,
  how?: RepartitionOptions<Key, Value>,
): void {
  const { topic, filter: filterName, sink, source } = repartition;
  const { partitions, partitionOf } = how ?? {};
  builder.repartitionTopics.add(topic);
  if (how === undefined) builder.mergeableRepartitions.push(repartition);
  if (partitions !== undefined) builder.repartitionPartitions.set(topic, partitions);
  builder.addProcessor(filterName, [parent], dropNullKeysOperator(builder, filterName));
  builder.addSink(sink, filterName, topic, types, partitionOf);
  builder.addSource(source, [topic], types);
}
