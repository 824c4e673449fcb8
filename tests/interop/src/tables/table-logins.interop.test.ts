/** On a cluster with logins, DuckDB and pyiceberg read the tables whose topics their user may read. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { freePorts, removeSetup, setUpNode, startBroker } from "../targets.ts";
import { openReaders } from "./table-readers.ts";

const login = 'PlainLoginModule required username="admin" password="admin" user_admin="admin" user_mia="secret";';

test("query engines authenticate to the catalog with a user's name and password", async (context) => {
  const [port = 0, client = 0, controller = 0] = await freePorts(3);
  const setup = await setUpNode({
    properties: {
      listeners: `USERS://127.0.0.1:${client},CONTROLLER://127.0.0.1:${controller}`,
      "advertised.listeners": `USERS://127.0.0.1:${client}`,
      "controller.quorum.voters": `1@127.0.0.1:${controller}`,
      "listener.security.protocol.map": "USERS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
      "inter.broker.listener.name": "USERS",
      "sasl.enabled.mechanisms": "PLAIN",
      "sasl.mechanism.inter.broker.protocol": "PLAIN",
      "listener.name.users.plain.sasl.jaas.config": `org.apache.kafka.common.security.plain.${login}`,
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:admin;User:ANONYMOUS",
    },
  });
  context.after(() => removeSetup(setup));
  const location = join(setup.directory, "tables");
  const broker = await startBroker("samsa", setup, {
    "samsa.tables.location": location,
    "samsa.tables.port": String(port),
  });
  context.after(() => broker.kill());
  const sasl = { mechanism: "PLAIN", username: "admin", password: "admin" } as const;
  const kafka = new Kafka({ brokers: `127.0.0.1:${client}`, sasl });
  context.after(() => kafka.close());
  const names = ["orders", "salaries"];
  await kafka.admin().topics.create(names.map((name) => ({ name, configs: { "samsa.table.name": name } })));
  const acl = { resourceType: "TOPIC", resourceName: "orders", operation: "READ", permissionType: "ALLOW" } as const;
  await kafka.admin().acls.create([{ ...acl, principal: "User:mia" }]);
  for (const name of names) await kafka.producer().send(name, { value: '{"n":1}' });
  await broker.daemon.printed(/The catalog of the tables is ready/);
  const catalog = `http://127.0.0.1:${port}`;
  const byDuckdb = `CLIENT_ID 'mia', CLIENT_SECRET 'secret', OAUTH2_SERVER_URI '${catalog}/v1/oauth/tokens'`;
  await using readers = openReaders();
  const query = (table: string) =>
    readers.query({ engine: "duckdb", catalog, access: byDuckdb, sql: `SELECT n FROM samsa.kafka.${table}` });
  assert.deepEqual(await query("orders"), [[1]]);
  await assert.rejects(query("salaries"), /has no permission to READ|does not exist/);
  const byPyiceberg = (credential: string) =>
    readers.query({
      engine: "pyiceberg",
      catalog,
      table: "orders",
      access: { credential },
      sql: "SELECT n FROM iceberg",
    });
  assert.deepEqual(await byPyiceberg("mia:secret"), [[1]]);
  await assert.rejects(byPyiceberg("mia:wrong"), /password is wrong|401|Unauthorized|OAuthError/);
});
