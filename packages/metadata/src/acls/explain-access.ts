/**
 * Explains whether a user may perform an operation, and which ACL decides it. The result is the same as on the brokers.
 */
import {
  type AclOperation,
  type AclResourceType,
  aclClusterResourceName,
  aclWildcard,
} from "@samsa/protocol/acl-codes";
import { AclIndex } from "../image/acl-index.ts";
import { decideByAcls } from "./acl-decision.ts";
import { isAddressRange } from "./address-range.ts";
import { hostAddressToBytes, normalizeHostAddress } from "./host-address.ts";
import { type AclWithEnumNames, aclFromNames } from "./named-acl.ts";

interface Resource {
  readonly resourceType: AclResourceType;
  readonly resourceName: string;
}

export interface AccessQuery extends Resource {
  /** For example `User:shop`. */
  readonly principal: string;
  readonly groups?: ReadonlySet<string> | undefined;
  readonly operation: AclOperation;
  /** The client's address; undefined for any. */
  readonly host?: string | undefined;
}

export interface AccessDecision {
  readonly host: string;
  /** Null if no ACL exists for the resource. */
  readonly isAllowed: boolean | null;
  readonly rule: AclWithEnumNames | null;
}

export interface AccessExplanation extends AccessDecision {
  /** The addresses for which the decision is another one. */
  readonly elsewhere: readonly AccessDecision[];
}

/** Returns the resources whose ACLs `explainAccess` needs. */
export function aclResourcesForAccessQuery({
  operation,
  resourceType,
  resourceName,
}: AccessQuery): readonly Resource[] {
  const resource = { resourceType, resourceName };
  // CREATE on the cluster also allows creating any topic.
  return operation === "CREATE" && resourceType === "TOPIC"
    ? [resource, { resourceType: "CLUSTER", resourceName: aclClusterResourceName }]
    : [resource];
}

/** `covering` has all ACLs that apply to these resources. */
export function explainAccess(covering: readonly AclWithEnumNames[], query: AccessQuery): AccessExplanation {
  const { principal, groups, operation } = query;
  const byNumbers = new Map(covering.map((acl) => [aclFromNames(acl), acl]));
  const index = AclIndex.empty.withChanges({ added: byNumbers.keys() });
  const decide = (host: string): AccessDecision => {
    const decisions = aclResourcesForAccessQuery(query).map(({ resourceType, resourceName }) =>
      decideByAcls(index, { principal, groups, host, operation, resourceType }, resourceName),
    );
    const decision = decisions.find(({ isAllowed }) => isAllowed === true) ?? decisions[0];
    const rule = decision?.acl === undefined ? null : (byNumbers.get(decision.acl) ?? null);
    return { host, isAllowed: decision?.isAllowed ?? null, rule };
  };
  const decision = decide(normalizeHostAddress(query.host ?? aclWildcard));
  const others = query.host === undefined ? new Set(covering.map(({ host }) => host).filter(canMatchClient)) : [];
  return {
    ...decision,
    elsewhere: [...others].map(decide).filter(({ isAllowed }) => isAllowed !== decision.isAllowed),
  };
}

/** Brokers compare the text of a client's address, so an ACL with a host name or another spelling never applies. */
function canMatchClient(host: string): boolean {
  return isAddressRange(host) || (hostAddressToBytes(host) !== undefined && normalizeHostAddress(host) === host);
}
