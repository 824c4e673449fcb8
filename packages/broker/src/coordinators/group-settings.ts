/** The settings of groups: the broker's configuration in effect, overridden by that of single groups. */
import type { ConsumerGroupSettings, GroupSettings, StreamsGroupSettings } from "@samsa/coordinator";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import type { ConfigurationsImage } from "@samsa/metadata/image";
import { configResourceType } from "@samsa/protocol";

const msPerMinute = 60_000;
const shortSessionTimeoutMs = 10_000;

export function readGroupSettings(broker: BrokerConfig, configurations: ConfigurationsImage): GroupSettings {
  return {
    initialRebalanceDelayMs: broker.number("group.initial.rebalance.delay.ms"),
    classicMembersMax: broker.number("group.max.size"),
    offsetMetadataBytesMax: broker.number("offset.metadata.max.bytes"),
    offsetsRetentionMs: broker.number("offsets.retention.minutes") * msPerMinute,
    offsetsRetentionCheckIntervalMs: broker.number("offsets.retention.check.interval.ms"),
    consumerMembersMax: broker.number("group.consumer.max.size"),
    consumerAssignors: broker.list("group.consumer.assignors"),
    migrationPolicy: migrationPolicyOf(broker.string("group.consumer.migration.policy")),
    regexRefreshIntervalMs: broker.number("group.consumer.regex.refresh.interval.ms"),
    streamsMembersMax: broker.number("group.streams.max.size"),
    shareMembersMax: broker.number("group.share.max.size"),
    shareInitializeRetryMs: broker.number("group.share.initialize.retry.interval.ms"),
    consumerGroup: (groupId) => heartbeatSettings("consumer", groupId, broker, configurations),
    streamsGroup: (groupId) => streamsGroupSettings(groupId, broker, configurations),
    shareGroup: (groupId) => shareGroupSettings(groupId, broker, configurations),
  };
}

function migrationPolicyOf(text: string): GroupSettings["migrationPolicy"] {
  const policy = text.toLowerCase();
  return policy === "disabled" || policy === "downgrade" || policy === "upgrade" ? policy : "bidirectional";
}

function heartbeatSettings(
  kind: "consumer" | "share",
  groupId: string,
  broker: BrokerConfig,
  configurations: ConfigurationsImage,
): ConsumerGroupSettings {
  const setting = settingsOf(kind, groupId, broker, configurations);
  return {
    sessionTimeoutMs: setting("session.timeout.ms"),
    heartbeatIntervalMs: setting("heartbeat.interval.ms"),
    assignmentIntervalMs: setting("assignment.interval.ms"),
  };
}

/**
 * A share group's first assignment is empty, because its partitions have no state yet. So Kafka's default interval would
 * delay the first record by a second.
 */
function shareGroupSettings(
  groupId: string,
  broker: BrokerConfig,
  configurations: ConfigurationsImage,
): ConsumerGroupSettings {
  const settings = heartbeatSettings("share", groupId, broker, configurations);
  const isIntervalChosen = isChosen("share", "assignment.interval.ms", groupId, broker, configurations);
  return isIntervalChosen ? settings : { ...settings, assignmentIntervalMs: 0 };
}

function streamsGroupSettings(
  groupId: string,
  broker: BrokerConfig,
  configurations: ConfigurationsImage,
): StreamsGroupSettings {
  const setting = settingsOf("streams", groupId, broker, configurations);
  const isTimeoutChosen = isChosen("streams", "session.timeout.ms", groupId, broker, configurations);
  return {
    shortSessionTimeoutMs: isTimeoutChosen ? undefined : shortSessionTimeoutMs,
    sessionTimeoutMs: setting("session.timeout.ms"),
    heartbeatIntervalMs: setting("heartbeat.interval.ms"),
    assignmentIntervalMs: setting("assignment.interval.ms"),
    initialRebalanceDelayMs: setting("initial.rebalance.delay.ms", { isBounded: false }),
    standbyReplicas: Math.min(
      broker.number("group.streams.max.standby.replicas"),
      setting("num.standby.replicas", { isBounded: false }),
    ),
    taskOffsetIntervalMs: Math.max(
      broker.number("group.streams.min.task.offset.interval.ms"),
      setting("task.offset.interval.ms", { isBounded: false }),
    ),
    acceptableRecoveryLag: setting("acceptable.recovery.lag", { isBounded: false }),
  };
}

/** Whether the operator has set the value for the group or for the broker, or has set its minimum. */
function isChosen(
  kind: "share" | "streams",
  name: string,
  groupId: string,
  broker: BrokerConfig,
  configurations: ConfigurationsImage,
): boolean {
  const own = configurations.properties(configResourceType.group, groupId);
  return (
    own.has(`${kind}.${name}`) || broker.isSet(`group.${kind}.${name}`) || broker.isSet(`group.${kind}.min.${name}`)
  );
}

/**
 * A group's own values were validated when they were set, but the broker's limits may have changed since, so they are
 * applied again.
 */
function settingsOf(
  kind: "consumer" | "share" | "streams",
  groupId: string,
  broker: BrokerConfig,
  configurations: ConfigurationsImage,
): (name: string, how?: { readonly isBounded: boolean }) => number {
  const own = configurations.properties(configResourceType.group, groupId);
  return (name, { isBounded } = { isBounded: true }) => {
    const text = own.get(`${kind}.${name}`);
    if (text === undefined) return broker.number(`group.${kind}.${name}`);
    if (!isBounded) return Number(text);
    const lowest = broker.number(`group.${kind}.min.${name}`);
    const highest = broker.number(`group.${kind}.max.${name}`);
    return Math.min(highest, Math.max(lowest, Number(text)));
  };
}
