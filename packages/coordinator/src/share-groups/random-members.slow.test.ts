/**
 * Correct members, and coordinators with random failures: lost responses, failed writes, leader changes, growing
 * topics, an unavailable share coordinator. No member ever gets a partition without state. After the failures all
 * partitions have members, and no member has more than its share.
 */
import assert from "node:assert";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import * as fc from "fast-check";
import { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { ShareGroupRequests } from "../group-coordinator/share-group-requests.ts";
import { type GroupRecord, groupRecordSerde } from "../groups/group-record.ts";
import type { GroupSettings } from "../groups/group-settings.ts";
import { CoordinatorTestBed } from "../runtime/test-bed.ts";
import { MemoryShareStateStore } from "./memory-share-state-store.ts";
import { ShareGroup } from "./share-group.ts";

const groupId = "g";
/** Longer than a random run, in which a member may never get through. */
const sessionTimeoutMs = 45_000;
const retryMs = 5000;
const [stepsMax, stepMs] = [80, 500];
const [quietRounds, quietMs] = [60, 1000];
const memberIds = ["m0", "m1", "m2", "m3"];
const settings = {
  offsetsRetentionCheckIntervalMs: 1_000_000,
  shareMembersMax: 10,
  shareInitializeRetryMs: retryMs,
  shareGroup: () => ({ sessionTimeoutMs, heartbeatIntervalMs: 5000, assignmentIntervalMs: 1000 }),
} as unknown as GroupSettings;

class World {
  #state: GroupCoordinatorState | undefined;
  #partitions = 0;
  readonly states = new MemoryShareStateStore();
  readonly bed = new CoordinatorTestBed<GroupCoordinatorState, GroupRecord>({
    serde: groupRecordSerde,
    createState: (services) => {
      this.#state = new GroupCoordinatorState(services, () => settings);
      return this.#state;
    },
    operations: {},
  });
  readonly requests = new ShareGroupRequests(
    { run: (_groupId, operation, request, context) => this.bed.run(operation, request, context) },
    this.states,
  );
  readonly members: readonly Member[] = memberIds.map((id) => new Member(this, id));

  grow(): void {
    this.#partitions++;
    this.bed.setTopics({ a: this.#partitions, b: 1 });
  }

  get partitionNames(): string[] {
    return [...Array.from({ length: this.#partitions }, (_, partition) => `a ${partition}`), "b 0"];
  }

  assertAllHaveStates(): void {
    for (const { reads } of this.members) {
      for (const name of reads) assert(this.states.has(groupId, name), `${name} has no state`);
    }
  }

  async restart(): Promise<void> {
    await this.bed.pass();
    const before = this.#recorded();
    this.bed.restart();
    await this.bed.pass();
    assert.deepEqual(this.#recorded(), before, "the log brings everything back");
  }

  #recorded(): unknown {
    const group = this.#state?.groups.get(groupId);
    if (!(group instanceof ShareGroup)) return undefined;
    const { epoch, metadataHash, target, targets, members, states } = group;
    return { epoch, metadataHash, target, targets, members, states: { ...states, sinceMs: 0 } };
  }
}

class Member {
  /** The partitions, as the first letter of the topic's id and the partition's index. */
  reads: readonly string[] = [];
  readonly #world: World;
  readonly #id: string;
  #epoch = 0;

  constructor(world: World, id: string) {
    this.#world = world;
    this.#id = id;
  }

  /** `isLost`: the response is lost. */
  beat(isLost = false): void {
    void this.#send(this.#epoch).then(({ errorCode: error, memberEpoch, assignment }) => {
      if (isLost) return;
      const isOut = [errorCode.FENCED_MEMBER_EPOCH, errorCode.UNKNOWN_MEMBER_ID, errorCode.GROUP_ID_NOT_FOUND];
      if (isOut.some((code) => code === error)) this.#forget();
      if (error !== errorCode.NONE) return;
      this.#epoch = memberEpoch;
      if (assignment === null) return;
      this.reads = assignment.topicPartitions.flatMap(({ topicId, partitions }) =>
        partitions.map((partition) => `${topicId[0]} ${partition}`),
      );
    });
  }

  leave(): void {
    if (this.#epoch > 0) void this.#send(-1);
    this.#forget();
  }

  #forget(): void {
    this.#epoch = 0;
    this.reads = [];
  }

  /** Always sends all fields, like a client that may have missed a response. */
  #send(memberEpoch: number) {
    const request = { groupId, memberId: this.#id, memberEpoch, rackId: null, subscribedTopicNames: ["a", "b"] };
    return this.#world.requests.heartbeat(request, { apiVersion: 1, clientId: "client", clientHost: "/127.0.0.1" });
  }
}

const events = {
  beat: (world: World, who: number) => world.members[who]?.beat(),
  responseIsLost: (world: World, who: number) => world.members[who]?.beat(true),
  leave: (world: World, who: number) => world.members[who]?.leave(),
  leadershipEnds: (world: World) => world.restart(),
  nextWriteFails: (world: World) => {
    world.bed.log.failing = errorCode.KAFKA_STORAGE_ERROR;
  },
  topicGrows: (world: World) => world.grow(),
  shareCoordinatorGoes: (world: World) => {
    world.states.failing = errorCode.COORDINATOR_NOT_AVAILABLE;
  },
  shareCoordinatorComes: (world: World) => {
    world.states.failing = errorCode.NONE;
  },
};
const beats = Array.from({ length: 10 }, () => "beat" as const);
const names = Object.keys(events) as (keyof typeof events)[];
const step = fc.tuple(fc.constantFrom(...beats, ...names), fc.nat(memberIds.length - 1));

test("a share group assigns only initialized partitions, and assigns every initialized partition once the group is stable", async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: stepsMax, size: "max" }), async (walk) => {
      const world = new World();
      world.grow();
      await world.bed.pass();
      for (const [what, who] of walk) {
        await events[what](world, who);
        await world.bed.pass(stepMs);
        world.assertAllHaveStates();
      }
      world.bed.log.failing = undefined;
      world.states.failing = errorCode.NONE;
      for (let round = 0; round < quietRounds; round++) {
        for (const each of world.members) each.beat();
        await world.bed.pass(quietMs);
      }
      world.assertAllHaveStates();
      const { partitionNames, members } = world;
      assert.deepEqual(new Set(members.flatMap(({ reads }) => reads)), new Set(partitionNames));
      const deliveries = partitionNames.length * Math.ceil(members.length / partitionNames.length);
      const share = Math.ceil(deliveries / members.length);
      assert(
        members.every(({ reads }) => reads.length <= share),
        JSON.stringify(members.map(({ reads }) => reads)),
      );
    }),
  );
});
