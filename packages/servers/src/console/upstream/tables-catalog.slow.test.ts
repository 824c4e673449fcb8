/** The console queries the catalog for the table of a topic, and respects the permissions of its users. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { FileMetadataStore, jsonOnlyValueReader, TableService, Warehouse } from "@samsa/lake";
import { FolderStore } from "@samsa/stores";
import { startNode } from "samsa";
import { createClusterLogin } from "../../http-security/cluster-login.ts";
import { UserSessions } from "../../http-security/user-sessions.ts";
import { createAuthenticator } from "../../tables-server/login.ts";
import { createTablesServer } from "../../tables-server/server.ts";
import { createConsoleHttpServer } from "../http-server.ts";
import { createConsoleCatalogClient } from "./tables-catalog.ts";

const users = { admin: "admin", mia: "secret" };
const headers = { host: "127.0.0.1", origin: "http://127.0.0.1", "content-type": "application/json" };
/** The longest name that Kafka allows. */
const unwritten = "x".repeat(249);

test("the console lists an Iceberg table, with its write error, only for users who may read its topic", async (context) => {
  await using node = await startNode({
    users,
    topics: { orders: 1, other: 1, salaries: 1, [unwritten]: 1 },
    logger: silentLogger,
    properties: {
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:admin;User:ANONYMOUS",
    },
  });
  await using open = new AsyncDisposableStack();
  const folder = mkdtempSync(join(tmpdir(), "samsa-tables-"));
  open.defer(() => rmSync(folder, { recursive: true }));
  const world = createRealWorld({ logger: silentLogger });
  const kafka = open.use(new Kafka({ ...node.clientOptions, logger: silentLogger }));
  const warehouse = new Warehouse({ store: new FolderStore(world.files, folder), url: `file://${folder}`, prefix: "" });
  const tables = new TableService({
    ...{ world, kafka, values: jsonOnlyValueReader },
    versionsOf: (table) => new FileMetadataStore(warehouse, table),
    commitIntervalMs: 1_000_000,
    committed: () => {},
  });
  open.defer(() => tables.close());
  const { sasl: _, ...connection } = node.clientOptions;
  const sessions = new UserSessions({ clock: world.clock, logIn: createClusterLogin(() => connection) });
  open.defer(() => sessions.close());
  const catalog = createTablesServer({ tables, world, authenticate: createAuthenticator(sessions, world) });
  open.defer(() => catalog.close());
  const url = await catalog.listen({ host: "127.0.0.1", port: 0 });

  /** Returns a function that requests the table of a topic. */
  async function loggedIn(name: keyof typeof users, catalogUrl = url) {
    const page = await createConsoleHttpServer({
      ...{
        login: createClusterLogin(() => connection),
        bootstrapServers: node.bootstrapServers,
        tables: { url: catalogUrl },
      },
      ...{ certificate: undefined, inside: undefined, isReadOnly: false, pagesDirectory: folder, allowedHosts: [] },
    });
    open.defer(() => page.close());
    const post = (operation: string, payload: object, cookie = "") =>
      page.inject({ method: "POST", url: `/api/${operation}`, headers: { ...headers, cookie }, payload });
    const entered = await post("signIn", { name, password: users[name] });
    const cookie = String(entered.headers["set-cookie"]);
    return async (topic: string) => (await post("describeTable", { topic }, cookie)).json();
  }

  await kafka.producer().send("orders", { value: '{"n":1}' });
  const { acls, configs, topics } = kafka.admin();
  const acl = { resourceType: "TOPIC", resourceName: "orders", operation: "READ", permissionType: "ALLOW" } as const;
  await acls.create([{ ...acl, principal: "User:mia" }]);
  const described = await topics.describe(["orders", "other"]);
  const known = described.map(({ name: topic, id = "" }) => ({ topic, topicId: id, name: "orders", isLed: true }));
  const mia = await loggedIn("mia");
  const admin = await loggedIn("admin");

  await context.test("the console shows a table's columns and rows", async () => {
    tables.setTopics(known.slice(0, 1));
    let response = await mia("orders");
    while (!(response.result?.table?.rows > 0)) response = await mia("orders");
    const { rows, files, lag, unfitRows, problem, columns } = response.result.table;
    assert.deepEqual(
      { rows, files, lag, unfitRows, problem },
      { rows: 1, files: 1, lag: 0, unfitRows: 0, problem: null },
    );
    assert.deepEqual(columns[0], { name: "n", type: "long" });
  });
  await context.test(
    "the console hides an Iceberg table from a user who may not read its topic, even with a shared catalog login",
    async () => {
      const shared = await loggedIn("mia", url.replace("//", "//admin:admin@"));
      assert.equal((await shared("orders")).result.table.rows, 1);
      for (const request of [mia, shared]) {
        const { error } = await request("salaries");
        assert.equal(error.code, "TOPIC_AUTHORIZATION_FAILED");
        assert.deepEqual(error.cure.slice(-4), ["--operation", "Read", "--topic", "salaries"]);
      }
    },
  );
  await context.test("the console shows the cause if a table cannot be written", async () => {
    tables.setTopics(known);
    let response = await admin("other");
    while (response.result?.table?.problem == null) response = await admin("other");
    assert.match(response.result.table.problem, /belongs to the topic orders/);
  });
  await context.test("for a topic that has no table yet, the console reports whether a table is enabled", async () => {
    assert.deepEqual((await admin(unwritten)).result, { table: null, isRequested: false });
    await configs.alter([{ type: "topic", name: unwritten, set: { "samsa.table.name": "later" } }]);
    assert.deepEqual((await admin(unwritten)).result, { table: null, isRequested: true });
  });
});

test("the console finds no table while the Iceberg catalog is not listening, and rejects an invalid catalog URL", async () => {
  // Nothing listens at the first port of this machine.
  const { tables } = createConsoleCatalogClient(
    { url: "http://127.0.0.1:1", address: "http://shop.example:8181" },
    false,
  );
  assert.equal(tables?.address, "http://shop.example:8181");
  assert.equal(await tables?.read("orders"), null);
  assert.throws(
    () => createConsoleCatalogClient({ url: "http://:x" }, false),
    /address of the tables' catalog is invalid/,
  );
});
