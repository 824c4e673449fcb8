/**
 * Each server works with exactly the ACLs that api/current.txt requires. If a change fails here, list its ACL in
 * acls.ts, with a fallback or with an upgrade step.
 */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, describe, type TestContext, test } from "node:test";
import { Kafka } from "../../packages/client/src/index.ts";
import { silentLogger } from "../../packages/env/src/index.ts";
import { startNode } from "../../packages/samsa/src/index.ts";
import { serverDefinitions } from "../../packages/servers/src/server-table.ts";
import { connectSql } from "../../packages/sql/src/live-client/index.ts";
import { Builder, json, run, text, tumbling } from "../../packages/streams/src/index.ts";
import { startDaemon } from "../../tests/interop/src/processes.ts";
import { freePorts, samsaCommand } from "../../tests/interop/src/targets.ts";
import { neededAcls } from "./acls.ts";
import { Report, required } from "./report.ts";

/** The manual of 0.10 named these for a SQL server, instead of one prefix. An upgrade step adds the topic of commits. */
const sqlAclsOf010 = [
  ...["TOPIC", "_samsa-sql-SERVICE-statements"].map((name) => `topic:${name}:ALL`),
  ...["topic", "group", "transactional-id"].flatMap((type) =>
    ["VIEW", "CTAS"].map((kind) => `${type}:_samsa-sql-SERVICEquery_${kind}_*:ALL`),
  ),
  ...["epochs", "status", "commits"].flatMap((name) =>
    ["CREATE", "READ", "WRITE"].map((operation) => `topic:_samsa-sql-SERVICEquery_${name}:${operation}`),
  ),
  "transactional-id:_samsa-sql-SERVICEquery_writes-*:WRITE",
  "cluster::DESCRIBE",
  "cluster::DESCRIBE_CONFIGS",
];

const report = Report.parse(readFileSync(join(import.meta.dirname, "../../api/current.txt"), "utf8"));
const requiredAclsOf = (server: string): string[] =>
  [...report.items].flatMap(([name, facts]) =>
    name.startsWith(`acl ${server} `) && facts.has(required) ? name.slice(`acl ${server} `.length) : [],
  );

const password = "secret";
const users = ["admin", "nobody", "narrow", "creator", ...Object.keys(neededAcls)];
const directory = mkdtempSync(join(tmpdir(), "samsa-acls-"));
const node = await startNode({
  logger: silentLogger,
  tables: true,
  users: Object.fromEntries(users.map((name) => [name, password])),
  properties: {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:samsa-node;User:admin",
    "samsa.tables.location": join(directory, "tables"),
    "samsa.tables.topics": "events",
    // Servers try to raise these limits for their own topics.
    "log.retention.bytes": "1000000000",
    "log.cleaner.delete.retention.ms": "3600000",
  },
});
const kafka = new Kafka(node.clientOptions);
const admin = kafka.admin();
after(async () => {
  await kafka.close();
  await node.stop();
  rmSync(directory, { recursive: true, force: true });
});

const startMs = Date.now();
const waiting = { timeout: 90_000, interval: 200 };
/** `context.waitFor` polls for ever if its timeout falls into a check, so a failed test would never end. */
const waitFor = (context: TestContext, check: () => unknown) =>
  context.waitFor(() => context.signal.aborted || check(), waiting);
const loginOf = (user: string) => ({ authorization: `Basic ${btoa(`${user}:${password}`)}` });

/** `names` replace the words in capitals. */
async function grant(user: string, acls: readonly string[], names: Readonly<Record<string, string>> = {}) {
  assert.notEqual(acls.length, 0);
  const rules = acls.map((acl) => {
    const [type = "", pattern = "", operation] = acl.split(":");
    const name = Object.entries(names).reduce((each, [word, own]) => each.replace(word, own), pattern);
    return {
      principal: `User:${user}`,
      resourceType: type.toUpperCase().replace("-", "_"),
      resourceName: name.replace(/\*$/, "") || "kafka-cluster",
      patternType: name.endsWith("*") ? "PREFIXED" : "LITERAL",
      operation,
    };
  });
  for (const { error } of await admin.acls.create(rules as Parameters<typeof admin.acls.create>[0]))
    assert.equal(error, undefined);
}

async function startServer(context: TestContext, user: string, words: readonly string[], settings = "") {
  const [port] = await freePorts(1);
  const folder = mkdtempSync(join(directory, `${user}-`));
  const file = join(folder, "client.properties");
  const login = `org.apache.kafka.common.security.plain.PlainLoginModule required username="${user}" password="${password}";`;
  writeFileSync(file, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${login}\n${settings}`);
  const options = ["--port", `${port}`, "--bootstrap-server", node.bootstrapServers, "--command-config", file];
  const daemon = startDaemon(...samsaCommand([...words, ...options]), { cwd: folder });
  context.after(() => daemon.end("SIGKILL"));
  await daemon.printed(new RegExp(`http://\\S+:${port}`), waiting.timeout);
  return { url: `http://127.0.0.1:${port}`, daemon };
}

/** Returns the body of a successful response. */
async function call(method: string, url: string, body?: object, headers: object = loginOf("admin")): Promise<string> {
  const type = body === undefined ? {} : { "content-type": "application/json" };
  const response = await fetch(url, { method, headers: { ...type, ...headers }, body: JSON.stringify(body) });
  const responseText = await response.text();
  assert(response.ok, `${method} ${url}: ${responseText}`);
  return responseText;
}

async function valuesOf(topic: string): Promise<string[]> {
  const values: string[] = [];
  for await (const { value } of kafka.consumer({ topics: topic, from: "earliest", until: "end" }))
    values.push(`${value}`);
  return values;
}

async function startSqlServer(context: TestContext, user: string, service: string, settings = "") {
  const server = await startServer(context, user, ["sql", "server", "--service-id", service], settings);
  const db = connectSql({ url: server.url, username: "admin", password });
  context.after(db.close);
  const execute = (ksql: string, dialect = "postgresql") =>
    call("POST", `${server.url}/ksql`, {
      ksql,
      streamsProperties: { "samsa.sql.dialect": dialect, "auto.offset.reset": "earliest" },
    });
  const rowsOf = async (sql: string): Promise<string> =>
    (await db.all({ sql, parameters: [] })).map((row) => Object.values(row as object)).join(" ");
  const expectRows = (sql: string, rows: string) =>
    waitFor(context, async () => assert.equal(await rowsOf(sql), rows, sql));
  return { ...server, db, execute, expectRows };
}

type SqlServer = Awaited<ReturnType<typeof startSqlServer>>;

/** Uses what 0.10 could do, which had no stored tables. The names of all topics begin with `prefix`. */
async function checkViews(context: TestContext, prefix: string, [one, other]: readonly [SqlServer, SqlServer]) {
  const [orders, total, stages, clicks, counts] = ["orders", "total", "stages", "clicks", "counts"].map(
    (name) => prefix + name,
  );
  await one.execute(`CREATE TABLE ${orders} (id serial PRIMARY KEY, cents int) WITH (PARTITIONS = 2, STORED = false);
    CREATE MATERIALIZED VIEW ${total} AS SELECT sum(cents) AS cents FROM ${orders};
    CREATE MATERIALIZED VIEW ${stages} WITH (TASKS = 2) AS SELECT cents, count(*) AS n FROM ${orders} GROUP BY 1;
    CREATE INDEX ON ${total} (cents);
    INSERT INTO ${orders} (cents) VALUES (1), (1), (1), (1), (1), (1);`);
  await one.execute(
    `CREATE STREAM ${clicks} (page VARCHAR) WITH (KAFKA_TOPIC = '${clicks}', FORMAT = 'JSON', PARTITIONS = 1);
    CREATE TABLE ${counts} WITH (KAFKA_TOPIC = '${counts}') AS
      SELECT page, COUNT(*) AS n FROM ${clicks} WINDOW TUMBLING (SIZE 1 DAY) GROUP BY page;
    INSERT INTO ${clicks} VALUES ('home');`,
    "auto",
  );
  await other.expectRows(`SELECT cents FROM ${total}`, "6");
  const live = other.db.live({ sql: `SELECT cents::int FROM ${total}`, parameters: [] });
  const unsubscribe = live.subscribe(() => {});
  context.after(unsubscribe);
  await other.execute(`UPDATE ${orders} SET cents = 2; DELETE FROM ${orders} WHERE id = 1;
    INSERT INTO ${orders} (cents) VALUES (2), (2);`);
  assert.deepEqual(await live.read({ fresh: true }), [{ cents: 14 }]);
  await one.expectRows(`SELECT * FROM ${stages}`, "2,7");
  await one.execute(`CREATE OR REPLACE MATERIALIZED VIEW ${total} AS SELECT 2 * sum(cents) AS cents FROM ${orders};`);
  await waitFor(context, () => assert.deepEqual(live.getSnapshot().rows, [{ cents: 28 }]));
  unsubscribe();
  await waitFor(context, async () => assert.deepEqual(await valuesOf(`${counts}`), ['{"N":1}']));

  await one.daemon.end("SIGTERM");
  await other.execute(`INSERT INTO ${orders} (cents) VALUES (3), (3), (3), (3); DROP MATERIALIZED VIEW ${stages};`);
  await other.expectRows(`SELECT cents FROM ${total}`, "52");
}

async function checkStoredTable(prefix: string, { execute, expectRows }: SqlServer): Promise<void> {
  await execute(`CREATE TABLE ${prefix}items (id int PRIMARY KEY, n int) WITH (STORED = true, PARTITIONS = 2);
    CREATE INDEX ON ${prefix}items (n);
    CREATE MATERIALIZED VIEW ${prefix}sum AS SELECT sum(n) AS n FROM ${prefix}items;
    INSERT INTO ${prefix}items VALUES (1, 1), (2, 2), (3, 3), (4, 4), (5, 5);
    UPDATE ${prefix}items SET n = 6 WHERE n = 1;`);
  await expectRows(`SELECT id FROM ${prefix}items WHERE n = 6`, "1");
  await expectRows(`SELECT n FROM ${prefix}sum`, "20");
}

test("each server that has users is in the list of ACLs", () => {
  // The gateway passes on the connections of pages, which log in themselves.
  const names = serverDefinitions.map(({ name }) => name).filter((name) => !(name in neededAcls));
  assert.deepEqual(names, ["web"]);
});

describe("with the released ACLs", { concurrency: 2 }, () => {
  for (const [user, acls, condition] of [
    ["sql", requiredAclsOf("sql"), "and stored tables"],
    ["narrow", sqlAclsOf010, "with the ACLs of 0.10"],
    ["creator", [...sqlAclsOf010, "cluster::CREATE"], "with the ACLs of 0.10 and CREATE, after a super user's server"],
  ] as const)
    test(`two SQL servers run writes, views, queries, live queries and a replacement ${condition}`, async (context) => {
      const prefix = `${user}_`;
      await grant(user, acls, { SERVICE: prefix, TOPIC: `${prefix}*` });
      if (user === "creator") {
        const privileged = await startSqlServer(context, "admin", prefix);
        await checkStoredTable(prefix, privileged);
        await privileged.daemon.end("SIGTERM");
        assert.notDeepEqual(await valuesOf(`_samsa-sql-${prefix}query_commits`), []);
      }
      // Without logins, the server's user also creates and describes the topics of statements.
      const start = () => startSqlServer(context, user, prefix, user === "narrow" ? "authentication.method=NONE" : "");
      const servers = await Promise.all([start(), start()]);
      if (user !== "sql")
        await assert.rejects(
          servers[0].execute(`CREATE TABLE ${prefix}refused (id int PRIMARY KEY);`),
          /cannot be stored, because the server's own user lacks/,
        );
      await checkViews(context, prefix, servers);
      if (user === "sql") await checkStoredTable(prefix, servers[1]);
    });

  test("a worker copies a file through a topic, and stops, resets and deletes its connectors", async (context) => {
    await grant("connect", requiredAclsOf("connect"), { TOPIC: "lines" });
    const files = mkdtempSync(join(directory, "files-"));
    const [source, sink] = [join(files, "in.txt"), join(files, "out.txt")];
    writeFileSync(source, "a\nb\n");
    const { url } = await startServer(context, "connect", ["connect", "worker", "--files", files]);
    await call("PUT", `${url}/connectors/in/config`, {
      "connector.class": "file-source",
      file: source,
      topic: "lines",
    });
    await call("PUT", `${url}/connectors/out/config`, { "connector.class": "file-sink", file: sink, topics: "lines" });
    await waitFor(context, () => assert.equal(readFileSync(sink, "utf8"), "a\nb\n"));
    await call("PUT", `${url}/connectors/in/stop`);
    await waitFor(context, () => call("DELETE", `${url}/connectors/in/offsets`));
    await call("PUT", `${url}/connectors/in/resume`);
    await waitFor(context, () => assert.equal(readFileSync(sink, "utf8"), "a\nb\na\nb\n"));
    assert.doesNotMatch(await call("GET", `${url}/connectors?expand=status`), /FAILED/);
    for (const name of ["in", "out"]) await call("DELETE", `${url}/connectors/${name}`);
    assert.equal(await call("GET", `${url}/connectors`), "[]");
  });

  test("a registry stores, checks and deletes schemas, and has them after a restart", async (context) => {
    await grant("registry", requiredAclsOf("registry"));
    const first = await startServer(context, "registry", ["registry"]);
    const versions = "subjects/orders-value/versions";
    assert.match(await call("POST", `${first.url}/${versions}`, { schema: '"int"' }), /"id":1/);
    await assert.rejects(call("POST", `${first.url}/${versions}`, { schema: '"string"' }), /incompatible/i);
    await call("PUT", `${first.url}/config/orders-value`, { compatibility: "NONE" });
    await first.daemon.end("SIGTERM");
    const { url } = await startServer(context, "registry", ["registry"]);
    await call("POST", `${url}/${versions}`, { schema: '"string"' });
    assert.equal(await call("DELETE", `${url}/subjects/orders-value`), "[1,2]");
  });

  test("a reader lists and loads the Iceberg table of its topic", async (context) => {
    await grant("tables", requiredAclsOf("tables"), { TOPIC: "events" });
    await admin.topics.create([{ name: "events" }]);
    await kafka.producer().send("events", { value: '{"page":"home"}' });
    const get = (path: string) =>
      call("GET", `${node.tablesAddress}/v1/namespaces/kafka/${path}`, undefined, loginOf("tables"));
    await waitFor(context, async () => assert.match(await get("tables/events"), /"total-records":"1"/));
    assert.match(await get("tables"), /"events"/);
  });

  test("a console without ACLs lets its user create, write and read a topic, and see a group", async (context) => {
    await grant("console", requiredAclsOf("console"), { TOPIC: "notes", GROUP: "readers" });
    const { url } = await startServer(context, "nobody", ["console", "--sign-in"]);
    const headers = { "content-type": "application/json", origin: url };
    const body = JSON.stringify({ name: "console", password });
    const cookie = (await fetch(`${url}/api/signIn`, { method: "POST", headers, body })).headers.get("set-cookie");
    const ask = (operation: string, input = {}) =>
      call("POST", `${url}/api/${operation}`, input, { ...headers, cookie });
    await ask("createTopic", { name: "notes", configs: {} });
    await ask("produceRecord", { topic: "notes", key: null, value: btoa("hello"), headers: [] });
    await admin.groups.alterOffsets("readers", [{ topic: "notes", partition: 0, offset: 0 }]);
    const from = [{ partition: 0, offset: 0 }];
    assert.match(await ask("readRecords", { topic: "notes", from, direction: "newer", limit: 5 }), /hello|aGVsbG8/);
    assert.match(await ask("listTopics"), /"notes"/);
    assert.match(await ask("describeSettings", { type: "topic", name: "notes" }), /retention\.ms/);
    assert.match(await ask("measureGroups", { groups: ["readers"] }), /"lag":1/);
    assert.match(await ask("readDataFlow"), /notes/);
  });

  test("a streams application repartitions, counts in windows and restores its state exactly once", async (context) => {
    await grant("streams", requiredAclsOf("streams"), { INPUT: "words", OUTPUT: "counted", APPLICATION_ID: "counter" });
    await admin.topics.create([{ name: "words" }, { name: "counted" }]);
    for (const count of ["1", "2"]) {
      const builder = new Builder();
      builder
        .stream("words", { key: text, value: text })
        .groupBy((word) => word, { key: text })
        .window(tumbling({ sizeMs: 86_400_000, graceMs: 0 }))
        .count()
        .toStream()
        .map((total, { key }) => [key, total])
        .to("counted", { key: text, value: json<number>() });
      await using _application = await run(builder, {
        ...node.clientOptions,
        sasl: { mechanism: "PLAIN", username: "streams", password },
        applicationId: "counter",
        stateDirectory: join(directory, `streams-${count}`),
        logger: silentLogger,
      });
      await kafka.producer().send("words", { key: count, value: "word", timestamp: startMs });
      await waitFor(context, async () => assert.equal((await valuesOf("counted")).at(-1), count));
    }
  });
});
