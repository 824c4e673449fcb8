/**
 * Kafka Streams' own group protocol (KIP-1071): instances of an application (clients/java/CountingApplication.java)
 * share its tasks, the broker creates their topics, one instance is killed, and one with a different topology is
 * refused.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { describeConfigsRequest } from "@samsa/protocol/messages/describe-configs-request";
import { describeConfigsResponse } from "@samsa/protocol/messages/describe-configs-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { streamsGroupDescribeRequest } from "@samsa/protocol/messages/streams-group-describe-request";
import {
  type StreamsGroupDescribeResponseDescribedGroup,
  streamsGroupDescribeResponse,
} from "@samsa/protocol/messages/streams-group-describe-response";
import { buildRecordBatch } from "@samsa/protocol/records";
import { type Daemon, run, startDaemon } from "../processes.ts";
import { alterGroup, createTopics } from "../requests/admin.ts";
import { openRawConnection, type RawConnection } from "../requests/raw-connection.ts";
import { sendRequest } from "../requests/raw-coordinators.ts";
import { produce } from "../requests/raw-log-requests.ts";
import {
  brokerUnderTest,
  javaClient,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";

const application = "counting";
const partitions = 3;
/** There are two sub-topologies: one repartitions by word, the other one counts. */
const taskCount = 2 * partitions;
const deadlineMs = 120_000;
const properties = {
  "group.streams.min.session.timeout.ms": "1000",
  "group.streams.session.timeout.ms": "4000",
  "group.streams.min.heartbeat.interval.ms": "100",
  "group.streams.heartbeat.interval.ms": "500",
  "group.streams.initial.rebalance.delay.ms": "100",
};

const describeGroups = { request: streamsGroupDescribeRequest, response: streamsGroupDescribeResponse, version: 0 };
const describeConfigs = { request: describeConfigsRequest, response: describeConfigsResponse, version: 4 };
const metadata = { request: metadataRequest, response: metadataResponse, version: 12 };

let setup: NodeSetup;
let broker: RunningBroker;
let connection: RawConnection;
const instances: Daemon[] = [];
const sent: string[] = [];

before(async () => {
  setup = await setUpNode({ properties });
  broker = await startBroker(brokerUnderTest, setup);
  connection = await openRawConnection(setup.bootstrap);
  await createTopics(setup.bootstrap, [{ name: "words", partitions }, { name: "counts" }]);
});

after(async () => {
  for (const instance of instances) await instance.end("SIGKILL");
  connection?.close();
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
});

function startInstance(name: string, store = "counts-store"): Daemon {
  const state = join(setup.directory, name);
  const [command, args] = javaClient("CountingApplication", [setup.bootstrap, application, name, state, store]);
  const instance = startDaemon(command, args);
  instances.push(instance);
  return instance;
}

async function sendWords(count: number): Promise<void> {
  const words = Array.from({ length: count }, (_, index) => `word${(sent.length + index) % 7}`);
  for (let partition = 0; partition < partitions; partition++) {
    const own = words.filter((_, index) => index % partitions === partition);
    const records = own.map((word) => ({ timestamp: Date.now(), key: null, value: Buffer.from(word) }));
    await produce(connection, "words", buildRecordBatch({ records }), partition);
  }
  sent.push(...words);
}

async function until(what: string, isSo: () => Promise<boolean>): Promise<void> {
  const untilMs = Date.now() + deadlineMs;
  while (!(await isSo())) {
    const output = instances.map((instance) => instance.output().slice(-3000)).join("\n---\n");
    assert(Date.now() < untilMs, `${what}\n${output}\n${broker.daemon.output().slice(-3000)}`);
    await sleep(100);
  }
}

async function describeGroup(): Promise<StreamsGroupDescribeResponseDescribedGroup> {
  const { groups } = await sendRequest(connection, describeGroups, { groupIds: [application] }, ["GROUP_ID_NOT_FOUND"]);
  assert(groups[0] !== undefined);
  return groups[0];
}

/** Whether the group is stable and its tasks are assigned evenly. */
async function isShared(memberCount: number): Promise<boolean> {
  const { groupState, members } = await describeGroup();
  const counts = members.map(({ assignment }) => assignment.activeTasks.flatMap((ids) => ids.partitions).length);
  return (
    groupState === "Stable" &&
    members.length === memberCount &&
    counts.every((count) => count === taskCount / memberCount)
  );
}

/** Waits until the output contains each count of each word once, in order. */
async function hasCounted(): Promise<void> {
  const expected = Map.groupBy(sent, (word) => word);
  const read = async () => {
    const settings = ["-X", "isolation.level=read_committed", "-o", "beginning", "-e", "-q", "-f", "%k %s\n"];
    const { stdout } = await run("kcat", ["-C", "-b", setup.bootstrap, "-t", "counts", ...settings]);
    return stdout.toString().split("\n").slice(0, -1);
  };
  let counts = await read();
  await until(`${sent.length} words are counted`, async () => {
    counts = await read();
    return counts.length >= sent.length;
  });
  for (const [word, same] of expected) {
    const own = counts.filter((line) => line.startsWith(`${word} `));
    assert.deepEqual(
      own,
      same.map((_, index) => `${word} ${index + 1}`),
    );
  }
  assert.equal(counts.length, sent.length);
}

test("Kafka Streams instances share the tasks, and take over those of a killed instance", async () => {
  await sendWords(100);
  const first = startInstance("first");
  await hasCounted();
  const second = startInstance("second");
  await until("two members share the tasks", () => isShared(2));
  await sendWords(100);
  await hasCounted();
  await alterGroup(setup.bootstrap, application, { "streams.num.standby.replicas": "1" });
  await until("each counting task has a copy", async () => {
    const { members } = await describeGroup();
    return (
      members.flatMap(({ assignment }) => assignment.standbyTasks.flatMap((ids) => ids.partitions)).length ===
      partitions
    );
  });
  await first.end("SIGKILL");
  await sendWords(100);
  await until("one member has all tasks", () => isShared(1));
  await hasCounted();
  assert.match(second.output(), /state RUNNING/);
});

test("a streams application's internal topics are created as its topology specifies", async () => {
  const names = [`${application}-by-word-repartition`, `${application}-counts-store-changelog`];
  const { topics } = await sendRequest(connection, metadata, { topics: names.map((name) => ({ name })) });
  assert.deepEqual(
    topics.map(({ partitions: { length } }) => length),
    [partitions, partitions],
  );
  const keys = ["cleanup.policy", "retention.ms", "segment.bytes", "message.timestamp.type"];
  const resources = names.map((resourceName) => ({ resourceType: 2, resourceName, configurationKeys: keys }));
  const { results } = await sendRequest(connection, describeConfigs, { resources });
  const values = results.map(({ configs }) => keys.map((key) => configs.find(({ name }) => name === key)?.value));
  assert.deepEqual(values, [
    ["delete", "-1", "52428800", "CreateTime"],
    ["compact", "-1", "1073741824", "CreateTime"],
  ]);
});

test("a streams application continues after its broker is killed and restarted", async () => {
  const { members: before } = await describeGroup();
  connection.close();
  await broker.kill();
  broker = await startBroker(brokerUnderTest, setup);
  connection = await openRawConnection(setup.bootstrap);
  await sendWords(100);
  await hasCounted();
  const { members } = await describeGroup();
  assert.deepEqual(
    members.map(({ memberId, assignment }) => ({ memberId, assignment })),
    before.map(({ memberId, assignment }) => ({ memberId, assignment })),
  );
});

test("a streams instance whose topology differs from its group's is rejected", async () => {
  const outsider = startInstance("stranger", "another-store");
  await outsider.printed(/failed: .*Topology updates are not supported yet/);
  await until("the others go on", () => isShared(1));
});

test("an empty streams group keeps its topology", async () => {
  const [, second] = instances;
  // After a clean shutdown by SIGTERM the JVM exits with code 143.
  assert.equal(await second?.end("SIGTERM"), 143);
  await until("nobody is left", async () => (await describeGroup()).groupState === "Empty");
  assert.equal((await describeGroup()).topology?.subtopologies?.length, 2);
});
