/** Views and their sink through the migrations of a PostgreSQL database. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { freePorts } from "../targets.ts";
import { eventually } from "./copied-database.ts";
import { request, startCopyingNode } from "./migrations/copying-node.ts";
import { PostgresServer } from "./postgres-server.ts";

const postgres = await PostgresServer.start();
const [sqlPort] = await freePorts(1);
const { node, samsa, connector, inPostgres } = await startCopyingNode(postgres, {
  "authorizer.class.name": "",
  "samsa.servers": "connect,sql",
  "samsa.sql.port": String(sqlPort),
  "samsa.sql.dialect": "postgresql",
});
after(async () => {
  await node[Symbol.asyncDispose]();
  await postgres.close();
});

const post = (path: string, body: object) => request("POST", `http://127.0.0.1:${sqlPort}/${path}`, body);
const run = (ksql: string) => post("ksql", { ksql });
const migrate = (statements: string) => inPostgres("shop", statements);
const importAll = "IMPORT FOREIGN SCHEMA public FROM SERVER shop INTO public;";
const deploy = (total: string) =>
  run(`${importAll} CREATE OR REPLACE MATERIALIZED VIEW totals AS
    SELECT status::text, sum(${total})::float8 AS total FROM orders GROUP BY 1;`);
const isStopped = (reason: RegExp) => eventually(async () => assert.match(await run("DESCRIBE totals;"), reason));

async function total({ fresh = false } = {}): Promise<string | undefined> {
  const properties = { "samsa.fresh": String(fresh) };
  return (await post("query-stream", { sql: "SELECT sum(total)::text FROM totals;", properties })).match(
    /^\["(.*)"\]/m,
  )?.[1];
}

test("a view follows a new label, a wider type and the changes of other columns", async () => {
  for (const name of ["shop", "copy"]) await inPostgres("postgres", `CREATE DATABASE ${name}`);
  await migrate(`CREATE TYPE status AS ENUM ('open');
    CREATE TABLE orders (id int PRIMARY KEY, status status, cents int, note text, code int);
    INSERT INTO orders VALUES (1, 'open', 1), (2, 'open', 10)`);
  await connector("PUT", "shop/config", {
    "connector.class": "postgresql",
    url: postgres.url("shop"),
    profile: "copy",
  });
  await eventually(() => run(importAll));
  await deploy("cents");
  await connector("PUT", "copy/config", {
    "connector.class": "postgresql-sink",
    url: postgres.url("copy"),
    topics: "totals",
  });
  assert.equal(await total(), "11");
  await migrate(`ALTER TYPE status ADD VALUE 'paid'; ALTER TABLE orders RENAME note TO remark;
    ALTER TABLE orders ALTER cents TYPE bigint, ALTER code TYPE text`);
  await migrate("INSERT INTO orders VALUES (3, 'paid', 100, 'a', 'b')");
  assert.equal(await total({ fresh: true }), "111");
  assert.match(await run("DESCRIBE totals;"), /"warnings":\[\]/);
});

test("after a rename, a view and its sink keep their rows until the replacement", async () => {
  await migrate("ALTER TABLE orders RENAME cents TO amount; UPDATE orders SET amount = 2 WHERE id = 1");
  await isStopped(/orders.cents was renamed or dropped/);
  assert.equal(await total(), "111");
  await eventually(async () => assert.deepEqual(await inPostgres("copy", "SELECT sum(total) FROM totals"), ["111"]));
  await assert.rejects(samsa("health"), /exit 1.*CRITICAL view-stopped.*orders.cents/s);
  await deploy("amount");
  assert.equal(await total(), "112");
});

test("a value that the earlier type cannot hold stops a view, and the named remedy continues it", async () => {
  await migrate("ALTER TABLE orders ALTER amount TYPE numeric(12,1); UPDATE orders SET amount = 2.5 WHERE id = 1");
  await isStopped(/orders.amount is bigint in the view, but numeric/);
  assert.equal(await total(), "112");
  await run((await run("DESCRIBE totals;")).match(/(CREATE OR REPLACE TABLE|REFRESH)[^;]*;/g)?.join(" ") ?? "");
  assert.equal(await total(), "112.5");
});

test("a replacement directly after the migration of a quiet table has its new columns in all rows", async () => {
  await migrate("ALTER TABLE orders RENAME amount TO price; ALTER TABLE orders ADD count int DEFAULT 2, ADD tip int");
  await deploy("price * count + coalesce(tip, 0)");
  assert.equal(await total(), "225");
  await migrate("ALTER TABLE orders ADD fee int");
  await deploy("price * count + coalesce(tip, fee, 0)");
  assert.equal(await total(), "225");
});

test("after a dropped column and its remedy, the sink is right and health has no finding of a view", async () => {
  await migrate("ALTER TABLE orders DROP count; INSERT INTO orders (id, status, price) VALUES (4, 'paid', 1000)");
  await isStopped(/orders.count was renamed or dropped/);
  await assert.rejects(run(`${importAll} REFRESH MATERIALIZED VIEW totals;`), /cannot be refreshed.*count/i);
  await deploy("price");
  await post("samsa/wait", { name: "copy" });
  assert.deepEqual(await inPostgres("copy", "SELECT sum(total) FROM totals"), ["1112.5"]);
  assert.doesNotMatch((await samsa("health")).stdout.toString(), /The query|SQL/);
});
