/**
 * Random walks through streams groups: threads of several processes join, heartbeat, give tasks up, commit, leave, or
 * claim what is not so. After each step the response and the whole group are what they are at Apache Kafka: the same
 * threads have the same tasks, and copies of them.
 *
 * `SAMSA_SEED` is the first walk's (a failure names its own), `SAMSA_WALKS` specifies how many.
 */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { testSeed } from "@samsa/env/seeds";
import { type ErrorName, errorByCode } from "@samsa/protocol";
import { offsetCommitRequest } from "@samsa/protocol/messages/offset-commit-request";
import { offsetCommitResponse } from "@samsa/protocol/messages/offset-commit-response";
import { offsetFetchRequest } from "@samsa/protocol/messages/offset-fetch-request";
import { offsetFetchResponse } from "@samsa/protocol/messages/offset-fetch-response";
import { streamsGroupDescribeRequest } from "@samsa/protocol/messages/streams-group-describe-request";
import { streamsGroupDescribeResponse } from "@samsa/protocol/messages/streams-group-describe-response";
import {
  type StreamsGroupHeartbeatRequestTopology,
  streamsGroupHeartbeatRequest,
} from "@samsa/protocol/messages/streams-group-heartbeat-request";
import { streamsGroupHeartbeatResponse } from "@samsa/protocol/messages/streams-group-heartbeat-response";
import { createTopics } from "../requests/admin.ts";
import { openRawConnection, type RawConnection } from "../requests/raw-connection.ts";
import { findCoordinator, sendRequest } from "../requests/raw-coordinators.ts";
import { StreamsMember, settleTasks } from "../requests/raw-streams-member.ts";
import { type NodeSetup, type RunningBroker, removeSetup, setUpNode, startBroker } from "../targets.ts";

const walks = Number(process.env.SAMSA_WALKS ?? 40);
const stepsPerWalk = 50;
const firstSeed = testSeed;
const names = ["m0", "m1", "m2", "m3", "m4"];
const processes = ["left", "left", "right", "right", "alone"];
const refusals: readonly ErrorName[] = [
  ...(["UNKNOWN_MEMBER_ID", "FENCED_MEMBER_EPOCH", "GROUP_ID_NOT_FOUND", "STALE_MEMBER_EPOCH"] as const),
  "INVALID_REQUEST",
];

const heartbeat = { request: streamsGroupHeartbeatRequest, response: streamsGroupHeartbeatResponse, version: 0 };
const describe = { request: streamsGroupDescribeRequest, response: streamsGroupDescribeResponse, version: 0 };
const commit = { request: offsetCommitRequest, response: offsetCommitResponse, version: 9 };
const fetchOffsets = { request: offsetFetchRequest, response: offsetFetchResponse, version: 9 };

const partitions = { a: 3, b: 2, "store-a": 3, "store-b": 2 } as const;
const reads = (subtopologyId: string, topic: keyof typeof partitions, ...stores: (keyof typeof partitions)[]) => ({
  ...{ subtopologyId, sourceTopics: [topic], sourceTopicRegex: [], repartitionSinkTopics: [] },
  ...{ repartitionSourceTopics: [], copartitionGroups: [] },
  stateChangelogTopics: stores.map((name) => ({ name, partitions: 0, replicationFactor: 0, topicConfigs: [] })),
});
const graphs: readonly StreamsGroupHeartbeatRequestTopology["subtopologies"][] = [
  [reads("0", "a", "store-a")],
  [reads("0", "a", "store-a"), reads("1", "b")],
  [reads("0", "a", "store-a"), reads("1", "b", "store-b")],
];

interface Member {
  readonly name: string;
  readonly memberId: string;
  readonly epoch: number;
  readonly owned: Tasks;
}

type TaskIds = readonly { readonly subtopologyId: string; readonly partitions: readonly number[] }[];
interface Tasks {
  readonly activeTasks: TaskIds;
  readonly standbyTasks: TaskIds;
  readonly warmupTasks: TaskIds;
}
const noTasks: Tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] };

let nodes: { setup: NodeSetup; broker: RunningBroker; connection: RawConnection }[] = [];

before(async () => {
  const properties = {
    "group.streams.assignment.interval.ms": "0",
    "group.streams.initial.rebalance.delay.ms": "0",
    "group.streams.num.standby.replicas": "1",
  };
  for (const kind of ["samsa", "apache-kafka"] as const) {
    const setup = await setUpNode({ formatBy: kind, properties });
    const broker = await startBroker(kind, setup);
    const connection = await openRawConnection(setup.bootstrap);
    nodes.push({ setup, broker, connection });
    await findCoordinator(connection, "group", "g");
    await createTopics(
      setup.bootstrap,
      Object.entries(partitions).map(([name, count]) => ({ name, partitions: count })),
    );
    // Retries until the coordinator knows the topics.
    const first = new StreamsMember(
      connection,
      { groupId: "first", memberId: "first" },
      { topology: { epoch: 0, subtopologies: graphs[2] ?? [] } },
    );
    await settleTasks([first], partitions.a + partitions.b);
  }
});

after(async () => {
  for (const { setup, broker, connection } of nodes) {
    connection.close();
    await broker.stop();
    removeSetup(setup);
  }
  nodes = [];
});

function inOneOrder(values: unknown[]): void {
  values.sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1));
}

/** The bucket of a text in a Java HashMap of the smallest size, 16. */
function bucketOf(text: string): number {
  const hash = [...text].reduce((mixed, each) => (mixed * 31 + each.charCodeAt(0)) | 0, 0);
  return (hash ^ (hash >>> 16)) & 15;
}

class Walk {
  readonly #groupId: string;
  readonly #subtopologies: StreamsGroupHeartbeatRequestTopology["subtopologies"];
  readonly #members = new Map<string, Member>();
  readonly #ids = new Map<string, string>();
  readonly #steps: string[] = [];
  #state: number;
  #joins = 0;

  constructor(seed: number) {
    this.#state = seed;
    this.#groupId = `walk-${seed}`;
    this.#subtopologies = this.#pick(graphs);
  }

  async go(): Promise<void> {
    for (let step = 0; step < stepsPerWalk; step++) {
      await this.#step();
      await this.#both("describe", async (connection) => {
        const { groups } = await sendRequest(connection, describe, { groupIds: [this.#groupId] }, refusals);
        // The topology is reduced to its size: Kafka reports the partition counts of internal topics only after the
        // group's next write.
        return groups.map(({ topology, members, ...group }) => ({
          ...{ ...group, subtopologies: topology?.subtopologies?.length },
          members: members.sort((a, b) => (a.memberId < b.memberId ? -1 : 1)),
        }));
      });
    }
  }

  async #step(): Promise<void> {
    const name = this.#pick(names);
    const member = this.#members.get(name);
    if (member === undefined) return this.#join({ name, memberId: this.#idOf(name), epoch: 0, owned: noTasks });
    if (this.#draw(4) === 0) await this.#commit(member);
    switch (this.#pick(["beat", "beat", "owns", "owns", "owns", "owns", "again", "leave", "epoch"])) {
      case "beat":
        return this.#beat("beat", member, {});
      case "owns":
        return this.#beat("owns", member, member.owned);
      case "again":
        return this.#join({ ...member, epoch: 0, owned: noTasks });
      case "epoch":
        return this.#beat("epoch", { ...member, epoch: member.epoch + this.#pick([1, -1, 5]) }, member.owned);
      default:
        await this.#beat("leave", { ...member, epoch: -1 }, {});
        this.#members.delete(name);
        this.#ids.delete(name);
    }
  }

  async #join(member: Member): Promise<void> {
    const process = processes[names.indexOf(member.name)] ?? "";
    await this.#beat("join", member, {
      ...{
        rebalanceTimeoutMs: 300_000,
        processId: process,
        topology: { epoch: 0, subtopologies: this.#subtopologies },
      },
      ...{ userEndpoint: { host: process, port: 1 }, ...noTasks },
    });
  }

  async #beat(what: string, member: Member, message: object): Promise<void> {
    const { name, memberId, epoch } = member;
    const reply = await this.#both(`${what} ${JSON.stringify(member)}`, async (connection) => {
      const request = { groupId: this.#groupId, memberId, memberEpoch: epoch, ...message };
      const response = await sendRequest(connection, heartbeat, request, refusals);
      // The order of endpoints and their topics differs with each start of the JVM.
      const endpoints = response.partitionsByUserEndpoint ?? [];
      for (const { activePartitions, standbyPartitions } of endpoints) {
        for (const topics of [activePartitions, standbyPartitions]) inOneOrder(topics);
      }
      inOneOrder(endpoints);
      // Kafka 4.3.1 does not set this field yet.
      return { ...response, taskOffsetIntervalMs: 0 };
    });
    if (reply.errorCode !== 0) {
      if (errorByCode(reply.errorCode).name !== "INVALID_REQUEST") this.#members.delete(name);
      return;
    }
    const { activeTasks, standbyTasks, warmupTasks } = reply;
    const isAssigned = activeTasks !== null && standbyTasks !== null && warmupTasks !== null;
    const owned = isAssigned ? { activeTasks, standbyTasks, warmupTasks } : member.owned;
    this.#members.set(name, { ...member, epoch: reply.memberEpoch, owned });
  }

  /** Sometimes with an old epoch, or for partitions of other members. */
  async #commit({ memberId, epoch }: Member): Promise<void> {
    const claim = epoch - this.#pick([0, 0, 1, 2, -1]);
    const topics = [{ name: "a", partitions: [{ partitionIndex: this.#draw(3), committedOffset: 1 }] }];
    const member = { groupId: this.#groupId, memberId };
    await this.#both(`commit ${memberId} ${claim}`, (connection) =>
      sendRequest(connection, commit, { ...member, generationIdOrMemberEpoch: claim, topics }, refusals),
    );
    await this.#both(`fetch ${memberId} ${claim}`, async (connection) => {
      const groups = [{ ...member, memberEpoch: claim, topics: null }];
      const response = await sendRequest(connection, fetchOffsets, { groups }, refusals);
      return response.groups.map(({ errorCode }) => errorCode);
    });
  }

  /** Runs the step on both brokers and compares the responses. */
  async #both<Result>(what: string, send: (connection: RawConnection) => Promise<Result>): Promise<Result> {
    const [ours, theirs] = await Promise.all(nodes.map(({ connection }) => send(connection)));
    if (what !== "describe") this.#steps.push(`${what} -> ${JSON.stringify(theirs)}`);
    assert.deepEqual(
      ours,
      theirs,
      `${what}\n${this.#steps.join("\n")}\n${JSON.stringify(ours)}\n${JSON.stringify(theirs)}`,
    );
    return theirs as Result;
  }

  /**
   * A fenced member joins again with the same id. No two ids share a bucket of Java's hash tables, because then the
   * order in which members joined would matter.
   */
  #idOf(name: string): string {
    let memberId = this.#ids.get(name) ?? "";
    while (memberId === "" || bucketOf(memberId) !== names.indexOf(name) * 3) memberId = `${name}.${this.#joins++}`;
    this.#ids.set(name, memberId);
    return memberId;
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#draw(items.length)] as T;
  }

  #draw(end: number): number {
    this.#state = (Math.imul(this.#state, 1_664_525) + 1_013_904_223) >>> 0;
    return (this.#state >>> 8) % end;
  }
}

for (let seed = firstSeed; seed < firstSeed + walks; seed++) {
  test(`random streams group requests get the same responses as on Apache Kafka (seed ${seed})`, () =>
    new Walk(seed).go());
}
