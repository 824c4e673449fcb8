/**
 * Exactly-once: copiers read a topic, write it to another one and commit their offsets in the same transaction, while
 * they and the node are killed repeatedly. At the end a read_committed consumer must get exactly the input, in order
 * and without duplicates.
 */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { buildRecordBatch } from "@samsa/protocol/records";
import { fastGroupSettings, MemberGroup } from "../groups/group-members.ts";
import { run } from "../processes.ts";
import { createTopics } from "../requests/admin.ts";
import { openRawConnection } from "../requests/raw-connection.ts";
import { produce } from "../requests/raw-log-requests.ts";
import {
  brokerUnderTest,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { Copiers, killPoints } from "./copiers.ts";

/** Fewer with Apache Kafka, which takes seconds to start. */
const kills = Number(process.env.SAMSA_COPY_KILLS ?? (brokerUnderTest === "samsa" ? 50 : 10));
/** Every fourth kill hits the node, the others a copier. */
const nodeEvery = 4;
const partitions = 6;
const recordsMax = 20;
/**
 * Must be less than the number of transactions for one portion of the input, which has at least one for each partition.
 */
const transactionsBeforeKillMax = 4;
const [source, target] = ["source", "target"];

let setup: NodeSetup;
let broker: RunningBroker;

before(async () => {
  const properties = {
    ...fastGroupSettings,
    // A killed copier restarts at once, and waits until the session of its predecessor has expired.
    "group.consumer.session.timeout.ms": "1000",
    "group.consumer.heartbeat.interval.ms": "200",
    "transaction.state.log.num.partitions": "3",
  };
  setup = await setUpNode({ properties });
  broker = await startBroker(brokerUnderTest, setup);
});

after(async () => {
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
});

/** Sends `recordsMax` records to each partition, with consecutive numbers as values. Returns the next number. */
async function feed(from: number): Promise<number> {
  const connection = await openRawConnection(setup.bootstrap);
  const numbers = Array.from({ length: recordsMax }, (_, index) => from + index);
  const records = numbers.map((number) => ({ timestamp: Date.now(), key: null, value: Buffer.from(`${number}`) }));
  const batches = Array.from({ length: partitions }, () => buildRecordBatch({ records }));
  await Promise.all(batches.map((batch, partition) => produce(connection, source, batch, partition)));
  connection.close();
  return from + recordsMax;
}

async function killAgainAndAgain(copiers: Copiers): Promise<number> {
  let fed = 0;
  for (let kill = 1; kill <= kills; kill++) {
    const moment = killPoints[kill % killPoints.length] ?? "sent";
    // Starts waiting before the input is sent, because the copiers may have copied everything by the time that it is.
    const reaching = copiers.reach(moment, 1 + (kill % transactionsBeforeKillMax));
    const [reached, end] = await Promise.all([reaching, feed(fed)]);
    fed = end;
    if (kill % nodeEvery === 0) {
      await broker.kill();
      broker = await startBroker(brokerUnderTest, setup);
    } else await reached.end("SIGKILL");
  }
  return fed;
}

async function untilCopied(records: number): Promise<void> {
  const group = new MemberGroup(setup.bootstrap, target);
  const reader = group.start("kcat", "range");
  try {
    await group.until(`${records} records are copied`, () => reader.taken.length >= records);
  } finally {
    await group.end();
  }
}

/** Partition → all committed values. */
async function readCommitted(): Promise<string[][]> {
  const options = ["-C", "-b", setup.bootstrap, "-t", target, "-o", "beginning", "-e", "-q", "-f", "%p %s\n"];
  const { stdout } = await run("kcat", [...options, "-X", "isolation.level=read_committed"]);
  const read: string[][] = Array.from({ length: partitions }, () => []);
  for (const line of stdout.toString().trim().split("\n")) {
    const [partition, value = ""] = line.split(" ");
    read[Number(partition)]?.push(value);
  }
  return read;
}

test(`a transactional copy job writes each record once and in order despite ${kills} kills (${brokerUnderTest})`, async () => {
  await createTopics(
    setup.bootstrap,
    [source, target].map((name) => ({ name, partitions })),
  );
  const job = { bootstrap: setup.bootstrap, source, target, recordsMax };
  const copiers = new Copiers(job, ["librdkafka", "franz-go", "librdkafka"]);
  let fed: number;
  try {
    fed = await killAgainAndAgain(copiers);
    await untilCopied(fed * partitions);
  } catch (error) {
    throw new Error(`the copiers said:\n${copiers}`, { cause: error });
  } finally {
    await copiers.end();
  }
  const expected = Array.from({ length: fed }, (_, number) => String(number));
  for (const [partition, values] of (await readCommitted()).entries())
    assert.deepEqual(values, expected, `partition ${partition}`);
});
