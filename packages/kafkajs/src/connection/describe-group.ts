/** Describes a group with the bytes of its members, for consumers and the admin client. */
import { describeGroupsRequest } from "@samsa/protocol/messages/describe-groups-request";
import { describeGroupsResponse } from "@samsa/protocol/messages/describe-groups-response";
import type { ConsumerGroupState, GroupDescription } from "../api/basics.ts";
import { throwFirstResponseError } from "../common/translated-errors.ts";
import type { ClientSession } from "./session.ts";

/** Later versions respond with an error instead of the state `Dead`. */
const api = { request: describeGroupsRequest, response: describeGroupsResponse, highestVersion: 5 };

export async function describeGroup(session: ClientSession, groupId: string): Promise<GroupDescription> {
  const message = () => ({ groups: [groupId] });
  const { groups } = await session.request({
    target: { group: groupId },
    api,
    message,
    statuses: (response) => response.groups,
  });
  throwFirstResponseError(groups, `describing group ${groupId}`);
  const [description] = groups.map(({ errorCode, groupState, protocolType, protocolData, members }) => ({
    errorCode,
    groupId,
    state: groupState as ConsumerGroupState,
    protocolType,
    protocol: protocolData,
    members: members.map(({ groupInstanceId, ...member }) => member),
  }));
  return description as GroupDescription;
}
