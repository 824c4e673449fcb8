/**
 * Finds how far the slowest group has read each partition of some topics.
 *
 * Samsa's brokers answer that themselves, also for groups that the user may not describe. With other brokers, the client
 * reads the offsets of all groups that it can see.
 */
import { findSlowestGroupsRequest } from "@samsa/protocol/messages/find-slowest-groups-request";
import { findSlowestGroupsResponse } from "@samsa/protocol/messages/find-slowest-groups-response";
import type { CallOptions, Deadline } from "../../cluster/deadline.ts";
import type { Kafka } from "../../kafka.ts";
import { KafkaError } from "../../kafka-error.ts";
import { formatTopicPartition, type TopicPartitionOffset } from "../../offsets/topic-partition.ts";
import { hasClusterPermission } from "../access/permission-checks.ts";
import { AdminRequestSender, successful, throwOnErrorCode } from "../requests/requests.ts";

export interface GroupPosition extends TopicPartitionOffset {
  /** Null if the user may not describe the group. */
  readonly groupId: string | null;
}

export interface SlowestGroups {
  /** By the name of the partition. A partition that no group reads is missing. */
  readonly positions: ReadonlyMap<string, GroupPosition>;
  /** Whether the brokers may hide further groups from this user. */
  readonly mayLackGroups: boolean;
  /** The number of groups whose offsets the client had to read. */
  readonly scannedGroups: number;
}

export interface SlowestGroupsQuery {
  readonly topics: readonly string[];
  readonly ignoredGroupId: string | null;
}

const api = { request: findSlowestGroupsRequest, response: findSlowestGroupsResponse };
const defaultTimeoutMs = 30_000;
/** The admin client also reads the lag of each group, and would wait for any offline partition. */
const brokerTimeoutMs = 1000;

/** Rejects if the result would lack the groups of an unavailable coordinator. */
export async function findSlowestGroups(
  kafka: Kafka,
  query: SlowestGroupsQuery,
  options: CallOptions = {},
): Promise<SlowestGroups> {
  const requests = new AdminRequestSender(kafka.cluster, { timeoutMs: defaultTimeoutMs });
  const deadline = requests.deadline(options);
  const brokers = await requests.brokers(deadline);
  const connections = await Promise.all(brokers.map((broker) => kafka.cluster.connection({ broker }, deadline)));
  if (!connections.every((connection) => connection.offers(api))) return scanGroups(kafka, query, deadline);
  const what = `finding the groups of ${query.topics.join(", ")}`;
  const results = await requests.sendToBrokers("__consumer_offsets", {
    what,
    api,
    deadline,
    message: () => query,
    check: ({ errorCode }) => throwOnErrorCode(errorCode, what, null, "DESCRIBE"),
  });
  const responses = results.map(({ response }) => response);
  const searched = responses.reduce((sum, each) => sum + each.searchedPartitionCount, 0);
  if (responses.some(({ offsetsPartitionCount }) => offsetsPartitionCount !== searched))
    throw new KafkaError("COORDINATOR_NOT_AVAILABLE", `${what} failed, because some groups have no coordinator now`);
  const positions = responses.flatMap(({ groups }) => groups.map((each) => ({ ...each, offset: Number(each.offset) })));
  return { positions: lowestByPartition(positions), mayLackGroups: false, scannedGroups: 0 };
}

async function scanGroups(
  kafka: Kafka,
  { topics, ignoredGroupId }: SlowestGroupsQuery,
  deadline: Deadline,
): Promise<SlowestGroups> {
  const admin = kafka.admin({ brokerTimeoutMs });
  // With this permission, brokers also list the groups that the user may not describe.
  let mayLackGroups = !(await hasClusterPermission(kafka, "DESCRIBE").catch((error: unknown) => {
    if (KafkaError.is(error) && error.code === "UNSUPPORTED_VERSION") return false;
    throw error;
  }));
  const withoutOffsets = (error: unknown): never[] => {
    if (KafkaError.is(error) && error.code === "GROUP_AUTHORIZATION_FAILED") mayLackGroups = true;
    else if (!KafkaError.is(error) || error.code !== "GROUP_ID_NOT_FOUND") throw error;
    return [];
  };
  const listed = await admin.groups.list({ ...deadline.remaining, onMissing: withoutOffsets });
  const others = listed.filter(({ groupId }) => groupId !== ignoredGroupId);
  const idsOf = (isShare: boolean): string[] =>
    others.filter(({ type }) => (type.toLowerCase() === "share") === isShare).map(({ groupId }) => groupId);
  const isWanted = ({ topic }: { readonly topic: string }): boolean => topics.includes(topic);
  const committed = (await admin.groups.offsetsOf(idsOf(false), deadline.remaining)).flatMap(
    ({ groupId, offsets, error }): GroupPosition[] =>
      // The error of a partition is about its lag alone.
      (offsets ?? withoutOffsets(error))
        .filter(isWanted)
        .map(({ topic, partition, offset }) => ({ groupId, topic, partition, offset })),
  );
  const shared = idsOf(true).map(async (groupId): Promise<GroupPosition[]> => {
    const states = await admin.shareGroups.offsets(groupId, deadline.remaining).catch(withoutOffsets);
    // The stored start offset is one acknowledgement behind, so only the lag shows that a group has finished all.
    return successful(states.filter(isWanted)).flatMap(({ topic, partition, startOffset: offset, lag }) =>
      offset === null || lag === 0 ? [] : { groupId, topic, partition, offset },
    );
  });
  const positions = lowestByPartition([...committed, ...(await Promise.all(shared)).flat()]);
  return { positions, mayLackGroups, scannedGroups: others.length };
}

function lowestByPartition(positions: readonly GroupPosition[]): Map<string, GroupPosition> {
  // The last entry of a key stays.
  return new Map(positions.toSorted((a, b) => b.offset - a.offset).map((each) => [formatTopicPartition(each), each]));
}

export function describeGroupOf({ groupId }: GroupPosition): string {
  return groupId === null ? "a group that this user may not describe" : `the group ${groupId}`;
}
