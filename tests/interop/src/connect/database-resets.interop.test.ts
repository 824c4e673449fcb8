/** Views through the resets of a development database, and `samsa connect repair`. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { run } from "../processes.ts";
import { freePorts, samsaCommand } from "../targets.ts";
import { eventually } from "./copied-database.ts";
import { request, startCopyingNode } from "./migrations/copying-node.ts";
import { PostgresServer } from "./postgres-server.ts";

const postgres = await PostgresServer.start();
const [sqlPort] = await freePorts(1);
const { node, connector, untilStatus, inPostgres } = await startCopyingNode(postgres, {
  "authorizer.class.name": "",
  "samsa.servers": "connect,sql",
  "samsa.sql.port": String(sqlPort),
  "samsa.sql.dialect": "postgresql",
});
after(async () => {
  await node[Symbol.asyncDispose]();
  await postgres.close();
});
await inPostgres("postgres", "CREATE ROLE app LOGIN REPLICATION; CREATE ROLE reader LOGIN REPLICATION");

const post = (path: string, body: object) => request("POST", `http://127.0.0.1:${sqlPort}/${path}`, body);
const dropSchema = "DROP SCHEMA public CASCADE; CREATE SCHEMA public";
const seed = (id: number): string =>
  `CREATE TYPE mood AS ENUM ('ok'); CREATE TABLE notes (id int PRIMARY KEY, mood mood); INSERT INTO notes VALUES (${id}, 'ok')`;
const publish = (name: string): string =>
  `GRANT SELECT ON notes TO reader; CREATE PUBLICATION samsa_${name} FOR TABLE notes`;

/** The database, its source and the view of its ids all have this name. */
async function follow(name: string, role: "app" | "reader", settings: object = {}) {
  const migrate = (statements: string) => inPostgres(name, `SET ROLE app; ${statements}`);
  const create = () => inPostgres("postgres", `CREATE DATABASE ${name} OWNER app`);
  await create();
  await migrate(role === "reader" ? `${seed(0)}; ${publish(name)}` : seed(0));
  const url = postgres.url(name).replace("postgres@", `${role}@`);
  await connector("PUT", `${name}/config`, { "connector.class": "postgresql", url, ...settings });
  await untilStatus(name, /"tasks".*RUNNING/);
  await post("ksql", {
    ksql: `IMPORT FOREIGN SCHEMA public FROM SERVER ${name} OPTIONS (prefix '${name}_');
      CREATE MATERIALIZED VIEW ${name} AS SELECT id FROM ${name}_notes;`,
  });
  async function readFresh(): Promise<string> {
    const sql = `SELECT coalesce(string_agg(id::text, ',' ORDER BY id), '') FROM ${name};`;
    const response = await post("query-stream", { sql, properties: { "samsa.fresh": "true" } });
    return response.match(/^\["(.*)"\]/m)?.[1] ?? assert.fail(response);
  }
  await eventually(async () => assert.equal(await readFresh(), "0"));
  return {
    migrate,
    readFresh,
    untilTrusted: () =>
      eventually(async () => assert.match(await post("ksql", { ksql: `DESCRIBE ${name};` }), /"warnings":\[\]/)),
    async recreate(): Promise<void> {
      await connector("PUT", `${name}/stop`);
      await eventually(() => inPostgres("postgres", `DROP DATABASE ${name} WITH (FORCE)`));
      await create();
    },
    /** Returns the statements that it prints. It fails exactly if there are some. */
    async repair(...options: string[]): Promise<{ actions: string[]; statements: string[] }> {
      const [command, args] = samsaCommand(["connect", "repair", name, "--json", ...options]);
      const { stdout, stderr, exitCode } = await run(command, [...args, "--bootstrap-server", node.setup.bootstrap], {
        exitCodes: [0, 1],
      });
      const result = JSON.parse(stdout.toString() || assert.fail(stderr));
      assert.equal(exitCode, Number(result.statements.length > 0 && options.length === 0));
      return result;
    },
  };
}

test("with the owner's role, a view follows a dropped and seeded schema by itself", async () => {
  const { migrate, untilTrusted, readFresh } = await follow("owned", "app");
  await migrate(`${dropSchema}; ${seed(1)}`);
  assert.equal(await readFresh(), "1");
  await migrate(dropSchema);
  await assert.rejects(readFresh(), /no longer reads the table public.notes/);
  for (const id of [2, 3]) await migrate(`${dropSchema}; ${seed(id)}`);
  assert.equal(await readFresh(), "3");
  await migrate("INSERT INTO notes VALUES (4)");
  assert.equal(await readFresh(), "3,4");
  await untilTrusted();
});

test("after DROP DATABASE, repair starts the source again, also before the tables exist", async () => {
  const { migrate, untilTrusted, readFresh, recreate, repair } = await follow("dropped", "app");
  assert.deepEqual(await repair(), { actions: [], statements: [] });
  await recreate();
  await migrate(seed(1));
  assert.match((await repair("--dry-run")).actions.join(), /^reset the offsets of dropped.*,resume dropped$/);
  assert.match(await connector("GET", "dropped/status"), /STOPPED/);
  await repair();
  assert.equal(await readFresh(), "1");
  await recreate();
  await repair();
  await migrate(seed(2));
  assert.equal(await readFresh(), "2");
  assert.doesNotMatch(postgres.log, /invalid standby message|unexpected EOF on standby/);
  await untilTrusted();
});

test("with a role that only reads, repair prints the statements after which the view has the new rows", async () => {
  const { migrate, untilTrusted, readFresh, recreate, repair } = await follow("granted", "reader");
  const resets = [() => migrate(`${dropSchema}; ${seed(1)}`), () => recreate().then(() => migrate(seed(2)))];
  for (const [index, reset] of resets.entries()) {
    await reset();
    await inPostgres("granted", (await repair()).statements.join("\n"));
    assert.deepEqual((await repair()).statements, []);
    assert.equal(await readFresh(), String(index + 1));
  }
  await untilTrusted();
});

test("the rows that are deleted while a readable table is not published leave its view", async () => {
  const { migrate, untilTrusted, readFresh } = await follow("unpublished", "reader");
  await migrate(`${dropSchema}; ${seed(1)}; GRANT USAGE ON SCHEMA public TO reader; GRANT SELECT ON notes TO reader`);
  await assert.rejects(readFresh(), /not in the publication/);
  await eventually(async () => assert.match(await connector("GET", "unpublished/snapshots"), /"unfinished":\[\]/));
  await migrate("UPDATE notes SET id = 2; ALTER PUBLICATION samsa_unpublished ADD TABLE notes");
  assert.equal(await readFresh(), "2");
  await untilTrusted();
});

test("without profile=copy, repair removes the rows of a replaced table", async () => {
  const { migrate, untilTrusted, readFresh, repair } = await follow("plain", "app", { profile: "default" });
  await migrate(`${dropSchema}; ${seed(1)}`);
  await untilStatus("plain", /was replaced/);
  assert.match((await repair()).actions.join(), /snapshot of public.notes/);
  await eventually(async () => assert.equal(await readFresh(), "1"));
  await untilTrusted();
});
