/**
 * A Kafka Streams application (clients/java/StreamsApplication.java) with exactly-once processing: a join with a table,
 * windows over a repartitioned stream, a store of its own. It is killed within a transaction and started again; what it
 * wrote is what its input requires, record by record.
 *
 * `SAMSA_STREAMS_PROTOCOL=streams`: its threads are a streams group (KIP-1071), not a classic one.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { listOffsetsRequest } from "@samsa/protocol/messages/list-offsets-request";
import { listOffsetsResponse } from "@samsa/protocol/messages/list-offsets-response";
import { buildRecordBatch } from "@samsa/protocol/records";
import { type Daemon, run, startDaemon } from "../processes.ts";
import { createTopics } from "../requests/admin.ts";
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

const groupProtocol = process.env.SAMSA_STREAMS_PROTOCOL ?? "classic";
const properties = {
  "group.min.session.timeout.ms": "1000",
  "group.streams.min.session.timeout.ms": "1000",
  "group.streams.session.timeout.ms": "3000",
  "group.streams.min.heartbeat.interval.ms": "100",
  "group.streams.heartbeat.interval.ms": "500",
};
const outputs = ["placed", "by-user", "by-town", "with-previous"] as const;
const partitions = 2;
const userCount = 10;
const clicksOfHalf = 400;
const portion = 40;
const windowMs = 10_000;
const startMs = 1_700_000_000_000;
const deadlineMs = 120_000;

interface Event {
  readonly user: number;
  readonly timestamp: number;
  readonly value: string;
}

/** First the users' towns. Half of the users move after the first clicks. */
const towns: readonly Event[] = Array.from({ length: userCount * 1.5 }, (_, index) => ({
  user: index % userCount,
  timestamp: startMs + (index < userCount ? index : 7_000 * (index - userCount)),
  value: `town${index % 4}`,
}));
const clicks: readonly Event[] = Array.from({ length: 2 * clicksOfHalf }, (_, index) => ({
  user: (index * 7) % userCount,
  timestamp: startMs + 101 + index * 97,
  value: `click${index}`,
}));

type Output = Record<(typeof outputs)[number], Map<string, string[]>>;

/** The expected output for these clicks: the values of each key, in order. */
function expectedOf(events: readonly Event[]): Output {
  const output: Output = { placed: new Map(), "by-user": new Map(), "by-town": new Map(), "with-previous": new Map() };
  const add = (topic: keyof Output, key: string, next: (before: readonly string[]) => string) => {
    const values = output[topic].get(key) ?? [];
    output[topic].set(key, [...values, next(values)]);
  };
  const count = (before: readonly string[]) => String(before.length + 1);
  const previous = new Map<number, string>();
  for (const { user, timestamp, value } of events) {
    const town = towns.findLast((event) => event.user === user && event.timestamp <= timestamp)?.value ?? "";
    const window = timestamp - (timestamp % windowMs);
    add("placed", `user${user}`, () => `${town} ${value}`);
    add("by-user", `user${user} ${window}`, count);
    add("by-town", `${town} ${window}`, count);
    add("with-previous", `user${user}`, () => `${previous.get(user) ?? null} then ${value}`);
    previous.set(user, value);
  }
  return output;
}

let setup: NodeSetup;
let broker: RunningBroker;
let connection: RawConnection;
const applications: Daemon[] = [];

before(async () => {
  setup = await setUpNode({ properties });
  broker = await startBroker(brokerUnderTest, setup);
  connection = await openRawConnection(setup.bootstrap);
  await createTopics(
    setup.bootstrap,
    ["clicks", "towns", ...outputs].map((name) => ({ name, partitions })),
  );
});

after(async () => {
  for (const application of applications) await application.end("SIGKILL");
  connection?.close();
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
});

function startApplication(): Daemon {
  const [command, args] = javaClient("StreamsApplication", [
    setup.bootstrap,
    join(setup.directory, "state"),
    groupProtocol,
  ]);
  const application = startDaemon(command, args);
  applications.push(application);
  return application;
}

async function send(topic: string, events: readonly Event[]): Promise<void> {
  for (let partition = 0; partition < partitions; partition++) {
    const records = events
      .filter(({ user }) => user % partitions === partition)
      .map(({ user, timestamp, value }) => ({ timestamp, key: Buffer.from(`user${user}`), value: Buffer.from(value) }));
    await produce(connection, topic, buildRecordBatch({ records }), partition);
  }
}

/** Committed records of a topic, by key. */
async function readCommitted(topic: string): Promise<Map<string, string[]>> {
  const settings = ["-X", "isolation.level=read_committed", "-o", "beginning", "-e", "-q", "-f", "%k\t%s\n"];
  const { stdout } = await run("kcat", ["-C", "-b", setup.bootstrap, "-t", topic, ...settings]);
  const lines = stdout.toString().split("\n").slice(0, -1);
  const pairs = lines.map((line) => line.split("\t"));
  const byKey = Map.groupBy(pairs, ([key = ""]) => key);
  return new Map([...byKey].map(([key, values]) => [key, values.map(([, value = ""]) => value)]));
}

const countOf = (byKey: ReadonlyMap<string, readonly string[]>) => [...byKey.values()].flat().length;

/** Waits until the output has the expected number of records, then compares it. */
async function hasWritten(events: readonly Event[], application: Daemon): Promise<void> {
  const expected = expectedOf(events);
  const untilMs = Date.now() + deadlineMs;
  for (const topic of outputs) {
    let written = await readCommitted(topic);
    while (countOf(written) < countOf(expected[topic])) {
      const isGoingOn = application.process.exitCode === null && Date.now() < untilMs;
      assert(isGoingOn, `${topic} has ${countOf(written)} records\n${application.output().slice(-6000)}`);
      await sleep(200);
      written = await readCommitted(topic);
    }
    assert.deepEqual(written, expected[topic], topic);
  }
}

async function endOffset(topic: string, isolationLevel: 0 | 1): Promise<number> {
  const api = { request: listOffsetsRequest, response: listOffsetsResponse, version: 7 };
  const latest = [{ partitionIndex: 0, timestamp: -1 }];
  // With the default replica id 0 the request would count as a follower's, which ignores the isolation level.
  const consumer = { replicaId: -1, isolationLevel };
  const response = await sendRequest(connection, api, { ...consumer, topics: [{ name: topic, partitions: latest }] });
  return Number(response.topics[0]?.partitions[0]?.offset);
}

/**
 * Sends clicks in portions until there is uncommitted output, and returns how many were sent. An idle application may
 * commit at once, before its output is seen.
 */
async function sendUntilWithinTransaction(from: number): Promise<number> {
  const untilMs = Date.now() + deadlineMs;
  for (let sent = from; sent < clicks.length;) {
    const before = await endOffset("placed", 0);
    await send("clicks", clicks.slice(sent, sent + portion));
    sent += portion;
    while ((await endOffset("placed", 0)) === before) {
      assert(Date.now() < untilMs, "the application goes on");
      await sleep(5);
    }
    if ((await endOffset("placed", 1)) < (await endOffset("placed", 0))) return sent;
  }
  return assert.fail("the application was never seen within a transaction");
}

test("a killed Kafka Streams application resumes after its last committed transaction", async () => {
  const firstHalf = clicks.slice(0, clicksOfHalf);
  await send("towns", towns);
  await send("clicks", firstHalf);
  const first = startApplication();
  await hasWritten(firstHalf, first);
  const sent = await sendUntilWithinTransaction(clicksOfHalf);
  await first.end("SIGKILL");
  if (sent < clicks.length) await send("clicks", clicks.slice(sent));
  const second = startApplication();
  await hasWritten(clicks, second);
  // After a clean shutdown by SIGTERM the JVM exits with code 143.
  assert.equal(await second.end("SIGTERM"), 143, second.output().slice(-6000));
});
