/** What earlier releases have stored opens whole. testdata/record.sh writes the files of a release. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { after, test } from "node:test";
import { promisify } from "node:util";
import { gunzipSync } from "node:zlib";
import { Kafka } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { FileMetadataStore, jsonOnlyValueReader, TableService, Warehouse } from "@samsa/lake";
import { readTableRows } from "@samsa/lake/testing";
import { FolderStore } from "@samsa/stores";
import { startNode } from "samsa";

const program = join(import.meta.dirname, "../../../samsa/src/main.ts");
const samsa = (...args: string[]) => promisify(execFile)(process.execPath, [program, ...args]);
const world = createRealWorld({ logger: silentLogger });
const properties = { "offsets.topic.num.partitions": "1", "offsets.retention.minutes": "50000000" };

function unpack(archive: string): string {
  const folder = mkdtempSync(join(tmpdir(), "samsa-stored-"));
  after(() => rmSync(folder, { recursive: true, force: true }));
  for (const [path, bytes] of Object.entries<string>(JSON.parse(gunzipSync(readFileSync(archive)).toString()))) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), bytes, "base64");
  }
  return folder;
}

async function assertRecordsAndOffsets(kafka: Kafka): Promise<void> {
  const [committed] = await kafka.admin().groups.offsets("billing");
  assert.deepEqual([committed?.offset, committed?.lag], [2, 1]);
  const records: string[] = [];
  for await (const { key, value } of kafka.consumer({ topics: "orders", from: "earliest" }))
    if (records.push(`${key} ${JSON.parse(`${value}`).price}`) === 3) break;
  assert.deepEqual(records, ["a 1.5", "b 20", "a 2.25"]);
}

/** Writes a further record to the table, and returns all rows. */
async function continueTable(kafka: Kafka, folder: string, topic: string): Promise<string[]> {
  const store = new FolderStore(world.files, join(folder, "store/tables"));
  const warehouse = new Warehouse({ store, url: "file:///tmp/samsa-release/store/tables", prefix: "" });
  assert.notEqual((await readTableRows(warehouse, topic)).length, 0);
  await kafka
    .producer()
    .send(topic, { key: "b", value: '{"price":3,"placed":"2024-03-04T00:30:00Z","tags":["late"]}' });
  const versionsOf = () => new FileMetadataStore(warehouse, topic);
  const tables = new TableService({
    world,
    kafka,
    values: jsonOnlyValueReader,
    commitIntervalMs: 1_000_000,
    versionsOf,
    committed() {},
  });
  const [found] = await kafka.admin().topics.describe([topic]);
  const listedColumns = "price decimal(9,2), placed timestamptz, tags list<string>";
  tables.setTopics([
    { topic, topicId: found?.id ?? "", name: topic, isLed: false, isLatest: topic === "newest", listedColumns },
  ]);
  try {
    await tables.loadForReader(topic);
    assert.partialDeepStrictEqual(await tables.state(topic), { problem: null, hasOutdatedColumns: false });
    assert.deepEqual((await tables.state(topic))?.warnings, []);
  } finally {
    await tables.close();
  }
  return (await readTableRows(warehouse, topic))
    .map(({ price, placed, tags }) => `${(placed as Date).toISOString()} ${price} ${tags}`)
    .sort();
}

const rows = [
  "2024-03-01T00:30:00.000Z 1.5 new",
  "2024-03-02T00:30:00.000Z 20 ",
  "2024-03-03T00:30:00.000Z 2.25 paid,sent",
  "2024-03-04T00:30:00.000Z 3 late",
];

for (const archive of globSync("testdata/*.json.gz", { cwd: import.meta.dirname })) {
  const [release, folder] = [basename(archive, ".json.gz"), unpack(join(import.meta.dirname, archive))];

  test(`a backup of ${release} restores its records and offsets`, async () => {
    await using node = await startNode({ logger: silentLogger, properties });
    await samsa("restore", join(folder, "backup"), "--bootstrap-server", node.bootstrapServers);
    await using kafka = new Kafka(node.clientOptions);
    await assertRecordsAndOffsets(kafka);
  });

  test(`a diskless store of ${release} has its records and offsets, and its typed tables continue without a warning`, async () => {
    const directory = join(folder, "data");
    await samsa("remote-storage", "restore", join(folder, "store"), directory);
    const remoteStorage = {
      "remote.log.storage.system.enable": "true",
      "remote.log.storage.manager.class.name": "io.aiven.kafka.tieredstorage.RemoteStorageManager",
      "rsm.config.storage.backend.class": "io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage",
      "rsm.config.storage.root": join(folder, "store"),
    };
    await using node = await startNode({
      logger: silentLogger,
      directory,
      properties: { ...properties, ...remoteStorage },
    });
    await using kafka = new Kafka(node.clientOptions);
    await assertRecordsAndOffsets(kafka);
    assert.deepEqual(await continueTable(kafka, folder, "orders"), rows);
    assert.deepEqual(await continueTable(kafka, folder, "newest"), rows.slice(2));
  });
}
