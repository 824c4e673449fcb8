/** The checks and permissions that ConsumerGroupDescribe, ShareGroupDescribe and StreamsGroupDescribe share. */
import { errorCode } from "@samsa/protocol";
import { authorizedGroupOperations, authorizedOperationsOmitted } from "../../authorization/authorized-operations.ts";
import { authorizationErrors } from "../../authorization/authorizer.ts";
import { groupProtocolDisabledError, isGroupProtocolEnabled } from "../../coordinators/group-protocols.ts";
import type { ClientConnection } from "../client-connection.ts";
import type { NodeServices } from "../node-services.ts";

interface DescribeExchange {
  readonly request: { readonly groupIds: readonly string[]; readonly includeAuthorizedOperations: boolean };
  readonly connection: ClientConnection;
}

interface GroupProtocol<Group> {
  readonly name: "consumer" | "share" | "streams";
  describe(groupId: string): Promise<Group>;
  /** A client that may not describe one of these topics gets `hiddenTopicMessage` instead of the group. */
  topicsOf(group: Group): readonly string[];
  readonly hiddenTopicMessage: string;
}

type GroupError = { readonly groupId: string; readonly errorCode: number; readonly errorMessage?: string | null };

/** A duplicate group id is described once: a group may have thousands of members. */
export function describeEachGroup<Group extends { readonly errorCode: number }>(
  { request, connection }: DescribeExchange,
  services: NodeServices,
  protocol: GroupProtocol<Group>,
): Promise<(Group | GroupError)[]> {
  const isHidden = (name: string): boolean => !connection.allows("DESCRIBE", { type: "TOPIC", name });
  const describe = async (groupId: string): Promise<Group | GroupError> => {
    if (!isGroupProtocolEnabled(services, protocol.name)) return { groupId, ...groupProtocolDisabledError };
    if (!connection.allows("DESCRIBE", { type: "GROUP", name: groupId }))
      return { groupId, errorCode: authorizationErrors.GROUP.errorCode };
    if (groupId === "") return { groupId, errorCode: errorCode.INVALID_GROUP_ID };
    const group = await protocol.describe(groupId);
    if ([...new Set(protocol.topicsOf(group))].some(isHidden))
      return { groupId, errorCode: authorizationErrors.TOPIC.errorCode, errorMessage: protocol.hiddenTopicMessage };
    const isRequested = request.includeAuthorizedOperations && group.errorCode === errorCode.NONE;
    return {
      ...group,
      authorizedOperations: isRequested ? authorizedGroupOperations(connection, groupId) : authorizedOperationsOmitted,
    };
  };
  return Promise.all([...new Set(request.groupIds)].map(describe));
}
