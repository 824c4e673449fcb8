/**
 * Reads the committed offsets of many groups with one request for each coordinator, because one for each group would
 * take minutes.
 */

import { offsetFetchRequest } from "@samsa/protocol/messages/offset-fetch-request";
import { type OffsetFetchResponse, offsetFetchResponse } from "@samsa/protocol/messages/offset-fetch-response";
import type { Deadline } from "../../cluster/deadline.ts";
import { applicationMetadata } from "../../offsets/known-partitions.ts";
import type { AdminRequestSender } from "../requests/requests.ts";
import { sendToCoordinators } from "../requests/send-to-coordinators.ts";
import type { CommittedOffset } from "./group-offsets.ts";

/** From this version on, Kafka 3.0, a request may name several groups. */
const fetchApi = { request: offsetFetchRequest, response: offsetFetchResponse, lowestVersion: 8, highestVersion: 9 };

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
  await sendToCoordinators(requests, groupIds, deadline, async (broker, coordinated) => {
    const groups = coordinated.map((groupId) => ({ groupId, topics: null }));
    const response = await requests.sendOnce({
      target: { broker },
      api: fetchApi,
      deadline,
      message: () => ({ groups }),
    });
    for (const { groupId, errorCode, topics } of response.groups)
      if (errorCode === 0) found.set(groupId, committedOffsetsInResponse(topics));
  });
  return found;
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
        metadata: applicationMetadata(metadata),
      })),
    )
    .filter(({ offset }) => offset >= 0)
    .toSorted((a, b) => (a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1));
}
