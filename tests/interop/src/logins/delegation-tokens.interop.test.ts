/**
 * Delegation tokens on Samsa and Apache Kafka: both return the same responses, Kafka's tool and Java's clients work
 * with both, and a directory that both use keeps its tokens.
 */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import {
  type BrokerKind,
  freePorts,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  runKafkaTool,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { clientProperties } from "./login-clients.ts";
import { nodePassword as password, securedSettings } from "./secured-settings.ts";
import { tokenResponses } from "./token-requests.ts";

const setups: NodeSetup[] = [];
after(() => setups.forEach(removeSetup));

async function setUp(kind: BrokerKind): Promise<NodeSetup & { readonly open: string }> {
  const protocols = "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT,OPEN:PLAINTEXT";
  const setup = await setUpNode({
    formatBy: kind,
    properties: {
      ...securedSettings(),
      "listener.security.protocol.map": protocols,
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:node",
      "delegation.token.secret.key": "the key of the tests",
    },
  });
  setups.push(setup);
  const [port] = await freePorts(1);
  return { ...setup, open: `127.0.0.1:${port}` };
}

function start(kind: BrokerKind, setup: Awaited<ReturnType<typeof setUp>>): Promise<RunningBroker> {
  const clients = `PLAINTEXT://${setup.bootstrap},OPEN://${setup.open}`;
  const listeners = `${clients},CONTROLLER://${setup.controller}`;
  return startBroker(kind, setup, { listeners, "advertised.listeners": clients });
}

/** Lists the topics with Java's client, which authenticates with the token. */
async function logInByToken({ directory, bootstrap }: NodeSetup, { id, hmac }: Token, mechanism = "SCRAM-SHA-256") {
  const module = "org.apache.kafka.common.security.scram.ScramLoginModule";
  const file = join(directory, "token.properties");
  const login = `${module} required username="${id}" password="${hmac}" tokenauth="true";`;
  writeFileSync(file, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=${mechanism}\nsasl.jaas.config=${login}\n`);
  const args = ["--bootstrap-server", bootstrap, "--command-config", file, "--list"];
  const { text, exitCode } = await runKafkaTool("org.apache.kafka.tools.TopicCommand", args);
  return exitCode === 0 ? "let in" : text;
}

interface Token {
  readonly id: string;
  readonly hmac: string;
}

function tokenTool(setup: NodeSetup, ...args: readonly string[]) {
  const file = clientProperties(setup.directory, { mechanism: "PLAIN", username: "shop", password });
  const where = ["--bootstrap-server", setup.bootstrap, "--command-config", file];
  return runKafkaTool("org.apache.kafka.tools.DelegationTokenCommand", [...where, ...args]);
}

async function createByTool(setup: NodeSetup): Promise<Token> {
  const { text } = await tokenTool(
    setup,
    "--create",
    "--max-life-time-period",
    "-1",
    "--renewer-principal",
    "User:joe",
  );
  const [, id, hmac] = /^(\S{22})\s+(\S{88})\s+User:shop\s+User:shop\s+\[?User:joe/m.exec(text) ?? assert.fail(text);
  return { id: id ?? "", hmac: hmac ?? "" };
}

test("Samsa and Apache Kafka respond alike to delegation token requests, and accept each other's stored tokens", async () => {
  const responses: Map<string, unknown>[] = [];
  const made: { kind: BrokerKind; setup: Awaited<ReturnType<typeof setUp>>; token: Token }[] = [];
  for (const kind of ["samsa", "apache-kafka"] as const) {
    const setup = await setUp(kind);
    const broker = await start(kind, setup);
    const token = await createByTool(setup);
    assert.equal(await logInByToken(setup, token), "let in");
    assert.match(await logInByToken(setup, { ...token, hmac: "guess" }), /SaslAuthenticationException/);
    responses.push(await tokenResponses({ broker: setup.bootstrap, controller: setup.controller, open: setup.open }));
    await broker.stop();
    made.push({ kind, setup, token });
  }
  const [ours, theirs] = responses;
  for (const [what, response] of theirs ?? []) assert.deepEqual(ours?.get(what), response, what);
  for (const { kind, setup, token } of made) {
    const other = await start(kind === "samsa" ? "apache-kafka" : "samsa", setup);
    assert.equal(await logInByToken(setup, token, "SCRAM-SHA-512"), "let in");
    const renewed = await tokenTool(setup, "--renew", "--renew-time-period", "-1", "--hmac", token.hmac);
    assert.match(renewed.text, /Completed renew operation\. New expiry date/);
    const second = await createByTool(setup);
    await other.stop();
    const again = await start(kind, setup);
    for (const each of [token, second]) assert.equal(await logInByToken(setup, each), "let in");
    const ended = await tokenTool(setup, "--expire", "--expiry-time-period", "-1", "--hmac", token.hmac);
    assert.match(ended.text, /Completed expire operation/);
    assert.match(await logInByToken(setup, token), /SaslAuthenticationException/);
    await again.stop();
    if (kind === "samsa") for (const { hmac } of [token, second]) assert(!again.daemon.output().includes(hmac));
  }
});
