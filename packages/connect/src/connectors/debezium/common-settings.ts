/** Settings that Debezium's connectors for databases have in common. */

export const databaseHostnameSetting = {
  type: "string",
  optional: true,
  importance: "high",
  group: "Connection",
  doc: "Host name or address of the server.",
} as const;

export const databasePasswordSetting = {
  type: "password",
  optional: true,
  importance: "high",
  group: "Connection",
  doc: "Password of the user.",
} as const;

export const optionalExclusionsSetting = {
  type: "list",
  default: [],
  group: "Tables",
  doc: "The entries of the exclude lists that may match nothing, such as one for a table that comes later. Any other such entry is refused.",
} as const;

export const optionalInclusionsSetting = {
  type: "list",
  default: [],
  group: "Tables",
  doc: "The entries of the include lists that may match nothing, such as one for a table that comes later. Any other new entry of that kind is refused.",
} as const;

export const profileSetting = {
  type: "string",
  default: "default",
  values: ["default", "copy"],
  importance: "high",
  group: "Topics",
  doc: "With copy, topics keep the last whole row of each key for ever, TRUNCATE deletes the rows of copies, and migrations that change rows cause a snapshot. A new outbox or archive does not get it by default, and an update that leaves it out keeps the stored value.",
} as const;

export const tableDefinitionsSetting = {
  type: "boolean",
  default: false,
  group: "Topics",
  doc: "With profile=copy, whether targets follow the definition of each table, and a table fails without the others. A connector that is created with the profile gets true.",
} as const;

export const icebergTablesSetting = {
  type: "boolean",
  default: false,
  group: "Topics",
  doc: "With profile=copy, whether each topic is also an Iceberg table with the latest rows.",
} as const;

export const snapshotModeSetting = {
  type: "string",
  default: "initial",
  values: ["initial", "no_data", "never", "initial_only"],
  importance: "medium",
  group: "Replication",
  doc: "Whether existing rows are read at the first start (initial), skipped (no_data), or read without later changes (initial_only).",
} as const;

export const snapshotOnLostPositionSetting = {
  type: "boolean",
  default: false,
  group: "Replication",
  doc: "Whether all rows are read again if the database no longer has the changes after the stored position. A copy does that anyway, unless the database was replaced. snapshot.mode=when_needed enables it.",
} as const;

export const propagateSourceTypeSetting = {
  type: "string",
  default: "",
  group: "Values",
  doc: "If set, records name the SQL types of their columns in source.columns, so that sinks without a schema create equal tables.",
} as const;

export const tombstonesOnDeleteSetting = {
  type: "boolean",
  default: true,
  group: "Topics",
  doc: "Whether a tombstone follows each delete, so that compaction removes the key.",
} as const;

export const maxBatchSizeSetting = {
  type: "int",
  default: 2048,
  min: 1,
  max: 100_000,
  group: "Replication",
  doc: "The maximum number of changes in one Kafka transaction.",
} as const;

export const skippedOperationsSetting = {
  type: "list",
  default: ["t"],
  values: ["c", "u", "d", "t", "none"],
  group: "Topics",
  doc: "Operations that get no record: c (insert), u (update), d (delete), t (truncate), or none.",
} as const;

/** Settings of features that are not built, with Debezium's defaults, which do not use the feature. */
export const debeziumDefaults = {
  "provide.transaction.metadata": "false",
  "incremental.snapshot.chunk.size": "1024",
  "signal.data.collection": "",
  "snapshot.select.statement.overrides": "",
  converters: "",
  "post.processors": "",
  "topic.naming.strategy": "io.debezium.schema.SchemaTopicNamingStrategy",
  "topic.delimiter": ".",
  "topic.transaction": "transaction",
  "field.name.adjustment.mode": "none",
  "skip.messages.without.change": "false",
  "read.only": "false",
} as const;
