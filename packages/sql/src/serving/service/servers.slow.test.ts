/** Two servers of one service on a node: both follow every statement, and terminated queries leave nothing behind. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import {
  querySortedJsonRows,
  fromBeginningSession as session,
  startTestNodeFixture,
  waitUntil,
} from "../../../tools/node-fixture.ts";
import { openSqlService } from "./open-service.ts";
import type { SqlService } from "./sql-service.ts";

const { brokers, kafka, directory } = await startTestNodeFixture();

function open(name: string): Promise<SqlService> {
  return openSqlService({ brokers, stateDirectory: join(directory, name), logger: silentLogger });
}

/** The groups and topics of the service's queries. */
async function left(): Promise<string[]> {
  const admin = kafka.admin();
  const names = [
    ...(await admin.topics.list()).map(({ name }) => name),
    ...(await admin.groups.list()).map(({ groupId }) => groupId),
    ...(await admin.configs.list("group")),
  ];
  return names.filter((name) => name.includes("query_"));
}

test("two SQL servers share streams, queries and query terminations", async () => {
  const first = await open("first");
  const second = await open("second");
  const create =
    "CREATE STREAM orders (city VARCHAR KEY, cents INT) WITH (KAFKA_TOPIC='orders', PARTITIONS=2, VALUE_FORMAT='JSON');";
  const created = await Promise.allSettled([first, second].map((service) => service.execute(create, session)));
  assert.deepEqual(created.map(({ status }) => status).sort(), ["fulfilled", "rejected"], "one wins");
  const query = "CREATE TABLE `by-city` AS SELECT city, SUM(cents) AS cents FROM orders GROUP BY city;";
  const [entity] = await second.execute(query, session);
  assert(entity?.["@type"] === "currentStatus");
  await first.caughtUp(entity.commandSequenceNumber);
  await first.execute(
    "INSERT INTO orders (city, cents) VALUES ('Oslo', 1); INSERT INTO orders (city, cents) VALUES ('Oslo', 2);",
    session,
  );
  for (const service of [first, second])
    await waitUntil(async () => `${await querySortedJsonRows(service, "SELECT * FROM `by-city`;")}` === '["Oslo",3]');
  assert.notDeepEqual(await left(), []);

  // One server is down when the query ends.
  await second[Symbol.asyncDispose]();
  await first.execute("DROP TABLE `by-city` DELETE TOPIC;", session);
  assert.deepEqual(await left(), []);
  assert.deepEqual(await kafka.cluster.world.files.listDirectories(join(directory, "first")), []);
  assert.notDeepEqual(await kafka.cluster.world.files.listDirectories(join(directory, "second")), []);
  const back = await open("second");
  await waitUntil(
    async () => (await kafka.cluster.world.files.listDirectories(join(directory, "second"))).length === 0,
  );
  await Promise.all([first, back].map((service) => service[Symbol.asyncDispose]()));
});

test("a query that cannot run is rejected and not written to the statement log", async () => {
  await using service = await open("refusing");
  const sources = [1, 2].map(
    (count) =>
      `CREATE STREAM s${count} (id INT KEY, a INT) WITH (KAFKA_TOPIC='s${count}', PARTITIONS=${count}, VALUE_FORMAT='JSON');`,
  );
  await service.execute(sources.join("\n"), session);
  const end = async () =>
    (await kafka.admin().records.offsets([{ topic: "_samsa-sql-default_-statements", partition: 0 }], "latest"))[0];
  const before = await end();
  const joined = "CREATE STREAM j AS SELECT * FROM s1 JOIN s2 WITHIN 1 HOUR ON s1.id = s2.id;";
  await assert.rejects(service.execute(joined, session), /same number of partitions, but S1 has 1, S2 has 2/);
  await kafka.admin().topics.delete(["s1"]);
  await assert.rejects(
    service.execute("CREATE STREAM c AS SELECT * FROM s1;", session),
    /The topic s1 of S1 no longer exists/,
  );
  assert.deepEqual(await end(), before);
});
