/**
 * Moves replicas between the log directories of a broker (KIP-113, KIP-858); the same expectations hold for Samsa and
 * Apache Kafka. Every version of AlterReplicaLogDirs and AssignReplicasToDirs by raw frames; a partition that moves
 * back and forth under load from kcat, compared byte for byte; Apache Kafka's tools on the result, and the other broker
 * on the directories.
 */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readdirSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { decodeMessage, errorCode } from "@samsa/protocol";
import { assignReplicasToDirsRequest } from "@samsa/protocol/messages/assign-replicas-to-dirs-request";
import { assignReplicasToDirsResponse } from "@samsa/protocol/messages/assign-replicas-to-dirs-response";
import { incrementalAlterConfigsRequest } from "@samsa/protocol/messages/incremental-alter-configs-request";
import { incrementalAlterConfigsResponse } from "@samsa/protocol/messages/incremental-alter-configs-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { buildRecordBatch } from "@samsa/protocol/records";
import { createTopics } from "../requests/admin.ts";
import { openRawConnection, type RawConnection } from "../requests/raw-connection.ts";
import { produce } from "../requests/raw-log-requests.ts";
import {
  type BrokerKind,
  brokerUnderTest,
  kafkaTool,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { dumpLogDirectory } from "../tools/dump-log.ts";
import { Replicas } from "./replicas.ts";

const versions = [1, 2];
/** The size of kcat's input and its rate. It must take a while, so that some replicas move during it. */
const loadBytes = 60_000_000;
const loadBytesPerSecond = 8_000_000;
const linesPerChunk = 100;
const rateKey = "replica.alter.log.dirs.io.max.bytes.per.second";

let setup: NodeSetup;
let broker: RunningBroker;
let connection: RawConnection;
let replicas: Replicas;
const root = mkdtempSync(join(tmpdir(), "samsa-interop-"));
const first = join(root, "first");
const second = join(root, "second");
const other = (directory: string): string => (directory === first ? second : first);

async function start(kind: BrokerKind): Promise<void> {
  broker = await startBroker(kind, setup);
  connection = await openRawConnection(setup.bootstrap);
  replicas = new Replicas(broker, connection);
}

async function stop(): Promise<void> {
  connection?.close();
  await broker?.stop();
}

before(async () => {
  // After a move, the old files are deleted after this delay.
  const properties = { "log.dirs": `${first},${second}`, "log.segment.delete.delay.ms": "500" };
  setup = await setUpNode({ quorum: "standalone", properties });
  await start(brokerUnderTest);
});

after(async () => {
  await stop();
  if (setup !== undefined) removeSetup(setup);
  rmSync(root, { recursive: true, force: true });
});

async function setBrokerConfig(name: string, value: string | null): Promise<void> {
  const configs = [{ name, configOperation: value === null ? 1 : 0, value }];
  const resources = [{ resourceType: 4, resourceName: "1", configs }];
  const body = await connection.request(incrementalAlterConfigsRequest, 1, { resources });
  const [response] = decodeMessage(incrementalAlterConfigsResponse, 1, body).responses;
  assert.equal(response?.errorCode, 0, response?.errorMessage ?? "");
}

test("AlterReplicaLogDirs rejects invalid moves like Apache Kafka", async () => {
  await createTopics(setup.bootstrap, [{ name: "refused", partitions: 2 }]);
  const here = await replicas.home("refused");
  const long = "x".repeat(220);
  for (const version of versions) {
    assert.deepEqual(await replicas.alter(version), []);
    assert.deepEqual(await replicas.alter(version, { path: here, topic: "refused" }), ["refused-0 0"]);
    const unknown = errorCode.LOG_DIR_NOT_FOUND;
    assert.deepEqual(await replicas.alter(version, { path: "/nowhere", topic: "refused" }), [`refused-0 ${unknown}`]);
    assert.deepEqual(await replicas.alter(version, { path: "/nowhere", topic: "missing" }), [`missing-0 ${unknown}`]);
    assert.deepEqual(await replicas.alter(version, { path: here, topic: "refused", partitions: [0, 7] }), [
      "refused-0 0",
      `refused-7 ${errorCode.UNKNOWN_TOPIC_OR_PARTITION}`,
    ]);
    assert.deepEqual(await replicas.alter(version, { path: "/nowhere", topic: long }), [
      `${long}-0 ${errorCode.INVALID_TOPIC_EXCEPTION}`,
    ]);
    // If a partition is listed twice, the last entry counts.
    const twice = [
      { path: "/nowhere", topic: "refused" },
      { path: here, topic: "refused" },
    ];
    assert.deepEqual(await replicas.alter(version, ...twice), ["refused-0 0"]);
    assert.deepEqual(await replicas.alter(version, ...twice.toReversed()), [`refused-0 ${unknown}`]);
  }
  await setBrokerConfig("cordoned.log.dirs", other(here));
  await replicas.until("the other directory is cordoned", async () => {
    const [response] = await replicas.alter(2, { path: other(here), topic: "refused" });
    return response === `refused-0 ${errorCode.INVALID_REPLICA_ASSIGNMENT}`;
  });
  await setBrokerConfig("cordoned.log.dirs", null);
  await replicas.until(
    "it is opened again",
    async () => (await replicas.alter(2, { path: other(here), topic: "refused" }))[0] === "refused-0 0",
  );
  await replicas.arrived("refused", other(here));
});

test("a partition that does not exist yet is later created in the log directory that was requested for it", async () => {
  const topics = ["to-come-a", "to-come-b", "to-come-c", "to-come-d"];
  for (const [index, topic] of topics.entries()) {
    const path = index % 2 === 0 ? second : first;
    const unknown = errorCode.UNKNOWN_TOPIC_OR_PARTITION;
    assert.deepEqual(await replicas.alter((index % 2) + 1, { path, topic }), [`${topic}-0 ${unknown}`]);
    await createTopics(setup.bootstrap, [{ name: topic }]);
    assert.equal(await replicas.home(topic), path);
  }
});

const value = Buffer.alloc(60_000, "v");
const batch = (): Buffer => buildRecordBatch({ records: [{ timestamp: 1_700_000_000_000, key: null, value }] });

test("a replica move reports its progress, is cancelled by naming the current directory, and completes", async () => {
  await createTopics(setup.bootstrap, [{ name: "moved" }]);
  const here = await replicas.home("moved");
  for (let index = 0; index < 100; index++) await produce(connection, "moved", batch());
  for (const version of versions) {
    const from = await replicas.home("moved");
    await setBrokerConfig(rateKey, "100000");
    assert.deepEqual(await replicas.alter(version, { path: other(from), topic: "moved" }), ["moved-0 0"]);
    const copy = async () => (await replicas.locations("moved")).find(({ isFutureKey }) => isFutureKey);
    await replicas.until("the copy has some", async () => Number((await copy())?.offsetLag) < 100);
    const seen = await copy();
    assert(seen !== undefined && Number(seen.offsetLag) > 0 && seen.path === other(from), JSON.stringify(seen));
    const [replica] = (await replicas.locations("moved")).filter(({ isFutureKey }) => !isFutureKey);
    assert.deepEqual(replica, { path: from, offsetLag: 0, isFutureKey: false });
    assert.deepEqual(
      await replicas.alter(version, { path: other(from), topic: "moved" }),
      ["moved-0 0"],
      "asked for again",
    );
    const names = readdirSync(other(from)).filter((name) => name.startsWith("moved-0"));
    assert.equal(names.filter((name) => /^moved-0\.[0-9a-f]{32}-future$/.test(name)).length, 1, String(names));
    assert.deepEqual(await replicas.alter(version, { path: from, topic: "moved" }), ["moved-0 0"]);
    await replicas.arrived("moved", from);
    await setBrokerConfig(rateKey, null);
    assert.deepEqual(await replicas.alter(version, { path: other(from), topic: "moved" }), ["moved-0 0"]);
    await replicas.arrived("moved", other(from));
    assert.equal(await produce(connection, "moved", batch()), 99 + version);
  }
  assert.equal(await replicas.home("moved"), here);
});

/** Only tested with Samsa: Apache Kafka behaves the same, but in rare runs it started with an empty log instead. */
const whereSteady = { skip: brokerUnderTest === "apache-kafka" };

test(
  "after a stop between the two directory renames of a replica move, the future replica becomes the partition's log",
  whereSteady,
  async () => {
    await createTopics(setup.bootstrap, [{ name: "alone" }]);
    const target = other(await replicas.home("alone"));
    for (let index = 0; index < 5; index++) await produce(connection, "alone", batch());
    await replicas.alter(2, { path: target, topic: "alone" });
    await replicas.arrived("alone", target);
    await stop();
    renameSync(join(target, "alone-0"), join(target, `alone-0.${"0123456789abcdef".repeat(2)}-future`));
    await start(brokerUnderTest);
    await replicas.arrived("alone", target);
    assert.equal(await produce(connection, "alone", batch()), 5);
    assert(readdirSync(target).includes("alone-0"));
  },
);

/** Kafka sometimes responds to CreateTopics before its broker knows the topic, so this retries. */
async function topicIdOf(name: string): Promise<string> {
  let topicId = "";
  await replicas.until(`the broker knows ${name}`, async () => {
    const body = await connection.request(metadataRequest, 12, { topics: [{ name }] });
    const [topic] = decodeMessage(metadataResponse, 12, body).topics;
    assert(topic !== undefined);
    topicId = topic.topicId;
    return topic.errorCode === errorCode.NONE;
  });
  return topicId;
}

test("AssignReplicasToDirs gets the same responses as on Apache Kafka", async () => {
  const controller = await openRawConnection(setup.controller);
  const assign = async (brokerId: number, brokerEpoch: number, id: string, topicId: string, ...indexes: number[]) => {
    const partitions = indexes.map((partitionIndex) => ({ partitionIndex }));
    const request = { brokerId, brokerEpoch, directories: [{ id, topics: [{ topicId, partitions }] }] };
    const body = await controller.request(assignReplicasToDirsRequest, 0, request);
    const response = decodeMessage(assignReplicasToDirsResponse, 0, body, { refuseTrailing: true });
    const codes = response.directories.flatMap(({ topics }) =>
      topics.flatMap((topic) => topic.partitions.map((each) => `${each.partitionIndex} ${each.errorCode}`)),
    );
    return [response.errorCode, ...codes];
  };
  await createTopics(setup.bootstrap, [{ name: "assigned", partitions: 2 }]);
  const topicId = await topicIdOf("assigned");
  const unknown = "QUFBQUFBQUFBQUFBQUFBQQ";
  // The broker's epoch is not visible to clients; it is an early offset of the metadata log, so this tries them.
  let epoch = 0;
  while ((await assign(1, epoch, unknown, unknown))[0] !== errorCode.NONE) assert(++epoch < 1000);
  const stale = [errorCode.STALE_BROKER_EPOCH];
  assert.deepEqual(await assign(1, epoch + 1, unknown, topicId, 0), stale);
  assert.deepEqual(await assign(1, epoch - 1, unknown, topicId, 0), stale);
  assert.deepEqual(await assign(9, epoch, unknown, topicId, 0), stale);
  assert.deepEqual(await assign(1, epoch, unknown, unknown, 0, 5), [
    0,
    `0 ${errorCode.UNKNOWN_TOPIC_ID}`,
    `5 ${errorCode.UNKNOWN_TOPIC_ID}`,
  ]);
  assert.deepEqual(await assign(1, epoch, unknown, topicId, 7), [0, `7 ${errorCode.UNKNOWN_TOPIC_OR_PARTITION}`]);
  // A replica that is assigned to an unknown directory goes offline.
  assert.deepEqual(await assign(1, epoch, unknown, topicId, 1), [0, "1 0"]);
  controller.close();
});

/** Numbered lines, `loadBytes` in total. */
function* lines(): Generator<string> {
  const filler = "the quick brown fox jumps over the lazy dog ".repeat(40);
  for (let bytes = 0, index = 0; bytes < loadBytes;) {
    let chunk = "";
    for (let each = 0; each < linesPerChunk; each++)
      chunk += `${index++} ${filler.slice(0, 50 + ((index * 77) % 1500))}\n`;
    bytes += chunk.length;
    yield chunk;
  }
}

async function sha256(stream: NodeJS.ReadableStream): Promise<string> {
  const hash = createHash("sha256");
  for await (const chunk of stream) hash.update(chunk as Buffer);
  return hash.digest("hex");
}

/** Reads all records with kcat. With a count, it waits until there are as many. */
async function read(count?: number): Promise<string> {
  const end = count === undefined ? ["-e"] : ["-c", String(count)];
  const args = ["-C", "-b", setup.bootstrap, "-t", "load", "-p", "0", "-o", "beginning", "-q", "-X", "check.crcs=true"];
  const consumer = spawn("kcat", [...args, ...end], { stdio: ["ignore", "pipe", "inherit"] });
  const closed = once(consumer, "close") as Promise<[number]>;
  const hash = await sha256(consumer.stdout);
  assert.equal((await closed)[0], 0, "kcat -C");
  return hash;
}

test(`a partition moves between log directories and back while it is written and read (${brokerUnderTest})`, async () => {
  await createTopics(setup.bootstrap, [{ name: "load", configs: { "segment.bytes": "20000000" } }]);
  await replicas.home("load");
  const sent = createHash("sha256");
  let count = 0;
  for (const chunk of lines()) {
    sent.update(chunk);
    count += linesPerChunk;
  }
  const expected = sent.digest("hex");
  const args = [
    "-P",
    "-b",
    setup.bootstrap,
    "-t",
    "load",
    "-p",
    "0",
    "-X",
    "acks=all",
    "-X",
    "enable.idempotence=true",
  ];
  const producer = spawn("kcat", args, { stdio: ["pipe", "inherit", "inherit"] });
  let isOver = false;
  const produced = once(producer, "close").then(([code]) => {
    isOver = true;
    return code as number;
  });
  const following = read(count);
  const fed = (async () => {
    for (const chunk of lines()) {
      if (!producer.stdin.write(chunk)) await once(producer.stdin, "drain");
      await sleep((chunk.length / loadBytesPerSecond) * 1000);
    }
    producer.stdin.end();
  })();
  let moves = 0;
  do {
    const target = other(await replicas.home("load"));
    assert.deepEqual(await replicas.alter(2, { path: target, topic: "load" }), ["load-0 0"]);
    await replicas.arrived("load", target);
    moves++;
  } while (!isOver);
  await fed;
  assert.equal(await produced, 0, "kcat -P");
  assert.equal(await following, expected, "what was read meanwhile");
  assert.equal(await read(), expected, "what is read afterwards");
  assert(moves >= 2);
  console.log(`  ${moves} moves under ${loadBytes / 1e6} MB by kcat on ${brokerUnderTest}`);
  const tool = "org.apache.kafka.tools.LogDirsCommand";
  const described = await kafkaTool(tool, [
    "--bootstrap-server",
    setup.bootstrap,
    "--describe",
    "--topic-list",
    "load",
  ]);
  assert.match(described.stdout.toString(), /"partition":"load-0","size":\d+,"offsetLag":0,"isFuture":false/);
  const names = (): string[] => [first, second].flatMap((directory) => readdirSync(directory));
  await replicas.until("old files are removed", async () => names().every((name) => !name.endsWith("-delete")));
  await stop();
  for (const directory of [first, second]) await dumpLogDirectory(directory);
  await start(brokerUnderTest === "samsa" ? "apache-kafka" : "samsa");
  assert.equal(await read(), expected, "what the other broker reads");
  const target = other(await replicas.home("load"));
  assert.deepEqual(await replicas.alter(2, { path: target, topic: "load" }), ["load-0 0"]);
  await replicas.arrived("load", target);
  await stop();
  await start(brokerUnderTest);
  assert.equal(await replicas.home("load"), target);
  assert.equal(await read(), expected, "what the other broker has moved");
});
