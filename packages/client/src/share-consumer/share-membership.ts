/** A member of a share group (KIP-932). Several members may have the same partition. */
import type { Logger } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { shareGroupHeartbeatRequest } from "@samsa/protocol/messages/share-group-heartbeat-request";
import { shareGroupHeartbeatResponse } from "@samsa/protocol/messages/share-group-heartbeat-response";
import type { Cluster } from "../cluster/cluster.ts";
import { Deadline } from "../cluster/deadline.ts";
import { HeartbeatMembership } from "../consumer/group/epochs/heartbeat-membership.ts";
import {
  type PartitionWithTopicId,
  resolveAssignedPartitions,
  topicIdPartitionKey,
} from "../consumer/group/epochs/partitions-by-id.ts";
import type { SubscribedTopics } from "../consumer/group/subscribed-topics.ts";
import { KafkaError } from "../kafka-error.ts";
import type { ShareConsumerSettings } from "./share-consumer-options.ts";

const api = { request: shareGroupHeartbeatRequest, response: shareGroupHeartbeatResponse };
/**
 * The first response has no partitions, because the broker is still assigning them. So the next heartbeat is sent soon,
 * and then after twice the time, until there are some or the broker's interval is reached.
 */
const firstIntervalMs = 50;
/** Each member gets a partition, as soon as the brokers have stored the state of the group. */
const assignmentMsMax = 9000;
const shareStateTopic = "__share_group_state";
const lookUpMsMax = 1000;

export interface ShareMembershipOptions {
  readonly cluster: Cluster;
  readonly logger: Logger;
  readonly settings: ShareConsumerSettings;
  readonly topics: SubscribedTopics;
}

export function createShareMembership(options: ShareMembershipOptions): HeartbeatMembership<PartitionWithTopicId> {
  const { cluster, logger, settings, topics } = options;
  const { group: groupId, rack } = settings;
  /** The subscription in the last heartbeat that had one. */
  let subscribed = "";
  let intervalMs = firstIntervalMs;
  let hasPartitions = false;
  /** Undefined while no assignment is expected. */
  let warnAtMs: number | undefined;
  const warnIfUnassigned = (names: readonly string[]): void => {
    const nowMs = cluster.world.clock.monotonicMs();
    const isExpected = !hasPartitions && names.some((name) => cluster.metadata.topics.has(name));
    warnAtMs = isExpected ? (warnAtMs ?? nowMs + assignmentMsMax) : undefined;
    if (warnAtMs === undefined || nowMs < warnAtMs) return;
    warnAtMs = Number.POSITIVE_INFINITY;
    void adviceFor(cluster).then((advice) => {
      logger.warn(
        `The share group ${groupId} has assigned no partition in ${assignmentMsMax} ms, so no record arrives. ${advice}`,
      );
    });
  };
  return new HeartbeatMembership<PartitionWithTopicId>({
    cluster,
    logger,
    groupId,
    instanceId: undefined,
    capability: "share groups",
    nameOf: topicIdPartitionKey,
    waitsFor: () => false,
    async send({ memberId, epoch, isJoining, owned, tracked }, deadline) {
      if (epoch >= 0) topics.renew(cluster);
      const names = epoch < 0 ? [] : (topics.known(cluster) ?? (await topics.now(cluster, deadline)));
      const requested = names.join();
      const isNew = isJoining || (epoch > 0 && (requested !== subscribed || owned !== null));
      const message = {
        groupId,
        memberId,
        memberEpoch: epoch,
        rackId: isJoining ? rack || null : null,
        subscribedTopicNames: isNew ? [...names] : null,
      };
      const how = { deadline, purpose: `group of consumer ${settings.number}` } as const;
      const response = await cluster.send(
        { group: groupId },
        api,
        tracked(() => message),
        how,
      );
      if (response.errorCode !== errorCode.NONE)
        throw KafkaError.ofCode(response.errorCode, `heartbeat to group ${groupId}`, response.errorMessage, {
          group: "READ on the group",
          topic: "READ on each subscribed topic",
        });
      subscribed = requested;
      const assigned = response.assignment?.topicPartitions;
      hasPartitions ||= assigned !== undefined && assigned.length > 0;
      warnIfUnassigned(names);
      const untilWarningMs = (warnAtMs ?? Number.POSITIVE_INFINITY) - cluster.world.clock.monotonicMs();
      if (isJoining) intervalMs = firstIntervalMs;
      intervalMs = assigned !== undefined && assigned.length > 0 ? response.heartbeatIntervalMs : 2 * intervalMs;
      return {
        memberEpoch: response.memberEpoch,
        heartbeatIntervalMs: Math.min(intervalMs, response.heartbeatIntervalMs, untilWarningMs),
        assignment: assigned === undefined ? null : () => resolveAssignedPartitions(cluster, assigned),
      };
    },
  });
}

/** The replication factor is not the cause if the topic for the state exists. Never rejects. */
async function adviceFor(cluster: Cluster): Promise<string> {
  const deadline = new Deadline(cluster.world.clock, lookUpMsMax);
  const metadata = await cluster.uncachedMetadata([shareStateTopic], deadline).catch(() => undefined);
  return metadata?.topics.has(shareStateTopic) === true
    ? "See the log of the group's coordinator"
    : "Apache Kafka with fewer than three brokers needs share.coordinator.state.topic.replication.factor=1 and share.coordinator.state.topic.min.isr=1";
}
