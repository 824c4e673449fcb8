/** Finds what would keep documents or changes from the connector, before it is created. */
import type { EntryError } from "../../../configuration/describe-settings.ts";
import type { SettingError } from "../../../connector/index.ts";
import {
  requiredExclusionsOf,
  unmatchedExclusionError,
  unmatchedExclusionErrors,
} from "../../debezium/exclusions/unmatched-exclusions.ts";
import { grantRoleCommand, type MongoConnection, mongoErrorCodeOf, mongoUnauthorizedCode } from "../connection.ts";
import { excludedPathsOf } from "./excluded-fields.ts";
import { MongoReplicaSet } from "./replica-set.ts";
import {
  changeStreamDatabaseName,
  formatMongoNamespace,
  type MongoNamespace,
  type MongoSourceSettings,
  usesPostImages,
} from "./settings.ts";

/** That of MongoDB 7.0. Earlier change streams omit the writes of `applyOps`, which tools use to replay an oplog. */
const wireVersionMin = 21;
const sampledDocuments = 10_000;

export const enablePreAndPostImagesCommand = ({ db, coll }: MongoNamespace): string =>
  `db.getSiblingDB(${JSON.stringify(db)}).runCommand({ collMod: ${JSON.stringify(coll)}, changeStreamPreAndPostImages: { enabled: true } })`;

/** Returns why the server has no usable change stream. */
export async function mongoTopologyError({ client }: MongoConnection): Promise<string | undefined> {
  const hello = await client.db("admin").command({ hello: 1 });
  // Only the nodes of a sharded cluster have this field. A shard's stream deletes the documents that move to another.
  if (hello.msg === "isdbgrid" || "isImplicitDefaultMajorityWC" in hello)
    return "Sharded clusters and their shards are not supported as a source.";
  if (hello.maxWireVersion < wireVersionMin) return "The server must be MongoDB 7.0 or later.";
  return hello.setName === undefined
    ? "The server is not a replica set, so it has no change stream. Start it with --replSet rs0, and run rs.initiate()"
    : undefined;
}

export async function checkMongoSource(
  connection: MongoConnection,
  config: MongoSourceSettings,
): Promise<readonly SettingError[]> {
  const setting = config.url === undefined ? "mongodb.connection.string" : "url";
  const database = changeStreamDatabaseName(config);
  if (database === undefined && config["capture.scope"].toLowerCase() === "database")
    return [{ setting: "capture.target", message: "A value is required with capture.scope=database." }];
  const message = await mongoTopologyError(connection);
  if (message !== undefined) return [{ setting, message }];
  const server = new MongoReplicaSet(connection, config);
  try {
    for await (const _ of server.changes({ time: await server.lastWriteTime(), token: undefined })) break;
    const lacking = (await server.collections()).filter(({ uuid, storesImages }) => uuid && !storesImages);
    const errors = (usesPostImages(config) ? lacking : []).map((each) => ({
      setting: "capture.mode.full.update.type",
      message: `${formatMongoNamespace(each)} does not store post-images of updates. To enable them: ${enablePreAndPostImagesCommand(each)}`,
    }));
    return [...errors, ...inclusionErrors(config), ...(await exclusionErrors(connection, config))];
  } catch (error) {
    if (mongoErrorCodeOf(error) !== mongoUnauthorizedCode) throw error;
    const grant = await grantRoleCommand(connection, database ? "read" : "readAnyDatabase", database ?? "admin");
    return [{ setting, message: `The user may not read ${database ?? "all databases"}. ${grant}` }];
  }
}

/** A collection exists only after its first write, so only an entry that can never match is refused. */
function inclusionErrors(config: MongoSourceSettings): EntryError[] {
  const setting = "collection.include.list";
  return config[setting]
    .filter((entry) => /^[\w-]+$/.test(entry))
    .map((entry) => ({
      setting,
      entry,
      message: `${entry} can match nothing, so it would copy nothing. Write it as DATABASE.COLLECTION.`,
    }));
}

async function exclusionErrors(connection: MongoConnection, config: MongoSourceSettings): Promise<SettingError[]> {
  const lists = ["database.exclude.list", "collection.exclude.list", "field.exclude.list"] as const;
  if (lists.every((setting) => requiredExclusionsOf(config, setting).length === 0)) return [];
  const whole = {
    ...config,
    "database.exclude.list": [],
    "collection.exclude.list": [],
    "collection.include.list": [],
  };
  const all = await new MongoReplicaSet(connection, whole).collections();
  const errors = [
    ...unmatchedExclusionErrors(config, "database.exclude.list", { form: "DATABASE", names: all.map(({ db }) => db) }),
    ...unmatchedExclusionErrors(config, "collection.exclude.list", {
      form: "DATABASE.COLLECTION",
      names: all.map(formatMongoNamespace),
    }),
  ];
  for (const entry of requiredExclusionsOf(config, "field.exclude.list"))
    if (!(await hasField(connection, all, entry)))
      errors.push(unmatchedExclusionError("field.exclude.list", entry, "DATABASE.COLLECTION.FIELD"));
  return errors;
}

/** Looks at the oldest and the newest documents, because the check has a time limit. */
async function hasField({ client }: MongoConnection, all: readonly MongoNamespace[], entry: string): Promise<boolean> {
  for (const each of all)
    for (const path of excludedPathsOf([entry], each))
      for (const order of [1, -1]) {
        const sample = [{ $sort: { _id: order } }, { $limit: sampledDocuments }];
        const found = [{ $match: { [path.join(".")]: { $exists: true } } }, { $limit: 1 }, { $project: { _id: 1 } }];
        if (
          (
            await client
              .db(each.db)
              .collection(each.coll)
              .aggregate([...sample, ...found])
              .toArray()
          ).length > 0
        )
          return true;
      }
  return false;
}
