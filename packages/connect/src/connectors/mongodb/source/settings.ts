/** The settings of the connector `mongodb`, with Debezium's names. */

import { ConfigurationRefused, type SettingRules, type Settings } from "../../../connector/index.ts";
import {
  databasePasswordSetting,
  debeziumDefaults,
  icebergTablesSetting,
  maxBatchSizeSetting,
  optionalExclusionsSetting,
  profileSetting,
  skippedOperationsSetting,
  snapshotModeSetting,
  snapshotOnLostPositionSetting,
  tableDefinitionsSetting,
  tombstonesOnDeleteSetting,
} from "../../debezium/common-settings.ts";
import { tableNameMatcher } from "../../debezium/table-names.ts";
import { trustedCertificatesSetting } from "../../trusted-certificates.ts";
import { connectToMongo, databaseOfMongoUrl, type MongoConnection, validateMongoUrl } from "../connection.ts";
import { validateExcludedFields } from "./excluded-fields.ts";

const connection = { optional: true, group: "Connection" } as const;
const list = { type: "list", default: [], importance: "medium", group: "Collections" } as const;

export const mongoSourceSettings = {
  url: {
    ...connection,
    type: "password",
    importance: "high",
    check: validateMongoUrl,
    doc: "The replica set, as mongodb://user:password@host:port/database. Without a database, all are read.",
  },
  "mongodb.connection.string": {
    ...connection,
    type: "password",
    check: validateMongoUrl,
    doc: "Instead of url. Its database does not limit what is read.",
  },
  "mongodb.user": { ...connection, type: "string", doc: "The user, if the URL has none." },
  "mongodb.password": { ...databasePasswordSetting, importance: "medium" },
  "mongodb.authsource": { ...connection, type: "string", doc: "The database of mongodb.user; admin by default." },
  "mongodb.ssl.enabled": {
    type: "boolean",
    default: false,
    group: "Connection",
    doc: "The same as tls=true in the URL.",
  },
  "ssl.truststore.certificates": trustedCertificatesSetting,
  "topic.prefix": {
    type: "string",
    optional: true,
    importance: "medium",
    group: "Topics",
    doc: "Topics are named PREFIX.DATABASE.COLLECTION. By default, the connector's name.",
  },
  "database.include.list": { ...list, doc: "Regular expressions for the databases to read." },
  "database.exclude.list": { ...list, doc: "Regular expressions for the databases to skip." },
  "collection.include.list": {
    ...list,
    importance: "high",
    doc: "Regular expressions for DATABASE.COLLECTION to read.",
  },
  "collection.exclude.list": { ...list, doc: "Regular expressions for DATABASE.COLLECTION to skip." },
  "field.exclude.list": {
    ...list,
    check: validateExcludedFields,
    doc: "Fields that are not written, as DATABASE.COLLECTION.FIELD.NESTED. The database and the collection can be *.",
  },
  "optional.exclusions": { ...optionalExclusionsSetting, group: "Collections" },
  "capture.scope": {
    type: "string",
    default: "deployment",
    values: ["deployment", "database"],
    group: "Collections",
    doc: "With database, only capture.target is read, and the user needs privileges only there.",
  },
  "capture.target": { type: "string", optional: true, group: "Collections", doc: "The database for capture.scope." },
  "capture.mode": {
    type: "string",
    default: "change_streams_update_full",
    values: ["change_streams_update_full", "change_streams_update_full_with_pre_image"],
    group: "Replication",
    doc: "Whether records also have the document before a change, in collections that store it.",
  },
  "capture.mode.full.update.type": {
    type: "string",
    default: "lookup",
    values: ["lookup", "post_image"],
    group: "Replication",
    doc: "Whether an update has the current document (lookup), or exactly its own result, which the collection must store.",
  },
  "document.format": {
    type: "string",
    default: "string",
    values: ["row", "string"],
    importance: "medium",
    group: "Values",
    doc: "Whether before and after are rows with the columns id and document, or only the document's JSON as in Debezium.",
  },
  "snapshot.mode": snapshotModeSetting,
  "snapshot.on.lost.position": snapshotOnLostPositionSetting,
  profile: profileSetting,
  "iceberg.tables": icebergTablesSetting,
  "table.definitions": tableDefinitionsSetting,
  "skipped.operations": skippedOperationsSetting,
  "tombstones.on.delete": tombstonesOnDeleteSetting,
  "max.batch.size": maxBatchSizeSetting,
} as const;

export const mongoSourceRules: SettingRules = {
  ignored: [
    ...["mongodb.poll.interval.ms", "mongodb.connect.timeout.ms", "mongodb.socket.timeout.ms"],
    ...["mongodb.server.selection.timeout.ms", "mongodb.heartbeat.frequency.ms", "cursor.max.await.time.ms"],
    ...["poll.interval.ms", "max.queue.size*", "snapshot.fetch.size", "snapshot.max.threads", "snapshot.delay.ms"],
    ...["heartbeat.interval.ms", "errors.max.retries", "retriable.restart.connector.wait.ms"],
  ],
  refusedUnless: {
    ...debeziumDefaults,
    "json.serialization.mode": "legacy",
    "filters.match.mode": "regex",
    "cursor.oversize.handling.mode": "split",
    "mongodb.ssl.invalid.hostname.allowed": "false",
  },
  refused: {
    "field.renames": "Fields keep their names.",
    "cursor.pipeline*": "All changes of a collection are written.",
    "snapshot.collection.filter.overrides*": "Snapshots read whole collections.",
    "mongodb.ssl.truststore*": "Write the CA into ssl.truststore.certificates, as PEM.",
    "mongodb.ssl.keystore*": "Client certificates are not supported.",
  },
};

export type MongoSourceSettings = Settings<typeof mongoSourceSettings>;

export interface MongoNamespace {
  readonly db: string;
  readonly coll: string;
}

export const formatMongoNamespace = ({ db, coll }: MongoNamespace): string => `${db}.${coll}`;

export function connectToMongoSource(config: MongoSourceSettings, signal: AbortSignal): Promise<MongoConnection> {
  const url = config.url ?? config["mongodb.connection.string"];
  if (url === undefined) throw new ConfigurationRefused("Either url or mongodb.connection.string is required.");
  const { "mongodb.user": username, "mongodb.password": password = "", "mongodb.authsource": source } = config;
  const options = {
    ca: config["ssl.truststore.certificates"],
    ...(config["mongodb.ssl.enabled"] ? { tls: true } : {}),
    ...(username ? { auth: { username, password }, authSource: source ?? "admin" } : {}),
  };
  return connectToMongo(url, options, signal);
}

/** After a pause, Atlas Flex can put the id of the tenant before the name of a database. */
export const atlasTenantPrefix = "[0-9a-f]{24}_";

export const isAtlas = (config: MongoSourceSettings): boolean =>
  /\.mongodb(?:gov)?\.net(?:[:/?,]|$)/i.test(config.url ?? config["mongodb.connection.string"] ?? "");

/** Undefined if all databases are watched. */
export function changeStreamDatabaseName(config: MongoSourceSettings): string | undefined {
  const target = config["capture.scope"].toLowerCase() === "database" ? config["capture.target"] : undefined;
  return target ?? (config.url === undefined ? undefined : databaseOfMongoUrl(config.url));
}

export const usesPostImages = (config: MongoSourceSettings): boolean =>
  config["capture.mode.full.update.type"].toLowerCase() === "post_image";

export const usesPreImages = (config: MongoSourceSettings): boolean => /pre_image$/i.test(config["capture.mode"]);

/** The server fills temporary collections for `$out` and similar commands, and then renames them. */
const internalCollection = /^(?:system\.|tmp\.agg_out\.|tmp\w{5}\.(?:renameCollection|convertToCapped))/;

export function capturedDatabaseFilter(config: MongoSourceSettings): (name: string) => boolean {
  const only = changeStreamDatabaseName(config);
  const matches = tableNameMatcher(config["database.include.list"], config["database.exclude.list"]);
  return (name) => !["admin", "config", "local"].includes(name) && (only ?? name) === name && matches(name);
}

export function capturedCollectionFilter(config: MongoSourceSettings): (namespace: MongoNamespace) => boolean {
  const ofDatabase = capturedDatabaseFilter(config);
  const matches = tableNameMatcher(config["collection.include.list"], config["collection.exclude.list"]);
  return (namespace) =>
    ofDatabase(namespace.db) && !internalCollection.test(namespace.coll) && matches(formatMongoNamespace(namespace));
}
