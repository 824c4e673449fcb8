/** ACLs in words, and as arguments of `samsa acls`. */
import type { ApiInput } from "../../api.ts";

export type Acl = ApiInput<"removeRule">["rule"];
export type AclOperation = ApiInput<"explainAccess">["operation"];
export type AclResourceType = Acl["resourceType"];

/** Completes "alice may … topic orders". */
const verbs: Readonly<Record<AclOperation | "ALL", string>> = {
  ALL: "do everything with",
  READ: "read",
  WRITE: "write",
  CREATE: "create",
  DELETE: "delete",
  ALTER: "alter",
  DESCRIBE: "describe",
  CLUSTER_ACTION: "perform cluster actions in",
  DESCRIBE_CONFIGS: "describe the configs of",
  ALTER_CONFIGS: "alter the configs of",
  IDEMPOTENT_WRITE: "write idempotently to",
  CREATE_TOKENS: "create tokens for",
  DESCRIBE_TOKENS: "describe the tokens of",
  TWO_PHASE_COMMIT: "use two-phase commits with",
};

export const aclOperations = Object.keys(verbs) as readonly (AclOperation | "ALL")[];

export const resourceTypeLabels: Readonly<Record<AclResourceType, string>> = {
  TOPIC: "topic",
  GROUP: "group",
  CLUSTER: "the cluster",
  TRANSACTIONAL_ID: "transactional ID",
  DELEGATION_TOKEN: "token",
  USER: "user",
};

const flags: Readonly<Record<AclResourceType, string>> = {
  TOPIC: "--topic",
  GROUP: "--group",
  CLUSTER: "--cluster",
  TRANSACTIONAL_ID: "--transactional-id",
  DELEGATION_TOKEN: "--delegation-token",
  USER: "--user-principal",
};

/** The name of the only cluster in ACLs. */
export const clusterResourceName = "kafka-cluster";

/** A user's name can have a colon, so only these two prefixes are types. */
export const userNameToPrincipal = (name: string): string =>
  /^(User|Group):./.test(name.trim()) ? name.trim() : `User:${name.trim()}`;

export const principalToUserName = (principal: string): string => {
  if (principal === "User:*") return "everybody";
  return principal.startsWith("User:") ? principal.slice("User:".length) : principal;
};

type Named = Pick<Acl, "resourceType" | "resourceName"> & Partial<Pick<Acl, "patternType">>;

/** For example `topic orders`, `every topic`, or `topics that begin with order`. */
export function formatAclResource({ resourceType, resourceName, patternType }: Named): string {
  const type = resourceTypeLabels[resourceType];
  if (resourceType === "CLUSTER") return type;
  if (patternType === "PREFIXED") return `every ${type} that begins with ${resourceName}`;
  return resourceName === "*" ? `every ${type}` : `${type} ${resourceName}`;
}

/** For example `alice may read topic orders`. */
export function formatAclAsSentence(rule: Acl): string {
  const { principal, permissionType, operation, host } = rule;
  const may = permissionType === "ALLOW" ? "may" : "may not";
  const from = host === "*" ? "" : ` from ${host}`;
  return `${principalToUserName(principal)} ${may} ${verbs[operation]} ${formatAclResource(rule)}${from}`;
}

/** For example `read topic orders`. */
export const formatOperationOnResource = (operation: AclOperation, resource: Named): string =>
  `${verbs[operation]} ${formatAclResource(resource)}`;

/** The fields of an ACL, for example `Allow Read on topic orders to User:alice from any host`. */
export function formatAcl(rule: Acl): string {
  const { principal, permissionType, operation, host } = rule;
  const permission = permissionType === "ALLOW" ? "Allow" : "Deny";
  const from = host === "*" ? "any host" : host;
  return `${permission} ${aclOperationArgument(operation)} on ${formatAclResource(rule)} to ${principal} from ${from}`;
}

export function aclResourceArguments({ resourceType, resourceName }: Named): string[] {
  return resourceType === "CLUSTER" ? [flags.CLUSTER] : [flags[resourceType], resourceName];
}

/** Kafka's tools write operations like `DescribeConfigs`. */
export const aclOperationArgument = (operation: Acl["operation"]): string =>
  operation
    .toLowerCase()
    .split("_")
    .map((word) => word.charAt(0).toUpperCase() + word.slice(1))
    .join("");

export function buildAclCommand(action: "add" | "remove", rule: Acl): string[] {
  const { principal, permissionType, operation, host, patternType } = rule;
  const verb = permissionType === "ALLOW" ? "--allow" : "--deny";
  return [
    ...["acls", action, verb, principal, "--operation", aclOperationArgument(operation), ...aclResourceArguments(rule)],
    ...(patternType === "PREFIXED" ? ["--resource-pattern-type", "prefixed"] : []),
    ...(host === "*" ? [] : [`${verb}-host`, host]),
  ];
}
