/** Formats ACLs as a table. */
import { formatTable } from "../terminal/table.ts";
import type { Acl } from "./acl-options.ts";

export function formatAclTable(acls: readonly Acl[]): string {
  const key = ({ resourceType, resourceName, principal }: Acl) => `${resourceType} ${resourceName} ${principal}`;
  return formatTable(
    acls.toSorted((one, other) => (key(one) < key(other) ? -1 : 1)),
    {
      RULE: ({ permissionType }) => permissionType,
      USER: ({ principal }) => principal,
      HOST: ({ host }) => host,
      OPERATION: ({ operation }) => operation,
      ON: ({ resourceType }) => resourceType,
      NAME: ({ resourceName, patternType }) => (patternType === "PREFIXED" ? `${resourceName}…` : resourceName),
    },
  );
}
