/** A node with two cores beside Apache Kafka, and its directories under Apache Kafka. */
import assert from "node:assert/strict";
import { appendFileSync, copyFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { nodeOfBroker } from "@samsa/metadata/node-brokers";
import { run } from "../processes.ts";
import { freePorts, type RunningBroker, removeSetup, samsaCommand, setUpNode, startBroker } from "../targets.ts";

const secondBroker = 9_000_202;
const patient = { timeout: 120_000, interval: 200 };

test("Apache Kafka's controller puts one replica on a node with two cores, and Apache Kafka opens the directory of each core", async (context) => {
  const [port = 0, secondPort = 0] = (await freePorts(2)).toSorted((a, b) => a - b);
  const founder = await setUpNode({ formatBy: "apache-kafka" });
  const listenerSettings = (at: number) => ({
    listeners: `PLAINTEXT://127.0.0.1:${at}`,
    "advertised.listeners": `PLAINTEXT://127.0.0.1:${at}`,
  });
  const properties = {
    "process.roles": "broker",
    "node.id": "2",
    ...listenerSettings(port),
    "controller.quorum.voters": `1@${founder.controller}`,
    "samsa.cores": "2",
    "samsa.cores.port.step": `${secondPort - port}`,
  };
  const joining = { ...(await setUpNode({ formatBy: "samsa", properties })), bootstrap: `127.0.0.1:${port}` };
  const running: RunningBroker[] = [];
  context.after(async () => {
    for (const broker of running) await broker.kill();
    for (const setup of [joining, founder]) removeSetup(setup);
  });
  const start = async (...args: Parameters<typeof startBroker>): Promise<RunningBroker> => {
    const broker = await startBroker(...args);
    running.push(broker);
    return broker;
  };
  await start("apache-kafka", founder);
  const node = await start("samsa", joining);
  await using kafka = new Kafka({ brokers: founder.bootstrap });
  const admin = kafka.admin();
  const partitionsOf = async (topic: string) => (await admin.topics.describe([topic]))[0]?.partitions ?? [];
  const samsa = (...args: string[]) => run(...samsaCommand([...args, "--bootstrap-server", founder.bootstrap]));

  const [refused] = await admin.topics.create([{ name: "three", replicationFactor: 3 }]);
  assert.match(refused?.error?.message ?? "The topic was created.", /only 2 broker/);
  await admin.topics.create([
    { name: "shared", partitions: 8, replicationFactor: 2 },
    { name: "own", assignments: [[2], [2]] },
  ]);
  await context.waitFor(async () => assert.equal((await partitionsOf("shared")).length, 8), patient);
  await kafka.producer().send(
    "own",
    [0, 1].map((partition) => ({ partition, value: `value ${partition}` })),
  );
  await samsa("reassign", "--balance", "--yes");
  await context.waitFor(async () => {
    const shared = await partitionsOf("shared");
    for (const { replicas } of shared) assert.deepEqual(replicas.map(nodeOfBroker).toSorted(), [1, 2]);
    assert(shared.some(({ replicas }) => replicas.includes(secondBroker)));
  }, patient);
  await samsa("reassign", "--topics", "own", "--brokers", "2", "--yes");
  await context.waitFor(async () => {
    assert.deepEqual((await partitionsOf("own")).map(({ leader }) => leader).toSorted(), [2, secondBroker]);
  }, patient);

  await node.stop();
  const second = {
    ...joining,
    configFile: join(joining.directory, "second.properties"),
    bootstrap: `127.0.0.1:${secondPort}`,
  };
  renameSync(join(joining.logDirectory, "cores"), join(joining.directory, "cores"));
  copyFileSync(joining.configFile, second.configFile);
  const own = {
    "node.id": secondBroker,
    "log.dirs": join(joining.directory, "cores/2"),
    ...listenerSettings(secondPort),
  };
  appendFileSync(
    second.configFile,
    Object.entries(own)
      .map(([key, value]) => `${key}=${value}\n`)
      .join(""),
  );
  await Promise.all([start("apache-kafka", joining), start("apache-kafka", second)]);
  const values: string[] = [];
  for await (const { value } of kafka.consumer({ topics: "own", from: "earliest", until: "end" }))
    values.push(String(value));
  assert.deepEqual(values.toSorted(), ["value 0", "value 1"]);
});
