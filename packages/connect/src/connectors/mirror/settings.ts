/** The settings of the connectors. Names, meanings and defaults are those of MirrorMaker 2. */

import { parseSourceProgressTopic } from "@samsa/client/internals";
import type { Problem } from "@samsa/health/problems";
import type { SettingDefinitions, SettingRules, Settings } from "../../connector/index.ts";
import { compileRegex, regexSyntaxError } from "../../transforms/patterns.ts";
import { sourceClusterSettingRules, sourceClusterSettings } from "./connection-settings.ts";
import { ReplicationPolicy } from "./replication-policy.ts";

const policies = ["DefaultReplicationPolicy", "IdentityReplicationPolicy"] as const;

const wrongPatterns = (patterns: readonly string[]) =>
  patterns.map(regexSyntaxError).find((wrong) => wrong !== undefined);

const patterns = (defaultValue: readonly string[], importance: "high" | "medium", doc: string) =>
  ({ type: "list", default: defaultValue, importance, group: "Selection", doc, check: wrongPatterns }) as const;
const flag = (defaultValue: boolean, doc: string) =>
  ({ type: "boolean", default: defaultValue, importance: "low", doc }) as const;
const seconds = (defaultValue: number, doc: string) =>
  ({ type: "long", default: defaultValue, min: 0, importance: "low", doc: `${doc}, in seconds.` }) as const;
const replicas = (defaultValue: number, doc: string) =>
  ({
    type: "int",
    default: defaultValue,
    importance: "low",
    doc: `The replicas of ${doc}; fewer if there are fewer brokers.`,
  }) as const;

const lastName = (name: string): string => name.slice(name.lastIndexOf(".") + 1);

export const replicationFlowSettings = {
  ...sourceClusterSettings,
  "source.cluster.alias": {
    type: "string",
    importance: "high",
    group: "Names",
    doc: "The name of the cluster that is copied.",
  },
  "target.cluster.alias": {
    type: "string",
    default: "target",
    importance: "high",
    group: "Names",
    doc: "The name of the worker's own cluster. Topics that have come from it are not copied back.",
  },
  "replication.policy.class": {
    type: "string",
    default: policies[0],
    importance: "medium",
    group: "Names",
    doc: "DefaultReplicationPolicy names a copied topic SOURCE.TOPIC; IdentityReplicationPolicy keeps its name.",
    check: (name: string) =>
      policies.some((policy) => policy === lastName(name))
        ? undefined
        : `${name} is not one of ${policies.join(", ")}.`,
  },
  "replication.policy.separator": {
    type: "string",
    default: ".",
    group: "Names",
    doc: "The separator between the source cluster's alias and the topic.",
    check: (text: string) => (/^[\w.-]+$/.test(text) ? undefined : "Only letters, digits and . _ - are allowed."),
  },
  "replication.policy.internal.topic.separator.enabled": flag(
    true,
    "Whether the names of MirrorMaker 2's own topics have this separator, too.",
  ),
  enabled: flag(true, "With false the connector does nothing."),
  "offset-syncs.topic.location": {
    type: "string",
    default: "source",
    values: ["source", "target"],
    importance: "low",
    doc: "The cluster that has the offset-syncs topic.",
  },
  topics: patterns([".*"], "high", "Names or regular expressions of the topics to copy."),
  "topics.exclude": patterns(
    ["mm2.*\\.internal", ".*\\.replica", "__.*"],
    "high",
    "Names or regular expressions of topics that are not copied.",
  ),
} as const;

export const topicMirrorSettings = {
  "replication.factor": replicas(2, "copied topics"),
  "config.properties.exclude": patterns(
    [
      "follower\\.replication\\.throttled\\.replicas",
      "leader\\.replication\\.throttled\\.replicas",
      "message\\.timestamp\\.difference\\.max\\.ms",
      "message\\.timestamp\\.type",
      "unclean\\.leader\\.election\\.enable",
      "min\\.insync\\.replicas",
    ],
    "medium",
    "Settings of topics that are not copied.",
  ),
  "use.defaults.from": {
    type: "string",
    default: "target",
    values: ["source", "target"],
    importance: "low",
    doc: "Which cluster's defaults apply to mirrored topics.",
  },
  "refresh.topics.enabled": flag(true, "Whether new topics and partitions are copied without a restart."),
  "refresh.topics.interval.seconds": seconds(600, "How often new topics and partitions are looked for"),
  "sync.topic.configs.enabled": flag(true, "Whether changed settings of topics are copied."),
  "sync.topic.configs.interval.seconds": seconds(600, "How often the settings of topics are copied"),
  "sync.topic.acls.enabled": flag(true, "Whether ACLs are copied, and their copies deleted when they are revoked."),
  "sync.topic.acls.interval.seconds": seconds(600, "How often ACLs are copied"),
  "heartbeats.replication.enabled": flag(true, "Whether topics with heartbeats are copied even if topics omits them."),
  "emit.offset-syncs.enabled": flag(true, "Without offset syncs, the offsets of groups cannot be copied."),
  "offset.lag.max": {
    type: "long",
    default: 100,
    min: 0,
    importance: "low",
    doc: "The maximum number of records that a group may reprocess after it has moved.",
  },
  "offset-syncs.topic.replication.factor": replicas(3, "the topic with offset syncs"),
  "consumer.auto.offset.reset": {
    type: "string",
    default: "earliest",
    values: ["earliest", "latest"],
    importance: "medium",
    doc: "Where a topic is read from that was not copied yet.",
  },
  "consumer.isolation.level": {
    type: "string",
    default: "read_committed",
    values: ["read_committed", "read_uncommitted"],
    importance: "medium",
    doc: "read_uncommitted also copies the records of transactions that were aborted.",
  },
  "source.consumer.auto.offset.reset": {
    type: "string",
    optional: true,
    values: ["earliest", "latest"],
    doc: "Where the copy of a partition starts if there is no stored offset.",
  },
  "source.consumer.isolation.level": {
    type: "string",
    optional: true,
    values: ["read_committed", "read_uncommitted"],
    doc: "Whether records of open and aborted transactions are copied, too.",
  },
} as const;

export const groupMirrorSettings = {
  groups: patterns([".*"], "high", "Names or regular expressions of the groups whose offsets are copied."),
  "groups.exclude": patterns(
    ["console-consumer-.*", "connect-.*", "__.*"],
    "medium",
    "Names or regular expressions of groups to exclude.",
  ),
  "refresh.groups.enabled": flag(true, "Whether new groups are copied without a restart."),
  "refresh.groups.interval.seconds": seconds(600, "How often new groups are looked for"),
  "emit.checkpoints.enabled": flag(true, "The connector for groups does nothing else."),
  "emit.checkpoints.interval.seconds": seconds(60, "How often the offsets of groups are translated"),
  "sync.group.offsets.enabled": flag(
    false,
    "Whether groups get their offsets in the target cluster, as long as they have no members there.",
  ),
  "sync.group.offsets.interval.seconds": seconds(60, "How often groups get these offsets"),
  "checkpoints.topic.replication.factor": replicas(3, "the topic with checkpoints"),
} as const;

export const mirrorHeartbeatSettings = {
  "emit.heartbeats.enabled": flag(true, "The connector for heartbeats does nothing else."),
  "emit.heartbeats.interval.seconds": seconds(1, "How often a heartbeat is written"),
  "heartbeats.topic.replication.factor": replicas(3, "the topic with heartbeats"),
} as const;

const allSettings: SettingDefinitions = {
  ...replicationFlowSettings,
  ...topicMirrorSettings,
  ...groupMirrorSettings,
  ...mirrorHeartbeatSettings,
};

const noClasses = "Java classes cannot be loaded.";

/** A file for MirrorMaker 2 has the settings of all connectors, and each ignores those of the others. */
export function mirrorSettingRules(own: SettingDefinitions): SettingRules {
  const { ignored = [], refused } = sourceClusterSettingRules;
  return {
    ignored: [
      ...Object.keys(allSettings).filter((name) => !Object.hasOwn(own, name)),
      ...ignored,
      ...[
        "admin.timeout.ms",
        "consumer.poll.timeout.ms",
        "offset-syncs.*",
        "replication.policy.*",
        "forwarding.admin.class",
      ],
    ],
    refused: {
      ...refused,
      "topic.filter.class": noClasses,
      "group.filter.class": noClasses,
      "config.property.filter.class": noClasses,
    },
  };
}

export type ReplicationFlowSettings = Settings<typeof replicationFlowSettings>;
export type TopicMirrorSettings = ReplicationFlowSettings & Settings<typeof topicMirrorSettings>;

/** What only the connector `mirror` has, which prepares the move of applications to the target. */
export interface ClusterMigrationOptions {
  readonly isGroupSelected: (group: string) => boolean;
  readonly copiesHeartbeats: boolean;
  readonly emitsOffsetSyncs: boolean;
  readonly startsAtEnd: boolean;
  /** The current warnings about groups, for the status. */
  readonly groupProblems: () => readonly Problem[];
}

export function mirrorStartsAtEnd(config: TopicMirrorSettings): boolean {
  return (config["source.consumer.auto.offset.reset"] ?? config["consumer.auto.offset.reset"]) === "latest";
}

export function createReplicationPolicy(
  config: ReplicationFlowSettings,
  move: ClusterMigrationOptions | undefined,
): ReplicationPolicy {
  const separator = config["replication.policy.separator"];
  return new ReplicationPolicy({
    keepsNames: lastName(config["replication.policy.class"]) === "IdentityReplicationPolicy",
    hasRemoteHeartbeats: move?.copiesHeartbeats ?? true,
    separator,
    internalSeparator: config["replication.policy.internal.topic.separator.enabled"] ? separator : ".",
    source: config["source.cluster.alias"],
    target: config["target.cluster.alias"],
  });
}

export function createNameFilter(include: readonly string[], exclude: readonly string[]): (name: string) => boolean {
  const [included, excluded] = [include, exclude].map((expressions) => expressions.map(compileRegex));
  return (name) =>
    included?.some((pattern) => pattern.matches(name)) === true &&
    excluded?.some((pattern) => pattern.matches(name)) !== true;
}

const sqlPrefix = "_samsa-sql-";

/**
 * Selects topics or groups. Under the same names, those of SQL queries need a pattern of their own: a new query with the
 * same id would restore the copied state, and continue at copied offsets that can be older.
 */
export function createSelectionFilter(
  { keepsNames }: ReplicationPolicy,
  include: readonly string[],
  exclude: readonly string[],
): (name: string) => boolean {
  const isSelected = createNameFilter(include, exclude);
  const sqlPatterns = include.filter((pattern) => pattern.startsWith(sqlPrefix));
  const isNamed = createNameFilter(sqlPatterns, exclude);
  // The boundaries of a source are offsets of its own cluster.
  return (name) =>
    !parseSourceProgressTopic(name) && (keepsNames && name.startsWith(sqlPrefix) ? isNamed(name) : isSelected(name));
}
