/** Kafka's numeric codes for ACLs, in requests, records and bit fields. */

/** In filters: matches any value. */
export const aclAnyCode = 1;

export const aclResourceType = {
  TOPIC: 2,
  GROUP: 3,
  CLUSTER: 4,
  TRANSACTIONAL_ID: 5,
  DELEGATION_TOKEN: 6,
  USER: 7,
} as const;

/** `MATCH` is only for filters: it matches all patterns that apply to the name. */
export const aclPatternType = { MATCH: 2, LITERAL: 3, PREFIXED: 4 } as const;

export const aclPermissionType = { DENY: 2, ALLOW: 3 } as const;

/** The code for `ALL`: every operation. */
export const aclAllOperationsCode = 2;

export const aclOperation = {
  READ: 3,
  WRITE: 4,
  CREATE: 5,
  DELETE: 6,
  ALTER: 7,
  DESCRIBE: 8,
  CLUSTER_ACTION: 9,
  DESCRIBE_CONFIGS: 10,
  ALTER_CONFIGS: 11,
  IDEMPOTENT_WRITE: 12,
  CREATE_TOKENS: 13,
  DESCRIBE_TOKENS: 14,
  TWO_PHASE_COMMIT: 15,
} as const;

export type AclResourceType = keyof typeof aclResourceType;
export type AclOperation = keyof typeof aclOperation;

/** The operations that each resource type supports. */
export const aclOperationsByResourceType: Readonly<Record<AclResourceType, readonly AclOperation[]>> = {
  TOPIC: ["READ", "WRITE", "CREATE", "DELETE", "ALTER", "DESCRIBE", "DESCRIBE_CONFIGS", "ALTER_CONFIGS"],
  GROUP: ["READ", "DELETE", "DESCRIBE", "DESCRIBE_CONFIGS", "ALTER_CONFIGS"],
  CLUSTER: ["CREATE", "ALTER", "DESCRIBE", "CLUSTER_ACTION", "DESCRIBE_CONFIGS", "ALTER_CONFIGS", "IDEMPOTENT_WRITE"],
  TRANSACTIONAL_ID: ["WRITE", "DESCRIBE", "TWO_PHASE_COMMIT"],
  DELEGATION_TOKEN: ["DESCRIBE"],
  USER: ["CREATE_TOKENS", "DESCRIBE_TOKENS"],
};

/** Matches every name of its type, and every host. */
export const aclWildcard = "*";
export const wildcardPrincipal = "User:*";

/**
 * Stands for the groups of a user whose token does not state them. Each DENY for a group matches it, and no ALLOW does.
 * No ACL can name it, because it has no colon.
 */
export const unknownGroups = "unknown";

/**
 * Stands for an address that is missing or cannot be read. Each DENY for a host matches it, and no ALLOW for a host does.
 * It has the form of an address, because requests to the controller need one.
 */
export const unknownHost = "0.0.0.0";

/** The name of the only cluster resource in ACLs. */
export const aclClusterResourceName = "kafka-cluster";
