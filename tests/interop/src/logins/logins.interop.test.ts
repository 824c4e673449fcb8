/**
 * Every client logs in to a broker with every mechanism, and reports a wrong password at once. SCRAM users are created
 * by Apache Kafka's tool. Samsa logs a line for each failed login, without secrets.
 */
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { inspect } from "node:util";
import { Kafka } from "@samsa/client";
import {
  brokerUnderTest,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  runKafkaTool,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { clientProperties, type Login, loginClients } from "./login-clients.ts";
import { nodePassword as password, securedSettings } from "./secured-settings.ts";

/** How much longer a refused login may take than a successful one. Most of it is the start of a JVM or Python. */
const longerMsMax = 30_000;
const wrong = "guessed-password";

let setup: NodeSetup;
let broker: RunningBroker;

before(async () => {
  setup = await setUpNode({ properties: securedSettings() });
  broker = await startBroker(brokerUnderTest, setup);
  const file = clientProperties(setup.directory, { mechanism: "PLAIN", username: "node", password });
  // Kafka accepts one change of a user at a time.
  for (const credential of ["SCRAM-SHA-256=[iterations=8192,password=secret1]", "SCRAM-SHA-512=[password=secret1]"]) {
    const { text, exitCode } = await configs(file, "--alter", "--add-config", credential);
    assert.equal(exitCode, 0, text);
  }
  await using kafka = new Kafka({
    brokers: setup.bootstrap,
    sasl: { mechanism: "PLAIN", username: "node", password },
  });
  const [user] = await kafka.admin().users.describe(["mia"]);
  assert.equal(user?.name, "mia");
  // Apache Kafka's order of the mechanisms differs from start to start.
  assert.deepEqual(
    new Set(user.credentials),
    new Set([
      { mechanism: "SCRAM-SHA-256", iterations: 8192 },
      { mechanism: "SCRAM-SHA-512", iterations: 4096 },
    ]),
  );
});

after(async () => {
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
});

function configs(file: string, ...args: readonly string[]) {
  const where = ["--bootstrap-server", setup.bootstrap, "--command-config", file];
  const whom = ["--entity-type", "users", "--entity-name", "mia"];
  return runKafkaTool("kafka.admin.ConfigCommand", [...where, ...whom, ...args]);
}

const logins: readonly Login[] = [
  { mechanism: "PLAIN", username: "shop", password },
  { mechanism: "SCRAM-SHA-256", username: "mia", password: "secret1" },
  { mechanism: "SCRAM-SHA-512", username: "mia", password: "secret1" },
];

for (const client of loginClients) {
  describe(client.name, () => {
    for (const login of logins) {
      let letInMs = 0;
      test(`${client.name} authenticates with ${login.mechanism}`, async () => {
        const startedMs = performance.now();
        await client.listTopics(setup.bootstrap, login, setup.directory);
        letInMs = performance.now() - startedMs;
      });
      test(`${client.name} gets an authentication error for a wrong ${login.mechanism} password`, async () => {
        const startedMs = performance.now();
        const refused = client.listTopics(setup.bootstrap, { ...login, password: wrong }, setup.directory);
        await assert.rejects(refused, (error) => {
          // Some clients report it as the cause of another error.
          assert.match(inspect(error, { depth: 10 }), client.refusal);
          return true;
        });
        assert(performance.now() - startedMs < letInMs + longerMsMax);
      });
    }
  });
}

test("Samsa logs each failed authentication, without secrets", { skip: brokerUnderTest !== "samsa" }, () => {
  const output = broker.daemon.output();
  const refusals = output.split("\n").filter((line) => /Login from .* failed/.test(line));
  assert(refusals.length >= loginClients.length * logins.length);
  for (const secret of [password, wrong, "secret1"]) assert(!output.includes(secret), "a secret is in the log");
});
