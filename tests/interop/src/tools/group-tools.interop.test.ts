/**
 * The output of Apache Kafka's tools for groups, their offsets and configurations, and transactions is identical for
 * every broker.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { buildRecordBatch } from "@samsa/protocol/records";
import { oneCoordinatorPartition } from "../groups/coordinator-history.ts";
import { createTopics } from "../requests/admin.ts";
import { openRawConnection, type RawConnection } from "../requests/raw-connection.ts";
import { findCoordinator } from "../requests/raw-coordinators.ts";
import {
  ConsumerMember,
  commitOffsets,
  emptyMember,
  joinClassicGroup,
  waitForStableGroup,
} from "../requests/raw-groups.ts";
import { produce, unverifiedTransactions } from "../requests/raw-log-requests.ts";
import { StreamsMember, settleTasks } from "../requests/raw-streams-member.ts";
import { TransactionalProducer } from "../requests/raw-transactions.ts";
import {
  brokerUnderTest,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { followTranscript } from "./tool-transcript.ts";

/** Members send no heartbeats while the tools run. */
const patientMs = "600000";
const properties = {
  ...unverifiedTransactions,
  ...oneCoordinatorPartition,
  "group.consumer.max.session.timeout.ms": patientMs,
  "group.consumer.session.timeout.ms": patientMs,
  "group.streams.max.session.timeout.ms": patientMs,
  "group.streams.session.timeout.ms": patientMs,
  "group.streams.assignment.interval.ms": "0",
  "group.streams.initial.rebalance.delay.ms": "0",
};

let setup: NodeSetup;
let broker: RunningBroker;
let connection: RawConnection;

before(async () => {
  setup = await setUpNode({ properties });
  broker = await startBroker(brokerUnderTest, setup);
  connection = await openRawConnection(setup.bootstrap);
  await findCoordinator(connection, "group", "any");
  await createTopics(setup.bootstrap, [
    { name: "orders", partitions: 2 },
    { name: "paid", partitions: 2 },
    { name: "hung" },
  ]);
});

after(async () => {
  connection?.close();
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
});

const follow = (name: string) =>
  followTranscript(join(import.meta.dirname, "testdata", `${name}.txt`), {
    broker: broker.kind,
    bootstrap: setup.bootstrap,
    directory: setup.directory,
  });

/** Six old records, one second apart, and two current ones. */
async function fillOrders(): Promise<void> {
  const record = (timestamp: number) => ({ timestamp, key: null, value: Buffer.from("order") });
  const old = Array.from({ length: 6 }, (_, index) => record(1_700_000_000_000 + index * 1000));
  await produce(connection, "orders", buildRecordBatch({ records: old }));
  const now = record(Date.now());
  await produce(connection, "orders", buildRecordBatch({ records: [now, now] }));
}

test("Kafka's tools manage groups, their offsets and their configurations", async () => {
  await fillOrders();
  const topic = "orders";
  const classic = await joinClassicGroup(connection, "classic", { topic, partitions: [0, 1] });
  await commitOffsets(connection, classic, [{ topic, partition: 0, offset: 3 }]);
  const members = ["first", "second"].map(
    (memberId) => new ConsumerMember(connection, { groupId: "consumer", memberId }, { subscribedTopicNames: [topic] }),
  );
  const [first] = members;
  await waitForStableGroup(members, 2);
  if (first !== undefined) await commitOffsets(connection, first, [{ topic, partition: 0, offset: 5 }]);
  for (const groupId of ["empty", "doomed"]) {
    await commitOffsets(connection, { groupId, ...emptyMember }, [
      { topic, partition: 0, offset: 4 },
      { topic, partition: 1, offset: 0 },
    ]);
  }
  writeFileSync(join(setup.directory, "offsets.csv"), '"orders",0,3\n"orders",1,0\n');
  await follow("group-tools");
});

test("Kafka's tools manage streams groups, their tasks and their offsets", async () => {
  const member = (groupId: string, memberId: string, topic = "orders") => {
    const store = { name: `${groupId}-store-changelog`, topicConfigs: [{ key: "cleanup.policy", value: "compact" }] };
    const subtopologies = [{ subtopologyId: "0", sourceTopics: [topic], stateChangelogTopics: [store] }];
    // Kafka cannot describe endpoints of a group whose source topics are missing.
    const userEndpoint = topic === "orders" ? { host: memberId, port: 80 } : null;
    const instance = { userEndpoint, clientTags: [{ key: "zone", value: "a" }] };
    return new StreamsMember(connection, { groupId, memberId }, { topology: { epoch: 0, subtopologies }, ...instance });
  };
  const running = ["first", "second"].map((memberId) => member("running", memberId));
  await settleTasks(running, 2);
  for (const { groupId, memberId, generation, active } of running) {
    const partition = active[0]?.partitions[0] ?? 0;
    await commitOffsets(connection, { groupId, memberId, generation }, [
      { topic: "orders", partition, offset: partition },
    ]);
  }
  await member("waiting", "first", "nowhere").beat();
  for (const groupId of ["stopped", "doomed"]) {
    const only = member(groupId, "only");
    await settleTasks([only], 2);
    const offsets = [0, 1].map((partition) => ({ topic: "orders", partition, offset: 2 * (1 - partition) }));
    await commitOffsets(connection, only, offsets);
    await only.leave();
  }
  await follow("streams-group-tools");
});

test("Kafka's tools inspect transactions and abort a hanging transaction", async () => {
  // The open transaction comes first: the markers of the others are written at random times, and later offsets depend
  // on them.
  for (const name of ["open", "committed", "aborted"]) {
    const producer = new TransactionalProducer(connection, name);
    await producer.begin();
    await producer.send("paid", 0, ["a", "b"]);
    await producer.send("paid", 1, ["c"]);
    if (name !== "open") await producer.end(name === "committed");
  }
  const records = [{ timestamp: 1_700_000_000_000, key: null, value: Buffer.from("forgotten") }];
  const forgotten = { producerId: 4000, producerEpoch: 3, baseSequence: 0, isTransactional: true };
  await produce(connection, "hung", buildRecordBatch({ ...forgotten, records }));
  await follow("transaction-tools");
});

test("Kafka's tools manage client metrics subscriptions and logger levels", () => follow("client-metrics-tools"));
