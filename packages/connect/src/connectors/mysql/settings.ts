/** The connector's settings. Names and meanings are those of Debezium's connectors for MySQL and MariaDB. */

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
import { trustedCertificatesSetting } from "../trusted-certificates.ts";
import { decodeUrlPart, percentEncodingHint } from "../url-parts.ts";
import type { TableName } from "./binlog/statements.ts";

export type MysqlServerFlavor = "mariadb" | "mysql";

export const productNamesByFlavor: Readonly<Record<MysqlServerFlavor, string>> = { mariadb: "MariaDB", mysql: "MySQL" };

/** MySQL's names, and those of MariaDB's JDBC driver. */
const sslModes: ReadonlyMap<string, MysqlAddress["sslMode"]> = new Map([
  ["disabled", "disabled"],
  ["preferred", "preferred"],
  ["required", "required"],
  ["verify_ca", "verify_ca"],
  ["verify_identity", "verify_identity"],
  ["disable", "disabled"],
  ["trust", "required"],
  ["verify-ca", "verify_ca"],
  ["verify-full", "verify_identity"],
]);

const tables = (doc: string) => ({ type: "list", default: [], group: "Tables", doc }) as const;

export const mysqlSettingDefinitions = {
  url: {
    type: "password",
    optional: true,
    importance: "high",
    group: "Connection",
    doc: "The database, as mysql://user:password@host:port/database, or with mariadb://. It replaces the settings database.*, and only this database is read.",
  },
  "database.hostname": databaseHostnameSetting,
  "database.port": { type: "int", default: 3306, importance: "high", group: "Connection", doc: "Port of the server." },
  "database.user": {
    type: "string",
    optional: true,
    importance: "high",
    group: "Connection",
    doc: "Name of the user, who needs SELECT and REPLICATION SLAVE; on MySQL also REPLICATION CLIENT and RELOAD.",
  },
  "database.password": databasePasswordSetting,
  "database.server.id": {
    type: "long",
    optional: true,
    min: 1,
    max: 4_294_967_295,
    importance: "high",
    group: "Connection",
    doc: "The connector's own server id, which no other replica may have. By default, it follows from the connector's name.",
  },
  "database.ssl.mode": {
    type: "string",
    default: "preferred",
    values: [...sslModes.keys()],
    group: "Connection",
    doc: "Whether the connection is encrypted: disabled does not encrypt, required trusts any certificate. preferred is verify_ca if a CA is given. Otherwise it is required for a server that has TLS, and disabled for others.",
  },
  "database.ssl.truststore.certificates": trustedCertificatesSetting,
  "topic.prefix": {
    type: "string",
    optional: true,
    importance: "high",
    group: "Topics",
    doc: "The first part of the topics' names, PREFIX.DATABASE.TABLE. The connector's name if missing.",
    check: (value: string) => (/^[\w.-]+$/.test(value) ? undefined : "Only letters, digits and . _ - are allowed."),
  },
  "database.include.list": tables("Regular expressions for the databases to read. All if empty."),
  "database.exclude.list": tables("Regular expressions for the databases to exclude."),
  "table.include.list": {
    ...tables("Regular expressions for the tables to read, as database.table. All if empty."),
    importance: "high",
  },
  "table.exclude.list": tables("Regular expressions for the tables to exclude."),
  "skip.migration.tables": skipMigrationTablesSetting,
  "statement.ignore.list": tables(
    "Regular expressions for tables that are not read, as database.table, whose logged statements change no table that is read. The status does not name them.",
  ),
  "engine.ignore.list": tables(
    "Regular expressions for tables that are read, as database.table, whose engine may be another than InnoDB. The status does not warn that the binlog can lack their changes.",
  ),
  "column.include.list": tables("Regular expressions for the columns to read, as database.table.column. All if empty."),
  "column.exclude.list": tables("Regular expressions for the columns to exclude."),
  "optional.exclusions": optionalExclusionsSetting,
  "optional.inclusions": optionalInclusionsSetting,
  "message.key.columns": {
    type: "string",
    default: "",
    group: "Topics",
    doc: "Columns for the key instead of the primary key, as database.table:column,column;database.table:column.",
  },
  "snapshot.mode": snapshotModeSetting,
  "snapshot.on.lost.position": snapshotOnLostPositionSetting,
  "snapshot.locking.mode": {
    type: "string",
    default: "minimal",
    group: "Replication",
    doc: "With none, MySQL's writers do not wait while a snapshot begins, and some changes can repeat its rows. All other values mean minimal. MariaDB only needs a lock while XA transactions are in progress.",
  },
  "snapshot.on.alter": {
    type: "boolean",
    default: false,
    group: "Tables",
    doc: "Whether a table is read again after RENAME has replaced it by another one. With profile=copy, also after an ALTER TABLE that changes its rows.",
  },
  "decimal.handling.mode": {
    type: "string",
    default: "precise",
    values: ["precise", "double", "string"],
    group: "Values",
    doc: "How decimal columns are written.",
  },
  "time.precision.mode": {
    type: "string",
    default: "adaptive_time_microseconds",
    values: ["adaptive_time_microseconds", "connect", "isostring", "microseconds", "nanoseconds"],
    group: "Values",
    doc: "How dates and times are written.",
  },
  "bigint.unsigned.handling.mode": {
    type: "string",
    default: "long",
    values: ["long", "precise"],
    group: "Values",
    doc: "How bigint unsigned is written. With long, values from 2^63 on become negative.",
  },
  "binary.handling.mode": {
    type: "string",
    default: "bytes",
    values: ["bytes", "base64", "base64-url-safe", "hex"],
    group: "Values",
    doc: "How binary columns are written.",
  },
  "column.propagate.source.type": propagateSourceTypeSetting,
  "tombstones.on.delete": tombstonesOnDeleteSetting,
  "include.schema.changes": {
    type: "boolean",
    default: false,
    group: "Topics",
    doc: "DDL statements get no topic of their own here. Debezium's default, true, only logs a warning.",
  },
  profile: profileSetting,
  "iceberg.tables": icebergTablesSetting,
  "table.definitions": tableDefinitionsSetting,
  "skipped.operations": skippedOperationsSetting,
  "max.batch.size": maxBatchSizeSetting,
} as const;

/** Settings of Debezium's that change nothing here. */
const ignored = [
  ...["schema.history.internal*", "heartbeat.*", "topic.heartbeat.prefix", "poll.interval.ms", "max.queue.*"],
  ...["connect.*", "connection.adapter", "database.jdbc.*", "database.protocol", "database.query.timeout.ms"],
  ...["errors.max.retries", "retriable.restart.connector.wait.ms", "event.processing.failure.handling.mode"],
  ...["inconsistent.schema.handling.mode", "gtid.source.*", "snapshot.lock.timeout.ms"],
  ...["snapshot.max.threads", "snapshot.delay.ms", "snapshot.fetch.size", "min.row.count.to.stream.results"],
  ...["schema.name.adjustment.mode", "signal.enabled.channels", "notification.enabled.channels", "custom.metric.tags"],
  ...["enable.time.adjuster", "use.nongraceful.disconnect", "binlog.buffer.size", "executor.shutdown.timeout.ms"],
  ...["database.allowPublicKeyRetrieval", "database.connectionTimeZone", "database.serverTimezone"],
];

const noClasses = "Java classes cannot be loaded.";

export const binlogSettingRules: SettingRules = {
  ignored,
  refusedUnless: { ...debeziumDefaults, "include.query": "false", "table.ignore.builtin": "true" },
  refused: {
    "provide.transaction.metadata": "The transaction metadata topic is not supported.",
    "incremental.snapshot.*": "Signals are not supported. samsa connect snapshot reads a table again.",
    "signal.data.collection": "Signals are not supported. samsa connect snapshot reads a table again.",
    "snapshot.select.statement.overrides*": "Snapshots read whole tables.",
    "include.query": "Statements are not written.",
    "database.ssl.*":
      "Connectors cannot name files of the worker. Write the CA into database.ssl.truststore.certificates, as PEM.",
    converters: noClasses,
    "post.processors": noClasses,
    "topic.naming.strategy": noClasses,
  },
};

export type MysqlSettings = Settings<typeof mysqlSettingDefinitions>;

const noGtidFilter = "The transactions of all servers are written. Debezium's offsets lack those that it has left out.";

export const mysqlSettingRules: SettingRules = {
  ...binlogSettingRules,
  refused: {
    ...binlogSettingRules.refused,
    "gtid.source.includes": noGtidFilter,
    "gtid.source.excludes": noGtidFilter,
  },
};

export interface MysqlAddress {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string | undefined;
  /** The only database that is read; undefined for all that the lists include. */
  readonly database: string | undefined;
  readonly sslMode: "disabled" | "preferred" | "required" | "verify_ca" | "verify_identity";
  /** As PEM; undefined for the public CAs. */
  readonly ca: string | undefined;
}

/** Throws if a part is missing. */
export function mysqlAddressOf(config: MysqlSettings): MysqlAddress {
  if (config.url !== undefined) {
    const url = URL.parse(config.url);
    if (url === null || !/^(?:mariadb|mysql):$/.test(url.protocol))
      throw new Error(
        `url must have the form mysql://user:password@host:port/database, or begin with mariadb://. ${percentEncodingHint}`,
      );
    const decoded = (part: string): string | undefined => (part === "" ? undefined : decodeUrlPart(part));
    return {
      host: decoded(url.hostname) ?? "localhost",
      port: Number(url.port) || 3306,
      user: decoded(url.username) ?? "root",
      password: decoded(url.password),
      database: decoded(url.pathname.slice(1)),
      ...encryptionOf(config, [...url.searchParams].find(([name]) => /^ssl[-_]?mode$/i.test(name))?.[1]),
    };
  }
  const { "database.hostname": host, "database.user": user } = config;
  if (host === undefined || user === undefined)
    throw new Error("Either url, or database.hostname and database.user are required.");
  return {
    host,
    port: config["database.port"],
    user,
    password: config["database.password"],
    database: undefined,
    ...encryptionOf(config, undefined),
  };
}

function encryptionOf(config: MysqlSettings, modeOfUrl: string | undefined): Pick<MysqlAddress, "sslMode" | "ca"> {
  const name = (modeOfUrl ?? config["database.ssl.mode"]).toLowerCase();
  const ca = config["database.ssl.truststore.certificates"];
  const sslMode = name === "preferred" && ca !== undefined ? "verify_ca" : sslModes.get(name);
  if (sslMode === undefined) throw new Error(`The sslmode of url is not one of ${[...sslModes.keys()].join(", ")}.`);
  return { sslMode, ca };
}

export const isSnapshotEnabled = (config: MysqlSettings): boolean => config["snapshot.mode"].startsWith("initial");

const systemDatabases: ReadonlySet<string> = new Set(["mysql", "information_schema", "performance_schema", "sys"]);

export function capturedTableFilter(config: MysqlSettings): (name: TableName) => boolean {
  const only = mysqlAddressOf(config).database;
  const ofDatabase = tableNameMatcher(config["database.include.list"], config["database.exclude.list"]);
  const ofTable = tableNameMatcher(config["table.include.list"], config["table.exclude.list"]);
  return ({ database, table }) =>
    !systemDatabases.has(database) &&
    (only === undefined || only === database) &&
    ofDatabase(database) &&
    !isSkippedMigrationTable(config, database, table) &&
    ofTable(`${database}.${table}`);
}

/** Amazon RDS logs its heartbeats as statements on tables of the database `mysql`. */
export function ignoredStatementFilter(config: MysqlSettings): (name: TableName) => boolean {
  const isUnlisted = tableNameMatcher([], config["statement.ignore.list"]);
  return ({ database, table }) => database === "mysql" || !isUnlisted(`${database}.${table}`);
}

/** Only InnoDB is known to change rows in no other way than through statements that the binlog has. */
export function trustedEngineFilter(config: MysqlSettings): (table: TableName & { engine: string }) => boolean {
  const isUnlisted = tableNameMatcher([], config["engine.ignore.list"]);
  return ({ database, table, engine }) => engine === "InnoDB" || !isUnlisted(`${database}.${table}`);
}
