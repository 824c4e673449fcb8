/**
 * `samsa acls explain User:shop READ topic:orders`: whether a user is authorized for an operation, and which ACL
 * decides it. The ACLs are read from the cluster and evaluated as its brokers do.
 */
import type { Admin, Kafka } from "@samsa/client";
import type { BrokerServersReport } from "@samsa/client/connections";
import { fetchPrincipalStanding } from "@samsa/client/internals";
import {
  type AccessDecision,
  type AccessQuery,
  type AclWithEnumNames,
  aclResourcesForAccessQuery,
  explainAccess,
} from "@samsa/metadata/acls";
import {
  aclClusterResourceName,
  aclOperationsByResourceType,
  aclResourceType,
  aclWildcard,
  unknownGroups,
} from "@samsa/protocol/acl-codes";
import { findMostSimilarName } from "../calling/nearest-key.ts";
import { StartError } from "../calling/start-error.ts";
import { describeServers } from "../servers/cluster-servers.ts";
import { type OutputOptions, printResult } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { type AclResource, parseAclOperation, parsePrincipal, type ResourceType } from "./acl-options.ts";
import { formatAclTable } from "./acls-table.ts";

export async function explainAcls(
  terminal: Terminal,
  { acls, kafka }: { readonly acls: Admin["acls"]; readonly kafka: Kafka },
  [user = "", operationName = "", what = ""]: readonly string[],
  options: OutputOptions & { readonly host?: string },
): Promise<void> {
  const resource = resourceOf(what);
  const { resourceType, resourceName } = resource;
  const operation = aclOperationsByResourceType[resourceType].find((each) => each === parseAclOperation(operationName));
  if (operation === undefined)
    throw new StartError(
      `${resourceType} does not support the operation ${operationName}; expected one of: ${aclOperationsByResourceType[resourceType].join(", ")}`,
    );
  const principal = parsePrincipal(user);
  const query: AccessQuery = { ...resource, principal, operation, host: options.host };
  const lists = await Promise.all(
    aclResourcesForAccessQuery(query).map((each) => acls.list({ ...each, patternType: "MATCH" })),
  );
  const covering = lists.flat();
  const action = `${operation} ${resourceType} ${resourceName}`;
  if ((await fetchPrincipalStanding(kafka, principal))?.isSuperUser) {
    const decision = {
      host: options.host ?? aclWildcard,
      isAllowed: true,
      rule: null,
      elsewhere: [],
      isSuperUser: true,
    };
    return printResult(
      terminal,
      options,
      decision,
      () => `${principal} is allowed to ${action}: it is a super user.\n`,
    );
  }
  const login = covering.some(isOfGroup) && principal.startsWith("User:") ? await describeLogin(kafka) : undefined;
  // Only the provider knows the groups of other users.
  const isCaller = login?.principal === principal;
  const decision = explainAccess(covering, { ...query, groups: new Set(isCaller ? login.groups : []) });
  const asMember = login?.groups === undefined || isCaller ? undefined : decisionsOfMembers(covering, query, decision);
  const { elsewhere, ...fromHost } = decision;
  printResult(terminal, options, { ...decision, ...(asMember && { asMember }) }, () =>
    [
      ...[fromHost, ...elsewhere].map((decision) => sentence(principal, action, decision)),
      ...(asMember ?? []).map((decision) =>
        sentence(`${principal} as a member of ${decision.group}`, action, decision),
      ),
    ].join("\n"),
  );
  if (options.json === true || fromHost.isAllowed === true) return;
  if (isCaller && login.groups?.includes(unknownGroups))
    terminal.writeMessage("Your token does not state your groups, so each DENY for a group applies to you.");
  terminal.writeMessage("Users in the brokers' super.users are always authorized, whatever the ACLs say.");
}

/** The caller as a broker sees it. Undefined for Apache Kafka. */
export async function describeLogin(kafka: Kafka): Promise<BrokerServersReport | undefined> {
  return (await describeServers(kafka, "any")).ofBroker;
}

function isOfGroup({ principal }: AclWithEnumNames): boolean {
  return principal.startsWith("Group:");
}

/** Returns the decisions that the ACL of a group would make for a member, unless it only allows what is allowed. */
function decisionsOfMembers(
  covering: readonly AclWithEnumNames[],
  query: AccessQuery,
  { isAllowed }: AccessDecision,
): (AccessDecision & { readonly group: string })[] {
  return [...new Set(covering.filter(isOfGroup).map(({ principal }) => principal))].flatMap((group) => {
    const { elsewhere, ...decision } = explainAccess(covering, { ...query, groups: new Set([group]) });
    return [decision, ...elsewhere]
      .filter((each) => each.rule?.principal === group && !(isAllowed && each.isAllowed))
      .map((each) => ({ group, ...each }));
  });
}

function sentence(principal: string, action: string, { host, isAllowed, rule }: AccessDecision): string {
  const subject = host === aclWildcard ? principal : `From ${host} ${principal}`;
  if (rule !== null)
    return `${subject} ${isAllowed === true ? "is allowed to" : "is not allowed to"} ${action} by this ACL:\n${formatAclTable([rule])}`;
  if (isAllowed === false) return `${subject} is not allowed to ${action}: no ACL allows it.\n`;
  return `${subject} is not allowed to ${action}: the resource has no ACLs. If allow.everyone.if.no.acl.found is true, it is allowed.\n`;
}

/** Parses `topic:orders`; the cluster has no name. */
function resourceOf(text: string): AclResource {
  const colon = text.indexOf(":");
  const word = (colon < 0 ? text : text.slice(0, colon)).toUpperCase().replaceAll("-", "_");
  const types = Object.keys(aclResourceType) as ResourceType[];
  const resourceType = types.find((type) => type === word);
  if (resourceType === undefined) {
    const nearest = findMostSimilarName(word, types);
    const hint = nearest === undefined ? `expected one of: ${types.join(", ")}` : `did you mean ${nearest}?`;
    throw new StartError(`${text} is not a resource type; ${hint}`);
  }
  const resourceName = resourceType === "CLUSTER" ? aclClusterResourceName : text.slice(colon + 1);
  if (colon < 0 && resourceType !== "CLUSTER") throw new StartError(`Missing resource name: ${text}:name`);
  return { resourceType, resourceName };
}
