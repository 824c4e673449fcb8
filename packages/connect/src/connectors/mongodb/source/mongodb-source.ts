/** The connector `mongodb`: documents of a MongoDB replica set and all their changes, in Debezium's envelope. */

import { ConfigurationRefused, type SourceConnector } from "../../../connector/index.ts";
import { databaseSource } from "../../../connector/rows/comparable.ts";
import { readAgainIfPositionLost } from "../../debezium/lost-position.ts";
import { checkMongoSource, mongoTopologyError } from "./checks.ts";
import { announceMongoSnapshot, CollectionReader } from "./collection-reader.ts";
import { openMongoCollections } from "./compared-collections.ts";
import { connectToMongoSource, mongoSourceRules, mongoSourceSettings } from "./settings.ts";

export const mongodbSource = (version: string): SourceConnector<typeof mongoSourceSettings> =>
  databaseSource({
    config: mongoSourceSettings,
    rules: mongoSourceRules,
    doc: "Reads the documents of MongoDB collections, then all their changes.",
    async check({ config, signal }) {
      await using connection = await connectToMongoSource(config, signal);
      return await checkMongoSource(connection, config);
    },
    read: (given) =>
      readAgainIfPositionLost(given, async function* (context) {
        await announceMongoSnapshot(context);
        await using connection = await connectToMongoSource(context.config, context.signal);
        const error = await mongoTopologyError(connection);
        if (error !== undefined) throw new ConfigurationRefused(error);
        yield* new CollectionReader(context, connection, version).read();
      }),
    openTables: (context) => openMongoCollections(context, version),
  });
