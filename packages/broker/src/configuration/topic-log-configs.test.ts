/** The cleaner's map and the worker threads of a node with a memory limit. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { emptyMetadataImage } from "@samsa/metadata/image";
import { testNodeConfig } from "../node/test-node.ts";
import { EffectiveConfiguration } from "./effective-configuration.ts";
import { TopicLogConfigs } from "./topic-log-configs.ts";

function configsWith(memoryScale: number | undefined, ...settings: [string, string][]): TopicLogConfigs {
  const properties = new Map([...testNodeConfig.properties, ...settings]);
  const configuration = new EffectiveConfiguration({ config: { ...testNodeConfig, properties }, logger: silentLogger });
  return new TopicLogConfigs(configuration, { memoryScale });
}

const cleanerBytes = (...args: Parameters<typeof configsWith>): number =>
  configsWith(...args).cleaner(emptyMetadataImage).dedupeBufferBytes;

test("the worker threads follow the memory limit down to one, also if num.io.threads is set", () => {
  assert.equal(configsWith(undefined).ioThreads(emptyMetadataImage), 8);
  assert.equal(configsWith(1 / 2).ioThreads(emptyMetadataImage), 4);
  assert.equal(configsWith(1 / 16, ["num.io.threads", "8"]).ioThreads(emptyMetadataImage), 1);
});

test("the cleaner's map follows the memory limit, unless log.cleaner.dedupe.buffer.size is set", () => {
  assert.equal(cleanerBytes(undefined), 2 ** 27);
  assert.equal(cleanerBytes(1 / 8), 2 ** 24);
  assert.equal(cleanerBytes(1 / 8, ["log.cleaner.dedupe.buffer.size", String(2 ** 27)]), 2 ** 27);
});
