/** Matches ACLs against the filter of a DescribeAcls or DeleteAcls request. */
import { aclAnyCode, aclPatternType, aclWildcard } from "@samsa/protocol/acl-codes";
import type { DeleteAclsRequestDeleteAclsFilter } from "@samsa/protocol/messages/delete-acls-request";
import type { Acl } from "../image/acl-index.ts";
import { normalizeHostAddress } from "./host-address.ts";

/** Both requests have the same fields. */
export type AclFilter = DeleteAclsRequestDeleteAclsFilter;

export function matchesAclFilter(filter: AclFilter, acl: Acl): boolean {
  const { principalFilter: principal, hostFilter: host } = filter;
  return (
    matchesCode(filter.resourceTypeFilter, acl.resourceType) &&
    matchesCode(filter.operation, acl.operation) &&
    matchesCode(filter.permissionType, acl.permissionType) &&
    (principal === null || principal === acl.principal) &&
    // Apache Kafka stores the host as it was written.
    (host === null || host === acl.host || normalizeHostAddress(host) === acl.host) &&
    matchesResource(filter, acl)
  );
}

function matchesCode(requested: number, code: number): boolean {
  return requested === aclAnyCode || requested === code;
}

function matchesResource({ resourceNameFilter: name, patternTypeFilter: requested }: AclFilter, acl: Acl): boolean {
  const { resourceName, patternType } = acl;
  if (requested !== aclPatternType.MATCH) {
    return matchesCode(requested, patternType) && (name === null || name === resourceName);
  }
  if (name === null || name === resourceName) return true;
  return patternType === aclPatternType.PREFIXED ? name.startsWith(resourceName) : resourceName === aclWildcard;
}
