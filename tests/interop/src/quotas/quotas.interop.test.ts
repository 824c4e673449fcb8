/**
 * Apache Kafka's own tool sets and shows the quotas of users, client ids and IP addresses, with the same output for
 * both brokers.
 */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import {
  brokerUnderTest,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  runKafkaTool,
  setUpNode,
  startBroker,
} from "../targets.ts";

let setup: NodeSetup;
let broker: RunningBroker;

before(async () => {
  setup = await setUpNode({ quorum: "standalone" });
  broker = await startBroker(brokerUnderTest, setup);
});

after(async () => {
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
});

/** `words`: the arguments, separated by single spaces. */
async function configs(words: string): Promise<string> {
  const args = ["--bootstrap-server", setup.bootstrap, ...words.split(" ")];
  const { text } = await runKafkaTool("kafka.admin.ConfigCommand", args);
  return text.trim();
}

const mia = "--entity-type users --entity-name mia";
const address = "--entity-type ips --entity-name 127.0.0.9";

test("client quotas can be set, described and removed", async () => {
  const rates = "producer_byte_rate=1024,consumer_byte_rate=2048,request_percentage=12.5";
  const done = "Completed updating config for user mia.";
  assert.equal(await configs(`--alter ${mia} --add-config ${rates}`), done);
  const shop = `${mia} --entity-type clients --entity-name shop`;
  assert.equal(await configs(`--alter ${shop} --add-config producer_byte_rate=512`), done);
  assert.equal(
    await configs("--alter --entity-type users --entity-default --add-config controller_mutation_rate=10"),
    "Completed updating default config for users in the cluster.",
  );
  await configs(`--alter ${address} --add-config connection_creation_rate=100`);

  const ofMia =
    "Quota configs for user-principal 'mia' are consumer_byte_rate=2048.0, request_percentage=12.5, producer_byte_rate=1024.0";
  assert.equal(await configs(`--describe ${mia}`), ofMia);
  assert.deepEqual((await configs("--describe --entity-type users")).split("\n").sort(), [
    "Quota configs for the default user-principal are controller_mutation_rate=10.0",
    ofMia,
  ]);
  assert.equal(
    await configs("--describe --entity-type users --entity-type clients"),
    "Quota configs for user-principal 'mia', client-id 'shop' are producer_byte_rate=512.0",
  );
  assert.equal(
    await configs("--describe --entity-type ips"),
    "Quota configs for ip '127.0.0.9' are connection_creation_rate=100.0",
  );
  await configs(`--alter ${address} --delete-config connection_creation_rate`);
  assert.equal(await configs("--describe --entity-type ips"), "");
});

test("an invalid client quota is rejected with the reason", async () => {
  assert.match(
    await configs(`--alter ${mia} --add-config producer_byte_rate=0`),
    /InvalidRequestException: Quota producer_byte_rate must be greater than 0/,
  );
});
