/** Who may request delegation tokens: authenticated clients, unless they authenticated with a token themselves. */
import { isForGroups } from "@samsa/metadata/acls";
import { aclPermissionType } from "@samsa/protocol/acl-codes";
import { type Authorizer, anonymousPrincipal } from "../../authorization/authorizer.ts";
import type { ClientConnection } from "../client-connection.ts";

/** The timestamp in error responses. */
export const noTimestamp = -1;

/** A broker that forwards a request has already checked everything but the token. */
export function mayRequestDelegationTokens({ principal, login, isForwarded }: ClientConnection): boolean {
  if (principal.isTokenAuthenticated === true) return false;
  const isAnonymous = principal.type === anonymousPrincipal.type && principal.name === anonymousPrincipal.name;
  return isForwarded === true || login !== undefined || !isAnonymous;
}

/** A delegation token has no groups, so its holder would escape that DENY. */
export function hasDeniedGroup({ principal: { groups } }: ClientConnection, { acls = [] }: Authorizer): boolean {
  if (groups === undefined) return false;
  for (const acl of acls) if (acl.permissionType === aclPermissionType.DENY && isForGroups(acl, groups)) return true;
  return false;
}
