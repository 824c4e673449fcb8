/**
 * When a response to a member of a consumer group gets lost, the member sends its partitions again. Otherwise the broker
 * would fence it.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import type { Cluster } from "../../../cluster/cluster.ts";
import { Deadline } from "../../../cluster/deadline.ts";
import type { MessageOf } from "../../../connections/api.ts";
import { KafkaError } from "../../../kafka-error.ts";
import { consumerSettings } from "../../consumer-options.ts";
import { SubscribedTopics } from "../subscribed-topics.ts";
import { consumerMembership } from "./consumer-membership.ts";

interface Heartbeat {
  readonly subscribedTopicNames: readonly string[] | null;
  readonly rebalanceTimeoutMs?: number;
  readonly topicPartitions: readonly { readonly partitions: readonly number[] }[] | null;
}

const topic = { name: "orders", id: "id", partitions: [] };
const assignment = { topicPartitions: [{ topicId: "id", partitions: [0, 1] }] };
const response = { errorCode: 0, memberEpoch: 1, heartbeatIntervalMs: 1, assignment: null };

test("after a lost heartbeat response, the next heartbeat reports the member's full state", async () => {
  const said: Heartbeat["topicPartitions"][] = [];
  const isCompleteBatch: boolean[] = [];
  const received = Promise.withResolvers<void>();
  const responses = [{ ...response, assignment }, response, response, "lost", response];
  const cluster = {
    world: createRealWorld({ logger: silentLogger }),
    metadata: { topics: new Map([[topic.name, topic]]), errors: new Map() },
    async persist(_what: string, _deadline: unknown, attempt: () => Promise<unknown>) {
      return attempt().catch(attempt);
    },
    async send(_target: unknown, _api: unknown, messageOf: MessageOf<Heartbeat>) {
      const { topicPartitions, subscribedTopicNames, rebalanceTimeoutMs } = messageOf(1) as Heartbeat;
      said.push(topicPartitions);
      isCompleteBatch.push(subscribedTopicNames !== null && rebalanceTimeoutMs !== undefined);
      const next = responses.shift();
      if (responses.length === 0) received.resolve();
      if (next === "lost") throw new KafkaError("CONNECTION_FAILED", "the answer is lost");
      return next ?? response;
    },
  };
  const membership = consumerMembership({
    cluster: cluster as unknown as Cluster,
    logger: silentLogger,
    settings: consumerSettings({ group: "g" }, 1),
    groupId: "g",
    topics: new SubscribedTopics("orders", silentLogger),
  });
  membership.start({ assigned() {}, revoked: async () => {}, lost() {}, failed: received.reject });
  await received.promise;
  await membership.leave(new Deadline(cluster.world.clock, 1000));
  const reported = said.slice(0, 5).map((partitions) => partitions?.flatMap((each) => each.partitions));
  assert.deepEqual(reported, [[], [0, 1], undefined, undefined, [0, 1]]);
  // Only a heartbeat with everything in it is answered with the assignment once more.
  assert.deepEqual(isCompleteBatch.slice(0, 5), [true, true, false, false, true]);
});
