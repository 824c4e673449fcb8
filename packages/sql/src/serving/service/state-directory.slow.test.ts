/** Servers that are given the same state directory. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import {
  fromBeginningSession,
  querySortedJsonRows,
  startTestNodeFixture,
  waitUntil,
} from "../../../tools/node-fixture.ts";
import { openSqlService } from "./open-service.ts";

const { brokers, kafka, directory } = await startTestNodeFixture();
const options = { brokers, stateDirectory: directory, logger: silentLogger };
const { files } = kafka.cluster.world;

test("two servers in one directory share a view, and take the same directories after a restart", async () => {
  for (const count of [1, 2]) {
    await using first = await openSqlService(options);
    await using second = await openSqlService(options);
    await second.execute(
      `CREATE STREAM IF NOT EXISTS s (n INT) WITH (KAFKA_TOPIC='s', FORMAT='JSON', PARTITIONS=2);
      CREATE MATERIALIZED VIEW IF NOT EXISTS v AS SELECT count(*) FROM s; INSERT INTO s VALUES (1);`,
      fromBeginningSession,
    );
    for (const server of [first, second]) {
      await waitUntil(async () => [...server.runningQueries.values()].some(({ state }) => state === "RUNNING"));
      await waitUntil(async () => `${await querySortedJsonRows(server, "SELECT * FROM v;")}` === `[${count}]`);
    }
  }
  assert.deepEqual(
    (await files.listDirectories(directory)).filter((name) => name.startsWith("server")),
    ["server-2"],
  );
});

test("a server without persistent queries needs no writable directory", async () => {
  await files.replace(`${directory}/file`, "");
  await using server = await openSqlService({
    ...options,
    serviceId: "other",
    stateDirectory: `${directory}/file/state`,
  });
  assert.partialDeepStrictEqual(await server.execute("SHOW STREAMS;", fromBeginningSession), [{ "@type": "streams" }]);
});
