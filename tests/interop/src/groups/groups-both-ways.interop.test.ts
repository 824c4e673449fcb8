/**
 * One log directory, two brokers in turn, after clean stops and kills: members of all group types continue with their
 * epochs, committed offsets are kept, and a transaction that began on one broker is ended on the other, with its
 * offsets. The state of a share partition continues on both.
 */
import assert from "node:assert/strict";
import { globSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { run } from "../processes.ts";
import { createTopics } from "../requests/admin.ts";
import { openRawConnection, type RawConnection } from "../requests/raw-connection.ts";
import {
  ConsumerMember,
  commitOffsets,
  committedOffsets,
  emptyMember,
  joinClassicGroup,
  type RawMember,
  sendClassicHeartbeat,
  waitForStableGroup,
} from "../requests/raw-groups.ts";
import { ShareMember } from "../requests/raw-share-member.ts";
import { StreamsMember, settleTasks } from "../requests/raw-streams-member.ts";
import { TransactionalProducer } from "../requests/raw-transactions.ts";
import {
  type BrokerKind,
  kafkaTool,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { ShareStateWriter, stateBatch } from "./share-state-history.ts";

const turns: readonly (readonly [BrokerKind, "stop" | "kill"])[] = [
  ["samsa", "stop"],
  ["apache-kafka", "stop"],
  ["samsa", "kill"],
  ["apache-kafka", "kill"],
  ["samsa", "stop"],
];
const topic = "orders";
/** Members send no heartbeats while the broker is replaced. */
const patientMs = "600000";
const properties = {
  "offsets.topic.num.partitions": "3",
  "transaction.state.log.num.partitions": "3",
  "share.coordinator.state.topic.num.partitions": "3",
  "share.coordinator.snapshot.update.records.per.snapshot": "2",
  "group.consumer.max.session.timeout.ms": patientMs,
  "group.consumer.session.timeout.ms": patientMs,
  "group.share.max.session.timeout.ms": patientMs,
  "group.share.session.timeout.ms": patientMs,
  "group.streams.max.session.timeout.ms": patientMs,
  "group.streams.session.timeout.ms": patientMs,
  "group.streams.initial.rebalance.delay.ms": "0",
};

let setup: NodeSetup | undefined;
let broker: RunningBroker | undefined;
after(async () => {
  await broker?.kill();
  if (setup !== undefined) removeSetup(setup);
});

interface Clients {
  readonly classic: RawMember;
  readonly consumers: readonly ConsumerMember[];
  /** The members of a Kafka Streams application. */
  readonly threads: readonly StreamsMember[];
  /** The only member of a share group. */
  readonly sharer: ShareMember;
  readonly producer: TransactionalProducer;
  /** Acts as the leader of a share partition. */
  readonly leader: ShareStateWriter;
}

async function begin(connection: RawConnection): Promise<Clients> {
  const classic = await joinClassicGroup(connection, "classic", { topic, partitions: [0, 1] });
  const subscription = { subscribedTopicNames: [topic] };
  const consumers = ["first", "second"].map(
    (memberId) => new ConsumerMember(connection, { groupId: "consumer", memberId }, subscription),
  );
  await waitForStableGroup(consumers, 2);
  const topology = { epoch: 0, subtopologies: [{ subtopologyId: "0", sourceTopics: [topic] }] };
  const threads = ["left", "right"].map(
    (memberId) => new StreamsMember(connection, { groupId: "streams", memberId }, { topology }),
  );
  await settleTasks(threads, 2);
  const sharer = new ShareMember(connection, { groupId: "queue", memberId: "sharer", topic });
  await sharer.settle(2);
  const producer = new TransactionalProducer(connection, "transfer");
  await producer.begin();
  const leader = await ShareStateWriter.find(connection, { groupId: "share", topic, partition: 0 });
  await leader.initialize(1, 0);
  return { classic, consumers, threads, sharer, producer, leader };
}

/** The expected committed offsets of each group. */
interface Committed {
  transfers: Record<string, number>;
  [groupId: string]: Record<string, number>;
}

/** All members continue with their epochs and assignments, and commit. */
async function goOn(
  connection: RawConnection,
  { classic, consumers, threads, sharer }: Clients,
  turn: number,
): Promise<Omit<Committed, "transfers">> {
  await sendClassicHeartbeat(connection, classic);
  await commitOffsets(connection, classic, [{ topic, partition: 0, offset: turn }]);
  for (const consumer of consumers) {
    const { generation, owned } = consumer;
    consumer.connection = connection;
    await consumer.beat();
    assert.deepEqual(
      [consumer.generation, consumer.owned],
      [generation, owned],
      `${consumer.memberId} is left in peace`,
    );
  }
  for (const thread of threads) {
    const { generation, active } = thread;
    thread.connection = connection;
    await thread.beat();
    assert.deepEqual([thread.generation, thread.active], [generation, active], `${thread.memberId} is left in peace`);
  }
  const { epoch, reads } = sharer;
  sharer.connection = connection;
  await sharer.beat();
  assert.deepEqual([sharer.epoch, sharer.reads], [epoch, reads], "the sharer is left in peace");
  const [[first], [left]] = [consumers, threads];
  assert(first !== undefined && left !== undefined);
  await commitOffsets(connection, first, [{ topic, partition: 1, offset: 10 + turn }]);
  await commitOffsets(connection, left, [{ topic, partition: 0, offset: 20 + turn }]);
  await commitOffsets(connection, { groupId: `of-turn-${turn}`, ...emptyMember }, [
    { topic, partition: 0, offset: turn },
  ]);
  return {
    classic: { [`${topic} 0`]: turn },
    consumer: { [`${topic} 1`]: 10 + turn },
    streams: { [`${topic} 0`]: 20 + turn },
    [`of-turn-${turn}`]: { [`${topic} 0`]: turn },
  };
}

async function compareCommitted(connection: RawConnection, committed: Committed): Promise<void> {
  for (const [groupId, offsets] of Object.entries(committed))
    assert.deepEqual(await committedOffsets(connection, groupId), offsets, groupId);
}

/** Ends the transaction that was begun on the previous broker. Every other one is aborted. */
async function endTransfer(connection: RawConnection, { producer }: Clients, turn: number): Promise<boolean> {
  producer.connection = connection;
  await producer.send(topic, 0, [`end of ${turn}`]);
  const isCommit = turn % 2 === 1;
  await producer.end(isCommit);
  // Only succeeds after the markers have been written.
  await producer.begin();
  return isCommit;
}

async function beginTransfer({ producer }: Clients, turn: number): Promise<void> {
  await producer.send(topic, 0, [`begin of ${turn}`]);
  await producer.send(topic, 1, [`begin of ${turn}`]);
  await producer.commitOffsets({ groupId: "transfers", ...emptyMember }, [{ topic, partition: 0, offset: 100 + turn }]);
}

/**
 * In each turn a new leader reads the state that the previous ones have written, and acknowledges every third record.
 */
async function leadShares(connection: RawConnection, { leader }: Clients, turn: number): Promise<void> {
  const acknowledged = (each: number) => stateBatch(3 * each + 1, 3 * each + 1, 2);
  leader.connection = connection;
  const found = await leader.read(turn);
  assert.deepEqual(
    found?.stateBatches,
    Array.from({ length: turn }, (_, each) => acknowledged(each)),
  );
  const state = { stateEpoch: 1, leaderEpoch: turn, startOffset: 0, deliveryCompleteCount: turn + 1 };
  await leader.write({ ...state, stateBatches: [acknowledged(turn)] });
}

/** Checks that DumpLogSegments can decode every record of the coordinators. */
async function readByKafka({ logDirectory }: NodeSetup): Promise<number> {
  let records = 0;
  for (const [name, decoder] of [
    ["__consumer_offsets", "--offsets-decoder"],
    ["__transaction_state", "--transaction-log-decoder"],
    ["__share_group_state", "--share-group-state-decoder"],
  ] as const) {
    const files = globSync(`${name}-*/*.log`, { cwd: logDirectory }).map((file) => join(logDirectory, file));
    const args = ["--files", files.join(","), decoder];
    const text = (await kafkaTool("org.apache.kafka.tools.DumpLogSegments", args)).stdout.toString();
    const lines = text.split("\n").filter((line) => line.startsWith("| ") && !line.includes("endTxnMarker"));
    for (const line of lines)
      assert.match(line, / key: \{"type":"\d+","data":\{.*\}\} payload: (\{"version":|<DELETE>)/);
    records += lines.length;
  }
  return records;
}

async function readCommitted(bootstrap: string): Promise<string[]> {
  const settings = ["-X", "isolation.level=read_committed", "-o", "beginning", "-e", "-q", "-p", "0", "-f", "%s\n"];
  const { stdout } = await run("kcat", ["-C", "-b", bootstrap, "-t", topic, ...settings]);
  return stdout.toString().split("\n").slice(0, -1);
}

test("groups and transactions survive when Samsa and Apache Kafka alternate on one directory", async (context) => {
  const directory = await setUpNode({ formatBy: "samsa", properties });
  setup = directory;
  let clients: Clients | undefined;
  const committed: Committed = { transfers: {} };
  const values: string[] = [];
  for (const [turn, [kind, how]] of turns.entries()) {
    await context.test(
      `run ${turn}: ${kind} continues the groups and transactions stored in the shared directory (ended by: ${how})`,
      async () => {
        broker = await startBroker(kind, directory);
        const connection = await openRawConnection(directory.bootstrap);
        if (clients === undefined) {
          await createTopics(directory.bootstrap, [{ name: topic, partitions: 2 }]);
          clients = await begin(connection);
        } else {
          // The offsets of the open transaction are not visible yet, all others are.
          await compareCommitted(connection, committed);
          if (await endTransfer(connection, clients, turn)) {
            committed.transfers = { [`${topic} 0`]: 100 + turn - 1 };
            values.push(`begin of ${turn - 1}`, `end of ${turn}`);
          }
        }
        await leadShares(connection, clients, turn);
        Object.assign(committed, await goOn(connection, clients, turn));
        await compareCommitted(connection, committed);
        assert.deepEqual(await readCommitted(directory.bootstrap), values);
        await beginTransfer(clients, turn);
        connection.close();
        await (how === "stop" ? broker.stop() : broker.kill());
        broker = undefined;
        if (kind === "samsa" && how === "stop")
          console.log(`  DumpLogSegments reads ${await readByKafka(directory)} records of coordinators`);
      },
    );
  }
});
