/** Finds why a member of a group has no partitions, for the member's own log. */
import type { WaitExplainer } from "../../consumer/group/idle-member-log.ts";
import { AdminRequestSender } from "../requests/requests.ts";
import { describeGroupWithTopics } from "./describe-group.ts";
import { explainMemberWait, explainRebalance, explainTakenInstanceId } from "./group-waits.ts";

const describeMsMax = 5000;

export const explainWait: WaitExplainer = async (cluster, { groupId, memberId, instanceId }, isJoining, signal) => {
  const requests = new AdminRequestSender(cluster, { timeoutMs: describeMsMax });
  const group = await describeGroupWithTopics(requests, groupId, requests.deadline({ signal }));
  const own = group.members.find((member) => member.memberId === memberId);
  const ofMember = own === undefined ? explainTakenInstanceId(group, instanceId) : explainMemberWait(group, own);
  return { isStable: group.state === "Stable", wait: isJoining ? explainRebalance(group) : ofMember };
};
