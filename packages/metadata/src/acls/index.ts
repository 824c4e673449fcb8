/** ACLs: authorization, filters and hosts. */
export {
  type AclDecision,
  type AclRequest,
  decideByAcls,
  isAllowedOnAnyResource,
  isForGroups,
} from "./acl-decision.ts";
export { type AclFilter, matchesAclFilter } from "./acl-filter.ts";
export {
  type AccessDecision,
  type AccessExplanation,
  type AccessQuery,
  aclResourcesForAccessQuery,
  explainAccess,
} from "./explain-access.ts";
export { hostAddressFromBytes, hostAddressToBytes, normalizeHostAddress } from "./host-address.ts";
export { ineffectiveAclReason } from "./ineffective-acl.ts";
export { type AclWithEnumNames, aclFromNames } from "./named-acl.ts";
