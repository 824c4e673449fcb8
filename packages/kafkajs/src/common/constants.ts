/** The values of the enums in `api/enums.ts`. */

export const logLevel = { NOTHING: 0, ERROR: 1, WARN: 2, INFO: 4, DEBUG: 5 } as const;

export const CompressionTypes = { None: 0, GZIP: 1, Snappy: 2, LZ4: 3, ZSTD: 4 } as const;

/** Programs assign their codecs here. They are not used, because the client has all of them. */
export const CompressionCodecs: Record<number, () => unknown> = {};

export const ConfigResourceTypes = { UNKNOWN: 0, TOPIC: 2, BROKER: 4, BROKER_LOGGER: 8 } as const;

/** Kafka numbers these constants in their order. */
function numbered<const Name extends string>(...names: Name[]): Record<"UNKNOWN" | Name, number> {
  return Object.fromEntries(["UNKNOWN", ...names].map((name, index) => [name, index])) as Record<
    "UNKNOWN" | Name,
    number
  >;
}

export const ConfigSource = numbered(
  "TOPIC_CONFIG",
  "DYNAMIC_BROKER_CONFIG",
  "DYNAMIC_DEFAULT_BROKER_CONFIG",
  "STATIC_BROKER_CONFIG",
  "DEFAULT_CONFIG",
  "DYNAMIC_BROKER_LOGGER_CONFIG",
);
export const AclResourceTypes = numbered("ANY", "TOPIC", "GROUP", "CLUSTER", "TRANSACTIONAL_ID", "DELEGATION_TOKEN");
export const AclOperationTypes = numbered(
  "ANY",
  "ALL",
  "READ",
  "WRITE",
  "CREATE",
  "DELETE",
  "ALTER",
  "DESCRIBE",
  "CLUSTER_ACTION",
  "DESCRIBE_CONFIGS",
  "ALTER_CONFIGS",
  "IDEMPOTENT_WRITE",
);
export const AclPermissionTypes = numbered("ANY", "DENY", "ALLOW");
export const ResourcePatternTypes = numbered("ANY", "MATCH", "LITERAL", "PREFIXED");

/** The offsets that stand for the ends of a log. */
export const specialOffsets = { latest: -1, earliest: -2 } as const;
