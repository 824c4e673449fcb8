/**
 * Records that were damaged on a broker's disk: the records before them are read, then the loop ends with a KafkaError,
 * and the application can continue after them with `seek`.
 */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { buildRecordBatch, recordBatch } from "@samsa/protocol/records";
import { startNode } from "samsa";
import { Kafka } from "../../kafka.ts";
import { KafkaError } from "../../kafka-error.ts";
import { text } from "../../values/value-type.ts";
import { FetchedRecords } from "../fetched-records.ts";
import { nextFetchOffset } from "./batches/batch-bounds.ts";

const values = ["whole", "damaged", "behind"];
const partition = { topic: "orders", partition: 0 };

/** Starts a node after one byte of the second record on its disk was changed. */
async function startDamaged(directory: string) {
  {
    await using node = await startNode({ directory, topics: { orders: 1 } });
    await using kafka = new Kafka({ brokers: node.bootstrapServers });
    const producer = kafka.producer();
    for (const value of values) await producer.send("orders", { value });
  }
  const file = join(directory, "orders-0", "00000000000000000000.log");
  const bytes = readFileSync(file);
  bytes.write("D", bytes.indexOf("damaged"));
  writeFileSync(file, bytes);
  return startNode({ directory, logger: silentLogger });
}

function isDamage(error: unknown): boolean {
  assert(KafkaError.is(error), String(error));
  assert.equal(error.code, "CORRUPT_MESSAGE");
  assert.match(error.message, /orders-0 .*offset 1\b/);
  assert(error.cause instanceof Error);
  return true;
}

test("corrupt records end the consumer's loop with a KafkaError, and `seek` can skip them", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-damaged-"));
  context.after(() => rmSync(directory, { recursive: true }));
  await using node = await startDamaged(directory);
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  const options = { topics: "orders", from: "earliest", value: text } as const;
  const read: string[] = [];

  const consumer = kafka.consumer(options);
  const readOn = async () => {
    for await (const { value } of consumer) {
      read.push(value);
      if (value === "behind") return;
    }
  };
  await assert.rejects(readOn(), isDamage);
  await assert.rejects(readOn(), isDamage, "they do not go away by themselves");
  await consumer.seek({ ...partition, offset: 2 });
  await readOn();
  assert.deepEqual(read, ["whole", "behind"]);

  const inBatches = kafka.consumer(options);
  const batches: string[][] = [];
  await assert.rejects(async () => {
    for await (const records of inBatches.batches()) batches.push(records.map(({ value }) => value));
  }, isDamage);
  assert.deepEqual(batches, [["whole"]], "what lies before them is given first");

  const handled: string[] = [];
  await assert.rejects(
    kafka.consumer(options).run(({ value }) => handled.push(value)),
    isDamage,
  );
  assert.deepEqual(handled, ["whole"]);
});

test("the consumer reports a batch with a wrong length or offset as corrupt", () => {
  const whole = buildRecordBatch({ records: [{ timestamp: 0, key: null, value: Buffer.from("v") }] });
  const changes: readonly ((batch: Buffer) => void)[] = [
    (batch) => recordBatch.setSizeInBytes(batch, 0, 0),
    (batch) => recordBatch.setSizeInBytes(batch, 0, -1000),
    (batch) => recordBatch.setSizeInBytes(batch, 0, 1000),
    (batch) => batch.writeInt8(127, 0),
  ];
  assert.deepEqual(new FetchedRecords("orders-0", Buffer.alloc(0), 0).take(), [], "nothing is no damage");
  for (const change of changes) {
    const damaged = Buffer.from(whole);
    change(damaged);
    assert.equal(nextFetchOffset(damaged, 0), 0);
    assert.throws(() => new FetchedRecords("orders-0", damaged, 0).take(), { code: "CORRUPT_MESSAGE" });
    const behind = new FetchedRecords("orders-0", Buffer.concat([whole, damaged]), 0);
    assert.equal(behind.take().length, 1);
  }
});
