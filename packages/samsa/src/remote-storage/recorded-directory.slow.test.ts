/**
 * A directory and an object store of Apache Kafka with Aiven's plug-in, opened with the plug-in's own settings: plain,
 * compressed and encrypted segments.
 */
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { readTieredFixtureFiles, writeTieredFixtureFiles } from "@samsa/tiered/testing";
import { startNode } from "../start/start-node.ts";

test("Samsa reads all committed records of tiered topics from Apache Kafka's log directory and remote storage", async () => {
  const folder = await mkdtemp(join(tmpdir(), "samsa-recorded-"));
  const { files } = createRealWorld({ logger: silentLogger });
  await writeTieredFixtureFiles(files, "data/", join(folder, "data"));
  await writeTieredFixtureFiles(files, "bucket/", join(folder, "bucket"));
  const keyFile = join(folder, "key.pem");
  writeFileSync(keyFile, readTieredFixtureFiles().get("test-key.pem") ?? "");
  const node = await startNode({
    directory: join(folder, "data"),
    logger: silentLogger,
    properties: {
      "remote.log.storage.system.enable": "true",
      "remote.log.storage.manager.class.name": "io.aiven.kafka.tieredstorage.RemoteStorageManager",
      "rsm.config.storage.backend.class": "io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage",
      "rsm.config.storage.root": join(folder, "bucket"),
      "rsm.config.encryption.key.pairs": "key1",
      "rsm.config.encryption.key.pairs.key1.private.key.file": keyFile,
    },
  });
  const kafka = new Kafka(node.clientOptions);
  try {
    for (const [topic, count, end] of [
      ["orders", 790, 600 + 604],
      ["packed", 1200, 1200],
      ["sealed", 450, 450],
    ] as const) {
      const ends = [0, 0];
      let read = 0;
      for await (const { partition, offset } of kafka.consumer({ topics: topic, from: "earliest" })) {
        ends[partition] = offset + 1;
        if (++read === count) break;
      }
      assert.equal(
        ends.reduce((sum, each) => sum + each),
        end,
        topic,
      );
    }
  } finally {
    await kafka.close();
    await node.stop();
    rmSync(folder, { recursive: true });
  }
});
