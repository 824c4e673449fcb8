/**
 * Correct members of both protocols, and a coordinator with random failures: lost responses, failed writes, leader
 * changes, growing topics. A partition never has two owners, and after the failures each one has an owner.
 */
import assert from "node:assert";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import * as fc from "fast-check";
import { classicGroupHeartbeat as classicHeartbeat } from "../classic-protocol/heartbeat.ts";
import { joinGroup } from "../classic-protocol/join-group.ts";
import { leaveGroup } from "../classic-protocol/leave-group.ts";
import { syncGroup } from "../classic-protocol/sync-group.ts";
import { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { Assignment } from "../groups/assignment.ts";
import { type GroupRecord, groupRecordSerde } from "../groups/group-record.ts";
import type { GroupSettings } from "../groups/group-settings.ts";
import { CoordinatorTestBed } from "../runtime/test-bed.ts";
import { consumerGroupHeartbeat } from "./consumer-group-heartbeat.ts";
import { decodeConsumerAssignment, encodeConsumerAssignment } from "./migration/consumer-protocol.ts";

const groupId = "g";
const timeoutMs = 1_000_000;
/**
 * Longer than a random run, in which a member may never get through. Members that left unnoticed are removed after it.
 */
const sessionTimeoutMs = 45_000;
const [stepsMax, stepMs] = [80, 500];
const [quietRounds, quietMs] = [60, 1000];
const settings = {
  initialRebalanceDelayMs: 0,
  classicMembersMax: 10,
  offsetsRetentionCheckIntervalMs: timeoutMs,
  consumerMembersMax: 10,
  consumerAssignors: ["uniform", "range"],
  migrationPolicy: "bidirectional",
  consumerGroup: () => ({ sessionTimeoutMs, heartbeatIntervalMs: 5000, assignmentIntervalMs: 1000 }),
} as unknown as GroupSettings;

/**
 * Version 1, the topics "a" and "b", no user data, no owned partitions: such a member revokes everything before it
 * rejoins.
 */
const subscription = Buffer.from("000100000002000161000162ffffffff00000000", "hex");
const protocols = [{ name: "range", metadata: subscription }];
const protocol = { protocolType: "consumer", protocolName: "range" };

class World {
  state: GroupCoordinatorState | undefined;
  readonly bed = new CoordinatorTestBed<GroupCoordinatorState, GroupRecord>({
    serde: groupRecordSerde,
    createState: (services) => {
      this.state = new GroupCoordinatorState(services, () => settings);
      return this.state;
    },
    operations: {},
  });
  readonly members: readonly Member[] = ["one", "two", "three"].map((id) => new ConsumerMember(this, id));
  readonly classicMembers: readonly Member[] = [new ClassicMember(this), new ClassicMember(this)];
  #partitions = 2;

  get all(): readonly Member[] {
    return [...this.members, ...this.classicMembers];
  }

  grow(): void {
    this.bed.setTopics({ a: this.#partitions++, b: 1 });
  }

  get partitions(): string[] {
    const { topics } = (this.state as GroupCoordinatorState).services.image();
    return [...topics.byName.values()].flatMap(({ id, partitions }) =>
      [...partitions.keys()].map((at) => `${id} ${at}`),
    );
  }

  assertSingleOwners(): void {
    const owned = this.all.flatMap((member) => namesOf(member.owned));
    assert.deepEqual(owned, [...new Set(owned)]);
  }
}

function namesOf(owned: Assignment): string[] {
  return [...owned].flatMap(([topicId, partitions]) => [...partitions].map((partition) => `${topicId} ${partition}`));
}

interface Member {
  readonly owned: Assignment;
  /** `isLost`: the response is lost. */
  beat(isLost?: boolean): void;
  leave(): void;
}

class ConsumerMember implements Member {
  owned: Assignment = new Map();
  readonly #world: World;
  readonly #id: string;
  #epoch = 0;

  constructor(world: World, id: string) {
    this.#world = world;
    this.#id = id;
  }

  beat(isLost = false): void {
    const owned = Array.from(this.owned, ([topicId, partitions]) => ({ topicId, partitions: [...partitions] }));
    void this.#send(this.#epoch, owned).then(({ errorCode: error, memberEpoch, assignment }) => {
      if (isLost) return;
      if (
        error === errorCode.FENCED_MEMBER_EPOCH ||
        error === errorCode.UNKNOWN_MEMBER_ID ||
        error === errorCode.GROUP_ID_NOT_FOUND
      )
        this.#forget();
      if (error !== errorCode.NONE) return;
      this.#epoch = memberEpoch;
      if (assignment === null) return;
      this.owned = new Map(assignment.topicPartitions.map((each) => [each.topicId, new Set(each.partitions)]));
    });
  }

  leave(): void {
    if (this.#epoch > 0) void this.#send(-1, []);
    this.#forget();
  }

  #forget(): void {
    this.#epoch = 0;
    this.owned = new Map();
  }

  #send(memberEpoch: number, topicPartitions: { topicId: string; partitions: number[] }[]) {
    const request = { groupId, memberId: this.#id, memberEpoch, instanceId: null, rackId: null, serverAssignor: null };
    const fields = { rebalanceTimeoutMs: timeoutMs, subscribedTopicNames: ["a", "b"], subscribedTopicRegex: null };
    return this.#world.bed.run(consumerGroupHeartbeat, { ...request, ...fields, topicPartitions }, { apiVersion: 1 });
  }
}

class ClassicMember implements Member {
  owned: Assignment = new Map();
  readonly #world: World;
  #memberId = "";
  #generationId = -1;
  /** Between JoinGroup and the SyncGroup response. */
  #isJoining = false;

  constructor(world: World) {
    this.#world = world;
  }

  get #self() {
    return { groupId, memberId: this.#memberId, groupInstanceId: null, generationId: this.#generationId };
  }

  beat(isLost = false): void {
    if (this.#isJoining) return;
    if (this.#generationId < 0) return void this.#join();
    void this.#world.bed.run(classicHeartbeat, this.#self).then(({ errorCode: error }) => {
      if (isLost || this.#isJoining || error === errorCode.NONE || error === errorCode.NOT_COORDINATOR) return;
      if (error === errorCode.UNKNOWN_MEMBER_ID) this.#memberId = "";
      void this.#join();
    });
  }

  leave(): void {
    if (this.#isJoining) return;
    const members = [{ memberId: this.#memberId, groupInstanceId: null, reason: null }];
    if (this.#memberId !== "") void this.#world.bed.run(leaveGroup, { groupId, memberId: "", members });
    [this.#memberId, this.#generationId, this.owned] = ["", -1, new Map()];
  }

  async #join(): Promise<void> {
    [this.#isJoining, this.owned] = [true, new Map()];
    const { bed } = this.#world;
    const timeouts = { sessionTimeoutMs, rebalanceTimeoutMs: timeoutMs };
    const join = () => {
      const request = { ...this.#self, ...timeouts, protocolType: "consumer", protocols, reason: null };
      return bed.run(joinGroup, request, { apiVersion: 9 });
    };
    let joined = await join();
    if (joined.errorCode === errorCode.MEMBER_ID_REQUIRED) {
      this.#memberId = joined.memberId ?? "";
      joined = await join();
    }
    if (joined.errorCode === errorCode.UNKNOWN_MEMBER_ID) this.#memberId = "";
    if (joined.errorCode === errorCode.NONE) {
      [this.#memberId, this.#generationId] = [joined.memberId ?? "", joined.generationId ?? -1];
      const isLeader = joined.leader === joined.memberId;
      const assignments = isLeader ? this.#assign((joined.members ?? []).map(({ memberId = "" }) => memberId)) : [];
      const synced = await bed.run(syncGroup, { ...this.#self, ...protocol, assignments });
      const { image } = (this.#world.state as GroupCoordinatorState).services;
      const owned =
        synced.errorCode === errorCode.NONE
          ? decodeConsumerAssignment(synced.assignment as Buffer, image())
          : new Map();
      if (typeof owned !== "string") this.owned = owned;
      if (synced.errorCode !== errorCode.NONE) this.#generationId = -1;
    }
    this.#isJoining = false;
  }

  /** Assigns round-robin, as the group's leader. */
  #assign(memberIds: readonly string[]) {
    const { image } = (this.#world.state as GroupCoordinatorState).services;
    return memberIds.map((memberId, index) => {
      const own = this.#world.partitions
        .filter((_, at) => at % memberIds.length === index)
        .map((name) => name.split(" "));
      const topicIds = new Set(own.map(([topicId = ""]) => topicId));
      const partitionsOf = (topicId: string) =>
        own.flatMap(([id, partition]) => (id === topicId ? Number(partition) : []));
      const assignment = new Map([...topicIds].map((topicId) => [topicId, new Set(partitionsOf(topicId))]));
      return { memberId, assignment: encodeConsumerAssignment(assignment, subscription, image()) };
    });
  }
}

const events = {
  beat: (world: World, who: number) => world.all[who]?.beat(),
  responseIsLost: (world: World, who: number) => world.all[who]?.beat(true),
  leave: (world: World, who: number) => world.all[who]?.leave(),
  leadershipEnds: (world: World) => world.bed.restart(),
  nextWriteFails: (world: World) => {
    world.bed.log.failing = errorCode.KAFKA_STORAGE_ERROR;
  },
  topicGrows: (world: World) => world.grow(),
};
const beats = Array.from({ length: 8 }, () => "beat" as const);
const names = Object.keys(events) as (keyof typeof events)[];
const step = fc.tuple(fc.constantFrom(...beats, ...names), fc.nat(4));

test("in a consumer group no partition has two owners, and each partition has an owner once the group is stable", async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: stepsMax, size: "max" }), async (walk) => {
      const world = new World();
      world.grow();
      await world.bed.pass();
      for (const [what, who] of walk) {
        events[what](world, who);
        await world.bed.pass(stepMs);
        world.assertSingleOwners();
      }
      world.bed.log.failing = undefined;
      for (let round = 0; round < quietRounds; round++) {
        for (const each of world.all) each.beat();
        await world.bed.pass(quietMs);
        world.assertSingleOwners();
      }
      const owned = world.all.flatMap(({ owned: partitions }) => namesOf(partitions));
      assert.deepEqual(owned.sort(), world.partitions.sort());
    }),
  );
});
