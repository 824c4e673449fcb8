/** Problems that a worker raises from their real causes, and what ends them. */
import assert from "node:assert/strict";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { defaultUnavailablePlaceholder } from "@samsa/values";
import { startNode } from "samsa";
import { sink, source } from "../connector/index.ts";
import { rowSinkSettings } from "../connectors/row-changes/row-settings.ts";
import { rowSink } from "../rows/row-sink.ts";
import { openTestWorker, raisesAndEnds, waitUntil } from "../testing/open-worker.ts";

const folder = fs.mkdtempSync(join(tmpdir(), "samsa-causes-"));
const node = await startNode();
const opened = await openTestWorker(node.bootstrapServers, {
  connectors: {
    discard: sink({ config: {}, write() {} }),
    reporting: sink({ config: {}, open: (context) => ({ write: () => context.reportProblem("A row is lost.") }) }),
    rows: rowSink({ formatSetting: "topics" }, { config: rowSinkSettings, open: () => ({ write() {} }) }),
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

async function createTopic(name: string, ...values: readonly string[]): Promise<void> {
  await kafka.admin().topics.create([{ name, partitions: 1 }]);
  await using producer = kafka.producer();
  for (const value of values) await producer.send(name, { value });
}

test("a missing file is source-waiting until it exists", async () => {
  const file = join(folder, "late.log");
  await worker.configure("late", { "connector.class": "file-source", file, topic: "late" });
  await raisesAndEnds(opened, "late", "source-waiting", () => fs.writeFileSync(file, "line\n"));
});

test("a sink's topic is topic-missing until it exists", async () => {
  await worker.configure("early", { "connector.class": "discard", topics: "Later" });
  const subjects = async () =>
    (await worker.completeness.problems("early")).map(({ code, subject }) => [code, subject]);
  assert.deepEqual(await subjects(), [["topic-missing", "Later"]]);
  await createTopic("Later");
  assert.deepEqual(await subjects(), []);
});

test("an unreadable record is connector-failed until the sink tolerates it", async () => {
  await createTopic("broken", "{");
  const config = { "connector.class": "discard", topics: "broken", "value.converter": "json" };
  await worker.configure("broken", config);
  await raisesAndEnds(opened, "broken", "connector-failed", () =>
    worker.configure("broken", { ...config, "errors.tolerance": "all" }),
  );
});

test("records that are deleted before a sink reads them are records-missed until acknowledged", async () => {
  await createTopic("short", "1", "2", "3");
  await kafka.admin().groups.alterOffsets("connect-short", [{ topic: "short", partition: 0, offset: 1 }]);
  await kafka.admin().records.delete([{ topic: "short", partition: 0, offset: 2 }]);
  await worker.configure("short", { "connector.class": "discard", topics: "short" });
  await raisesAndEnds(opened, "short", "records-missed");
});

test("a CSV column without a name is file-malformed until acknowledged", async () => {
  await createTopic("unnamed", '{"":1}');
  await worker.configure("csv", { "connector.class": "file-sink", file: join(folder, "out.csv"), topics: "unnamed" });
  await raisesAndEnds(opened, "csv", "file-malformed");
});

test("a MaskField that misses the row in an envelope is transform-mismatch until acknowledged", async () => {
  await worker.configure("mask", {
    "connector.class": "changes",
    transforms: "mask",
    "transforms.mask.type": "org.apache.kafka.connect.transforms.MaskField$Value",
    "transforms.mask.fields": "pin",
  });
  await raisesAndEnds(opened, "mask", "transform-mismatch");
});

test("a custom sink's report is other until acknowledged", async () => {
  await createTopic("custom", "1");
  await worker.configure("custom", { "connector.class": "reporting", topics: "custom" });
  await raisesAndEnds(opened, "custom", "other");
});

test("a file that is replaced by a half written copy is records-repeated until acknowledged", async () => {
  const file = join(folder, "export.txt");
  fs.writeFileSync(file, "one\ntwo\n");
  await worker.configure("export", { "connector.class": "file-source", file, topic: "export" });
  await waitUntil(kafka, () => worker.counts("export")[0]?.records === 2);
  fs.writeFileSync(`${file}.new`, "one\n");
  fs.renameSync(`${file}.new`, file);
  await opened.read("export", 3);
  fs.appendFileSync(file, "two\n");
  await raisesAndEnds(opened, "export", "records-repeated");
});

test("a placeholder that passes a transform is risky-setting until the transform is removed", async () => {
  await createTopic("large", JSON.stringify({ text: defaultUnavailablePlaceholder }));
  const config = {
    "connector.class": "rows",
    topics: "large",
    "value.converter": "json",
    "value.converter.schemas.enable": "false",
  };
  const transform = { "transforms.wrap.type": "HoistField$Value", "transforms.wrap.field": "row" };
  await worker.configure("large", { ...config, transforms: "wrap", ...transform });
  await raisesAndEnds(opened, "large", "risky-setting", () => worker.configure("large", config));
});

test("a source's placeholder that a sink does not know is values-missing until acknowledged", async () => {
  await createTopic("toast");
  await using producer = kafka.producer();
  await producer.send("toast", {
    value: "{}",
    headers: { "samsa.types": '{"topic":"toast","placeholder":"unchanged"}' },
  });
  await worker.configure("toast", { "connector.class": "rows", topics: "toast" });
  await raisesAndEnds(opened, "toast", "values-missing");
});
