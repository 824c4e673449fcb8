/**
 * The ACLs that the target gets for those of the source.
 *
 * Invariants: no copied ACL allows what the source denies; none covers a topic that is not copied, or the groups and
 * transactional ids of the target's Connect workers.
 */
import type { Kafka } from "@samsa/client";

export type Acl = Awaited<ReturnType<ReturnType<Kafka["admin"]>["acls"]["list"]>>[number];
export type AclResource = Pick<Acl, "resourceType" | "patternType" | "resourceName">;
export type AclEntry = Pick<Acl, "principal" | "host" | "operation" | "permissionType">;

/** The default names of workers' groups, of sinks' groups and of sources' transactional ids start with it. */
const workersPrefix = "connect-";

export function aclResourceKey({ resourceType, patternType, resourceName }: AclResource): string {
  return `${resourceType}:${patternType}:${resourceName}`;
}

export function aclEntryKey({ permissionType, operation, host, principal }: AclEntry): string {
  return `${permissionType} ${operation} ${host} ${principal}`;
}

/** Whether the pattern covers the workers' names. It is copied for each name that it covers, not as a pattern. */
export function aclCoversConnectResources({ patternType, resourceName }: AclResource): boolean {
  if (patternType === "LITERAL") return resourceName === "*" || resourceName.startsWith(workersPrefix);
  return workersPrefix.startsWith(resourceName) || resourceName.startsWith(workersPrefix);
}

function covers(pattern: AclResource, { resourceType, patternType, resourceName }: AclResource): boolean {
  if (pattern.resourceType !== resourceType) return false;
  if (pattern.patternType === "PREFIXED") return resourceName.startsWith(pattern.resourceName);
  return pattern.resourceName === "*" || (patternType === "LITERAL" && pattern.resourceName === resourceName);
}

/** `isMove`: applications write to the target, too. Otherwise only what MirrorMaker 2 allows is allowed. */
export function mirroredAclEntries(resource: AclResource, acls: readonly Acl[], isMove: boolean): AclEntry[] {
  return acls.flatMap((acl): AclEntry[] => {
    if (!covers(acl, resource)) return [];
    const { principal, host, operation, permissionType } = acl;
    const entry = { principal, host, operation, permissionType };
    const isOwn = aclResourceKey(acl) === aclResourceKey(resource);
    if (permissionType === "DENY") return [entry];
    if (isMove) return isOwn || resource.resourceType === "TOPIC" || aclCoversConnectResources(acl) ? [entry] : [];
    if (!isOwn || operation === "WRITE") return [];
    return [{ ...entry, operation: operation === "ALL" ? "READ" : operation }];
  });
}

export interface MigratedResourceNames {
  /** The selected groups that exist. */
  readonly groups: readonly string[];
  readonly transactionalIds: readonly string[];
  readonly isGroupSelected: (group: string) => boolean;
}

/** The groups and transactional ids whose ACLs a move copies. */
export function migratedAclResources(acls: readonly Acl[], names: MigratedResourceNames): AclResource[] {
  const existing = [
    ...names.groups.map((name) => literalAclResource("GROUP", name)),
    ...names.transactionalIds.map((name) => literalAclResource("TRANSACTIONAL_ID", name)),
  ].filter((resource) => !aclCoversConnectResources(resource));
  const patterns = acls.filter((acl) => {
    if (aclCoversConnectResources(acl)) return false;
    if (acl.resourceType !== "GROUP") return acl.resourceType === "TRANSACTIONAL_ID";
    const isSelected = names.isGroupSelected(acl.resourceName) || existing.some((group) => covers(acl, group));
    return isSelected || acl.permissionType === "DENY";
  });
  const wide = acls.filter(aclCoversConnectResources);
  return [...patterns, ...existing.filter((resource) => wide.some((acl) => covers(acl, resource)))];
}

export function literalAclResource(resourceType: AclResource["resourceType"], resourceName: string): AclResource {
  return { resourceType, patternType: "LITERAL", resourceName };
}
