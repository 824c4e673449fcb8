/** A driver at the PostgreSQL port of a node with users, TLS, ACLs and an audit log. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import postgres from "postgres";
import { startNode } from "samsa";

test("the PostgreSQL port runs statements over TLS as the logged-in user, and audits their changes", async (t) => {
  await using node = await startNode({
    pg: true,
    tls: true,
    users: { admin: "secret", anna: "über:2" },
    topics: { _audit: 1 },
    properties: {
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:samsa-node;User:admin",
      "samsa.audit.topic": "_audit",
    },
  });
  await using kafka = new Kafka(node.clientOptions);
  const connect = (user: string, password: string) => {
    const sql = postgres(node.pgAddress ?? assert.fail(), {
      user,
      password,
      ssl: { ...node.clientOptions.tls },
      max: 1,
    });
    t.after(() => sql.end());
    return sql;
  };
  for (const user of ["anna", "nobody"]) await assert.rejects(connect(user, "wrong")`SELECT 1`, { code: "28P01" });

  const [admin, anna] = [connect("admin", "secret"), connect("anna", "über:2")];
  for (const name of ["orders", "secrets"])
    await admin.unsafe(`CREATE TABLE ${name} (id integer PRIMARY KEY); INSERT INTO ${name} VALUES (1)`);
  const acl = { principal: "User:anna", resourceType: "TOPIC", resourceName: "orders", operation: "READ" } as const;
  await kafka.admin().acls.create([acl]);
  const read = async () =>
    assert.deepEqual([...(await anna`SELECT id, current_user AS name FROM orders`)], [{ id: 1, name: "anna" }]);
  await t.waitFor(read, { timeout: 30_000 });
  const tables = async () =>
    (await anna`SELECT table_name FROM information_schema.tables WHERE table_schema = 'public'`.values()).join();
  assert.equal(await tables(), "orders");
  await assert.rejects(anna`SELECT * FROM secrets`, { code: "42P01" });
  for (const text of ["INSERT INTO orders VALUES (2)", "DELETE FROM orders", "DROP TABLE orders"])
    await assert.rejects(anna.unsafe(text), { code: "42501" }, text);
  // The statements are prepared by now.
  await kafka.admin().acls.delete([acl]);
  await t.waitFor(() => assert.rejects(read, { code: /^42/ }), { timeout: 30_000 });
  await t.waitFor(async () => assert.equal(await tables(), ""), { timeout: 30_000 });

  const events: string[] = [];
  for await (const { value } of kafka.consumer({ topics: ["_audit"], from: "earliest" })) {
    const { operation, user, address, result, details } = JSON.parse(String(value));
    if (operation === "ExecuteStatement") events.push(`${user} ${address} ${result} ${details.split(" ")[0]}`);
    if (events.length === 2) break;
  }
  assert.deepEqual(events, Array(2).fill("User:admin 127.0.0.1 SUCCESS CREATE"));
});
