/** Finds what would keep documents or changes from the connector, before it is created. */
import type { SettingError } from "../../../connector/index.ts";
import { grantRoleCommand, type MongoConnection, mongoErrorCodeOf, mongoUnauthorizedCode } from "../connection.ts";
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
    return (usesPostImages(config) ? lacking : []).map((each) => ({
      setting: "capture.mode.full.update.type",
      message: `${formatMongoNamespace(each)} does not store post-images of updates. To enable them: ${enablePreAndPostImagesCommand(each)}`,
    }));
  } catch (error) {
    if (mongoErrorCodeOf(error) !== mongoUnauthorizedCode) throw error;
    const grant = await grantRoleCommand(connection, database ? "read" : "readAnyDatabase", database ?? "admin");
    return [{ setting, message: `The user may not read ${database ?? "all databases"}. ${grant}` }];
  }
}
