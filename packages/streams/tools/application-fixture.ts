/**
 * For tests of applications: a node whose streams groups assign tasks immediately, a client, and a state directory. All
 * of it is removed after the file's last test.
 */
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";
import { Kafka } from "@samsa/client";
import { type RunningNode, startNode } from "samsa";

export interface ApplicationFixture {
  readonly node: RunningNode;
  readonly kafka: Kafka;
  readonly directory: string;
  /** Creates topics with these numbers of partitions. */
  createTopics(partitions: Readonly<Record<string, number>>): Promise<void>;
}

/** `properties` are settings of the node, in addition to those that make tests fast. */
export async function startApplicationFixture(
  properties: Readonly<Record<string, string>> = {},
): Promise<ApplicationFixture> {
  const directory = await mkdtemp(join(tmpdir(), "samsa-streams-"));
  const node = await startNode({
    properties: {
      "group.streams.initial.rebalance.delay.ms": "0",
      "group.streams.assignment.interval.ms": "0",
      "group.streams.heartbeat.interval.ms": "100",
      "group.streams.min.heartbeat.interval.ms": "100",
      ...properties,
    },
  });
  const kafka = new Kafka({ brokers: node.bootstrapServers });
  after(async () => {
    await kafka.close();
    await node.stop();
    await rm(directory, { recursive: true, force: true });
  });
  return {
    node,
    kafka,
    directory,
    async createTopics(partitions) {
      const topics = Object.entries(partitions).map(([name, count]) => ({ name, partitions: count }));
      for (const { error } of await kafka.admin().topics.create(topics)) assert.equal(error, undefined);
    },
  };
}
