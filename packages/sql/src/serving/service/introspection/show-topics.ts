/** SHOW TOPICS. */
import type { Kafka } from "@samsa/client";
import type { TopicsEntity } from "../entities.ts";

/** Internal topics, such as the one of this service. Only SHOW ALL TOPICS lists them. */
const hiddenNames = /^(?:__|_samsa-|_confluent|_schemas$|connect-(?:configs|offsets|status)$)/;

/** Each group takes a request of its own. */
const groupsAtOnce = 50;

interface Readers {
  readonly consumerCount: number;
  readonly consumerGroupCount: number;
}

export async function showTopics(
  { isAll, isExtended }: { readonly isAll: boolean; readonly isExtended: boolean },
  kafka: Kafka,
): Promise<TopicsEntity> {
  const all = await kafka.admin().topics.list();
  const shown = all.filter(({ name, isInternal }) => isAll || !(isInternal || hiddenNames.test(name)));
  const topics = shown.map(({ name, partitions }) => ({
    name,
    replicaInfo: partitions.map(({ replicas }) => replicas.length),
  }));
  if (!isExtended) return { "@type": "kafka_topics", topics };
  const readers = await readersByTopic(kafka);
  return {
    "@type": "kafka_topics_extended",
    topics: topics.map((topic) => ({ ...topic, ...(readers.get(topic.name) ?? noReaders) })),
  };
}

const noReaders: Readers = { consumerCount: 0, consumerGroupCount: 0 };

async function readersByTopic(kafka: Kafka): Promise<ReadonlyMap<string, Readers>> {
  const { groups } = kafka.admin();
  const ids = (await groups.list()).map(({ groupId }) => groupId);
  const described: Awaited<ReturnType<typeof groups.describe>> = [];
  for (let from = 0; from < ids.length; from += groupsAtOnce)
    described.push(...(await groups.describe(ids.slice(from, from + groupsAtOnce))));
  const readers = new Map<string, Readers>();
  for (const group of described) {
    // The group may have been deleted since it was listed.
    if (group.error !== undefined) continue;
    const names = group.members.map(({ partitions }) => new Set(partitions.map(({ topic }) => topic)));
    for (const name of new Set(names.flatMap((each) => [...each]))) {
      const { consumerCount, consumerGroupCount } = readers.get(name) ?? noReaders;
      readers.set(name, {
        consumerCount: consumerCount + names.filter((each) => each.has(name)).length,
        consumerGroupCount: consumerGroupCount + 1,
      });
    }
  }
  return readers;
}
