/**
 * Two registries of a cluster whose users log in: who may read and change which schemas, also where a change is passed
 * on to the other registry.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { openRegistry } from "@samsa/registry/server";
import { startNode } from "samsa";
import { createClusterLogin } from "../http-security/cluster-login.ts";
import { UserSessions } from "../http-security/user-sessions.ts";
import { createAuthenticator } from "./login.ts";
import { createRegistryServer } from "./server.ts";

const users = { server: "1", anna: "2", ben: "3" };

test("the cluster's ACLs control access to schemas on every registry", async (context) => {
  await using node = await startNode({
    users,
    topics: { orders: 1, secrets: 1 },
    properties: {
      "group.min.session.timeout.ms": "100",
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:samsa-node;User:server",
    },
  });
  const { clock } = createRealWorld({ logger: silentLogger });
  const serve = async (): Promise<string> => {
    const registry = await openRegistry({ ...node.clientOptions, sessionTimeoutMs: 1000, logger: silentLogger });
    const sessions = new UserSessions({ clock, logIn: createClusterLogin(() => ({ brokers: node.bootstrapServers })) });
    const server = createRegistryServer({ registry, authenticate: createAuthenticator(sessions, "_schemas") });
    const address = await server.listen({ host: "127.0.0.1", port: 0 });
    registry.join({ scheme: "http", host: "127.0.0.1", port: Number(new URL(address).port) });
    context.after(async () => {
      await server.close();
      await sessions.close();
      await registry[Symbol.asyncDispose]();
    });
    return address;
  };
  const addresses = [await serve(), await serve()];
  await using admin = new Kafka(node.clientOptions);
  const rule = (principal: string, operation: "READ" | "WRITE" | "DESCRIBE", resourceName: string) =>
    ({ principal, operation, resourceName, resourceType: "TOPIC" }) as const;
  const made = await admin
    .admin()
    .acls.create([
      rule("User:anna", "WRITE", "orders"),
      rule("User:anna", "WRITE", "planned"),
      rule("User:anna", "DESCRIBE", "_schemas"),
      rule("User:ben", "READ", "orders"),
      rule("User:ben", "READ", "planned"),
    ]);
  for (const { error } of made) assert.equal(error, undefined);

  const request = async (user: keyof typeof users | undefined, method: string, path: string, body?: object) => {
    const headers = user === undefined ? {} : { authorization: `Basic ${btoa(`${user}:${users[user]}`)}` };
    const responses: { readonly status: number; readonly body: unknown }[] = [];
    for (const address of addresses) {
      const response = await fetch(address + path, { method, headers, ...(body && { body: JSON.stringify(body) }) });
      responses.push({ status: response.status, body: await response.json() });
    }
    const [one, other] = responses;
    assert.deepEqual(one, other, `both registries answer ${method} ${path} alike`);
    assert(one !== undefined);
    return one;
  };
  const schema = { schema: '"string"' };
  const refused = (name: string, permission: string, topic: string) => ({
    status: 403,
    body: { error_code: 403, message: `User:${name} has no permission to ${permission} the topic ${topic}.` },
  });

  assert.equal((await request(undefined, "GET", "/subjects")).status, 401);
  assert.equal((await request(undefined, "GET", "/")).status, 200, "probes need no login");
  for (const subject of ["secrets-value", "orders-key", "everything"])
    assert.equal((await request("server", "POST", `/subjects/${subject}/versions`, schema)).status, 200);
  assert.equal((await request("anna", "POST", "/subjects/orders-value/versions", schema)).status, 200);
  assert.equal((await request("anna", "POST", "/subjects/planned-value/versions", schema)).status, 200);
  for (const [subject, topic] of [
    ["secrets-value", "secrets"],
    ["new-value", "new"],
    ["everything", "_schemas"],
  ] as const)
    assert.deepEqual(
      await request("anna", "POST", `/subjects/${subject}/versions`, schema),
      refused("anna", "WRITE", topic),
    );
  assert.deepEqual(
    await request("anna", "PUT", "/config", { compatibility: "NONE" }),
    refused("anna", "WRITE", "_schemas"),
  );
  assert.deepEqual(
    await request("ben", "POST", "/subjects/planned-value/versions", schema),
    refused("ben", "WRITE", "planned"),
    "a topic that does not exist yet",
  );
  assert.deepEqual(await request("ben", "DELETE", "/subjects/orders-value"), refused("ben", "WRITE", "orders"));
  const theirs = ["orders-key", "orders-value", "planned-value"];
  assert.deepEqual((await request("ben", "GET", "/subjects")).body, theirs);
  assert.deepEqual((await request("anna", "GET", "/subjects")).body, ["everything", ...theirs]);
  assert.deepEqual((await request("ben", "GET", "/schemas/ids/1/subjects")).body, theirs);
  assert.deepEqual(
    await request("ben", "GET", "/subjects/secrets-value/versions"),
    refused("ben", "DESCRIBE", "secrets"),
  );
  const long = { schema: '{"type":"record","name":"Secret","fields":[]}' };
  const { id } = (await request("server", "POST", "/subjects/other/versions", long)).body as { readonly id: number };
  assert.equal((await request("ben", "GET", `/schemas/ids/${id}`)).status, 404);
  assert.equal((await request("anna", "GET", `/schemas/ids/${id}`)).status, 200);
  const referring = { schema: '"Secret"', references: [{ name: "Secret", subject: "other", version: 1 }] };
  assert.deepEqual(
    await request("ben", "POST", "/subjects/orders-value", referring),
    refused("ben", "DESCRIBE", "_schemas"),
  );
});
