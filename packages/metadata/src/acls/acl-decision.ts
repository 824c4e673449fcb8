/**
 * Authorizes a request by ACLs, as Kafka's StandardAuthorizer does: DENY wins over ALLOW, and some operations imply
 * others.
 *
 * Invariant: what is unknown about a user matches each DENY that it could match, and no ALLOW.
 */
import {
  type AclOperation,
  type AclResourceType,
  aclAllOperationsCode,
  aclOperation,
  aclPatternType,
  aclPermissionType,
  aclResourceType,
  aclWildcard,
  unknownGroups,
  unknownHost,
  wildcardPrincipal,
} from "@samsa/protocol/acl-codes";
import type { Acl, AclIndex } from "../image/acl-index.ts";
import { isAddressInRange, isAddressRange } from "./address-range.ts";

export interface AclRequest {
  /** For example `User:shop`. */
  readonly principal: string;
  /** The user's groups at the identity provider, such as `Group:payments`, or `unknownGroups`. */
  readonly groups?: ReadonlySet<string> | undefined;
  /** In the form that `normalizeHostAddress` returns, or `unknownHost`. */
  readonly host: string;
  readonly operation: AclOperation;
  readonly resourceType: AclResourceType;
}

export interface AclDecision {
  /** Undefined if no ACL covers the resource, for any principal. */
  readonly isAllowed: boolean | undefined;
  /** The ACL that decided; undefined if none matches this client and operation. */
  readonly acl: Acl | undefined;
}

/** Operation → the operations whose ALLOW implies it. A DENY implies nothing. */
const impliedBy: ReadonlyMap<number, readonly number[]> = new Map([
  [aclOperation.DESCRIBE, [aclOperation.READ, aclOperation.WRITE, aclOperation.DELETE, aclOperation.ALTER]],
  [aclOperation.DESCRIBE_CONFIGS, [aclOperation.ALTER_CONFIGS]],
]);

export function decideByAcls(index: AclIndex, query: AclRequest, resourceName: string): AclDecision {
  const covering = index.covering(aclResourceType[query.resourceType], resourceName);
  if (covering.length === 0) return { isAllowed: undefined, acl: undefined };
  const operation = aclOperation[query.operation];
  let permission: Acl | undefined;
  for (const acls of covering) {
    for (const acl of acls) {
      if (!isFor(acl, query)) continue;
      if (acl.permissionType === aclPermissionType.DENY) {
        if (names(acl, operation)) return { isAllowed: false, acl };
      } else if (permission === undefined && (names(acl, operation) || implies(acl, operation))) permission = acl;
    }
  }
  return { isAllowed: permission !== undefined, acl: permission };
}

/**
 * Whether the client may be allowed the operation on any resource of the type: an ALLOW exists that no DENY covers
 * completely. Implied operations do not count here.
 */
export function isAllowedOnAnyResource(index: AclIndex, query: AclRequest): boolean {
  const type = aclResourceType[query.resourceType];
  const operation = aclOperation[query.operation];
  const own = [...index.ofType(type)].filter((acl) => names(acl, operation) && isFor(acl, query));
  const isDenied = (acl: Acl) => acl.permissionType === aclPermissionType.DENY;
  const namesOf = (patternType: number) =>
    new Set(own.filter((acl) => isDenied(acl) && acl.patternType === patternType).map((acl) => acl.resourceName));
  const [literal, prefixed] = [namesOf(aclPatternType.LITERAL), namesOf(aclPatternType.PREFIXED)];
  if (literal.has(aclWildcard)) return false;
  return own.some((acl) => {
    if (isDenied(acl)) return false;
    const { resourceName: name } = acl;
    const isLiteral = acl.patternType === aclPatternType.LITERAL;
    if (isLiteral && name === aclWildcard) return true;
    if (isLiteral && literal.has(name)) return false;
    return !hasPrefixIn(name, prefixed);
  });
}

function hasPrefixIn(name: string, prefixes: ReadonlySet<string>): boolean {
  for (let length = 1; length <= name.length; length++) if (prefixes.has(name.slice(0, length))) return true;
  return false;
}

function isFor(acl: Acl, { principal, groups, host }: AclRequest): boolean {
  if (acl.principal !== principal && acl.principal !== wildcardPrincipal && !isForGroups(acl, groups)) return false;
  if (acl.host === aclWildcard) return true;
  if (host === unknownHost) return acl.permissionType === aclPermissionType.DENY;
  return acl.host === host || (isAddressRange(acl.host) && isAddressInRange(host, acl.host));
}

/** Whether the ACL applies to a user because of these groups. */
export function isForGroups({ principal, permissionType }: Acl, groups: AclRequest["groups"]): boolean {
  if (groups === undefined) return false;
  if (groups.has(principal)) return true;
  return permissionType === aclPermissionType.DENY && groups.has(unknownGroups) && principal.startsWith("Group:");
}

function names(acl: Acl, operation: number): boolean {
  return acl.operation === operation || acl.operation === aclAllOperationsCode;
}

function implies(acl: Acl, operation: number): boolean {
  return impliedBy.get(operation)?.includes(acl.operation) === true;
}
