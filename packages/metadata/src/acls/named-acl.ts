/** An ACL with Kafka's names, as clients have it. Brokers decide with the numbers. */
import {
  type AclOperation,
  type AclResourceType,
  aclAllOperationsCode,
  aclOperation,
  aclPatternType,
  aclPermissionType,
  aclResourceType,
} from "@samsa/protocol/acl-codes";
import type { Acl } from "../image/acl-index.ts";

export interface AclWithEnumNames {
  readonly resourceType: AclResourceType;
  readonly resourceName: string;
  readonly patternType: "LITERAL" | "PREFIXED";
  readonly principal: string;
  readonly host: string;
  readonly operation: "ALL" | AclOperation;
  readonly permissionType: keyof typeof aclPermissionType;
}

export function aclFromNames(acl: AclWithEnumNames): Acl {
  return {
    resourceType: aclResourceType[acl.resourceType],
    resourceName: acl.resourceName,
    patternType: aclPatternType[acl.patternType],
    principal: acl.principal,
    host: acl.host,
    operation: acl.operation === "ALL" ? aclAllOperationsCode : aclOperation[acl.operation],
    permissionType: aclPermissionType[acl.permissionType],
  };
}
