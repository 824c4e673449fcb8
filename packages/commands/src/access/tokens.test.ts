/**
 * `samsa tokens` with a node that requires a login: the options of Kafka's tool, and a login with the printed token.
 */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { type RunningNode, startNode } from "samsa";
import { callCommand } from "../testing/call-command.ts";

const plain = "org.apache.kafka.common.security.plain.PlainLoginModule";
let node: RunningNode;
let directory: string;

before(async () => {
  directory = mkdtempSync(join(tmpdir(), "samsa-tokens-"));
  node = await startNode({
    users: { mia: "a", joe: "b" },
    properties: { "delegation.token.secret.key": "the key of the tests" },
  });
  login("mia", `sasl.mechanism=PLAIN\nsasl.jaas.config=${plain} required username=mia password=a;`);
  login("joe", `sasl.mechanism=PLAIN\nsasl.jaas.config=${plain} required username=joe password=b;`);
});

after(async () => {
  await node?.stop();
  rmSync(directory, { recursive: true });
});

function login(name: string, lines: string): void {
  writeFileSync(join(directory, name), `security.protocol=SASL_PLAINTEXT\n${lines}\n`);
}

async function as(name: string, ...args: string[]) {
  const ended = await callCommand({ brokers: node.bootstrapServers }, [
    ...args,
    "--command-config",
    join(directory, name),
  ]);
  return { ...ended, output: ended.output.toString() };
}

const ids = async (name: string) =>
  (JSON.parse((await as(name, "tokens", "--json")).output) as { id: string }[]).map(({ id }) => id);

test("samsa tokens create prints a client configuration that authenticates as the owner until the token is expired by id", async () => {
  const created = await as("mia", "tokens", "create", "--renewer", "User:joe");
  assert.equal(created.stderr, "");
  login("token", created.output.slice(created.output.indexOf("sasl.mechanism")));
  assert.equal((await as("token", "topics")).code, 0);
  assert.match((await as("token", "tokens")).stderr, /DELEGATION_TOKEN_REQUEST_NOT_ALLOWED/);
  const [id = ""] = await ids("mia");
  assert.deepEqual(await ids("joe"), [id]);
  assert.match((await as("joe", "tokens", "renew", id)).output, /^The token expires at 20/);
  assert.match((await as("mia", "tokens", "expire", id)).output, /^The token expires at 20/);
  assert.deepEqual(await ids("mia"), []);
  assert.match((await as("token", "topics")).stderr, /SASL_AUTHENTICATION_FAILED|refused/);
  assert.match((await as("mia", "tokens", "renew", id)).stderr, /not visible to you/);
});

test("samsa tokens accepts the options of kafka-delegation-tokens.sh", async () => {
  const period = ["--max-life-time-period", "-1", "--renewer-principal", "User:joe", "--owner-principal", "User:mia"];
  const { output } = await as("mia", "tokens", "--create", ...period, "--json");
  const { hmac, renewers } = JSON.parse(output) as { hmac: string; renewers: string[] };
  assert.deepEqual(renewers, ["User:joe"]);
  const renewed = await as("mia", "tokens", "--renew", "--renew-time-period", "-1", "--hmac", hmac);
  assert.equal(renewed.code, 0);
  assert.equal((await as("mia", "tokens", "--describe", "--owner-principal", "User:zoe")).output, "");
  assert.equal((await as("mia", "tokens", "--expire", "--expiry-time-period", "-1", "--hmac", hmac)).code, 0);
  assert.deepEqual(await ids("mia"), []);
});

test("samsa users remove deletes the delegation tokens of a user without a SCRAM credential, and no others", async () => {
  const owners = async () =>
    (JSON.parse((await as("joe", "tokens", "--json")).output) as { owner: string }[]).map(({ owner }) => owner).sort();
  for (const owner of ["User:zoe", "User:ann"]) await as("joe", "tokens", "--create", "--owner-principal", owner);
  assert.equal((await as("joe", "users", "remove", "zoe", "--dry-run")).code, 0);
  assert.equal((await as("joe", "users", "remove", "zoe", "--mechanism", "SCRAM-SHA-512")).code, 1);
  assert.deepEqual(await owners(), ["User:ann", "User:zoe"]);
  const removed = await as("joe", "users", "remove", "zoe");
  assert.deepEqual([removed.code, removed.output], [0, "The delegation tokens of zoe are deleted.\n"]);
  assert.match(removed.stderr, /OAuth token .* stays valid/);
  assert.deepEqual(await owners(), ["User:ann"]);
  assert.doesNotMatch((await as("joe", "users")).output, /zoe/);
  assert.equal((await as("joe", "users", "remove", "zoe")).code, 1);
});
