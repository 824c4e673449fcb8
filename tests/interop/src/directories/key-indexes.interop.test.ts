/** Apache Kafka uses a directory with a key index, and Samsa then finds what Apache Kafka has written there. */
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { murmur2PartitionForKey } from "@samsa/protocol";
import { run } from "../processes.ts";
import { type BrokerKind, removeSetup, samsaCommand, setUpNode, startBroker } from "../targets.ts";

test("Apache Kafka opens a directory with a key index, and Samsa finds the keys that it has written to any partition", async (t) => {
  const setup = await setUpNode({ quorum: "standalone" });
  t.after(() => removeSetup(setup));
  const home = murmur2PartitionForKey(Buffer.from("alice"), 2);
  const runs = () => readdirSync(`${setup.directory}/data/accounts-${home}`).filter((name) => name.endsWith(".keys"));
  const onBroker = async (kind: BrokerKind, work: (kafka: Kafka) => Promise<void>): Promise<void> => {
    const broker = await startBroker(kind, setup);
    try {
      await using kafka = new Kafka({ brokers: setup.bootstrap });
      await work(kafka);
    } finally {
      await broker.stop();
    }
  };
  const history = async (kafka: Kafka, key: string) =>
    (await kafka.topic("accounts", { keyed: true }).history(key)).map(({ value }) => String(value));
  await onBroker("samsa", async (kafka) => {
    await kafka.admin().topics.create([{ name: "accounts", partitions: 2, configs: { "samsa.key.index": "strict" } }]);
    await using producer = kafka.producer();
    await producer.send("accounts", { key: "alice", value: "from Samsa" });
    for (let round = 0; runs().length === 0; round++)
      await Promise.all(
        Array.from({ length: 10_000 }, (_, at) => producer.send("accounts", { key: `${round} ${at}`, value: "" })),
      );
  });
  const written = runs();
  await run(...samsaCommand(["dump-log", "--verify", `${setup.directory}/data`]));
  await onBroker("apache-kafka", async (kafka) => {
    await using producer = kafka.producer();
    await producer.send("accounts", { key: "alice", value: "from Kafka" });
    const partition = 1 - murmur2PartitionForKey(Buffer.from("bob"), 2);
    await producer.send("accounts", { key: "bob", value: "misplaced", partition });
  });
  await onBroker("samsa", async (kafka) => {
    assert.deepEqual(await history(kafka, "alice"), ["from Samsa", "from Kafka"]);
    assert.deepEqual(await history(kafka, "bob"), ["misplaced"]);
    t.diagnostic(`runs before Apache Kafka: ${written}; afterwards: ${runs()}`);
  });
});
