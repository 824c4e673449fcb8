/** SQL on a cluster without streams groups. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { hideApis } from "@samsa/client/missing-apis";
import { silentLogger } from "@samsa/env";
import { fromBeginningSession, startTestNodeFixture } from "../../../tools/node-fixture.ts";
import { openSqlService } from "./open-service.ts";

const { brokers, kafka, directory } = await startTestNodeFixture();

test("without streams groups, a persistent query is refused before its topic is created", async (t) => {
  hideApis(t, /STREAMS/);
  await using service = await openSqlService({ brokers, stateDirectory: directory, logger: silentLogger });
  await service.execute(
    "CREATE STREAM orders (id INT) WITH (KAFKA_TOPIC='orders', FORMAT='JSON', PARTITIONS=1);",
    fromBeginningSession,
  );
  await assert.rejects(
    service.execute("CREATE STREAM copied AS SELECT * FROM orders;", fromBeginningSession),
    /streams groups.* Kafka 4\.2/,
  );
  assert(!(await kafka.admin().topics.list()).some(({ name }) => name === "COPIED"));
});
