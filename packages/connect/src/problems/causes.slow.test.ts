/** Problems that a worker raises from their real causes, and what ends them. */
import assert from "node:assert/strict";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import type { ProblemCode } from "@samsa/health/problems";
import { startNode } from "samsa";
import { sink, source } from "../connector/index.ts";
import { openTestWorker, waitUntil } from "../testing/open-worker.ts";

const folder = fs.mkdtempSync(join(tmpdir(), "samsa-causes-"));
const node = await startNode();
const opened = await openTestWorker(node.bootstrapServers, {
  connectors: {
    discard: sink({ config: {}, write() {} }),
    reporting: sink({ config: {}, open: (context) => ({ write: () => context.reportProblem("A row is lost.") }) }),
    changes: source({
      config: {},
      async *read() {
        const value = { op: "c", source: {}, after: { card: "4111" } };
        yield { records: [{ topic: "cards", value: { value } }], offset: {} };
      },
    }),
  },
});
const { worker, kafka } = opened;
after(async () => {
  await opened[Symbol.asyncDispose]();
  await node.stop();
  fs.rmSync(folder, { recursive: true });
});

const has = (name: string, code: ProblemCode): boolean =>
  worker.problems.some((each) => each.owner.name === name && each.code === code);

async function raisesAndEnds(name: string, code: ProblemCode, remedy?: () => unknown): Promise<void> {
  await waitUntil(kafka, () => has(name, code));
  if (remedy) await remedy();
  else assert.equal((await worker.acknowledge(name, { code })).length, 1);
  await waitUntil(kafka, () => !has(name, code));
}

async function createTopic(name: string, ...values: readonly string[]): Promise<void> {
  await kafka.admin().topics.create([{ name, partitions: 1 }]);
  await using producer = kafka.producer();
  for (const value of values) await producer.send(name, { value });
}

test("a missing file is source-waiting until it exists", async () => {
  const file = join(folder, "late.log");
  await worker.configure("late", { "connector.class": "file-source", file, topic: "late" });
  await raisesAndEnds("late", "source-waiting", () => fs.writeFileSync(file, "line\n"));
});

test("an unreadable record is connector-failed until the sink tolerates it", async () => {
  await createTopic("broken", "{");
  const config = { "connector.class": "discard", topics: "broken", "value.converter": "json" };
  await worker.configure("broken", config);
  await raisesAndEnds("broken", "connector-failed", () =>
    worker.configure("broken", { ...config, "errors.tolerance": "all" }),
  );
});

test("records that are deleted before a sink reads them are records-missed until acknowledged", async () => {
  await createTopic("short", "1", "2", "3");
  await kafka.admin().groups.alterOffsets("connect-short", [{ topic: "short", partition: 0, offset: 1 }]);
  await kafka.admin().records.delete([{ topic: "short", partition: 0, offset: 2 }]);
  await worker.configure("short", { "connector.class": "discard", topics: "short" });
  await raisesAndEnds("short", "records-missed");
});

test("a CSV column without a name is file-malformed until acknowledged", async () => {
  await createTopic("unnamed", '{"":1}');
  await worker.configure("csv", { "connector.class": "file-sink", file: join(folder, "out.csv"), topics: "unnamed" });
  await raisesAndEnds("csv", "file-malformed");
});

test("a MaskField that misses the row in an envelope is transform-mismatch until acknowledged", async () => {
  await worker.configure("mask", {
    "connector.class": "changes",
    transforms: "mask",
    "transforms.mask.type": "org.apache.kafka.connect.transforms.MaskField$Value",
    "transforms.mask.fields": "card",
  });
  await raisesAndEnds("mask", "transform-mismatch");
});

test("a custom sink's report is other until acknowledged", async () => {
  await createTopic("custom", "1");
  await worker.configure("custom", { "connector.class": "reporting", topics: "custom" });
  await raisesAndEnds("custom", "other");
});
