/** Finds what prevents a change of a share group's offsets, whatever the state of the group. */
import { errorCode } from "@samsa/protocol";
import type { AuthorizationError } from "../../authorization/authorizer.ts";
import { groupProtocolDisabledError, isGroupProtocolEnabled } from "../../coordinators/group-protocols.ts";
import type { NodeServices } from "../node-services.ts";

const unnamed = { errorCode: errorCode.INVALID_GROUP_ID, errorMessage: "The group id is invalid." };

export function shareOffsetChangeError(groupId: string, services: NodeServices): AuthorizationError | undefined {
  if (!isGroupProtocolEnabled(services, "share")) return groupProtocolDisabledError;
  return groupId === "" ? unnamed : undefined;
}
