/**
 * Heartbeats of a Kafka Streams application create its internal topics; if one cannot be created, the member gets the
 * reason.
 */

import assert from "node:assert";
import { test } from "node:test";
import { silentLogger, sleep } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { errorCode } from "@samsa/protocol";
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import { streamsGroupHeartbeatRequest } from "@samsa/protocol/messages/streams-group-heartbeat-request";
import {
  type StreamsGroupHeartbeatResponse,
  streamsGroupHeartbeatResponse,
} from "@samsa/protocol/messages/streams-group-heartbeat-response";
import { type TestNode, withTestNode } from "../node/test-node.ts";
import { StreamsInternalTopicCreator } from "./streams-internal-topic-creator.ts";

const partitions = 3;
/** The heartbeat interval that the broker sets. */
const heartbeatMs = 5000;

interface Member {
  beat(): Promise<StreamsGroupHeartbeatResponse>;
  leave(): void;
}

/** Joins with a topology that counts the records of `words`. */
async function join({ connect, simulation }: TestNode, replicationFactor: number): Promise<Member> {
  const client = await connect();
  await client.call(findCoordinatorRequest, findCoordinatorResponse, 6, { coordinatorKeys: ["counting"] });
  const store = {
    name: "counting-changelog",
    replicationFactor,
    topicConfigs: [{ key: "cleanup.policy", value: "compact" }],
  };
  const subtopologies = [{ subtopologyId: "0", sourceTopics: ["words"], stateChangelogTopics: [store] }];
  const tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
  let memberEpoch = 0;
  return {
    async beat() {
      await sleep(simulation.world("client").clock, heartbeatMs);
      const response = await client.call(streamsGroupHeartbeatRequest, streamsGroupHeartbeatResponse, 0, {
        ...{ groupId: "counting", memberId: "one", memberEpoch, processId: "p" },
        ...(memberEpoch === 0 ? { rebalanceTimeoutMs: 60_000, topology: { epoch: 0, subtopologies }, ...tasks } : {}),
      });
      assert.strictEqual(response.errorCode, 0);
      memberEpoch = response.memberEpoch;
      return response;
    },
    leave: () => client.frames.close(),
  };
}

const detailOf = ({ status }: StreamsGroupHeartbeatResponse) => status?.map(({ statusDetail }) => statusDetail).join();

test("a streams group's missing internal topics are created with the topology's settings, then tasks are assigned", async () => {
  await withTestNode(async (bed) => {
    await bed.createTopic("words", { partitions });
    const member = await join(bed, 0);
    assert.match(detailOf(await member.beat()) ?? "", /Internal topics are missing: counting-changelog$/);
    const { activeTasks } = await member.beat();
    assert.deepStrictEqual(activeTasks, [{ subtopologyId: "0", partitions: [0, 1, 2] }]);
    const image = bed.node.inspect()?.image;
    assert.strictEqual(image?.topics.topic("counting-changelog")?.partitions.size, partitions);
    member.leave();
  });
});

test("a streams group reports why an internal topic cannot be created", async () => {
  await withTestNode(async (bed) => {
    await bed.createTopic("words", { partitions });
    const member = await join(bed, 2);
    await member.beat();
    assert.match(detailOf(await member.beat()) ?? "", /; Creation failed: counting-changelog \(.*replicat.*\)\.$/);
    member.leave();
  });
});

test("an internal topic that exists already is neither a warning nor a failed creation", async () => {
  const response = Promise.resolve({ topics: [{ name: "a", errorCode: errorCode.TOPIC_ALREADY_EXISTS }] });
  const warnings: string[] = [];
  const creator = new StreamsInternalTopicCreator({
    clock: createSimulation({ seed: 1 }).world("broker").clock,
    logger: { ...silentLogger, warn: (text) => void warnings.push(text) },
    controller: { createTopics: () => response } as never,
    requestTimeoutMs: heartbeatMs,
  });
  creator.create([{ name: "a" } as never], heartbeatMs);
  await response;
  assert.deepStrictEqual([warnings, creator.errorOf("a")], [[], undefined]);
});
