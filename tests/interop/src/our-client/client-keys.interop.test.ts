/**
 * Samsa's client chooses the same partitions for keys as Apache Kafka's producer, whose own classes hash 100,000 random
 * ones, and optionally as other clients. With SAMSA_RECORD=1 some of them are recorded for the client's own tests.
 */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { defaultPartitioner } from "@platformatic/kafka";
import kafkajs from "kafkajs";
import { startNode } from "samsa";
import {
  type PartitionerName,
  partitionerNames,
  resolvePartitioner,
} from "../../../../packages/client/src/producer/partitioners/partitioner.ts";
import { murmur2, murmur2PartitionForKey } from "../../../../packages/protocol/src/murmur2.ts";
import { paths } from "../install.ts";
import { run } from "../processes.ts";
import { javaClient } from "../targets.ts";

const count = 100_000;
const recorded = 1000;
const keyBytesMax = 40;
const partitions = 97;
const vectors = join(import.meta.dirname, "../../../../packages/protocol/src/testdata/murmur2.txt");

test("100,000 random keys have the hash and the partition that Java gives them", async () => {
  const keys = Array.from({ length: count }, (_, index) =>
    Buffer.from(crypto.getRandomValues(new Uint8Array(index % (keyBytesMax + 1)))),
  );
  const [command, args] = javaClient("KeyPlaces", [String(partitions)]);
  const input = keys.map((key) => `${key.toString("hex")}\n`).join("");
  const outputs = (await run(command, args, { input })).stdout.toString().trimEnd().split("\n");
  assert.equal(outputs.length, count);
  for (const [index, key] of keys.entries())
    assert.equal(`${murmur2(key)} ${murmur2PartitionForKey(key, partitions)}`, outputs[index], key.toString("hex"));
  if (process.env.SAMSA_RECORD === "1") {
    const lines = keys
      .slice(0, recorded)
      .map((key, index) => `${outputs[index]?.split(" ")[0]} ${key.toString("hex")}\n`);
    writeFileSync(vectors, lines.join(""));
  }
});

const partitionsFile = join(vectors, "..", "places.txt");
const script = join(import.meta.dirname, "..", "..", "clients", "key_places.py");

async function partitionsOf(name: PartitionerName, keys: readonly Buffer[], bootstrap: string): Promise<number[]> {
  // The partitioner returns a hash, and the producer computes the remainder.
  if (name === "platformatic") return keys.map((key) => defaultPartitioner({ topic: "keys" }, key) % partitions);
  const { DefaultPartitioner, LegacyPartitioner } = kafkajs.Partitioners;
  if (name === "kafkajs" || name === "kafkajs-legacy") {
    const partitionOf = name === "kafkajs" ? DefaultPartitioner() : LegacyPartitioner();
    const partitionMetadata = Array.from({ length: partitions }, (_, partitionId) => ({
      partitionId,
      leader: 0,
      isr: [0],
      replicas: [0],
      partitionErrorCode: 0,
    }));
    return keys.map((key) => partitionOf({ topic: "keys", partitionMetadata, message: { key, value: null } }));
  }
  const input = keys.map((key) => `${key.toString("hex")}\n`).join("");
  const { stdout } = await run(paths.python, [script, bootstrap, "keys", name], { input });
  return stdout.toString().trimEnd().split("\n").map(Number);
}

test("Samsa's client assigns keys to the same partitions as other clients", async () => {
  await using node = await startNode({ topics: { keys: partitions } });
  const keys = Array.from({ length: 300 }, (_, index) =>
    Buffer.from(crypto.getRandomValues(new Uint8Array(1 + (index % keyBytesMax)))),
  );
  const lines = keys.map((key) => key.toString("hex"));
  for (const name of partitionerNames) {
    const partitionOf = resolvePartitioner(name);
    const chosen = await partitionsOf(name, keys, node.bootstrapServers);
    for (const [index, key] of keys.entries()) {
      const ours = partitionOf?.({ topic: "keys", key, value: null, partitionCount: partitions });
      assert.equal(ours, chosen[index], `${name}: ${key.toString("hex")}`);
      lines[index] += ` ${chosen[index]}`;
    }
  }
  if (process.env.SAMSA_RECORD === "1")
    writeFileSync(partitionsFile, `key ${partitionerNames.join(" ")}\n${lines.join("\n")}\n`);
});
