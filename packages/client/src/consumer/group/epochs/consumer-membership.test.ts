/**
 * When a response to a member of a consumer group gets lost, the member sends its partitions again. Otherwise the broker
 * would fence it.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import type { Cluster } from "../../../cluster/cluster.ts";
import { Deadline } from "../../../cluster/deadline.ts";
import type { RequestBuilder } from "../../../connections/api.ts";
import { KafkaError } from "../../../kafka-error.ts";
import { resolveConsumerSettings } from "../../consumer-options.ts";
import { SubscribedTopics } from "../subscribed-topics.ts";
import { createConsumerMembership } from "./consumer-membership.ts";

interface Heartbeat {
  readonly memberEpoch: number;
  readonly subscribedTopicNames: readonly string[] | null;
  readonly rebalanceTimeoutMs?: number;
  readonly topicPartitions: readonly { readonly partitions: readonly number[] }[] | null;
}

const topic = { name: "orders", id: "id", partitions: [] };
const assignment = { topicPartitions: [{ topicId: "id", partitions: [0, 1] }] };
const response = { errorCode: 0, memberEpoch: 1, heartbeatIntervalMs: 1, assignment: null };

test("after a lost heartbeat response, the next heartbeat reports the member's full state", async () => {
  const owned: Heartbeat["topicPartitions"][] = [];
  const isCompleteBatch: boolean[] = [];
  const received = Promise.withResolvers<void>();
  const responses = [{ ...response, assignment }, response, response, "lost", response];
  const cluster = {
    world: createRealWorld({ logger: silentLogger }),
    metadata: { topics: new Map([[topic.name, topic]]), errors: new Map() },
    async persist(_what: string, _deadline: unknown, attempt: () => Promise<unknown>) {
      return attempt().catch(attempt);
    },
    async send(_target: unknown, _api: unknown, messageOf: RequestBuilder<Heartbeat>) {
      const { topicPartitions, subscribedTopicNames, rebalanceTimeoutMs } = messageOf(1) as Heartbeat;
      owned.push(topicPartitions);
      isCompleteBatch.push(subscribedTopicNames !== null && rebalanceTimeoutMs !== undefined);
      const next = responses.shift();
      if (responses.length === 0) received.resolve();
      if (next === "lost") throw new KafkaError("CONNECTION_FAILED", "the answer is lost");
      return next ?? response;
    },
  };
  const membership = createConsumerMembership({
    explainWait: async () => ({ isStable: true, wait: undefined }),
    cluster: cluster as unknown as Cluster,
    logger: silentLogger,
    settings: resolveConsumerSettings({ group: "g" }, 1),
    groupId: "g",
    topics: new SubscribedTopics("orders", silentLogger),
  });
  membership.start({ assigned() {}, revoked: async () => {}, lost() {}, failed: received.reject });
  await received.promise;
  await membership.leave(new Deadline(cluster.world.clock, 1000));
  const reported = owned.slice(0, 5).map((partitions) => partitions?.flatMap((each) => each.partitions));
  assert.deepEqual(reported, [[], [0, 1], undefined, undefined, [0, 1]]);
  // Only a heartbeat with everything in it gets the assignment once more.
  assert.deepEqual(isCompleteBatch.slice(0, 5), [true, true, false, false, true]);
});

test("a member whose group is lost gives up its partitions and rejoins, but fails if the join finds no group", async () => {
  const epochs: number[] = [];
  const failed = Promise.withResolvers<unknown>();
  const cluster = {
    world: createRealWorld({ logger: silentLogger }),
    metadata: { topics: new Map([[topic.name, topic]]), errors: new Map() },
    persist: (_what: string, _deadline: unknown, attempt: () => Promise<unknown>) => attempt(),
    async send(_target: unknown, _api: unknown, messageOf: RequestBuilder<Heartbeat>) {
      epochs.push((messageOf(1) as Heartbeat).memberEpoch);
      return epochs.length === 1 ? { ...response, assignment } : { errorCode: errorCode.GROUP_ID_NOT_FOUND };
    },
  };
  const membership = createConsumerMembership({
    explainWait: async () => ({ isStable: true, wait: undefined }),
    cluster: cluster as unknown as Cluster,
    logger: silentLogger,
    settings: resolveConsumerSettings({ group: "g" }, 1),
    groupId: "g",
    topics: new SubscribedTopics("orders", silentLogger),
  });
  const lost: unknown[] = [];
  membership.start({
    assigned() {},
    revoked: async () => {},
    lost: (parts) => lost.push(...parts),
    failed: failed.resolve,
  });
  assert.match(String(await failed.promise), /GROUP_ID_NOT_FOUND/);
  assert.deepEqual([epochs.slice(0, 3), lost.length], [[0, 1, 0], 2]);
});

for (const [condition, isSent, expected] of [
  ["whose join has no response yet sends a leave", true, [0, -1]],
  ["whose join is not sent yet sends no leave", false, []],
] as const)
  test(`a closing consumer group member ${condition}`, async () => {
    const epochs: number[] = [];
    const joining = Promise.withResolvers<void>();
    const cluster = {
      world: createRealWorld({ logger: silentLogger }),
      metadata: { topics: new Map([[topic.name, topic]]), errors: new Map() },
      persist: (_what: string, _deadline: unknown, attempt: () => Promise<unknown>) => attempt(),
      async send(_target: unknown, _api: unknown, messageOf: RequestBuilder<Heartbeat>, how: { deadline: Deadline }) {
        const isJoin = epochs.length === 0;
        if (isSent) epochs.push((messageOf(1) as Heartbeat).memberEpoch);
        joining.resolve();
        return isJoin ? how.deadline.within(new Promise(() => {}), "no response") : response;
      },
    };
    const membership = createConsumerMembership({
      explainWait: async () => ({ isStable: true, wait: undefined }),
      cluster: cluster as unknown as Cluster,
      logger: silentLogger,
      settings: resolveConsumerSettings({ group: "g" }, 1),
      groupId: "g",
      topics: new SubscribedTopics("orders", silentLogger),
    });
    membership.start({ assigned() {}, revoked: async () => {}, lost() {}, failed: joining.reject });
    await joining.promise;
    const deadline = new Deadline(cluster.world.clock, 1000);
    await membership.leave(deadline);
    assert.deepEqual([epochs, deadline.isOver], [expected, false]);
  });
