/**
 * The internal topics of an application. Their names begin with its id, and the first instance creates them with these
 * settings.
 */
import type { ChangelogCleanup } from "../stores/store-definition.ts";
import type { Topology, TopologyStep } from "./topology.ts";

export interface InternalTopic {
  readonly name: string;
  /** Undefined: the same number as the topics that its task reads. */
  readonly partitions: number | undefined;
  /** Settings of the topic, by name. */
  readonly settings: Readonly<Record<string, string>>;
}

export interface InternalTopics {
  /** The repartition topics that these steps read. */
  readonly repartition: InternalTopic[];
  readonly changelogs: InternalTopic[];
}

/** Added to the retention, because the clocks of brokers may be ahead of the records' timestamps. */
export const reserveMs: number = 24 * 60 * 60 * 1000;
/** The highest value that brokers accept. */
const forever = "9223372036854775807";
const repartitionSettings = { "cleanup.policy": "delete", "retention.ms": "-1", "segment.bytes": "52428800" };

export function changelogTopicName(applicationId: string, store: string): string {
  return `${applicationId}-${store}-changelog`;
}

/** Returns the name on the broker of a source's or sink's topic. */
export function resolveTopicName(topology: Topology, applicationId: string, topic: string): string {
  return topology.repartitionTopics.has(topic) ? `${applicationId}-${topic}` : topic;
}

/**
 * `steps` are those of a sub-topology. Topics and settings are sorted by name, because brokers compare what the members
 * of a group send, including members in Java.
 */
export function listInternalTopics(
  topology: Topology,
  applicationId: string,
  steps: readonly TopologyStep[],
): InternalTopics {
  const read = steps.flatMap((step) => (step.kind === "source" ? step.topics : []));
  const repartition = read.filter((topic) => topology.repartitionTopics.has(topic));
  const stores = new Set(steps.flatMap((step) => (step.kind === "processor" ? step.stores : [])));
  return {
    repartition: byName(
      repartition.map((topic) => ({
        name: resolveTopicName(topology, applicationId, topic),
        partitions: topology.repartitionPartitions.get(topic),
        settings: sorted(repartitionSettings),
      })),
    ),
    changelogs: byName(
      [...stores].flatMap((store) => {
        const changelog = topology.stores.get(store)?.changelog ?? false;
        if (changelog === false) return [];
        const settings = sorted({ ...cleanupSettings(changelog), ...changelog.settings });
        return [{ name: changelogTopicName(applicationId, store), partitions: undefined, settings }];
      }),
    ),
  };
}

export interface ExpiringChangelog {
  readonly store: string;
  readonly topic: string;
  /** The `retention.ms` that the topic is created with. */
  readonly retention: string | undefined;
}

/** The changelogs of windows and joins, except those whose cleanup the application has chosen. */
export function expiringChangelogsOf({ stores }: Topology, applicationId: string): ExpiringChangelog[] {
  return [...stores].flatMap(([store, { changelog, neededFromMs }]) => {
    if (changelog === false || neededFromMs === undefined) return [];
    if ((changelog.settings?.["retention.ms"] ?? changelog.settings?.["cleanup.policy"]) !== undefined) return [];
    const retention = cleanupSettings(changelog)["retention.ms"];
    return [{ store, topic: changelogTopicName(applicationId, store), retention }];
  });
}

function cleanupSettings(changelog: ChangelogCleanup): Record<string, string> {
  const settings = { "cleanup.policy": changelog.cleanup };
  if (changelog.cleanup !== "compact") {
    const retentionMs = changelog.retentionMs + reserveMs;
    return { ...settings, "retention.ms": retentionMs > Number.MAX_SAFE_INTEGER ? forever : String(retentionMs) };
  }
  const { historyMs } = changelog;
  return historyMs === undefined ? settings : { ...settings, "min.compaction.lag.ms": String(historyMs + reserveMs) };
}

function sorted(settings: Readonly<Record<string, string>>): Record<string, string> {
  const all = Object.entries({ "message.timestamp.type": "CreateTime", ...settings });
  return Object.fromEntries(all.sort(([one], [other]) => (one < other ? -1 : 1)));
}

function byName(topics: InternalTopic[]): InternalTopic[] {
  return topics.sort((one, other) => (one.name < other.name ? -1 : 1));
}
