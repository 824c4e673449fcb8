/** A static leader that returns gets the group's stored assignment, which lacks the partitions created meanwhile. */
import { describeGroupsRequest } from "@samsa/protocol/messages/describe-groups-request";
import { describeGroupsResponse } from "@samsa/protocol/messages/describe-groups-response";
import type { Cluster } from "../../../cluster/cluster.ts";
import type { Deadline } from "../../../cluster/deadline.ts";
import { formatTopicPartition } from "../../../offsets/topic-partition.ts";
import { decodeAssignment } from "./consumer-protocol.ts";

const describeApi = { request: describeGroupsRequest, response: describeGroupsResponse };

const namesIn = (assignment: Buffer): string[] => decodeAssignment(assignment).map(formatTopicPartition);

/** False also if the group cannot be described, because a rebalance is better than unread partitions. */
export async function hasAssignedAll(
  cluster: Cluster,
  group: string,
  computed: readonly { readonly assignment: Buffer }[],
  deadline: Deadline,
): Promise<boolean> {
  try {
    const { groups } = await cluster.send({ group }, describeApi, () => ({ groups: [group] }), { deadline });
    const stored = new Set(groups[0]?.members.flatMap(({ memberAssignment }) => namesIn(memberAssignment)));
    return computed.every(({ assignment }) => namesIn(assignment).every((name) => stored.has(name)));
  } catch {
    return false;
  }
}
