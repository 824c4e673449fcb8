/** `samsa remote-storage recover` with a bucket that Apache Kafka has written. */
import assert from "node:assert/strict";
import { globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { callCommand } from "@samsa/commands/testing";
import { createRealWorld, silentLogger } from "@samsa/env";
import { writeRecorded } from "@samsa/tiered/testing";
import { startNode } from "../start/start-node.ts";

test("topics are listed and recovered, and each refusal has its reason", async () => {
  const folder = await mkdtemp(join(tmpdir(), "samsa-recover-"));
  await writeRecorded(createRealWorld({ logger: silentLogger }).files, "bucket/", folder);
  // Whatever the date is, the cluster that has written them is gone.
  for (const name of globSync("**/*.rsm-manifest", { cwd: folder })) {
    const manifest = readFileSync(join(folder, name), "utf8");
    writeFileSync(join(folder, name), manifest.replace(/"eventTimestampMs":\d+/, '"eventTimestampMs":1'));
  }
  const node = await startNode({
    logger: silentLogger,
    properties: {
      "remote.log.storage.system.enable": "true",
      "rsm.config.storage.backend.class": "io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage",
      "rsm.config.storage.root": folder,
    },
  });
  const recover = async (...args: string[]) => {
    const call = { brokers: node.bootstrapServers };
    const { code, output, complaint } = await callCommand(call, ["remote-storage", "recover", ...args]);
    return { code, complaint, text: output.toString() };
  };
  try {
    const listed = await recover();
    assert.match(listed.text, /^orders +2 +884 .* recoverable$/m);
    const { code, text, complaint } = await recover("packed", "nothing");
    assert.equal(code, 1);
    assert.match(text, /^packed +1 +\d+ .* recovered$/m);
    assert.match(complaint, /nothing: .* has no segments of it\./);
    assert.match(complaint, /packed: its settings are not in remote storage/);
    assert.match(complaint, /offsets of consumer groups are not in remote storage/);
    assert.match(complaint, /Schemas are not in remote storage.*ACLs, users/s);
    const all = await recover("--all", "--json");
    assert.equal(all.code, 0);
    const states = JSON.parse(all.text).map(({ topic, state }: Record<string, string>) => `${topic} ${state}`);
    assert.deepEqual(states, ["orders recovered", "packed present", "sealed recovered"]);
  } finally {
    await node.stop();
    rmSync(folder, { recursive: true });
  }
});

test("a cluster without remote storage says that it cannot recover topics", async () => {
  await using node = await startNode();
  const { code, complaint } = await callCommand({ brokers: node.bootstrapServers }, ["remote-storage", "recover"]);
  assert.equal(code, 1);
  assert.match(complaint, /No broker of this cluster can recover topics/);
});
