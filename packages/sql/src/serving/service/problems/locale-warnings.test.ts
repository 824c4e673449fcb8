/** The warnings of a view whose database has another time zone or order of texts. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import type { PersistentQuery } from "../../../engine/catalogue/persistent-query.ts";
import { syntaxOf } from "../../../language/settings/statement-version.ts";
import { parseStatements } from "../../../language/statements/read-statements.ts";
import type { Statement } from "../../../language/statements/statement.ts";
import { openTestService, runStatements } from "../../../testing/open-test-service.ts";
import { openZoneSample } from "../../../testing/zone-sample.ts";
import type { DatabaseLocale } from "../statements/connect-api.ts";
import { findLocaleWarnings } from "./locale-warnings.ts";

const service = openTestService();
service.set("samsa.sql.dialect", "postgresql");
const [table] = parseStatements(
  "CREATE TABLE orders (id int PRIMARY KEY, name text, code uuid, at timestamptz, ts timestamp, dt date)",
  syntaxOf(service),
);
service.run({ ...table, connector: "shop" } as Statement);
runStatements(service, "CREATE MATERIALIZED VIEW copied AS SELECT * FROM orders; SET 'samsa.test.now' = '2026-01-01'");

const world = createSimulation({ seed: 1 }).world("sql");
const american: DatabaseLocale = { time_zone: "America/New_York", collation: "en-US-x-icu" };

function warningsOf(select: string, locale: DatabaseLocale | Error = american): Promise<string[]> {
  const { catalogue, context } = service;
  runStatements(service, `CREATE MATERIALIZED VIEW v AS ${select}`);
  const query = [...service.catalogue.queries.values()].at(-1) as PersistentQuery;
  runStatements(service, "DROP MATERIALIZED VIEW v");
  const sendToConnect = (): Promise<unknown> =>
    Error.isError(locale) ? Promise.reject(locale) : Promise.resolve({ locale });
  return findLocaleWarnings(query, catalogue, { functions: context.functions, sendToConnect, world });
}

test("CREATE warns of an expression that depends on the zone, and its advice has the database's result in UTC", async () => {
  const [inUtc, inNewYork] = [openZoneSample("UTC"), openZoneSample(american.time_zone)];
  for (const value of [
    "at::date",
    "date_trunc('day', at) = '2026-03-28 04:00Z'",
    "at >= '2026-03-28 20:00'",
    "to_char(at + interval '1 hour', 'HH24')",
    "extract(epoch FROM at - interval '1 month')",
    "extract(epoch FROM ts::timestamptz)",
    "dt AT TIME ZONE 'UTC'",
    "age(dt)",
  ]) {
    const warnings = await warningsOf(`SELECT id, ${value} AS x FROM copied`);
    const [, written = "", advice = ""] =
      /computes (.*) in UTC.*New_York\. For its result, write (.*)\.$/.exec(warnings.join()) ?? [];
    assert(written !== "", value);
    assert.equal(await inUtc(value.replace(written, advice)), await inNewYork(value), advice);
  }
});

test("CREATE warns if the rows depend on the order of texts", async () => {
  for (const select of [
    "SELECT name FROM orders ORDER BY 1 LIMIT 2",
    "SELECT id FROM orders WHERE name < 'n'",
    "SELECT max(name) FROM orders",
    "SELECT string_agg(name, ',' ORDER BY name) FROM orders",
    "SELECT id, rank() OVER (ORDER BY name) FROM orders",
  ])
    assert.match((await warningsOf(select)).join(), /code points.*COLLATE "en-US-x-icu"/, select);
});

test("CREATE does not warn of a query that depends on neither, of an equal database, or without a response", async () => {
  for (const select of [
    "SELECT name, at + interval '1 hour' AS later, ts::date, date_trunc('hour', at) AS hour FROM orders WHERE name = 'a' ORDER BY name",
    "SELECT (at AT TIME ZONE 'America/New_York')::date AS day, max(at), max(id) AS id FROM orders GROUP BY 1",
    'SELECT name FROM orders ORDER BY name COLLATE "C", code LIMIT 2',
  ])
    assert.deepEqual(await warningsOf(select), [], select);
  for (const locale of [{ time_zone: "Etc/UTC", collation: null }, new Error("The worker is down.")])
    assert.deepEqual(await warningsOf("SELECT at::date, max(name) FROM orders GROUP BY 1", locale), []);
});

test("CREATE warns of the zone and the order inside the plain views that it reads", async () => {
  runStatements(
    service,
    `CREATE VIEW days AS SELECT id, at::date AS day, name FROM orders;
    CREATE VIEW early AS SELECT * FROM days WHERE name < 'm' ORDER BY name`,
  );
  const [zone = "", order = "", ...others] = await warningsOf("SELECT id, day FROM early");
  assert.match(zone, /computes at::date in UTC/);
  assert.match(order, /by code points in name < 'm', so/);
  assert.deepEqual(others, []);
});
