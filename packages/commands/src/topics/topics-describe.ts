/** `samsa topics describe`: shows partitions with their leaders and replicas, and the configuration of the topic. */
import type { Admin } from "@samsa/client";
import { formatTopicDescriptions } from "../kafka-output/topics.ts";
import { type OutputOptions, printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";

export interface DescribeTopicsFilters {
  readonly topicsWithOverrides?: true;
  readonly unavailablePartitions?: true;
  readonly underReplicatedPartitions?: true;
  readonly underMinIsrPartitions?: true;
  readonly atMinIsrPartitions?: true;
  readonly exitCode?: true;
}

/** With one of these filters, `describe` is implied. */
export function hasDescribeFilter(filters: DescribeTopicsFilters): boolean {
  return [
    filters.unavailablePartitions,
    filters.underReplicatedPartitions,
    filters.underMinIsrPartitions,
    filters.atMinIsrPartitions,
  ].includes(true);
}

type Topic = Awaited<ReturnType<Admin["topics"]["list"]>>[number];
type Partition = Topic["partitions"][number];

interface TopicWithConfigs extends Topic {
  /** The configs that are set for the topic itself. */
  readonly configs: Readonly<Record<string, string>>;
  /** Configs that differ from Kafka's defaults, wherever they are set. */
  readonly changedConfigs: Readonly<Record<string, string>>;
  readonly minInSyncReplicas: number;
}

const minInSyncKey = "min.insync.replicas";

export async function describeTopics(
  terminal: Terminal,
  admin: Admin,
  topics: readonly Topic[],
  options: DescribeTopicsFilters & OutputOptions,
): Promise<void> {
  const all = await withConfigs(terminal, admin, topics);
  const chosen = all
    .filter(({ configs }) => options.topicsWithOverrides !== true || Object.keys(configs).length > 0)
    .map((topic) => ({
      ...topic,
      partitions: topic.partitions.filter((partition) => isRequested(partition, topic, options)),
    }))
    .filter(({ partitions }) => partitions.length > 0);
  printResult(
    terminal,
    options,
    chosen.map(({ minInSyncReplicas: _, changedConfigs: __, ...topic }) => topic),
    () => chosen.map(textOf).join("\n"),
    () => formatTopicDescriptions(chosen),
  );
  if (chosen.length === 0 && hasDescribeFilter(options)) terminal.writeMessage("No matching partitions.");
  if (chosen.length > 0 && options.exitCode === true)
    terminal.writeError("Some partitions match the filter, so --exit-code reports a failure.");
}

async function withConfigs(terminal: Terminal, admin: Admin, topics: readonly Topic[]): Promise<TopicWithConfigs[]> {
  const described = await admin.configs.describe(topics.map(({ name }) => ({ type: "topic", name })));
  const configs = new Map(successfulOutcomes(terminal, described).map((topic) => [topic.name, topic.configs]));
  return topics.map((topic) => {
    const entries = configs.get(topic.name) ?? [];
    const valuesFrom = (isRequested: (source: string) => boolean) =>
      Object.fromEntries(
        entries.filter(({ source }) => isRequested(source)).map(({ name, value }) => [name, value ?? ""]),
      );
    return {
      ...topic,
      configs: valuesFrom((source) => source === "DYNAMIC_TOPIC_CONFIG"),
      changedConfigs: valuesFrom((source) => source !== "DEFAULT_CONFIG"),
      minInSyncReplicas: Number(entries.find(({ name }) => name === minInSyncKey)?.value ?? 1),
    };
  });
}

/** A partition that matches any of the filters is shown, as in Kafka's tool. */
function isRequested(
  partition: Partition,
  { minInSyncReplicas }: TopicWithConfigs,
  filters: DescribeTopicsFilters,
): boolean {
  const inSync = partition.inSyncReplicas.length;
  const results = [
    filters.unavailablePartitions && partition.leader < 0,
    filters.underReplicatedPartitions && inSync < partition.replicas.length,
    filters.underMinIsrPartitions && inSync < minInSyncReplicas,
    filters.atMinIsrPartitions && inSync === minInSyncReplicas,
  ].filter((matches) => matches !== undefined);
  return results.length === 0 || results.includes(true);
}

function textOf({ name, id, partitions, configs }: TopicWithConfigs): string {
  const settings = Object.entries(configs).map(([key, value]) => `${key}=${value}`);
  const title = [`Topic ${name}`, `id ${id}`, ...settings].join("  ");
  const list = (brokers: readonly number[]) => (brokers.length === 0 ? "-" : brokers.join(","));
  return `${title}\n${formatTable(partitions, {
    PARTITION: ({ partition }) => partition,
    LEADER: ({ leader }) => (leader < 0 ? "none" : leader),
    REPLICAS: ({ replicas }) => list(replicas),
    ISR: ({ inSyncReplicas }) => list(inSyncReplicas),
    OFFLINE: ({ offlineReplicas }) => list(offlineReplicas),
  })}`;
}
