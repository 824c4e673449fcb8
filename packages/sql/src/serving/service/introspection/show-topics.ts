/** SHOW TOPICS. */
import type { Kafka } from "@samsa/client";
import type { TopicsEntity } from "../entities.ts";

/** Internal topics, such as the one of this service. Only SHOW ALL TOPICS lists them. */
const hiddenNames = /^(?:__|_samsa-|_confluent|_schemas$|connect-(?:configs|offsets|status)$)/;

/** Each group takes a request of its own. */
const groupsAtOnce = 50;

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
  const readers = Map.groupBy(await fetchReaders(kafka), ({ topic }) => topic);
  const extended = topics.map((topic) => {
    const groupIds = (readers.get(topic.name) ?? []).map(({ groupId }) => groupId);
    return { ...topic, consumerCount: groupIds.length, consumerGroupCount: new Set(groupIds).size };
  });
  return { "@type": "kafka_topics_extended", topics: extended };
}

/** Returns an entry for each consumer and each topic that is assigned to it. */
async function fetchReaders(kafka: Kafka): Promise<{ readonly topic: string; readonly groupId: string }[]> {
  const { groups } = kafka.admin();
  const ids = (await groups.list()).map(({ groupId }) => groupId);
  const described: Awaited<ReturnType<typeof groups.describe>> = [];
  for (let from = 0; from < ids.length; from += groupsAtOnce)
    described.push(...(await groups.describe(ids.slice(from, from + groupsAtOnce))));
  return described.flatMap((group) => {
    // The group may have been deleted since it was listed.
    if (group.error !== undefined) return [];
    const topics = group.members.flatMap(({ partitions }) => [...new Set(partitions.map(({ topic }) => topic))]);
    return topics.map((topic) => ({ topic, groupId: group.groupId }));
  });
}
