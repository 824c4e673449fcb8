/**
 * Tiered topics with one directory and one bucket for two brokers: Samsa, and Apache Kafka with Aiven's plug-in, which
 * writes to the folder behind the S3 server. Each reads everything that the other has copied, without the records of
 * aborted transactions, and copies more.
 *
 * Then a topic under load survives 50 kills of node, store and network; `SAMSA_STORE_KILLS` for another number.
 */
import assert from "node:assert/strict";
import { globSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { run } from "../processes.ts";
import {
  type BrokerKind,
  kafkaTool,
  type NodeSetup,
  removeSetup,
  samsaCommand,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { S3Fixture } from "./s3-fixture.ts";
import { runTieredKillTest } from "./tiered-kills.ts";
import { tieredProperties } from "./tiered-properties.ts";

const batchesPerTurn = 60;
const recordsPerBatch = 100;
const value = "v".repeat(500);
const turns: readonly [BrokerKind, "stop" | "kill"][] = [
  ["samsa", "stop"],
  ["apache-kafka", "stop"],
  ["samsa", "kill"],
  ["apache-kafka", "kill"],
  ["samsa", "stop"],
];
const configs = {
  "remote.storage.enable": "true",
  "segment.bytes": "1048576",
  "retention.ms": "-1",
  "local.retention.bytes": "1048576",
};

/** Two of three transactions are committed. */
async function write(kafka: Kafka, turn: number, expected: string[]): Promise<void> {
  const producer = kafka.producer({ transactionalId: "writer" });
  for (let batch = 0; batch < batchesPerTurn; batch++) {
    const values = Array.from({ length: recordsPerBatch }, (_, index) => `${turn} ${batch} ${index} ${value}`);
    const isAborted = batch % 3 === 2;
    const work = producer.transaction(async (transaction) => {
      await Promise.all(values.map((each) => transaction.send("orders", { value: each })));
      if (isAborted) throw new Error("aborted on purpose");
    });
    if (isAborted) await assert.rejects(work, /aborted on purpose/);
    else {
      await work;
      expected.push(...values);
    }
  }
  await producer.close();
}

async function read(kafka: Kafka, count: number): Promise<string[]> {
  const seen: string[] = [];
  for await (const record of kafka.consumer({ topics: "orders", from: "earliest", value: text })) {
    seen.push(record.value ?? "");
    if (seen.length === count) break;
  }
  return seen;
}

async function offset(kafka: Kafka, at: "earliest-local" | "latest-tiered"): Promise<number> {
  const [found] = await kafka.admin().records.offsets([{ topic: "orders", partition: 0 }], at);
  return found?.offset ?? -1;
}

/** Both tools print the same of what both brokers have written to `__remote_log_metadata`. */
async function compareDumps({ logDirectory }: NodeSetup): Promise<void> {
  const logs = globSync("__remote_log_metadata-*/*.log", { cwd: logDirectory }).map((name) => join(logDirectory, name));
  const args = ["--remote-log-metadata-decoder", "--files", logs.sort().join(",")];
  const ours = await run(...samsaCommand(["dump-log", ...args]));
  const theirs = await kafkaTool("org.apache.kafka.tools.DumpLogSegments", args);
  assert.match(ours.stdout.toString(), /payload: RemoteLogSegmentMetadata\{/);
  assert.equal(ours.stdout.toString(), theirs.stdout.toString());
}

test("Samsa and Apache Kafka both read and extend a tiered topic that is mostly in the object store", async () => {
  const fixture = await S3Fixture.start();
  const setup = await setUpNode({
    quorum: "standalone",
    formatBy: "samsa",
    properties: tieredProperties(fixture.folder),
  });
  const expected: string[] = [];
  try {
    for (const [turn, [kind, how]] of turns.entries()) {
      const broker = await startBroker(kind, setup, kind === "samsa" ? fixture.properties : {});
      const kafka = new Kafka({ brokers: setup.bootstrap, timeoutMs: 60_000 });
      try {
        if (turn === 0) await kafka.admin().topics.create([{ name: "orders", partitions: 1, configs }]);
        else assert.deepEqual(await read(kafka, expected.length), expected, `turn ${turn + 1}: ${kind}`);
        const before = await offset(kafka, "latest-tiered");
        await write(kafka, turn, expected);
        while ((await offset(kafka, "latest-tiered")) < before + 2000) await kafka.admin().topics.list();
        assert.deepEqual(await read(kafka, expected.length), expected);
      } finally {
        await kafka.close();
        await (how === "stop" ? broker.stop() : broker.kill());
      }
    }
    await compareDumps(setup);
  } finally {
    removeSetup(setup);
    await fixture.close();
  }
});

const kills = Number(process.env.SAMSA_STORE_KILLS ?? 50);

test(
  `every record of a tiered topic is read once and in order after ${kills} kills`,
  { timeout: 1_200_000 },
  (context) => runTieredKillTest({ kills, store: "s3", log: (line) => context.diagnostic(line) }),
);
