/** What the deploy key of an application may do at a worker. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Kafka } from "@samsa/client";
import { deployerMarkerPrefix, ownerMarkerPrefix } from "@samsa/client/internals";
import { silentLogger } from "@samsa/env";
import { startNode } from "samsa";

const node = await startNode({
  connect: true,
  logger: silentLogger,
  users: { admin: "secret", deployer: "secret", owner: "secret" },
  properties: {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:samsa-node;User:admin",
  },
});
after(() => node.stop());
{
  await using kafka = new Kafka(node.clientOptions);
  const acl = { resourceType: "TOPIC", patternType: "PREFIXED", operation: "ALL" } as const;
  await kafka
    .admin()
    .acls.create(
      Object.entries({ deployer: deployerMarkerPrefix, owner: ownerMarkerPrefix }).flatMap(([user, marker]) =>
        ["shop.", `${marker}shop.`].map((resourceName) => ({ ...acl, principal: `User:${user}`, resourceName })),
      ),
    );
}

async function send(user: string, method: string, path: string, body?: object): Promise<string> {
  const headers = { authorization: `Basic ${btoa(`${user}:secret`)}`, "content-type": "application/json" };
  const response = await fetch(`${node.connectAddress}/connectors${path}`, {
    method,
    headers,
    body: JSON.stringify(body),
  });
  return `${response.status} ${await response.text()}`;
}

/** Its topics stay empty, so it sends no request. */
const sink = {
  "connector.class": "http",
  url: `${node.connectAddress}/unused?password=hunter2`,
  topics: "shop.orders",
};
const source = { "connector.class": "postgresql", url: "postgres://127.0.0.1:1/shop" };

test("it creates, reads and deletes its own connectors, and sees no others", async () => {
  assert.match(await send("admin", "PUT", "/bank.hook/config", { ...sink, topics: "bank.pay" }), /^201/);
  assert.equal(await send("deployer", "GET", "?planned=shop"), "200 []");
  assert.match(await send("deployer", "GET", "?planned=bank"), /^403/);
  assert.match(await send("deployer", "PUT", "/shop.hook/config", sink), /^201/);
  const { topics: _, ...withoutTopics } = sink;
  assert.match(
    await send("deployer", "PUT", "/shop.hook/config", { ...withoutTopics, "topics.regex": "shop[.]public[.].+" }),
    /^200/,
  );
  assert.equal(await send("deployer", "GET", ""), '200 ["shop.hook"]');
  assert.match(await send("deployer", "GET", "/shop.hook/config"), /hunter2/);
  assert.doesNotMatch(await send("owner", "GET", "/shop.hook/config"), /hunter2/);
  assert.match(await send("owner", "PUT", "/shop.hook/config", sink), /^403/);
  assert.match(await send("deployer", "DELETE", "/shop.hook"), /^204/);
});

test("it changes no connector with another name, and has no other way to store settings", async () => {
  for (const [method, path, body] of [
    ["PUT", "/bank.hook/config", sink],
    ["PUT", "/shopping/config", sink],
    ["GET", "/bank.hook/config?planned=shop"],
    ["PUT", "/bank.hook/pause"],
    ["DELETE", "/bank.hook"],
    ["PATCH", "/shop.hook/config", { topics: "bank.pay" }],
    ["POST", "", { name: "shop.hook", config: sink }],
  ] as const)
    assert.match(await send("deployer", method, path, body), /^403/, `${method} ${path}`);
});

test("a configuration that reaches beyond the application is refused by its setting", async () => {
  for (const [base, setting, value] of [
    [sink, "topics", "shop.orders, bank.pay"],
    [sink, "topics.regex", "shop.*"],
    [sink, "topics.regex", "shop[.].*|bank.*"],
    [sink, "errors.deadletterqueue.topic.name", "bank.pay"],
    [sink, "consumer.override.group.id", "bank.billing"],
    [sink, "value.converter.schema.registry.url", "http://127.0.0.1:1"],
    [sink, "headers", "x: ${" + "env:BANK_PASSWORD}"],
    [sink, "connector.class", "file-sink"],
    [source, "topic.prefix", "bank"],
    [source, "transforms", "route"],
    [source, "outbox.topics", "bank.pay"],
  ] as const) {
    const response = await send("deployer", "PUT", "/shop/config", { ...base, [setting]: value });
    assert(response.startsWith("403") && response.includes(setting), response);
  }
});
