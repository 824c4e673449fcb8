/** Users, quotas and ACLs that Samsa's client and commands set in an Apache Kafka, which enforces them. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "@samsa/client";
import { run } from "../processes.ts";
import { samsaCommand } from "../targets.ts";
import { type SecureNode, startSecureNode } from "./secure-node.ts";

const pollMs = 50;
const settledMsMax = 10_000;

let node: SecureNode;
/** Connects without authentication, and is a super user. */
let kafka: Kafka;

before(async () => {
  node = await startSecureNode({
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:ANONYMOUS",
  });
  kafka = new Kafka({ brokers: node.addresses.PLAINTEXT });
});

after(async () => {
  await kafka?.close();
  await node?.stop();
});

/** Changes reach the brokers through the metadata log, a moment later. */
async function until(isSo: () => Promise<boolean>): Promise<void> {
  for (const endMs = Date.now() + settledMsMax; !(await isSo()); await sleep(pollMs))
    assert(Date.now() < endMs, "the change has not arrived");
}

async function samsa(...args: string[]) {
  const [command, all] = samsaCommand([...args, "--bootstrap-server", node.addresses.PLAINTEXT]);
  const { stdout, stderr, exitCode } = await run(command, all, { exitCodes: [0, 1] });
  return { output: stdout.toString(), stderr: String(stderr), exitCode };
}

/** Returns the error code of her request, or undefined if it succeeds. */
async function refusal(password: string): Promise<string | undefined> {
  await using own = new Kafka({
    brokers: node.addresses.SASL_PLAINTEXT,
    sasl: { mechanism: "SCRAM-SHA-512", username: "mia", password },
    timeoutMs: 5000,
  });
  const [topic] = await own
    .admin()
    .topics.describe(["bills"])
    .catch((error: { code: string }) => [{ error }]);
  return topic?.error?.code;
}

test("a user authenticates with a password, and is authorized by the ACLs", async () => {
  const { users, acls, topics } = kafka.admin();
  const mia = { name: "mia", mechanism: "SCRAM-SHA-512" } as const;
  const short = { name: "ben", mechanism: "SCRAM-SHA-256", password: "b" } as const;
  assert.deepEqual(await users.alter([{ ...mia, password: "pass,word=ж" }, short]), [
    mia,
    { name: "ben", mechanism: "SCRAM-SHA-256" },
  ]);
  await topics.create([{ name: "bills", partitions: 1 }]);
  await until(async () => (await users.describe()).length === 3);
  const [known, gone] = await users.describe(["mia", "zoe"]);
  assert.deepEqual(known?.credentials, [{ mechanism: "SCRAM-SHA-512", iterations: 4096 }]);
  assert.equal(gone?.error?.code, "RESOURCE_NOT_FOUND");
  assert.equal(await refusal("guessed"), "SASL_AUTHENTICATION_FAILED");
  assert.equal(await refusal("pass,word=ж"), "TOPIC_AUTHORIZATION_FAILED");
  await using hers = new Kafka({
    brokers: node.addresses.SASL_PLAINTEXT,
    sasl: { mechanism: "SCRAM-SHA-512", username: "mia", password: "pass,word=ж" },
  });
  await assert.rejects(hers.admin().users.describe(), { code: "CLUSTER_AUTHORIZATION_FAILED" });

  const allowed = {
    resourceType: "TOPIC",
    resourceName: "bi",
    patternType: "PREFIXED",
    principal: "User:mia",
    host: "*",
    operation: "DESCRIBE",
    permissionType: "ALLOW",
  } as const;
  const nobody = { ...allowed, principal: "mia" };
  const created = await acls.create([allowed, nobody]);
  assert.deepEqual(
    created.map(({ error }) => error?.code),
    [undefined, "INVALID_REQUEST"],
  );
  await until(async () => (await refusal("pass,word=ж")) === undefined);
  assert.deepEqual(await acls.list({ resourceType: "TOPIC", resourceName: "bills", patternType: "MATCH" }), [allowed]);
  assert.deepEqual(await acls.list({ operation: "WRITE" }), []);
  const [deleted] = await acls.delete([{ principal: "User:mia" }]);
  assert.deepEqual(deleted?.deleted, [allowed]);
  await assert.rejects(acls.delete([{}]), { code: "BAD_VALUE" });
  await until(async () => (await refusal("pass,word=ж")) === "TOPIC_AUTHORIZATION_FAILED");

  assert.deepEqual(await users.delete([mia]), [mia]);
  await until(async () => (await refusal("pass,word=ж")) === "SASL_AUTHENTICATION_FAILED");
  assert.equal((await users.delete([mia]))[0]?.error?.code, "RESOURCE_NOT_FOUND");
});

test("quotas can be set for users, client ids, both together, IP addresses and defaults", async () => {
  const { quotas } = kafka.admin();
  const both = { user: "mia", clientId: "shop" };
  const entities = [{ user: "mia" }, both, { clientId: null }, { ip: "127.0.0.9" }];
  const changes = entities.map((entity) => ({
    entity,
    set: { [("ip" in entity ? "connection_creation_rate" : "producer_byte_rate") as string]: 1000 },
  }));
  const altered = await quotas.alter([...changes, { entity: { user: "ben" }, set: { "a.slip": 1 } }]);
  assert.deepEqual(
    altered.map(({ error }) => error?.code),
    [undefined, undefined, undefined, undefined, "INVALID_REQUEST"],
  );
  await until(async () => (await quotas.describe()).length === entities.length);
  assert.deepEqual(await quotas.describe({ user: "mia" }, { isStrict: true }), [
    { entity: { user: "mia" }, values: { producer_byte_rate: 1000 } },
  ]);
  assert.equal((await quotas.describe({ user: true })).length, 2);
  assert.deepEqual((await quotas.describe({ clientId: null }))[0]?.entity, { clientId: null });
  await quotas.alter(changes.map(({ entity, set }) => ({ entity, remove: Object.keys(set) })));
  await until(async () => (await quotas.describe()).length === 0);
});

test("samsa configs alters quotas, with Kafka's options and with positional arguments", async () => {
  const shop = ["--entity-type", "users", "--entity-name", "zoe", "--entity-type", "clients", "--entity-name", "shop"];
  const changed = await samsa("configs", "--alter", ...shop, "--add-config", "consumer_byte_rate=1024");
  assert.deepEqual(changed, {
    output: "Updated the configuration of user zoe, client shop.\n",
    stderr: "",
    exitCode: 0,
  });
  const login = "SCRAM-SHA-256=[iterations=8192,password=secret],producer_byte_rate=2048";
  assert.equal((await samsa("configs", "--alter", "--user", "zoe", "--add-config", login)).stderr, "");
  const described = async (...args: string[]) => (await samsa("configs", "describe", ...args)).output;
  await until(async () => (await described("user", "zoe")).includes("SCRAM"));
  assert.equal(
    await described("user", "zoe"),
    "FOR       KEY                 VALUE\n" +
      "user zoe  producer_byte_rate  2048\n" +
      "user zoe  SCRAM-SHA-256       iterations=8192\n",
  );
  assert.match(await described(...shop), /^user zoe, client shop +consumer_byte_rate +1024$/m);
  const taken = await samsa("configs", "alter", "user", "zoe", "--delete-config", "SCRAM-SHA-256,producer_byte_rate");
  assert.equal(taken.stderr, "");
  await until(async () => (await described("user", "zoe")) === "");
  const refused = await samsa("configs", "alter", "ip", "not an address", "connection_creation_rate=1");
  assert.equal(refused.exitCode, 1);
});
