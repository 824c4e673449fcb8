/** The operations of a resource that a client may use (KIP-430), as a bit field. */
import { aclOperation, aclOperationsByResourceType } from "@samsa/protocol/acl-codes";
import type { ClientConnection } from "../handlers/client-connection.ts";
import { type AuthorizedResource, clusterResource } from "./authorizer.ts";

/** The value if the client did not request them. */
export const authorizedOperationsOmitted = -2147483648;

export function authorizedTopicOperations(connection: ClientConnection, name: string): number {
  return allowed(connection, { type: "TOPIC", name });
}

export function authorizedGroupOperations(connection: ClientConnection, name: string): number {
  return allowed(connection, { type: "GROUP", name });
}

/** Zero if the client may not describe the cluster. */
export function authorizedClusterOperations(connection: ClientConnection): number {
  return connection.allows("DESCRIBE", clusterResource, "choice") ? allowed(connection, clusterResource) : 0;
}

function allowed(connection: ClientConnection, resource: AuthorizedResource): number {
  let bits = 0;
  for (const operation of aclOperationsByResourceType[resource.type]) {
    if (connection.allows(operation, resource, "description")) bits |= 1 << aclOperation[operation];
  }
  return bits;
}
