/**
 * Samsa continues with two log directories that Apache Kafka has written: it reads them and moves a replica from one to
 * the other, where Apache Kafka finds it. `log-directories` does the same after moves under load, but is retried if
 * Apache Kafka is the first broker.
 */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { buildRecordBatch } from "@samsa/protocol/records";
import { run } from "../processes.ts";
import { createTopics } from "../requests/admin.ts";
import { openRawConnection, type RawConnection } from "../requests/raw-connection.ts";
import { produce } from "../requests/raw-log-requests.ts";
import { type BrokerKind, type NodeSetup, removeSetup, setUpNode, startBroker } from "../targets.ts";
import { Replicas } from "./replicas.ts";

const topic = "taken-over";
const value = (index: number): string => `${index} ${"v".repeat(20_000)}`;
const count = 300;
const expected = Array.from({ length: count }, (_, index) => `${value(index)}\n`).join("");

async function onBroker(
  kind: BrokerKind,
  setup: NodeSetup,
  work: (replicas: Replicas, connection: RawConnection) => Promise<void>,
): Promise<void> {
  const broker = await startBroker(kind, setup);
  try {
    const connection = await openRawConnection(setup.bootstrap);
    await work(new Replicas(broker, connection), connection);
    connection.close();
  } finally {
    await broker.stop();
  }
}

async function assertWhole({ bootstrap }: NodeSetup): Promise<void> {
  const args = ["-C", "-b", bootstrap, "-t", topic, "-p", "0", "-o", "beginning", "-e", "-q", "-X", "check.crcs=true"];
  const { stdout } = await run("kcat", args);
  assert(stdout.toString() === expected, `${stdout.length} bytes instead of ${expected.length}, or others`);
}

test("Samsa moves a replica that Apache Kafka wrote to another log directory, and Apache Kafka can still use the replica", async () => {
  const root = mkdtempSync(join(tmpdir(), "samsa-interop-"));
  const directories = [join(root, "first"), join(root, "second")];
  const setup = await setUpNode({
    quorum: "standalone",
    formatBy: "apache-kafka",
    properties: { "log.dirs": directories.join() },
  });
  try {
    let home = "";
    await onBroker("apache-kafka", setup, async (replicas, connection) => {
      await createTopics(setup.bootstrap, [{ name: topic, configs: { "segment.bytes": "1048576" } }]);
      for (let index = 0; index < count; index++) {
        const records = [{ timestamp: 1_700_000_000_000, key: null, value: Buffer.from(value(index)) }];
        await produce(connection, topic, buildRecordBatch({ records }));
      }
      home = await replicas.home(topic);
    });
    const target = directories.find((directory) => directory !== home) ?? "";
    await onBroker("samsa", setup, async (replicas) => {
      assert.equal(await replicas.home(topic), home);
      await assertWhole(setup);
      assert.deepEqual(await replicas.alter(2, { path: target, topic }), [`${topic}-0 0`]);
      await replicas.arrived(topic, target);
      await assertWhole(setup);
    });
    await onBroker("apache-kafka", setup, async (replicas) => {
      assert.equal(await replicas.home(topic), target);
      await assertWhole(setup);
    });
  } finally {
    removeSetup(setup);
    rmSync(root, { recursive: true, force: true });
  }
});
