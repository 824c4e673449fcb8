/** A setting without effect is named by the log and by `samsa health`, whose command applies it. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { Kafka } from "@samsa/client";
import { callCommand } from "@samsa/commands/testing";
import { type Logger, silentLogger } from "@samsa/env";
import { startNode } from "../start/start-node.ts";

interface Finding {
  readonly code: string;
  readonly severity: string;
  readonly cause: string;
  readonly command: string | null;
}

/** The values of Apache Kafka's config/server.properties, without addresses and directories. */
const kafkaExample: Readonly<Record<string, string>> = {
  "num.network.threads": "3",
  "num.io.threads": "8",
  "socket.send.buffer.bytes": "102400",
  "socket.receive.buffer.bytes": "102400",
  "socket.request.max.bytes": "104857600",
  "num.partitions": "1",
  "num.recovery.threads.per.data.dir": "1",
  "offsets.topic.replication.factor": "1",
  "share.coordinator.state.topic.replication.factor": "1",
  "share.coordinator.state.topic.min.isr": "1",
  "transaction.state.log.replication.factor": "1",
  "transaction.state.log.min.isr": "1",
  "log.retention.hours": "168",
  "log.segment.bytes": "1073741824",
  "log.retention.check.interval.ms": "300000",
};

function newDirectory(context: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), "samsa-settings-"));
  context.after(() => rmSync(directory, { recursive: true, force: true }));
  return join(directory, "data");
}

async function start(directory: string, properties: Readonly<Record<string, string>>, topics = {}) {
  const logged: string[] = [];
  const warn = (message: string): void => void logged.push(...(message.match(/^\S+(?= has no effect)/) ?? []));
  const logger: Logger = { ...silentLogger, warn, child: () => logger };
  const node = await startNode({ directory, properties, topics, logger });
  const samsa = async (line: string): Promise<string> => {
    const { code, output, stderr } = await callCommand({ brokers: node.bootstrapServers }, line.split(" "));
    assert.equal(code, 0, `${line}: ${stderr}${output}`);
    return output.toString();
  };
  const findings = async (): Promise<Finding[]> => {
    const all: Finding[] = JSON.parse(await samsa("health --json")).findings;
    return all.filter(({ code }) => code === "setting-without-effect");
  };
  return { node, logged, samsa, findings, [Symbol.asyncDispose]: () => node.stop() };
}

async function createInternalTopics(brokers: string): Promise<void> {
  await using kafka = new Kafka({ brokers });
  await kafka.admin().topics.create([{ name: "orders" }]);
  await kafka.admin().groups.offsets("shop");
  await kafka.admin().transactions.describe(["shop"]);
}

test("Apache Kafka's example settings are no finding, also after a restart and a change of Samsa's defaults", async (t) => {
  const directory = newDirectory(t);
  for (const _ of ["start", "restart"]) {
    await using running = await start(directory, kafkaExample);
    await createInternalTopics(running.node.bootstrapServers);
    await running.samsa("configs alter --broker-defaults samsa.balancer.enable=true");
    assert.deepEqual([await running.findings(), running.logged], [[], []]);
  }
});

test("changed settings that have no effect are warnings and notices, until the printed commands apply them", async (t) => {
  const directory = newDirectory(t);
  {
    await using first = await start(directory, {});
    await createInternalTopics(first.node.bootstrapServers);
    await first.samsa("configs alter broker 1 message.max.bytes=5000");
  }
  const applicable = {
    "min.insync.replicas": "2",
    "message.max.bytes": "9000",
    "samsa.balancer.enable": "true",
    "transaction.state.log.min.isr": "2",
    "offsets.topic.segment.bytes": "2000000",
  };
  const others = {
    "transaction.state.log.replication.factor": "2",
    "offsets.topic.num.partitions": "3",
    "log.cleaner.threads": "4",
  };
  await using running = await start(directory, { ...applicable, ...others });
  const keysOf = (texts: readonly string[]) => texts.map((text) => /\w+\.[\w.]+/.exec(text)?.[0]).sort();
  const all = Object.keys({ ...applicable, ...others }).sort();
  assert.deepEqual(keysOf(running.logged), all);
  const found = await running.findings();
  assert.deepEqual(keysOf(found.map(({ cause }) => cause)), all);
  assert(found.every(({ severity }) => severity === "notice"));
  assert(
    found.some(({ command }) => command?.includes("reassign --topics=__transaction_state --replication-factor 2")),
  );

  for (const { command } of found)
    if (command?.includes("configs alter")) await running.samsa(/configs alter.*?(?= --bootstrap|$)/.exec(command)![0]);
  const remaining = async () => keysOf((await running.findings()).map(({ cause }) => cause));
  await t.waitFor(async () => assert.deepEqual(await remaining(), Object.keys(others).sort()), { timeout: 30_000 });
  assert.match(await running.samsa("configs describe topic orders --all"), /min\.insync\.replicas\W+2/);
  assert.equal(running.logged.length, all.length);
});

test("an initial topic that exists with fewer partitions is reported, and one with more is not", async (t) => {
  const directory = newDirectory(t);
  await (await start(directory, {}, { orders: 1, paid: 3 })).node.stop();
  await using running = await start(directory, {}, { orders: 2, paid: 2, sent: 2 });
  assert.deepEqual(running.logged, ["orders:2"]);
  assert.match((await running.findings())[0]?.command ?? "", /topics alter orders --partitions 2/);
  await running.samsa("topics alter orders --partitions 2");
  await t.waitFor(async () => assert.deepEqual(await running.findings(), []), { timeout: 30_000 });
});
