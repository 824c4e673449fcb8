/** The connector's settings. Names and meanings are those of Debezium's connector for PostgreSQL. */
import { outboxSchema } from "@samsa/client/internals";
import type { SettingRules, Settings } from "../../connector/index.ts";
import {
  databaseHostnameSetting,
  databasePasswordSetting,
  debeziumDefaults,
  icebergTablesSetting,
  maxBatchSizeSetting,
  optionalExclusionsSetting,
  optionalInclusionsSetting,
  profileSetting,
  propagateSourceTypeSetting,
  skippedOperationsSetting,
  snapshotModeSetting,
  snapshotOnLostPositionSetting,
  tableDefinitionsSetting,
  tombstonesOnDeleteSetting,
} from "../debezium/common-settings.ts";
import { isSkippedMigrationTable, skipMigrationTablesSetting } from "../debezium/migration-tables.ts";
import { tableNameMatcher } from "../debezium/table-names.ts";
import { formatTableName, type TableName } from "./catalog/table-catalog.ts";
import { defaultPostgresPort, type PostgresAddress, parsePostgresUrl, sslModes } from "./connections/address.ts";

export const postgresSettingDefinitions = {
  url: {
    type: "password",
    optional: true,
    importance: "high",
    group: "Connection",
    doc: "The database, as postgres://user:password@host:port/database. It replaces the five settings database.*",
  },
  "database.hostname": databaseHostnameSetting,
  "database.port": {
    type: "int",
    default: defaultPostgresPort,
    importance: "high",
    group: "Connection",
    doc: "Port of the server.",
  },
  "database.user": {
    type: "string",
    optional: true,
    importance: "high",
    group: "Connection",
    doc: "Name of the user, who needs the attribute REPLICATION.",
  },
  "database.password": databasePasswordSetting,
  "database.dbname": {
    type: "string",
    optional: true,
    importance: "high",
    group: "Connection",
    doc: "Name of the database.",
  },
  "database.sslmode": {
    type: "string",
    default: "prefer",
    values: sslModes,
    group: "Connection",
    doc: "Whether the connection is encrypted, as in PostgreSQL's own clients.",
  },
  "database.sslrootcert": {
    type: "string",
    optional: true,
    group: "Connection",
    doc: "The CA of the server's certificate: a PEM file, or its text.",
  },
  "database.sslcert": {
    type: "string",
    optional: true,
    group: "Connection",
    doc: "The client's certificate: a PEM file, or its text.",
  },
  "database.sslkey": {
    type: "password",
    optional: true,
    group: "Connection",
    doc: "The client's private key: a PEM file, or its text.",
  },
  "topic.prefix": {
    type: "string",
    optional: true,
    importance: "high",
    group: "Topics",
    doc: "The first part of the topics' names, PREFIX.SCHEMA.TABLE. The connector's name if missing.",
    check: (value: string) => (/^[\w.-]+$/.test(value) ? undefined : "must contain only letters, digits and . _ -"),
  },
  "schema.include.list": {
    type: "list",
    default: [],
    group: "Tables",
    doc: "Regular expressions for the schemas to read. All if empty.",
  },
  "schema.exclude.list": {
    type: "list",
    default: [],
    group: "Tables",
    doc: "Regular expressions for the schemas to exclude.",
  },
  "table.include.list": {
    type: "list",
    default: [],
    importance: "high",
    group: "Tables",
    doc: "Regular expressions for the tables to read, as schema.table. All if empty.",
  },
  "table.exclude.list": {
    type: "list",
    default: [],
    group: "Tables",
    doc: "Regular expressions for the tables to exclude.",
  },
  "skip.migration.tables": skipMigrationTablesSetting,
  "skip.unreadable.tables": {
    type: "boolean",
    default: false,
    group: "Tables",
    doc: "Whether the connector is accepted although it cannot read or publish some tables. Its status names them.",
  },
  "column.include.list": {
    type: "list",
    default: [],
    group: "Tables",
    doc: "Regular expressions for the columns to read, as schema.table.column. All if empty.",
  },
  "column.exclude.list": {
    type: "list",
    default: [],
    group: "Tables",
    doc: "Regular expressions for the columns to exclude.",
  },
  "optional.exclusions": optionalExclusionsSetting,
  "optional.inclusions": optionalInclusionsSetting,
  "message.key.columns": {
    type: "string",
    default: "",
    group: "Topics",
    doc: "Columns for the key instead of the primary key, as schema.table:column,column;schema.table:column.",
  },
  "outbox.enabled": {
    type: "boolean",
    default: false,
    group: "Topics",
    doc: "Whether the connector delivers the events and jobs of addToOutbox. With profile=copy it does by default.",
  },
  "outbox.topics": {
    type: "list",
    default: [],
    group: "Topics",
    doc: "The queues and topics that the outbox may write besides PREFIX.NAME. * stands for any characters.",
  },
  "slot.name": {
    type: "string",
    default: "debezium",
    importance: "medium",
    group: "Replication",
    doc: "Name of the replication slot. Each connector of a database needs its own.",
    check: (value: string) =>
      /^[a-z0-9_]{1,63}$/.test(value) ? undefined : "must contain only lowercase letters, digits and _",
  },
  "slot.failover": {
    type: "boolean",
    default: false,
    group: "Replication",
    doc: "Whether standbys synchronize a new slot, so that the connector continues after a failover. It has no effect before PostgreSQL 17.",
  },
  "slot.temporary": {
    type: "boolean",
    default: false,
    group: "Replication",
    doc: "Whether the slot ends with its connection, so that it never retains the log of a connector that is gone. Each start then takes a new snapshot. It is meant for development.",
  },
  "publication.name": {
    type: "string",
    default: "dbz_publication",
    importance: "medium",
    group: "Replication",
    doc: "Name of the publication. Each connector of a database needs its own.",
  },
  "publication.autocreate.mode": {
    type: "string",
    default: "filtered",
    values: ["filtered", "all_tables", "disabled", "no_tables"],
    group: "Replication",
    doc: "Whether the connector creates the publication and adds tables to it. It never publishes more than is read, also for all_tables.",
  },
  "plugin.name": {
    type: "string",
    default: "pgoutput",
    values: ["pgoutput"],
    group: "Replication",
    doc: "The plug-in that decodes the log.",
  },
  "snapshot.mode": snapshotModeSetting,
  "snapshot.on.lost.position": snapshotOnLostPositionSetting,
  "snapshot.on.alter": {
    type: "boolean",
    default: false,
    group: "Replication",
    doc: "Whether a table is read again after an ALTER TABLE that changes its rows, such as a new column with a default.",
  },
  "reselect.generated.columns": {
    type: "boolean",
    default: false,
    group: "Values",
    doc: "Whether changes get the values of generated columns by a query, since PostgreSQL does not send them.",
  },
  "include.unknown.datatypes": {
    type: "boolean",
    default: false,
    group: "Values",
    doc: "Whether columns of other types, such as vector and polygon, are written as PostgreSQL's text of the value.",
  },
  "decimal.handling.mode": {
    type: "string",
    default: "precise",
    values: ["precise", "double", "string"],
    group: "Values",
    doc: "How numeric columns are written. double rounds them to about 15 digits.",
  },
  "time.precision.mode": {
    type: "string",
    default: "adaptive",
    values: ["adaptive", "adaptive_time_microseconds", "connect", "isostring", "microseconds", "nanoseconds"],
    group: "Values",
    doc: "How dates and times are written.",
  },
  "interval.handling.mode": {
    type: "string",
    default: "numeric",
    values: ["numeric", "string"],
    group: "Values",
    doc: "How intervals are written.",
  },
  "binary.handling.mode": {
    type: "string",
    default: "bytes",
    values: ["bytes", "base64", "base64-url-safe", "hex"],
    group: "Values",
    doc: "How bytea columns are written.",
  },
  "hstore.handling.mode": {
    type: "string",
    default: "json",
    values: ["json", "map"],
    group: "Values",
    doc: "How hstore columns are written.",
  },
  "varbit.handling.mode": {
    type: "string",
    default: "bytes",
    values: ["bytes", "string"],
    group: "Values",
    doc: "How varbit columns are written. Debezium's bytes lose leading zeros; string writes the digits.",
  },
  "unavailable.value.placeholder": {
    type: "string",
    default: "__debezium_unavailable_value",
    group: "Values",
    doc: "The placeholder for unchanged TOAST values, which PostgreSQL does not send. SQL and tables know another one only with types.header=true; otherwise the status warns. Sinks need the same setting.",
  },
  "column.propagate.source.type": propagateSourceTypeSetting,
  "tombstones.on.delete": tombstonesOnDeleteSetting,
  profile: profileSetting,
  "iceberg.tables": icebergTablesSetting,
  "table.definitions": tableDefinitionsSetting,
  "skipped.operations": skippedOperationsSetting,
  "max.batch.size": maxBatchSizeSetting,
  "snapshot.fetch.size": {
    type: "int",
    default: 1000,
    min: 1,
    max: 100_000,
    group: "Replication",
    doc: "How many rows of a snapshot are in one batch at most.",
  },
  "slot.drop.on.stop": {
    type: "boolean",
    default: false,
    group: "Replication",
    doc: "Whether the slot is dropped when the connector stops. Changes are lost then, and the next start takes a new snapshot.",
  },
} as const;

/** Settings of Debezium's that change nothing here. */
const ignored = [
  ...["heartbeat.interval.ms", "heartbeat.topics.prefix", "topic.heartbeat.prefix", "heartbeat.action.query"],
  ...["poll.interval.ms", "max.queue.size", "max.queue.size.in.bytes", "snapshot.max.threads", "snapshot.delay.ms"],
  ...["status.update.interval.ms", "xmin.fetch.interval.ms", "database.tcpKeepAlive", "slot.max.retries"],
  ...["slot.retry.delay.ms", "retriable.restart.connector.wait.ms", "errors.max.retries", "schema.refresh.mode"],
  ...[
    "snapshot.locking.mode",
    "snapshot.lock.timeout.ms",
    "snapshot.isolation.mode",
    "internal.log.position.check.enable",
  ],
  ...[
    "event.processing.failure.handling.mode",
    "schema.name.adjustment.mode",
    "lsn.flush.mode",
    "offset.mismatch.strategy",
  ],
  ...["publish.via.partition.root", "signal.enabled.channels", "notification.enabled.channels", "custom.metric.tags"],
  ...[
    "connection.validation.timeout.ms",
    "query.fetch.size",
    "executor.shutdown.timeout.ms",
    "guardrail.collections.max",
  ],
];

const refused = {
  "provide.transaction.metadata": "the transaction metadata topic is not supported",
  "incremental.snapshot.chunk.size": "ad hoc snapshots are not supported",
  "signal.data.collection": "ad hoc snapshots are not supported",
  "snapshot.select.statement.overrides": "snapshots read whole tables",
  "money.fraction.digits": "money has two digits",
  converters: "Java classes cannot be loaded",
  "post.processors": "Java classes cannot be loaded",
  "topic.naming.strategy": "Java classes cannot be loaded",
  "slot.stream.params": "the stream has fixed parameters",
  "schema.history.internal": "this connector needs none",
};

const refusedUnless = {
  ...debeziumDefaults,
  "money.fraction.digits": "2",
  "slot.stream.params": "",
  "flush.lsn.source": "true",
  "database.initial.statements": "",
  "replica.identity.autoset.values": "",
  "table.ignore.builtin": "true",
  "snapshot.query.mode": "select_all",
};

export const postgresSettingRules: SettingRules = { ignored, refused, refusedUnless };

export type PostgresSettings = Settings<typeof postgresSettingDefinitions>;

/** Throws if a part is missing. */
export function postgresAddressOf(settings: PostgresSettings): PostgresAddress {
  const { "database.sslrootcert": ca, "database.sslcert": cert, "database.sslkey": key } = settings;
  const tls = { sslMode: settings["database.sslmode"].toLowerCase(), certificates: { ca, cert, key } };
  if (settings.url !== undefined) return parsePostgresUrl(settings.url, tls);
  const { "database.hostname": host, "database.user": user, "database.dbname": database } = settings;
  if (host === undefined || user === undefined || database === undefined) {
    throw new Error("Either url, or database.hostname, database.user and database.dbname are required.");
  }
  return { host, port: settings["database.port"], user, password: settings["database.password"], database, ...tls };
}

export function capturedTableFilter(settings: PostgresSettings): (name: TableName) => boolean {
  const ofSchema = tableNameMatcher(settings["schema.include.list"], settings["schema.exclude.list"]);
  const ofTable = tableNameMatcher(settings["table.include.list"], settings["table.exclude.list"]);
  return (name) =>
    name.schema !== outboxSchema &&
    ofSchema(name.schema) &&
    ofTable(formatTableName(name)) &&
    !isSkippedMigrationTable(settings, name.schema, name.table);
}

export const topicPrefixOf = (settings: PostgresSettings, connector: string): string =>
  settings["topic.prefix"] ?? connector;

/** Whether the connector adds tables to a publication that exists. */
export const addsTablesToPublication = (settings: PostgresSettings): boolean =>
  !["disabled", "no_tables"].includes(settings["publication.autocreate.mode"]);
