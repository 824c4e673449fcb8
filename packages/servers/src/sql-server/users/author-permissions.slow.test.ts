/**
 * Two users with different permissions at one SQL service: what each of them sees and may do, and whose queries stop.
 */
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { Registry } from "@samsa/registry";
import { FakeSchemasTopic, openTestRegistry } from "@samsa/registry/testing";
import { openSqlService, type Session, type SqlService } from "@samsa/sql";
import { runLimits } from "@samsa/sql/testing";
import { startNode } from "samsa";
import { createAuthenticator } from "../../registry-server/login.ts";
import { createRegistryServer } from "../../registry-server/server.ts";
import { loadAcls } from "./load-acls.ts";

const users = { server: "1", anna: "2", ben: "3", cleo: "4", dora: "5" };
const node = await startNode({
  users,
  topics: { orders: 1, secrets: 1, drafts: 1, salaries: 1 },
  properties: {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:samsa-node;User:server",
    "group.streams.heartbeat.interval.ms": "100",
    "group.streams.min.heartbeat.interval.ms": "100",
  },
});
const directory = await mkdtemp(join(tmpdir(), "samsa-sql-"));
const registry = await openTestRegistry(new FakeSchemasTopic());
const registryServer = createRegistryServer({ registry, authenticate: createAuthenticator(undefined, "_schemas") });
const url = await registryServer.listen({ host: "127.0.0.1", port: 0 });
const service = await openSqlService({
  registry: { url },
  ...node.clientOptions,
  stateDirectory: directory,
  logger: silentLogger,
  readRules: loadAcls,
});
const admin = new Kafka(node.clientOptions);
const clients: Kafka[] = [admin];
after(async () => {
  await service[Symbol.asyncDispose]();
  for (const client of clients) await client.close();
  await registryServer.close();
  await registry[Symbol.asyncDispose]();
  await node.stop();
  await rm(directory, { recursive: true, force: true });
});

function authenticate(name: keyof typeof users): SqlService {
  const sasl = { mechanism: "PLAIN", username: name, password: users[name] } as const;
  const kafka = new Kafka({ ...node.clientOptions, allowAutoTopicCreation: false, logger: silentLogger, sasl });
  clients.push(kafka);
  return service.as({ principal: `User:${name}`, kafka }, () => assert.fail("there is one server"));
}

const session: Session = { properties: new Map([["auto.offset.reset", "earliest"]]), variables: new Map() };

async function allow(principal: string, operation: "READ" | "WRITE" | "ALL", resourceName: string): Promise<void> {
  const rule = { principal, operation, resourceName, resourceType: "TOPIC" } as const;
  for (const { error } of await admin.admin().acls.create([rule])) assert.equal(error, undefined);
}

async function queriesOf(user: SqlService): Promise<Map<string, string | undefined>> {
  const [entity] = await user.execute("SHOW QUERIES;", session);
  assert(entity?.["@type"] === "queries");
  return new Map(entity.queries.map(({ sinkKafkaTopics: [topic = ""], state, reason }) => [topic, reason ?? state]));
}

async function untilState(user: SqlService, topic: string, requested: RegExp): Promise<void> {
  while (!requested.test((await queriesOf(user)).get(topic) ?? "")) await new Promise((next) => setTimeout(next, 20));
}

test("a view over a stored table stops alone while its author may not read the table", async () => {
  const [dora, server] = [authenticate("dora"), authenticate("server")];
  const postgresql: Session = { properties: new Map([["samsa.sql.dialect", "postgresql"]]), variables: new Map() };
  const view = (name: string) => `CREATE MATERIALIZED VIEW ${name} WITH (SHARED = true) AS SELECT sum(n) FROM pay;`;
  const sumOf = async (name: string, fresh: string): Promise<unknown> => {
    const properties = new Map([...postgresql.properties, ["samsa.fresh", fresh]]);
    const result = await server.query(`SELECT * FROM ${name}`, { ...postgresql, properties }, new AbortController());
    assert(result.type === "rows");
    const rows: unknown[] = [];
    for await (const { columns } of result.rows) rows.push(columns);
    return rows.join();
  };
  await allow("User:dora", "ALL", "her_pay");
  await allow("User:dora", "READ", "pay");
  await server.execute("CREATE TABLE pay (id int PRIMARY KEY, n int) WITH (STORED = true);", postgresql);
  await server.execute(`INSERT INTO pay VALUES (1, 1); ${view("all_pay")}`, postgresql);
  await dora.execute(view("her_pay"), postgresql);
  assert.equal(await sumOf("her_pay", "on"), "1");

  await admin.admin().acls.delete([{ principal: "User:dora", resourceName: "pay" }]);
  await untilState(dora, "her_pay", /^User:dora has no permission to READ the topic pay\.$/);
  await server.execute("INSERT INTO pay VALUES (2, 2);", postgresql);
  assert.equal(await sumOf("all_pay", "on"), "3");
  assert.equal(await sumOf("her_pay", "off"), "1");
  await server.execute("DROP TABLE pay CASCADE;", postgresql);
});

test("ACLs control what SQL users see and do, and a query stops only when its author loses access", async () => {
  const [anna, ben, server] = [authenticate("anna"), authenticate("ben"), authenticate("server")];
  const over = (name: string) =>
    `CREATE STREAM ${name} (id VARCHAR KEY, cents INT) WITH (KAFKA_TOPIC='${name}', VALUE_FORMAT='JSON');`;
  await assert.rejects(
    anna.execute(over("orders"), session),
    /User:anna has no permission to DESCRIBE and CREATE the topic/,
  );
  await server.execute(over("orders") + over("secrets"), session);
  await allow("User:anna", "ALL", "orders");
  await allow("User:ben", "READ", "orders");
  for (const name of ["anna", "ben"]) await allow(`User:${name}`, "ALL", `by-${name}`);

  const [streams] = await ben.execute("SHOW STREAMS;", session);
  assert.deepEqual(streams?.["@type"] === "streams" && streams.streams?.map(({ name }) => name), ["ORDERS"]);
  await anna.execute("INSERT INTO orders (id, cents) VALUES ('a', 1);", session);
  await assert.rejects(
    ben.execute("INSERT INTO orders (id, cents) VALUES ('a', 1);", session),
    /User:ben has no permission to WRITE/,
  );
  await assert.rejects(ben.execute("DROP STREAM orders;", session), /User:ben has no permission to WRITE the topic/);
  const { signal } = new AbortController();
  await assert.rejects(ben.query("SELECT * FROM secrets;", session, { signal }), /table SECRETS does not exist/);
  await assert.rejects(ben.query("PRINT secrets;", session, { signal }), /Topic secrets does not exist/);

  const query = (name: string) =>
    `CREATE TABLE ${name} WITH (KAFKA_TOPIC='by-${name}', PARTITIONS=1) AS SELECT id, SUM(cents) AS cents FROM orders GROUP BY id;`;
  await anna.execute(query("anna"), session);
  await ben.execute(query("ben"), session);
  await assert.rejects(ben.execute("DROP TABLE anna;", session), /table ANNA does not exist/);
  await untilState(anna, "by-anna", /RUNNING/);
  await untilState(ben, "by-ben", /RUNNING/);

  await admin.admin().acls.delete([{ principal: "User:ben", resourceName: "orders" }]);
  await untilState(ben, "by-ben", /^User:ben has no permission to READ the topic orders\.$/);
  assert.equal((await queriesOf(anna)).get("by-anna"), "RUNNING");
  await allow("User:ben", "READ", "orders");
  await untilState(ben, "by-ben", /RUNNING/);
  const { users: credentials } = admin.admin();
  for (const name of ["anna", "ben"]) await credentials.delete([{ name, mechanism: "SCRAM-SHA-256" }]);
  await credentials.delete([{ name: "ben", mechanism: "SCRAM-SHA-512" }]);
  await untilState(server, "by-ben", /^User:ben, the author of the query, has been removed\.$/);
  assert.equal((await queriesOf(anna)).get("by-anna"), "RUNNING");
  await ben.execute("DROP TABLE ben DELETE TOPIC;", session);
  assert.deepEqual([...(await queriesOf(server)).keys()], ["by-anna"]);
});

test("a SQL user can use a schema id only with read permission on a subject that has the schema", async () => {
  const cleo = authenticate("cleo");
  const schema = { type: "record", name: "Salary", fields: [{ name: "bonus", type: "int" }] };
  const value = await new Registry({ url }).avro("salaries-value", schema);
  await admin.producer({ value }).send("drafts", { value: { bonus: 1 } });
  await allow("User:cleo", "ALL", "drafts");
  const create = (more: string) => cleo.execute(`CREATE STREAM drafts WITH (KAFKA_TOPIC='drafts'${more});`, session);
  const byId = ", VALUE_FORMAT='AVRO', VALUE_SCHEMA_ID=1";
  const refusal = /no schema with the id 1 that User:cleo may read/;
  await assert.rejects(create(byId), refusal);
  await assert.rejects(
    cleo.execute(`CREATE STREAM c WITH (PARTITIONS=1${byId}) AS SELECT * FROM s;`, session),
    refusal,
  );
  await assert.rejects(create(""), /needs columns/);
  await allow("User:cleo", "READ", "salaries");
  for (;;) {
    const [created] = await create(byId).catch((error: Error) => [assert.match(error.message, refusal)]);
    if (created !== undefined) return assert.match(created.statementText, /bonus/);
  }
});

test("only its author or an administrator drops a type", async () => {
  const [anna, ben, server] = [authenticate("anna"), authenticate("ben"), authenticate("server")];
  await anna.execute("CREATE TYPE city AS VARCHAR; CREATE TYPE zip AS INT;", session);
  await assert.rejects(ben.execute("DROP TYPE city;", session), /User:ben has no permission to WRITE.*statements/);
  await anna.execute("DROP TYPE city;", session);
  await server.execute("DROP TYPE zip;", session);
  await ben.execute("CREATE TYPE city AS INT; DROP TYPE city;", session);
});

test("after its topic is deleted, a reader drops neither a stream nor its subject, but a writer does", async () => {
  const [anna, ben, server] = [authenticate("anna"), authenticate("ben"), authenticate("server")];
  await allow("User:anna", "ALL", "pay");
  await allow("User:ben", "READ", "pay");
  const over = "(id INT) WITH (KAFKA_TOPIC='pay', PARTITIONS=1, VALUE_FORMAT='AVRO');";
  await server.execute(`CREATE STREAM pay ${over}`, session);
  await ben.execute(`CREATE STREAM own ${over}`, session);
  await admin.admin().topics.delete(["pay"]);
  const refusal = /User:ben has no permission to WRITE the topic pay/;
  await assert.rejects(ben.execute("DROP STREAM pay;", session), refusal);
  await anna.execute("DROP STREAM pay;", session);
  await assert.rejects(ben.execute("DROP STREAM own DELETE TOPIC;", session), refusal);
  assert.equal((await fetch(`${url}/subjects/pay-value/versions`)).status, 200);
  await anna.execute("DROP STREAM own DELETE TOPIC;", session);
});

test("a query or view in standard SQL needs READ on each source, wherever it is named", async (t) => {
  const [cleo, server] = [authenticate("cleo"), authenticate("server")];
  await allow("User:cleo", "READ", "staff");
  await allow("User:cleo", "WRITE", "wages");
  await allow("User:cleo", "ALL", "heads");
  for (const name of ["staff", "wages", "hidden"])
    await server.execute(
      `CREATE STREAM ${name} (id INT) WITH (KAFKA_TOPIC='${name}', PARTITIONS=1, FORMAT='JSON');`,
      session,
    );
  for (const [name, refusal] of Object.entries({
    wages: /no permission to READ the topic wages/,
    hidden: /HIDDEN does not exist/i,
  }))
    for (const query of [
      `SELECT (SELECT max(id) FROM ${name}) FROM staff`,
      `SELECT * FROM staff WHERE id IN (SELECT id FROM "${name}")`,
      `SELECT * FROM staff s WHERE NOT EXISTS (SELECT 1 FROM ${name} o WHERE o.id = s.id)`,
      `WITH staff AS (SELECT * FROM ${name}) SELECT * FROM staff`,
      `SELECT id FROM staff EXCEPT SELECT id FROM (SELECT * FROM ${name}) o`,
    ]) {
      for (const end of [";", " EMIT CHANGES;"]) await assert.rejects(cleo.query(query + end, session, t), refusal);
      await assert.rejects(cleo.execute(`CREATE MATERIALIZED VIEW heads AS ${query};`, session), refusal);
    }
});

test("a view stops while its author lacks a source, its readers need only its topic, and DROP needs DELETE", async (t) => {
  const [anna, cleo] = [authenticate("anna"), authenticate("cleo")];
  const view = (name: string) => `CREATE MATERIALIZED VIEW ${name} AS SELECT (SELECT count(*) FROM staff) AS n;`;
  await assert.rejects(
    cleo.execute(view("other"), session),
    /User:cleo has no permission to DESCRIBE and CREATE the topic other/,
  );
  await allow("User:anna", "WRITE", "heads");
  await cleo.execute(view("heads"), session);
  await assert.rejects(anna.query("SELECT n FROM heads;", session, t), /no permission to READ the topic heads/);
  await allow("User:anna", "READ", "heads");
  await t.waitFor(
    async () => {
      const result = await anna.query("SELECT n FROM heads;", session, t);
      assert(result.type === "rows");
      const rows: unknown[] = [];
      for await (const { columns } of result.rows) rows.push(columns);
      assert.deepEqual(rows, [[0]]);
    },
    { timeout: 60_000 },
  );
  assert.doesNotMatch(JSON.stringify(await anna.execute("DESCRIBE heads EXTENDED; SHOW QUERIES;", session)), /staff/i);

  await admin.admin().acls.delete([{ principal: "User:cleo", resourceName: "staff" }]);
  await untilState(cleo, "heads", /^User:cleo has no permission to READ the topic staff\.$/);
  await assert.rejects(
    anna.execute("DROP MATERIALIZED VIEW heads;", session),
    /no permission to DELETE the topic heads/,
  );
  await cleo.execute("DROP MATERIALIZED VIEW heads;", session);
  assert(!(await admin.admin().topics.list()).some(({ name }) => name === "heads"));
});

test("a query or view that keeps its late rows needs its author's permission to create and write their topic", async () => {
  const dora = authenticate("dora");
  const keeping: Session = { ...session, properties: new Map([["samsa.late.rows.keep", "true"]]) };
  for (const topic of ["visits", "T", "v"]) await allow("User:dora", "ALL", topic);
  await dora.execute("CREATE STREAM visits (k INT) WITH (KAFKA_TOPIC='visits', FORMAT='JSON', PARTITIONS=1);", session);
  const table = "CREATE TABLE t AS SELECT k, COUNT(*) FROM visits WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY k;";
  const view = "CREATE MATERIALIZED VIEW v AS SELECT k, COUNT(*) FROM visits GROUP BY k;";
  await allow("User:dora", "WRITE", "T-late");
  await assert.rejects(dora.execute(table, keeping), /no permission to DESCRIBE and CREATE the topic T-late/);
  await admin.admin().topics.create([{ name: "T-late" }, { name: "v-late" }]);
  await allow("User:dora", "READ", "v-late");
  await assert.rejects(dora.execute(view, keeping), /no permission to WRITE the topic v-late/);
  await dora.execute(table, keeping);
});

test("a live query and EMIT CHANGES need READ on their view, and lose it with the ACL", async (t) => {
  const [dora, server] = [authenticate("dora"), authenticate("server")];
  t.after(() => dora[Symbol.asyncDispose]());
  await server.execute(
    `CREATE STREAM arrivals (id INT) WITH (KAFKA_TOPIC='arrivals', PARTITIONS=1, FORMAT='JSON');
    CREATE MATERIALIZED VIEW visitors AS SELECT count(*) AS n FROM arrivals;`,
    session,
  );
  await allow("User:dora", "WRITE", "visitors");
  const query = { sql: ["SELECT n FROM visitors"], values: [] };
  let last = "";
  const becomes = (expected: string) => t.waitFor(() => assert.equal(last, expected), { timeout: 60_000 });
  dora.live.follow(query, (update) => {
    last = "error" in update ? update.error : update.rows.join();
  });
  await becomes("denied");
  await assert.rejects(dora.live.read(query, false), { code: "denied" });
  await allow("User:dora", "READ", "visitors");
  await becomes('["0"]');
  const pushed = await dora.query("SELECT n FROM visitors EMIT CHANGES;", session, t);
  assert(pushed.type === "rows");
  const rows = pushed.rows[Symbol.asyncIterator]();
  await rows.next();
  await admin.admin().acls.delete([{ principal: "User:dora", operation: "READ", resourceName: "visitors" }]);
  await assert.rejects(rows.next(), /no permission to READ the topic visitors/);
  await becomes("denied");
});

test("a live join needs READ on each of its sources, also if another user follows the same one", async (t) => {
  const [dora, server] = [authenticate("dora"), authenticate("server")];
  t.after(() => Promise.all([dora[Symbol.asyncDispose](), server[Symbol.asyncDispose]()]));
  await server.execute(
    `CREATE STREAM calls (id INT) WITH (KAFKA_TOPIC='calls', PARTITIONS=1, FORMAT='JSON');
    CREATE MATERIALIZED VIEW shown AS SELECT count(*) AS n FROM calls;
    CREATE MATERIALIZED VIEW closed_count AS SELECT count(*) + 1 AS n FROM calls;`,
    session,
  );
  await Promise.all([allow("User:dora", "READ", "shown"), allow("User:dora", "WRITE", "closed_count")]);
  const last: string[] = [];
  const become = (...expected: string[]) => t.waitFor(() => assert.deepEqual(last, expected), { timeout: 60_000 });
  for (const [index, { live }] of [server, dora].entries())
    live.follow({ sql: ["SELECT (SELECT n FROM closed_count) FROM shown"], values: [] }, (update) => {
      last[index] = "error" in update ? update.error : update.rows.join();
    });
  await become('["1"]', "denied");
  await allow("User:dora", "READ", "closed_count");
  await become('["1"]', '["1"]');
  await admin.admin().acls.delete([{ principal: "User:dora", operation: "READ", resourceName: "closed_count" }]);
  await become('["1"]', "denied");
});

test("users share a temporary view, which needs only READ on its sources, and outlives the access of the first", async (t) => {
  t.mock.property(runLimits, "readsMax", 0);
  const [dora, server] = [authenticate("dora"), authenticate("server")];
  t.after(() => Promise.all([dora[Symbol.asyncDispose](), server[Symbol.asyncDispose]()]));
  const strict: Session = { properties: new Map([["samsa.sql.dialect", "postgresql"]]), variables: new Map() };
  await server.execute("CREATE TABLE tickets (id int PRIMARY KEY) WITH (STORED = true);", strict);
  await Promise.all([allow("User:dora", "READ", "tickets"), allow("User:dora", "WRITE", "tickets")]);
  const last: string[] = [];
  const become = (...expected: string[]) => t.waitFor(() => assert.deepEqual(last, expected), { timeout: 60_000 });
  const follow = ({ live }: SqlService, index: number) =>
    live.follow({ sql: ["SELECT count(*)::int FROM tickets"], values: [] }, (update) => {
      last[index] = "error" in update ? update.error : update.rows.join();
    });
  follow(dora, 0);
  await become("[0]");
  follow(server, 1);
  await become("[0]", "[0]");
  const statement = (await server.live.reports.statements()).find(({ text }) => text.includes("tickets"));
  assert.deepEqual([statement?.subscribers, statement?.temporaryViews], [2, 1]);
  await admin.admin().acls.delete([{ principal: "User:dora", operation: "READ", resourceName: "tickets" }]);
  await become("denied", "[0]");
  await server.execute("INSERT INTO tickets VALUES (1);", strict);
  follow(dora, 2);
  await become("denied", "[1]", "denied");
});

test("a live query without a plan is reported to its user, and to those who may read all tables that it names", async (t) => {
  const [cleo, dora, server] = [authenticate("cleo"), authenticate("dora"), authenticate("server")];
  t.after(() => Promise.all([cleo, dora, server].map((each) => each[Symbol.asyncDispose]())));
  const strict: Session = { properties: new Map([["samsa.sql.dialect", "postgresql"]]), variables: new Map() };
  await server.execute("CREATE TABLE menus (id int PRIMARY KEY); CREATE TABLE bonuses (id int PRIMARY KEY);", strict);
  await allow("User:dora", "READ", "menus");
  const texts = { open: "nope FROM menus", mixed: "nope FROM menus, bonuses", unknown: "id FROM nowhere" };
  for (const [name, text] of Object.entries(texts))
    await new Promise((failed) =>
      cleo.live.follow({ sql: [`SELECT ${text}`], values: [], label: `typo ${name}` }, failed),
    );
  async function namesFor({ live }: SqlService): Promise<string[]> {
    const names = (await live.reports.queries()).queries.flatMap(({ names }) => names);
    return names.filter((name) => name.startsWith("typo")).sort();
  }
  assert.deepEqual(await namesFor(cleo), ["typo mixed", "typo open", "typo unknown"]);
  assert.deepEqual(await namesFor(server), ["typo mixed", "typo open"]);
  assert.deepEqual(await namesFor(dora), ["typo open"]);
});

test("a user with READ only on a view is warned of an input's row with an error, without its reason", async (t) => {
  const [dora, server] = [authenticate("dora"), authenticate("server")];
  const strict: Session = { properties: new Map([["samsa.sql.dialect", "postgresql"]]), variables: new Map() };
  await server.execute(
    `CREATE TABLE divisors (n int PRIMARY KEY); INSERT INTO divisors VALUES (0), (1);
    CREATE MATERIALIZED VIEW ratios AS SELECT n, 1 / n AS x FROM divisors;
    CREATE MATERIALIZED VIEW shares AS SELECT sum(x) AS x FROM ratios;`,
    strict,
  );
  await allow("User:dora", "READ", "shares");
  async function errorOf(user: SqlService): Promise<string> {
    const result = await user.query("SELECT x FROM shares;", strict, t);
    assert(result.type === "rows");
    return result.rows[Symbol.asyncIterator]()
      .next()
      .then(() => "", String);
  }
  await t.waitFor(async () => assert.match(await errorOf(dora), /An input has rows with errors/), { timeout: 60_000 });
  assert.doesNotMatch(await errorOf(dora), /zero|ratios|divisors/i);
  assert.match(await errorOf(server), /view ratios.*zero/);
});

test("a stored table needs READ on its own topic, to be stored and to be read, and on no other of its set", async (t) => {
  const [dora, server] = [authenticate("dora"), authenticate("server")];
  const sessionWith = (more: object = {}): Session => ({
    properties: new Map(Object.entries({ "samsa.sql.dialect": "postgresql", "samsa.fresh": "on", ...more })),
    variables: new Map(),
  });
  async function select(table: string, settings?: object): Promise<string> {
    const result = await dora.query(`SELECT n FROM ${table};`, sessionWith(settings), t);
    assert(result.type === "rows");
    const rows: unknown[] = [];
    for await (const { columns } of result.rows) rows.push(columns);
    return rows.join();
  }
  await server.execute(
    `CREATE TABLE open (n int PRIMARY KEY) WITH (STORED = true); INSERT INTO open VALUES (1);
    CREATE TABLE closed (n int PRIMARY KEY) WITH (STORED = true); INSERT INTO closed VALUES (2);`,
    sessionWith(),
  );
  await allow("User:dora", "READ", "open");
  await allow("User:dora", "WRITE", "closed");
  await t.waitFor(async () => assert.equal(await select("open"), "1"), { timeout: 60_000 });
  const refusal = /no permission to READ the topic closed/;
  await t.waitFor(() => assert.rejects(select("closed"), refusal), { timeout: 60_000 });
  await assert.rejects(dora.execute("REFRESH TABLE closed", sessionWith()), refusal);
  await assert.rejects(
    dora.execute("CREATE INDEX ON open (n DESC)", sessionWith()),
    /permission to WRITE the topic open/,
  );
  // Other servers request ranges in this way, with the login of their user.
  const queryId = [...service.tableCopies.keys()].find((id) => id.includes("CLOSED"));
  const ranges = JSON.stringify({ queryId, step: 1, ranges: [["\0", "\0\xff"]] });
  await assert.rejects(select("open", { "request.samsa.view.ranges": ranges }), /does not have that version/);
});
