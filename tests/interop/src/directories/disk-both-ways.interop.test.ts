/**
 * One log directory, two brokers: each serves and continues what the other has written, after clean stops and kills,
 * for static and standalone quorums, with frequent metadata snapshots. After each turn every record is read and
 * compared by librdkafka, and DumpLogSegments verifies the files.
 */
import assert from "node:assert/strict";
import { globSync } from "node:fs";
import { describe, test } from "node:test";
import { codecs, producers, readByConfluent } from "../clients/clients.ts";
import type { ReadRecord } from "../clients/records.ts";
import { startDaemon } from "../processes.ts";
import { createTopics, deleteTopics } from "../requests/admin.ts";
import {
  type BrokerKind,
  brokerCommand,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { dumpLogDirectory } from "../tools/dump-log.ts";

const recordsPerTurn = 60;
const confluent = producers.find((producer) => producer.name === "confluent-kafka");
assert(confluent !== undefined);

/** The topics, with the settings that determine their files. */
const topics: Record<string, Record<string, string>> = {
  plain: {},
  small: { "segment.bytes": "1048576", "index.interval.bytes": "256" },
  stamped: { "message.timestamp.type": "LogAppendTime" },
};

interface Model {
  /** Topic → all expected records. Timestamps are compared if the producer sets them. */
  readonly records: Map<string, ReadRecord[]>;
  turn: number;
}

/** Appends records with every codec to every topic, then reads and compares everything. */
async function produceAndCompare(setup: NodeSetup, model: Model): Promise<void> {
  for (const topic of Object.keys(topics)) {
    const where = { bootstrap: setup.bootstrap, topic, partition: 0, directory: setup.directory };
    const known = model.records.get(topic) ?? [];
    const compare = async () => {
      const seen = await readByConfluent(where, known.length);
      assert.equal(seen.length, known.length);
      for (const [index, record] of known.entries()) {
        const actual = seen[index];
        assert.deepEqual(
          topic === "stamped" ? { ...actual, timestamp: record.timestamp } : actual,
          record,
          `${topic}, record ${index}`,
        );
      }
    };
    if (known.length > 0) await compare();
    for (const codec of codecs) {
      const records = confluent!.records(model.turn * 100 + codecs.indexOf(codec), recordsPerTurn);
      await confluent!.produce(where, codec, records);
      for (const record of records) known.push({ offset: known.length, ...record });
    }
    model.records.set(topic, known);
    await compare();
  }
  model.turn++;
}

/** Makes many small metadata changes, so that snapshots are written and the metadata log is truncated before them. */
async function changeMetadata(setup: NodeSetup, turn: number): Promise<void> {
  const names = Array.from({ length: 5 }, (_, index) => `churn-${turn}-${index}`);
  for (const name of names) await createTopics(setup.bootstrap, [{ name, partitions: 20 }]);
  await deleteTopics(setup.bootstrap, names.slice(0, 4));
}

async function end(broker: RunningBroker, how: "stop" | "kill"): Promise<void> {
  await (how === "stop" ? broker.stop() : broker.kill());
}

const turns: readonly [BrokerKind, "stop" | "kill"][] = [
  ["samsa", "stop"],
  ["apache-kafka", "stop"],
  ["samsa", "kill"],
  ["apache-kafka", "kill"],
  ["samsa", "stop"],
];

// Two at a time, because most of the time is spent waiting for a JVM to start.
describe("Samsa and Apache Kafka alternate on one log directory", { concurrency: 2 }, () => {
  for (const quorum of ["static", "standalone"] as const) {
    for (const formatBy of ["samsa", "apache-kafka"] as const) {
      test(`a ${quorum} directory formatted by ${formatBy} is usable by Samsa and Apache Kafka in turn`, async (context) => {
        const setup = await setUpNode({
          quorum,
          formatBy,
          properties: { "metadata.log.max.record.bytes.between.snapshots": "2000" },
        });
        try {
          const model: Model = { records: new Map(), turn: 0 };
          for (const [index, [kind, how]] of turns.entries()) {
            await context.test(
              `run ${index + 1}: ${kind} uses the directory shared by Samsa and Apache Kafka (ended by: ${how})`,
              async () => {
                const broker = await startBroker(kind, setup);
                try {
                  if (index === 0) {
                    await createTopics(
                      setup.bootstrap,
                      Object.entries(topics).map(([name, configs]) => ({ name, configs })),
                    );
                  }
                  await produceAndCompare(setup, model);
                  await changeMetadata(setup, index);
                } finally {
                  await end(broker, how);
                }
                if (how === "stop") {
                  const seen = await dumpLogDirectory(setup.logDirectory);
                  const snapshots = globSync("__cluster_metadata-0/*.checkpoint", { cwd: setup.logDirectory }).length;
                  console.log(
                    `  ${quorum}/${formatBy}, ${kind}: DumpLogSegments accepts ${seen.files} files, ${seen.batches} batches, ${seen.metadataRecords} metadata records, ${snapshots} snapshots`,
                  );
                  assert(seen.batches > 0 && seen.metadataRecords > 0 && snapshots > 0);
                }
              },
            );
          }
        } finally {
          removeSetup(setup);
        }
      });
    }
  }
});

test("a directory with an older metadata.version is rejected with a hint, and Apache Kafka can still use the directory", async () => {
  const setup = await setUpNode({
    formatBy: "apache-kafka",
    releaseVersion: "3.6",
    properties: { "metadata.log.max.record.bytes.between.snapshots": "1000" },
  });
  try {
    const [command, args] = brokerCommand("samsa", setup);
    const daemon = startDaemon(command, args, { cwd: setup.directory });
    assert.equal(await daemon.ended(), 1);
    assert.match(
      daemon.output(),
      /metadata\.version is at level 14, .*kafka-features\.sh upgrade --release-version 4\.3/,
    );
    const broker = await startBroker("apache-kafka", setup);
    const topics = Array.from({ length: 40 }, (_, index) => ({ name: `topic-${index}` }));
    await createTopics(setup.bootstrap, topics);
    await broker.stop();
    const seen = await dumpLogDirectory(setup.logDirectory);
    assert(seen.metadataRecords > topics.length);
    assert(globSync("__cluster_metadata-0/*.checkpoint", { cwd: setup.logDirectory }).length > 0);
  } finally {
    removeSetup(setup);
  }
});
