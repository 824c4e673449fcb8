/**
 * Reads the committed offsets of many groups with one request for each coordinator, because one for each group would
 * take minutes.
 */
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import { offsetFetchRequest } from "@samsa/protocol/messages/offset-fetch-request";
import { type OffsetFetchResponse, offsetFetchResponse } from "@samsa/protocol/messages/offset-fetch-response";
import type { Deadline } from "../../cluster/deadline.ts";
import { KafkaError } from "../../kafka-error.ts";
import { BrokerTimeoutError } from "../requests/broker-timeouts.ts";
import type { AdminRequestSender } from "../requests/requests.ts";
import type { CommittedOffset } from "./group-offsets.ts";

/** From these versions on, Kafka 3.0, a request may name several groups. */
const findApi = { request: findCoordinatorRequest, response: findCoordinatorResponse, lowestVersion: 4 };
const fetchApi = { request: offsetFetchRequest, response: offsetFetchResponse, lowestVersion: 8, highestVersion: 9 };
const groupType = 0;
/** Limits the size of the response. */
const groupsPerRequest = 1000;

/**
 * Returns the offsets by group. A group is missing if its coordinator has returned an error for it; a request for that
 * group alone shows the reason.
 */
export async function fetchOffsetsOfGroups(
  requests: AdminRequestSender,
  groupIds: readonly string[],
  deadline: Deadline,
): Promise<Map<string, CommittedOffset[]>> {
  const found = new Map<string, CommittedOffset[]>();
  for (let first = 0; first < groupIds.length; first += groupsPerRequest) {
    const some = groupIds.slice(first, first + groupsPerRequest);
    const coordinators = await unlessFailed(
      requests.sendOnce({
        target: "any",
        api: findApi,
        deadline,
        message: () => ({ keyType: groupType, coordinatorKeys: some }),
      }),
    );
    const known = coordinators?.coordinators.filter(({ errorCode }) => errorCode === 0) ?? [];
    const fetching = Array.from(
      Map.groupBy(known, ({ nodeId }) => nodeId),
      async ([broker, keys]) => {
        const groups = keys.map(({ key: groupId }) => ({ groupId, topics: null }));
        const adminRequest = { target: { broker }, api: fetchApi, deadline, message: () => ({ groups }) };
        const response = await unlessFailed(requests.sendOnce(adminRequest));
        for (const { groupId, errorCode, topics } of response?.groups ?? [])
          if (errorCode === 0) found.set(groupId, committedOffsetsInResponse(topics));
      },
    );
    await Promise.all(fetching);
  }
  return found;
}

async function unlessFailed<Reply>(pending: Promise<Reply>): Promise<Reply | undefined> {
  try {
    return await pending;
  } catch (error) {
    if (KafkaError.is(error) || error instanceof BrokerTimeoutError) return undefined;
    throw error;
  }
}

type TopicResponses = OffsetFetchResponse["topics"] | OffsetFetchResponse["groups"][number]["topics"];

/** Returns the offsets in a response, ordered by topic and partition. */
export function committedOffsetsInResponse(topics: TopicResponses): CommittedOffset[] {
  return topics
    .flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partitionIndex, committedOffset, committedLeaderEpoch, metadata }) => ({
        topic,
        partition: partitionIndex,
        offset: Number(committedOffset),
        leaderEpoch: committedLeaderEpoch,
        metadata: metadata ?? "",
      })),
    )
    .filter(({ offset }) => offset >= 0)
    .toSorted((a, b) => (a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1));
}
