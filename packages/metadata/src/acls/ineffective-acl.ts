/** ACLs that brokers accept, as Kafka's do, although no request can match them. The commands and the console refuse them. */
import { hostAddressToBytes } from "./host-address.ts";
import type { AclWithEnumNames } from "./named-acl.ts";

type CheckedAcl = Pick<AclWithEnumNames, "host" | "principal" | "resourceType" | "resourceName" | "patternType">;

/** Returns the reason with its remedy, or undefined if the ACL can apply. */
export function ineffectiveAclReason(acl: CheckedAcl): string | undefined {
  const { host, principal, resourceType, resourceName, patternType } = acl;
  if (host !== "*" && hostAddressToBytes(host.replace(/\/\d+$/, "")) === undefined)
    return `The host ${host} is not an IP address, so the ACL would never apply. Write an address such as 127.0.0.1, or * for all.`;
  const [, type, name] = /^\s*(user|group)\s*:\s*(.*)$/is.exec(principal) ?? [];
  const meant = `${type?.toLowerCase() === "user" ? "User" : "Group"}:${name}`;
  if (type !== undefined && principal !== meant)
    return `The principal ${principal} matches nobody, so the ACL would never apply. Write ${meant}.`;
  // Other names may contain a star.
  const hasStar = resourceType === "TOPIC" ? resourceName.includes("*") : resourceName === "*";
  if (hasStar && (resourceName !== "*" || patternType === "PREFIXED"))
    return `The * of the name ${resourceName} is no wildcard here, so the ACL would never apply. Use a prefixed ACL without the *, or the literal name * for all.`;
  return undefined;
}
