/**
 * Random walks through share groups: members join, heartbeat, read other topics, leave, or claim what is not so. After
 * each step the response and the whole group are what they are at Apache Kafka: the same members read the same
 * partitions.
 *
 * `SAMSA_SEED` is the first walk's (a failure names its own), `SAMSA_WALKS` specifies how many.
 */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { testSeed } from "@samsa/env/seeds";
import type { ErrorName } from "@samsa/protocol";
import { alterShareGroupOffsetsRequest } from "@samsa/protocol/messages/alter-share-group-offsets-request";
import { alterShareGroupOffsetsResponse } from "@samsa/protocol/messages/alter-share-group-offsets-response";
import { deleteGroupsRequest } from "@samsa/protocol/messages/delete-groups-request";
import { deleteGroupsResponse } from "@samsa/protocol/messages/delete-groups-response";
import { shareGroupDescribeRequest } from "@samsa/protocol/messages/share-group-describe-request";
import { shareGroupDescribeResponse } from "@samsa/protocol/messages/share-group-describe-response";
import { shareGroupHeartbeatRequest } from "@samsa/protocol/messages/share-group-heartbeat-request";
import { shareGroupHeartbeatResponse } from "@samsa/protocol/messages/share-group-heartbeat-response";
import { createTopics } from "../requests/admin.ts";
import { openRawConnection, type RawConnection } from "../requests/raw-connection.ts";
import { findCoordinator, sendRequest } from "../requests/raw-coordinators.ts";
import { type NodeSetup, type RunningBroker, removeSetup, setUpNode, startBroker } from "../targets.ts";

const walks = Number(process.env.SAMSA_WALKS ?? 40);
const stepsPerWalk = 50;
const firstSeed = testSeed;
const names = ["m0", "m1", "m2", "m3", "m4"];
/**
 * Reads a topic that no other member reads, so that the subscriptions differ and each topic is assigned separately. If
 * all members had the same subscription, the assignment would depend on topic ids, which differ between the brokers.
 */
const loner = "loner";
const partitions = { a: 3, b: 2, c: 1, d: 1 } as const;
const subscriptions = [["a"], ["a", "b"], ["b", "c"], ["a", "b", "c"], ["missing"]];
const refusals: readonly ErrorName[] = ["UNKNOWN_MEMBER_ID", "FENCED_MEMBER_EPOCH", "GROUP_ID_NOT_FOUND"];

const heartbeat = { request: shareGroupHeartbeatRequest, response: shareGroupHeartbeatResponse, version: 1 };
const describe = { request: shareGroupDescribeRequest, response: shareGroupDescribeResponse, version: 1 };
const alter = { request: alterShareGroupOffsetsRequest, response: alterShareGroupOffsetsResponse, version: 0 };
const deleteGroups = { request: deleteGroupsRequest, response: deleteGroupsResponse, version: 2 };

interface Side {
  readonly setup: NodeSetup;
  readonly broker: RunningBroker;
  readonly connection: RawConnection;
  /** Topic names by id. */
  readonly topics: Map<string, string>;
}

let sides: Side[] = [];

before(async () => {
  for (const kind of ["samsa", "apache-kafka"] as const) {
    const setup = await setUpNode({ formatBy: kind, properties: { "group.share.assignment.interval.ms": "0" } });
    const broker = await startBroker(kind, setup);
    const connection = await openRawConnection(setup.bootstrap);
    sides.push({ setup, broker, connection, topics: new Map() });
    await findCoordinator(connection, "group", "g");
    await createTopics(
      setup.bootstrap,
      Object.entries(partitions).map(([name, count]) => ({ name, partitions: count })),
    );
  }
});

after(async () => {
  for (const { setup, broker, connection } of sides) {
    connection.close();
    await broker.stop();
    removeSetup(setup);
  }
  sides = [];
});

class Walk {
  readonly #groupId: string;
  /** Member name → epoch. */
  readonly #epochs = new Map<string, number>();
  readonly #steps: string[] = [];
  #state: number;

  constructor(seed: number) {
    this.#state = seed;
    this.#groupId = `walk-${seed}`;
  }

  async go(): Promise<void> {
    await this.#giveOffsets();
    await this.#beat(loner, 0, ["d"]);
    for (let step = 0; step < stepsPerWalk; step++) {
      await this.#step();
      await this.#describe();
    }
    // Members remain in the group even if their last request was refused.
    for (const name of [loner, ...names]) await this.#beat(name, -1, null);
    await this.#describe();
    const message = { groupsNames: [this.#groupId] };
    await this.#both("delete", ({ connection }) => sendRequest(connection, deleteGroups, message));
    await this.#describe();
  }

  /** Initializes the state of all partitions before members join, so that no response depends on when this happens. */
  async #giveOffsets(): Promise<void> {
    const topics = Object.entries(partitions).map(([topicName, count]) => ({
      topicName,
      partitions: Array.from({ length: count }, (_, partitionIndex) => ({ partitionIndex, startOffset: 0 })),
    }));
    await this.#both("alter", async ({ connection, topics: known }) => {
      const { responses } = await sendRequest(connection, alter, { groupId: this.#groupId, topics });
      for (const { topicId, topicName } of responses) known.set(topicId, topicName);
    });
  }

  async #step(): Promise<void> {
    const name = this.#pick(names);
    const epoch = this.#epochs.get(name);
    if (epoch === undefined) return this.#beat(name, 0, this.#pick(subscriptions));
    switch (this.#pick(["beat", "beat", "beat", "all", "reads", "again", "leave", "epoch"])) {
      case "beat":
        return this.#beat(name, epoch, null);
      case "all":
        return this.#beat(loner, this.#epochs.get(loner) ?? 0, ["d"]);
      case "reads":
        return this.#beat(name, epoch, this.#pick(subscriptions));
      case "again":
        return this.#beat(name, 0, this.#pick(subscriptions));
      case "epoch":
        return this.#beat(name, Math.max(1, epoch + this.#pick([1, -1, -2, 5])), null);
      default:
        return this.#beat(name, -1, null);
    }
  }

  async #beat(memberId: string, memberEpoch: number, subscribedTopicNames: readonly string[] | null): Promise<void> {
    const request = { groupId: this.#groupId, memberId, memberEpoch, subscribedTopicNames };
    const reply = await this.#both(JSON.stringify(request), async ({ connection, topics }) => {
      const response = await sendRequest(connection, heartbeat, request, refusals);
      return { ...response, assignment: response.assignment && byName(response.assignment.topicPartitions, topics) };
    });
    if (reply.errorCode !== 0 || memberEpoch === -1) this.#epochs.delete(memberId);
    else this.#epochs.set(memberId, reply.memberEpoch);
  }

  async #describe(): Promise<void> {
    await this.#both("describe", async ({ connection, topics }) => {
      const { groups } = await sendRequest(connection, describe, { groupIds: [this.#groupId] }, refusals);
      return groups.map(({ members, ...group }) => ({
        ...group,
        members: members
          .map(({ assignment, subscribedTopicNames, ...member }) => ({
            ...{ ...member, subscribedTopicNames: subscribedTopicNames.sort() },
            assignment: byName(assignment.topicPartitions, topics),
          }))
          .sort((a, b) => (a.memberId < b.memberId ? -1 : 1)),
      }));
    });
  }

  /** Runs the step on both brokers and compares the responses. */
  async #both<Result>(what: string, send: (side: Side) => Promise<Result>): Promise<Result> {
    const [ours, theirs] = await Promise.all(sides.map(send));
    if (what !== "describe") this.#steps.push(`${what} -> ${JSON.stringify(theirs)}`);
    assert.deepEqual(
      ours,
      theirs,
      `${what}\n${this.#steps.join("\n")}\n${JSON.stringify(ours)}\n${JSON.stringify(theirs)}`,
    );
    return theirs as Result;
  }

  #pick<T>(items: readonly T[]): T {
    this.#state = (Math.imul(this.#state, 1_664_525) + 1_013_904_223) >>> 0;
    return items[(this.#state >>> 8) % items.length] as T;
  }
}

/** Omits topics without partitions, which Kafka sometimes lists. */
function byName(
  given: readonly { readonly topicId: string; readonly partitions: readonly number[] }[],
  topics: ReadonlyMap<string, string>,
): Record<string, readonly number[]> {
  const some = given.filter(({ partitions }) => partitions.length > 0);
  return Object.fromEntries(
    some.map(({ topicId, partitions }) => [topics.get(topicId) ?? topicId, [...partitions].sort((a, b) => a - b)]),
  );
}

for (let seed = firstSeed; seed < firstSeed + walks; seed++) {
  test(`random share group requests get the same responses as on Apache Kafka (seed ${seed})`, () =>
    new Walk(seed).go());
}
