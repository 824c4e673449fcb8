/** Reads the collections of a MongoDB source for a verification. */
import type { ConnectorContext } from "../../../connector/index.ts";
import type { DatabaseTable, DatabaseTables } from "../../../connector/rows/comparable.ts";
import { SnapshottedTables } from "../../debezium/known-tables.ts";
import { documentRowFields, MongoRecordBuilder } from "./change-records.ts";
import { compareOplogTimes, sourceOffsetToOplogPosition } from "./position.ts";
import { MongoReplicaSet } from "./replica-set.ts";
import { connectToMongoSource, formatMongoNamespace, type mongoSourceSettings } from "./settings.ts";

export async function openMongoCollections(
  { config, name, clock, signal }: ConnectorContext<typeof mongoSourceSettings>,
  version: string,
): Promise<DatabaseTables> {
  const prefix = config["topic.prefix"] ?? name;
  await using stack = new AsyncDisposableStack();
  const connection = stack.use(await connectToMongoSource(config, signal));
  const server = new MongoReplicaSet(connection, config);
  const records = new MongoRecordBuilder(connection.driver, { config, prefix, version, nowMs: () => clock.nowMs() });
  const collections = (await server.collections()).filter(({ uuid }) => uuid !== undefined);
  const tables = collections.map(
    (namespace): DatabaseTable => ({
      name: formatMongoNamespace(namespace),
      topic: records.topicOf(namespace),
      open: async () => ({
        keySchema: records.keySchemaOf(namespace),
        fields: documentRowFields,
        columnTypes: undefined,
        source: { schema: namespace.db, table: namespace.coll, connector: "mongodb" },
        async *read() {
          const time = await server.lastWriteTime();
          for await (const documents of server.documents(namespace))
            yield documents.map((each) => records.ofSnapshot(namespace, time, each));
        },
      }),
    }),
  );
  const owned = stack.move();
  return {
    tables,
    unfinished(offsetOf) {
      const known = new SnapshottedTables<{ readonly isUnfinished?: boolean }>({ offsetOf }, prefix).tables;
      return tables.flatMap(({ name }) => (known?.has(name) && !known.get(name)?.isUnfinished ? [] : [name]));
    },
    async mark() {
      const end = await server.lastWriteTime();
      return (offsetOf) => {
        const position = sourceOffsetToOplogPosition(connection.driver, offsetOf({ server_id: prefix }));
        return position !== undefined && compareOplogTimes(position.time, end) >= 0;
      };
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}
