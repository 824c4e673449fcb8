/** Signing in at the page of a node with authentication: who is admitted, and what each user can see. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { startNode } from "samsa";

const users = { admin: "admin-secret", anna: "anna-secret", ben: "ben-secret" };

/** A browser that only keeps the cookie. */
class CurrentUser {
  readonly #address: string;
  cookie = "";

  constructor(address: string) {
    this.#address = address;
  }

  async call(
    path: string,
    input: object = {},
  ): Promise<{ status: number; result: never; error: { code: string; message: string; cure?: string[] } }> {
    const headers = { "content-type": "application/json", origin: this.#address, cookie: this.cookie };
    const response = await fetch(`${this.#address}/api/${path}`, {
      method: "POST",
      headers,
      body: JSON.stringify(input),
    });
    const [set] = response.headers.getSetCookie();
    if (set !== undefined) this.cookie = set.split(";")[0] ?? "";
    return { status: response.status, ...((await response.json()) as { result: never; error: never }) };
  }

  signIn(name: string, password: string): Promise<{ result: { refusal: string | null } }> {
    return this.call("signIn", { name, password });
  }
}

test("signed-in users see and do only what their ACLs allow", async (context) => {
  await using node = await startNode({
    users,
    topics: { orders: 1, secrets: 1 },
    consolePort: 0,
    registry: true,
    logger: silentLogger,
    properties: {
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:admin;User:samsa-node",
    },
  });
  const address = node.consoleAddress ?? assert.fail("there is a page");
  const [admin, anna, ben] = [new CurrentUser(address), new CurrentUser(address), new CurrentUser(address)];

  await context.test("the console shows nothing before the user signs in", async () => {
    assert.equal((await anna.call("listTopics")).error.code, "NOT_SIGNED_IN");
    assert.equal((await fetch(`${address}/record/orders/0/0/value`)).status, 401);
    assert.equal((await fetch(`${address}/topics`)).status, 200, "the page itself is no secret");
    assert.deepEqual((await anna.call("visitor")).result, { signsIn: true, name: null, refusal: null, clusters: null });
  });

  await context.test(
    "the console's sign-in gives the same error for a wrong user name and a wrong password",
    async () => {
      const wrongPassword = (await anna.signIn("anna", "guess")).result.refusal;
      assert.match(String(wrongPassword), /user name or the password is wrong/);
      assert.equal((await anna.signIn("nobody", "anna-secret")).result.refusal, wrongPassword);
      assert.equal(anna.cookie, "");
    },
  );

  await context.test("each user sees only the topics they are authorized for", async () => {
    for (const [user, name] of [
      [admin, "admin"],
      [anna, "anna"],
      [ben, "ben"],
    ] as const)
      assert.equal((await user.signIn(name, users[name])).result.refusal, null);
    const namesFor = async (user: CurrentUser) => {
      const { result } = await user.call("listTopics");
      return (result as { name: string }[]).map(({ name }) => name).filter((name) => !name.startsWith("_"));
    };
    assert.deepEqual(await namesFor(admin), ["orders", "secrets"]);
    assert.deepEqual(await namesFor(ben), []);
    assert.deepEqual((await anna.call("visitor")).result, {
      ...{ signsIn: true, name: "anna", refusal: null, clusters: null },
    });
  });

  await context.test("the console's authorization error names the missing permission", async () => {
    const [refusal] = (await anna.call("deleteTopic", { topic: "orders" })).result as {
      message: string;
      cure: string[];
    }[];
    assert.equal(refusal?.message, "You are not authorized to do this with the topic.");
    assert.equal(refusal?.cure.join(" "), "acls add --allow User:anna --operation Delete --topic orders");
  });

  await using kafka = new Kafka(node.clientOptions);
  const describe = { principal: "User:anna", operation: "DESCRIBE" } as const;
  await kafka.admin().acls.create([
    { ...describe, resourceType: "TOPIC", resourceName: "orders" },
    { ...describe, resourceType: "CLUSTER", resourceName: "kafka-cluster" },
  ]);

  await context.test(
    "the console names the missing topic permission when it denies a produce or a schema request",
    async () => {
      const hintOf = async (path: string, input: object) =>
        (await anna.call(path, input)).error.cure?.slice(5).join(" ");
      const record = { topic: "orders", key: null, value: "", headers: [] };
      assert.equal(await hintOf("produceRecord", record), "Write --topic orders");
      assert.equal(await hintOf("setCompatibility", { subject: "orders-key", level: "NONE" }), "Write --topic orders");
      assert.equal(await hintOf("describeSubject", { subject: "shop.Order" }), "Describe --topic _schemas");
    },
  );

  await context.test("an export is refused with status 403 if the user may not read the topic", async () => {
    await kafka.producer().send("orders", { value: "a" });
    const input = JSON.stringify({ topic: "orders", from: [{ partition: 0, offset: 0 }], format: "csv" });
    const url = `${address}/export?${new URLSearchParams({ input })}`;
    const response = await fetch(url, { headers: { cookie: anna.cookie } });
    assert.deepEqual(
      [response.status, await response.text()],
      [403, "You are not authorized to do this with the topic."],
    );
  });

  await context.test(
    "the data flow graph has no warning for groups that the user may list but not describe",
    async () => {
      await kafka.admin().groups.alterOffsets("billing", [{ topic: "orders", partition: 0, offset: 0 }]);
      const { missing } = (await anna.call("readDataFlow")).result;
      assert.deepEqual(missing, []);
    },
  );

  await context.test("a console session ends when its user signs out, and is not shared with other users", async () => {
    const { cookie } = anna;
    await anna.call("signOut");
    assert.match(anna.cookie, /=$/);
    anna.cookie = cookie;
    assert.equal((await anna.call("listTopics")).status, 401);
    assert.equal((await ben.call("listTopics")).status, 200);
  });
});
