/** `samsa remote-storage recover` with a bucket that Apache Kafka has written, and with saved schemas. */
import assert from "node:assert/strict";
import { globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { Kafka, text } from "@samsa/client";
import { callCommand } from "@samsa/commands/testing";
import { createRealWorld, silentLogger } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { writeTieredFixtureFiles } from "@samsa/tiered/testing";
import { startNode } from "../start/start-node.ts";

function startTiered(folder: string, properties: Record<string, string> = {}): ReturnType<typeof startNode> {
  return startNode({
    logger: silentLogger,
    properties: {
      "remote.log.storage.system.enable": "true",
      "remote.log.manager.task.interval.ms": "50",
      "rlmm.config.remote.log.metadata.topic.num.partitions": "1",
      "transaction.state.log.num.partitions": "1",
      "rsm.config.storage.backend.class": "io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage",
      "rsm.config.storage.root": folder,
      ...properties,
    },
  });
}

async function recoverAt(brokers: string, ...args: string[]) {
  const { code, output, stderr } = await callCommand({ brokers }, ["remote-storage", "recover", ...args]);
  return { code, stderr, text: output.toString() };
}

/** Stores the schema with id 1, as a registry does. */
async function register(kafka: Kafka, subject: string, type: string): Promise<void> {
  await kafka.admin().topics.create([{ name: "_schemas", partitions: 1, configs: { "cleanup.policy": "compact" } }]);
  const key = JSON.stringify({ keytype: "SCHEMA", subject, version: 1, magic: 1 });
  const value = JSON.stringify({ subject, version: 1, id: 1, schema: JSON.stringify(type) });
  await kafka.producer().send("_schemas", { key, value });
}

test("remote-storage recover restores schemas with their ids, and recovers no topic if an id conflicts", async (context) => {
  const folder = await mkdtemp(join(tmpdir(), "samsa-recover-"));
  context.after(() => rmSync(folder, { recursive: true }));
  {
    await using lost = await startTiered(folder);
    await using kafka = new Kafka({ brokers: lost.bootstrapServers });
    await register(kafka, "orders-value", "long");
    const configs = { "remote.storage.enable": "true", "retention.ms": "-1", "segment.ms": "1" };
    await kafka.admin().topics.create(["orders", "clicks"].map((name) => ({ name, partitions: 1, configs })));
    for (const topic of ["orders", "clicks"])
      for (const timestamp of [1000, 2000]) await kafka.producer().send(topic, { value: "v", timestamp });
    while (globSync("**/*.rsm-manifest", { cwd: folder }).length < 2) await setImmediate();
  }
  await using node = await startTiered(folder, {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "allow.everyone.if.no.acl.found": "true",
  });
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  await register(kafka, "users-value", "string");
  const allow = async (...operations: string[]): Promise<void> => {
    const rule = ["--allow", "User:ANONYMOUS", "--topic", "_schemas"];
    const args = ["acls", "add", ...rule, ...operations.flatMap((operation) => ["--operation", operation])];
    assert.equal((await callCommand({ brokers: node.bootstrapServers }, args)).code, 0);
  };
  // The broker denies the first attempt when it lists the schemas, and the second one when they are written.
  for (const operations of [["DELETE"], ["READ", "WRITE"]]) {
    await allow(...operations);
    const denied = await recoverAt(node.bootstrapServers, "--all");
    assert.match(denied.stderr, /READ, WRITE and DESCRIBE_CONFIGS for the topic _schemas.*--without-schemas/s);
  }
  await allow("DESCRIBE_CONFIGS");
  const refused = await recoverAt(node.bootstrapServers, "--all");
  assert.equal(refused.code, 1);
  assert.match(refused.stderr, /id 1 was version 1 of orders-value.* the records of orders would be decoded/);
  const alone = await recoverAt(node.bootstrapServers, "clicks", "--without-schemas");
  assert.match(alone.stderr, /^No schemas were restored for clicks\./);

  await kafka.admin().topics.delete(["_schemas"]);
  const restored = await recoverAt(node.bootstrapServers, "orders");
  assert.match(restored.text, /^orders .* recovered$/m);
  assert.match(restored.stderr, /^Schema versions restored with their old ids: 1\.\nThese are not recovered/);
  for await (const { key, value } of kafka.consumer({ topics: "_schemas", from: "earliest", value: text })) {
    if (!String(key).includes("SCHEMA")) continue;
    assert.match(value ?? "", /"subject":"orders-value","version":1,"id":1,.*long/);
    break;
  }
});

test("remote-storage recover lists and recovers topics, and gives the reason for each rejected topic", async (context) => {
  const folder = await mkdtemp(join(tmpdir(), "samsa-recover-"));
  await writeTieredFixtureFiles(createRealWorld({ logger: silentLogger }).files, "bucket/", folder);
  // Whatever the date is, the cluster that has written them is gone.
  for (const name of globSync("**/*.rsm-manifest", { cwd: folder })) {
    const manifest = readFileSync(join(folder, name), "utf8");
    writeFileSync(join(folder, name), manifest.replace(/"eventTimestampMs":\d+/, '"eventTimestampMs":1'));
  }
  const node = await startTiered(folder);
  const recover = (...args: string[]) => recoverAt(node.bootstrapServers, ...args);
  try {
    const listed = await recover();
    assert.match(listed.text, /^orders +2 +884 .* recoverable$/m);
    const { code, text, stderr } = await recover("packed", "nothing");
    assert.equal(code, 1);
    assert.match(text, /^packed +1 +\d+ .* recovered$/m);
    assert.match(stderr, /nothing: .* has no segments of this topic\./);
    assert.match(stderr, /packed: its settings are not in remote storage/);
    assert.match(stderr, /offsets of consumer groups are not in remote storage/);
    assert.match(stderr, /No schemas were restored for packed.*ACLs, users/s);
    // A broker can learn of a new topic later than the command.
    const { decode } = metadataResponse;
    let lateResponses = 2;
    context.mock.method(metadataResponse, "decode", (...parameters: Parameters<typeof decode>) => {
      const response = decode(...parameters);
      const unknown = { errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION, partitions: [] };
      const isLate = (name: string | null): boolean => name === "orders" && lateResponses-- > 0;
      return {
        ...response,
        topics: response.topics.map((each) => (isLate(each.name) ? { ...each, ...unknown } : each)),
      };
    });
    const all = await recover("--all", "--json");
    assert.equal(all.code, 0, all.stderr);
    const states = JSON.parse(all.text).map(({ topic, state }: Record<string, string>) => `${topic} ${state}`);
    assert.deepEqual(states, ["orders recovered", "packed present", "sealed recovered"]);
  } finally {
    await node.stop();
    rmSync(folder, { recursive: true });
  }
});

test("remote-storage recover fails with an explanation on a cluster without remote storage", async () => {
  await using node = await startNode();
  const { code, stderr } = await callCommand({ brokers: node.bootstrapServers }, ["remote-storage", "recover"]);
  assert.equal(code, 1);
  assert.match(stderr, /No broker of this cluster can recover topics/);
});
