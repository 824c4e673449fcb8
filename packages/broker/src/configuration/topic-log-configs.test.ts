/** The cleaner's settings of a node with a memory limit. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { emptyMetadataImage } from "@samsa/metadata/image";
import { testNodeConfig } from "../node/test-node.ts";
import { EffectiveConfiguration } from "./effective-configuration.ts";
import { TopicLogConfigs } from "./topic-log-configs.ts";

function cleanerBytes(memoryScale: number | undefined, ...settings: [string, string][]): number {
  const properties = new Map([...testNodeConfig.properties, ...settings]);
  const configuration = new EffectiveConfiguration({ config: { ...testNodeConfig, properties }, logger: silentLogger });
  return new TopicLogConfigs(configuration, { memoryScale }).cleaner(emptyMetadataImage).dedupeBufferBytes;
}

test("the cleaner's map follows the memory limit, unless log.cleaner.dedupe.buffer.size is set", () => {
  assert.equal(cleanerBytes(undefined), 2 ** 27);
  assert.equal(cleanerBytes(1 / 8), 2 ** 24);
  assert.equal(cleanerBytes(1 / 8, ["log.cleaner.dedupe.buffer.size", String(2 ** 27)]), 2 ** 27);
});
