/** Pull queries read stores, also on other servers, instead of whole topics. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import {
  querySortedJsonRows,
  fromBeginningSession as session,
  startTestNodeFixture,
  waitUntil,
} from "../../../../tools/node-fixture.ts";
import { rowToJson } from "../../../common/values/json-text.ts";
import { openSqlService } from "../../service/open-service.ts";
import type { SqlService } from "../../service/sql-service.ts";
import type { QueryForwarder } from "./forward-query.ts";

const { brokers, kafka, directory } = await startTestNodeFixture();

/** Replaces HTTP: servers by endpoint, and the statements that were sent to them. */
const servers = new Map<string, SqlService>();
const forwarded: string[] = [];

const forwardQuery: QueryForwarder = async function* ({ endpoint, body, signal }) {
  const { sql, properties } = JSON.parse(body);
  forwarded.push(sql);
  const server = servers.get(endpoint);
  assert(server !== undefined);
  const given = new Map(Object.entries<string>(properties));
  const result = await server.query(sql, { ...session, properties: given }, { signal });
  assert(result.type === "rows");
  yield '{"queryId":"1"}';
  for await (const { columns } of result.rows)
    yield rowToJson(
      columns,
      result.columns.map(({ type }) => type),
    );
};

async function open(name: string): Promise<SqlService> {
  const endpoint = `${name}:1`;
  const stateDirectory = join(directory, name);
  const service = await openSqlService({ brokers, stateDirectory, logger: silentLogger, endpoint, forwardQuery });
  servers.set(endpoint, service);
  return service;
}

/** Deletes the records, so the rows can only come from stores. The topics themselves stay, so no task is lost. */
async function emptyTopics(topics: readonly string[]): Promise<void> {
  const { configs, records } = kafka.admin();
  const set = { "cleanup.policy": "compact,delete" };
  const ends = topics.flatMap((topic) => [0, 1, 2, 3].map((partition) => ({ topic, partition, offset: -1 })));
  const outcomes = [
    ...(await configs.alter(topics.map((name) => ({ type: "topic", name, set }) as const))),
    ...(await records.delete(ends)),
  ];
  assert.deepEqual(
    outcomes.filter(({ error }) => error !== undefined),
    [],
  );
}

const cities = ["Bern", "Lima", "Oslo", "Rome", "Wien"];

test("a pull query by key is served from the state stores through any server, without reading the topic", async () => {
  const first = await open("first");
  const second = await open("second");
  await first.execute(
    `CREATE STREAM orders (id INT KEY, city VARCHAR, cents BIGINT) WITH (KAFKA_TOPIC='orders', PARTITIONS=4, VALUE_FORMAT='JSON');
     CREATE TABLE turnover AS SELECT city, SUM(cents) AS cents FROM orders GROUP BY city;
     CREATE TABLE hours AS SELECT city, COUNT(*) AS n FROM orders WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY city;
     CREATE SOURCE TABLE copy (city VARCHAR PRIMARY KEY, cents BIGINT) WITH (KAFKA_TOPIC='TURNOVER', VALUE_FORMAT='JSON');`,
    session,
  );
  const inserts = cities.flatMap((city, index) =>
    [1, 2].map(
      (hour) =>
        `INSERT INTO orders (ROWTIME, id, city, cents) VALUES (${hour * 3_600_000}, 1, '${city}', ${2 ** 53 / 2}${index});`,
    ),
  );
  await first.execute(inserts.join("\n"), session);
  const tables = ["turnover", "hours", "copy"];
  const expected = await Promise.all(
    tables.map(async (table) => {
      const rows = table === "hours" ? 2 * cities.length : cities.length;
      const query = `SELECT *, ROWTIME FROM ${table};`;
      // ROWOFFSET is only in the topic, so this reads the topic.
      const read = `SELECT *, ROWTIME FROM ${table} WHERE ROWOFFSET >= 0;`;
      await waitUntil(async () => (await querySortedJsonRows(first, read)).length === rows);
      await waitUntil(
        async () => `${await querySortedJsonRows(first, read)}` === `${await querySortedJsonRows(second, query)}`,
      );
      return querySortedJsonRows(first, read);
    }),
  );
  const [turnover, hours] = expected;
  assert.match(turnover?.[1] ?? "", /^\["Lima",90071992547409922,7200000\]$/);
  assert.match(hours?.[0] ?? "", /^\["Bern",3600000,7200000,1,3600000\]$/);
  // Wait until each server has some of the tasks.
  await waitUntil(async () => {
    forwarded.length = 0;
    for (const city of cities) await querySortedJsonRows(first, `SELECT * FROM turnover WHERE city = '${city}';`);
    return forwarded.length > 0 && forwarded.length < cities.length;
  });
  await emptyTopics(["TURNOVER", "HOURS"]);
  for (const service of [first, second])
    for (const [index, table] of tables.entries())
      for (const city of cities) {
        // Aliases with that name do not need the topic.
        const found = await querySortedJsonRows(
          service,
          `SELECT *, ROWTIME FROM ${table} WHERE city IN ('${city}', 'ROWOFFSET');`,
        );
        assert.deepEqual(
          found,
          expected[index]?.filter((row) => row.includes(city)),
          `${table} ${city}`,
        );
      }
  const byKey = { ...session, properties: new Map([["ksql.query.pull.table.scan.enabled", "false"]]) };
  const query = (text: string) => first.query(text, byKey, { signal: new AbortController().signal });
  await assert.rejects(query("SELECT * FROM turnover;"), /reads all rows of TURNOVER/);
  await query("SELECT * FROM turnover WHERE city = 'Oslo';");
  await query("SELECT * FROM orders;");
  const bounded = "SELECT * FROM hours WHERE 'Oslo' = city AND WINDOWSTART > 3600000;";
  assert.deepEqual(await querySortedJsonRows(second, bounded), ['["Oslo",7200000,10800000,1]']);
  await Promise.all([first, second].map((service) => service[Symbol.asyncDispose]()));
});
