/** Compares existing topics with those that a program wanted to create. */
import type { TopicInfo } from "../cluster/cluster-metadata.ts";
import type { Deadline } from "../cluster/deadline.ts";
import { KafkaError } from "../kafka-error.ts";
import { type ConfigEntry, ConfigsAdmin } from "./configs.ts";
import type { AdminRequestSender } from "./requests/requests.ts";
import { fetchTopicsByName } from "./requests/topics-by-name.ts";
import type { TopicToCreate } from "./topics.ts";

/** Rejects with TOPIC_ALREADY_EXISTS, which names the differences. Settings that the user may not read are not compared. */
export async function refuseOtherSettings(
  requests: AdminRequestSender,
  requested: readonly TopicToCreate[],
  deadline: Deadline,
): Promise<void> {
  const names = requested.map(({ name }) => name);
  const topics = await fetchTopicsByName(requests, names, deadline);
  const configured = requested.filter(({ configs }) => Object.keys(configs ?? {}).length > 0);
  const resources = configured.map(({ name }) => ({ type: "topic", name }) as const);
  const described = await new ConfigsAdmin(requests).describe(resources, deadline.remaining);
  const configs = new Map(described.map((each) => [each.name, each.configs]));
  const differences = requested.flatMap((topic) => {
    const found = topics.get(topic.name);
    return [
      ...(found === undefined || KafkaError.is(found) ? [] : layoutDifferences(topic, found)),
      ...settingDifferences(topic, configs.get(topic.name) ?? []),
    ];
  });
  if (differences.length > 0) throw new KafkaError("TOPIC_ALREADY_EXISTS", differences.join("\n"));
}

/**
 * More replicas do no harm, and a partition has more during a reassignment. An operator may also add partitions, and
 * the program must still start afterwards. Only a single partition is a promise, of one order for all records.
 */
function layoutDifferences({ name, assignments, ...requested }: TopicToCreate, found: TopicInfo): string[] {
  const partitions = assignments?.length ?? requested.partitions ?? -1;
  const replicas = assignments?.[0]?.length ?? requested.replicationFactor ?? -1;
  const count = found.partitions.length;
  const fewest = found.partitions.reduce((least, each) => Math.min(least, each.replicas.length), replicas);
  const differences: string[] = [];
  if (partitions > count || (partitions === 1 && count > 1)) {
    const command = partitions > count ? `, or run: samsa topics alter ${name} --partitions ${partitions}` : "";
    differences.push(
      `The topic ${name} exists with ${count} partitions, not ${partitions}. Request ${count}${command}`,
    );
  }
  if (fewest < replicas)
    differences.push(
      `The topic ${name} exists with ${fewest} replicas, not ${replicas}. Run: samsa reassign --topics ${name} --replication-factor ${replicas}`,
    );
  return differences;
}

function settingDifferences({ name, configs }: TopicToCreate, found: readonly ConfigEntry[]): string[] {
  return found.flatMap(({ name: key, value }) => {
    const requested = configs?.[key];
    if (requested === undefined || value === null || normalized(requested) === normalized(value)) return [];
    return `The topic ${name} exists with ${key}=${value}. Request that, or run: samsa configs alter topic ${name} ${key}=${requested}`;
  });
}

/** Brokers print lists, numbers and booleans in their own way. */
function normalized(value: string): string {
  const items = value.split(",").map((item) => item.trim().toLowerCase());
  return items
    .map((item) => (item === "" || Number.isNaN(Number(item)) ? item : String(Number(item))))
    .sort()
    .join();
}
