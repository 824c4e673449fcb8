/** The settings of event time for persistent queries. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { topicsAccessedByQuery } from "../engine/users/authorship.ts";
import { executeStatements, openTestService } from "./open-test-service.ts";

test("samsa.watermarks and samsa.late.rows.keep apply to the queries that are created after them", async (context) => {
  const service = openTestService();
  context.after(() => service.close());
  const query = "SELECT page, COUNT(*) FROM clicks WINDOW TUMBLING (SIZE 1 SECOND) GROUP BY page EMIT FINAL";
  await executeStatements(
    service,
    `CREATE STREAM clicks (page VARCHAR) WITH (KAFKA_TOPIC = 'clicks', FORMAT = 'JSON', PARTITIONS = 1);
    SET 'samsa.watermarks' = 'false';
    CREATE TABLE earlier AS ${query};
    UNSET 'samsa.watermarks';
    SET 'samsa.late.rows.keep' = 'true';
    CREATE TABLE later AS ${query};
    INSERT INTO clicks (ROWTIME, page) VALUES (9000, 'a');
    INSERT INTO clicks (ROWTIME, page) VALUES (1, 'a');`,
  );
  assert.deepEqual(
    service.problems.map(({ reason }) => reason.includes("A query with watermarks")),
    [true, false],
  );
  const { queries, sources } = service.catalogue;
  const written = Array.from(
    queries.values(),
    (each) => topicsAccessedByQuery(each, sources.get(each.into) ?? assert.fail()).writes,
  );
  assert.deepEqual(written.at(-1), ["LATER", "LATER-late"]);
});

for (const watermarks of [true, false])
  test(`a late row is kept as its source has it, also after repartitions (watermarks: ${watermarks})`, async (context) => {
    const service = openTestService();
    context.after(() => service.close());
    await executeStatements(
      service,
      `CREATE STREAM clicks (id VARCHAR KEY, page VARCHAR, note VARCHAR) WITH (KAFKA_TOPIC = 'clicks', FORMAT = 'JSON');
      CREATE TABLE pages (url VARCHAR PRIMARY KEY, site VARCHAR) WITH (KAFKA_TOPIC = 'pages', FORMAT = 'JSON');
      SET 'samsa.watermarks' = '${watermarks}';
      SET 'samsa.late.rows.keep' = 'true';
      CREATE TABLE visits AS SELECT site, COUNT(*) FROM clicks JOIN pages ON page = url
        WINDOW TUMBLING (SIZE 1 SECOND, GRACE PERIOD 0 SECONDS) GROUP BY site;
      INSERT INTO pages (ROWTIME, url, site) VALUES (0, 'a', 'shop');
      INSERT INTO clicks (ROWTIME, id, page) VALUES (9000, 'first', 'a');
      INSERT INTO clicks (ROWTIME, id, page) VALUES (1, 'late', 'a');
      INSERT INTO clicks (ROWTIME, id, page, note) VALUES (2, 'large', 'a', LPAD('', 140000, 'x'));`,
    );
    const textsOf = (topic: string): string[] => service.records(topic).map(({ key, value }) => `${key} ${value}`);
    assert.deepEqual(textsOf("VISITS-late"), [textsOf("clicks")[1], "null null"]);
    assert.doesNotMatch(JSON.stringify(["VISITS", "VISITS-late"].map((topic) => service.records(topic))), /original/);
  });
