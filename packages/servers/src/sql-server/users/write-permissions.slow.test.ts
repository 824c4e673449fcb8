/** Writes with ACLs: those that one SQL server passes to another, and those of a server with few permissions. */
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { sqlStatusKey, sqlStatusNames, sqlStatusTopic } from "@samsa/health/problems";
import { openSqlService, type QueryForwarder, type SqlService } from "@samsa/sql";
import { startNode } from "samsa";

const users = { server: "1", anna: "2", ben: "3", limited: "4", blind: "5", narrow: "6" };
const node = await startNode({
  users,
  properties: {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:samsa-node;User:server",
  },
});
const directory = await mkdtemp(join(tmpdir(), "samsa-sql-"));
const admin = new Kafka(node.clientOptions);
const opened: AsyncDisposable[] = [admin];
after(async () => {
  for (const each of opened.reverse()) await each[Symbol.asyncDispose]();
  await node.stop();
  await rm(directory, { recursive: true, force: true });
});

type UserName = keyof typeof users;

const optionsOf = (name: UserName) => ({
  ...node.clientOptions,
  logger: silentLogger,
  sasl: { mechanism: "PLAIN", username: name, password: users[name] } as const,
});
const sessionOf = (properties: object = { "samsa.sql.dialect": "postgresql" }) => ({
  properties: new Map<string, string>(Object.entries(properties)),
  variables: new Map(),
});
const noForwarding: QueryForwarder = () => assert.fail("this server is the owner");

async function open(
  name: UserName,
  endpoint: string,
  warnings: string[] = [],
  serviceId = "default_",
): Promise<SqlService> {
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
  const stateDirectory = join(directory, endpoint);
  const service = await openSqlService({ ...optionsOf(name), logger, endpoint, stateDirectory, serviceId });
  opened.push(service);
  return service;
}

function logIn(service: SqlService, name: UserName, forwardQuery: QueryForwarder = noForwarding): SqlService {
  const kafka = new Kafka(optionsOf(name));
  opened.push(kafka);
  return service.as({ principal: `User:${name}`, kafka }, forwardQuery);
}

async function allow(name: UserName, resourceName: string, ...operations: ("READ" | "WRITE" | "ALL")[]): Promise<void> {
  const rule = { principal: `User:${name}`, resourceName, resourceType: "TOPIC", patternType: "PREFIXED" } as const;
  for (const { error } of await admin.admin().acls.create(operations.map((operation) => ({ ...rule, operation }))))
    assert.equal(error, undefined);
}

async function run(service: SqlService, text: string, settings: object = {}): Promise<string> {
  const rows: unknown[] = [];
  const session = sessionOf({ "samsa.sql.dialect": "postgresql", ...settings });
  for await (const batch of (await service.prepare(text, session)).run([], new AbortController())) rows.push(...batch);
  return rows.join();
}

const owner = await open("server", "owner:1");
await allow("anna", "orders", "READ", "WRITE");
await allow("ben", "orders", "READ");
await run(owner, "CREATE TABLE orders (id serial PRIMARY KEY, n int) WITH (STORED = false)");
await run(logIn(owner, "anna"), "INSERT INTO orders (n) VALUES (0)");

test("the owner checks the user's permissions for the writes that another server passes on", async () => {
  const other = await open("server", "other:1");
  let forwarded = 0;
  const forwardAs = (name: UserName): QueryForwarder => {
    const engine = logIn(owner, name);
    return async function* ({ body, signal }) {
      const { sql, properties } = JSON.parse(body);
      const result = await engine.query(sql, sessionOf(properties), { signal });
      assert(result.type === "rows");
      forwarded++;
      for await (const { columns } of result.rows) yield JSON.stringify(columns);
    };
  };
  assert.equal(
    await run(logIn(other, "anna", forwardAs("anna")), "INSERT INTO orders (n) VALUES (1), (2) RETURNING id"),
    "2,3",
  );
  assert(forwarded > 0);
  // The sender's own check passes, so only the owner can refuse.
  await assert.rejects(
    run(logIn(other, "anna", forwardAs("ben")), "DELETE FROM orders"),
    /User:ben has no permission to WRITE the topic orders/,
  );
  assert.equal(await run(owner, "SELECT count(*) FROM orders"), "3");
});

test("COPY needs the user's permission to read for an export, and to write for a load of any size", async () => {
  await run(owner, "CREATE TABLE orders_log (line text)");
  const load = async (name: UserName, rows: number): Promise<unknown> => {
    const prepared = await logIn(owner, name).prepare("COPY orders_log FROM STDIN", sessionOf());
    const input = ReadableStream.from([Buffer.from(`${"x".repeat(999)}\n`.repeat(rows))]);
    return (await prepared.run([], { signal: new AbortController().signal, input }).next()).value;
  };
  for (const rows of [1, 200]) {
    await assert.rejects(load("ben", rows), /User:ben has no permission to WRITE the topic orders_log/);
    assert.equal(await load("anna", rows), `COPY ${rows}`);
  }
  assert.equal(await run(logIn(owner, "ben"), "COPY (SELECT count(*) FROM orders_log) TO STDOUT"), "201\n");
  await allow("limited", "orders_log", "WRITE");
  await assert.rejects(run(logIn(owner, "limited"), "COPY orders_log TO STDOUT"), /no permission to READ/);
});

test("an invalid forwarded write is refused", async () => {
  for (const request of ["[]", '{"type":"constructor"}', '{"type":"lock","rows":[1]}'])
    await assert.rejects(
      owner.query("SELECT 1;", sessionOf({ "request.samsa.write": request }), new AbortController()),
      /request.samsa.write is invalid/,
    );
});

const allowIds = (name: UserName) =>
  admin.admin().acls.create([
    {
      principal: `User:${name}`,
      resourceType: "TRANSACTIONAL_ID",
      resourceName: "_samsa-sql-default_query_writes-",
      patternType: "PREFIXED",
      operation: "WRITE",
    },
  ]);

test("a server refuses writes until it has the ACLs of a fence, and names them", async () => {
  await allow("limited", "_samsa-sql-default_-statements", "ALL");
  const anna = logIn(await open("limited", "limited:1"), "anna");
  const update = () => run(anna, "UPDATE orders SET n = n + 1 WHERE id = 1 RETURNING n");
  await assert.rejects(
    update(),
    /needs WRITE on the transactional ids that begin with _samsa-sql-default_query_writes-/,
  );
  await allowIds("limited");
  await assert.rejects(update(), /needs READ and WRITE on the topic orders/);
  await allow("limited", "orders", "READ", "WRITE");
  assert.equal(await update(), "1");
});

test("a server without READ on a table cannot check its fence, and so refuses a commit of several rows", async () => {
  await allow("blind", "_samsa-sql-default_-statements", "ALL");
  await allow("blind", "orders", "WRITE");
  await allowIds("blind");
  const anna = logIn(await open("blind", "blind:1"), "anna");
  await assert.rejects(run(anna, "UPDATE orders SET n = 7"), /No row was written.* READ and WRITE on the topic orders/);
  assert.equal(await run(owner, "SELECT sum(n) FROM orders"), "4");
});

test("a server forwards no login to an endpoint that only the status topic names, and takes over the writes", async () => {
  const value = JSON.stringify({ id: "1", endpoint: "stranger:1" });
  await using producer = admin.producer();
  await producer.send(sqlStatusTopic("default_"), { key: sqlStatusKey("", sqlStatusNames.writer), value });
  const [warnings, endpoints]: [string[], string[]] = [[], []];
  const anna = logIn(await open("server", "third:1", warnings), "anna", ({ endpoint }) => {
    endpoints.push(endpoint);
    throw new Error("connection refused");
  });
  assert.equal(await run(anna, "UPDATE orders SET n = 9 WHERE id = 1 RETURNING n"), "9");
  assert.deepEqual(endpoints, []);
  assert.match(warnings.join(), /takes over the writes from stranger:1: It is not known as a server/);
});

test("a plain view needs READ on its tables, both of its author and of its reader", async () => {
  await allow("ben", "salaries", "WRITE");
  await run(owner, "CREATE TABLE salaries (id int PRIMARY KEY)");
  await run(owner, "CREATE VIEW paid AS SELECT id FROM salaries");
  const ben = logIn(owner, "ben");
  await run(ben, "CREATE VIEW bens AS SELECT id FROM orders");
  for (const text of ["SELECT * FROM paid", "CREATE OR REPLACE VIEW bens AS SELECT id FROM paid"])
    await assert.rejects(run(ben, text), /User:ben has no permission to READ the topic salaries/);
});

test("a server that may not use the topic of commits neither writes nor shows a commit to several partitions", async (context) => {
  const [serviceId, commits] = ["old_", "_samsa-sql-old_query_commits"];
  const principal = "User:narrow";
  for (const name of ["-statements", "query_VIEW_", "query_epochs", "query_status"])
    await allow("narrow", `_samsa-sql-old_${name}`, "ALL");
  await allow("narrow", "items", "ALL");
  const own = { principal, resourceName: "_samsa-sql-old_", patternType: "PREFIXED", operation: "ALL" } as const;
  await admin.admin().acls.create([
    { ...own, resourceType: "GROUP" },
    { ...own, resourceType: "TRANSACTIONAL_ID" },
    { principal, resourceType: "CLUSTER", resourceName: "kafka-cluster", operation: "CREATE" },
  ]);
  const warnings: string[] = [];
  const narrow = await open("narrow", "narrow:1", warnings, serviceId);
  await run(narrow, "CREATE TABLE items (id int PRIMARY KEY) WITH (PARTITIONS = 2, STORED = false)");
  await run(narrow, "CREATE MATERIALIZED VIEW items_count AS SELECT count(*) AS n FROM items");
  const insert = (writer: SqlService, first: number) =>
    run(writer, `INSERT INTO items SELECT n FROM generate_series(${first}, ${first + 9}) n`);
  const count = () => run(narrow, "SELECT n FROM items_count");
  const eventually = (check: () => unknown) => context.waitFor(check, { timeout: 30_000 });
  const expectCount = (expected: string) => eventually(async () => assert.equal(await count(), expected));
  const remedy = new RegExp(`own user needs [A-Za-z, ]+ on the topic ${commits}`);

  await assert.rejects(insert(narrow, 1), remedy);
  assert.equal(await run(narrow, "INSERT INTO items VALUES (0) RETURNING id"), "0");
  await expectCount("1");

  const privileged = await open("server", "privileged:1", [], serviceId);
  await insert(privileged, 1);
  await privileged[Symbol.asyncDispose]();
  await run(narrow, "INSERT INTO items VALUES (-1)");
  await eventually(() => assert.match(warnings.join("\n"), /Views cannot advance/));
  await assert.rejects(
    run(narrow, "SELECT n FROM items_count", { "samsa.fresh": "on", "samsa.wait.timeout.ms": "3000" }),
    remedy,
  );

  await allow("narrow", commits, "READ", "WRITE");
  await expectCount("12");
  await insert(narrow, 11);
  await expectCount("22");
  await admin.admin().acls.delete([{ principal, resourceName: commits, patternType: "PREFIXED" }]);
  await assert.rejects(insert(narrow, 21), remedy);
  await allow("narrow", commits, "READ", "WRITE");
  await insert(narrow, 21);
  await expectCount("32");
});
