/**
 * Correct threads, some of them in one process, and a coordinator with random failures: lost responses, failed writes,
 * leader changes, growing topics, changing numbers of standby replicas. An active task never has two owners, and a
 * process never has a task twice. After the failures the tasks are evenly distributed.
 */
import assert from "node:assert";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import * as fc from "fast-check";
import { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { type GroupRecord, groupRecordSerde } from "../groups/group-record.ts";
import type { GroupSettings } from "../groups/group-settings.ts";
import { CoordinatorTestBed } from "../runtime/test-bed.ts";
import { streamsGroupHeartbeat } from "./streams-group-heartbeat.ts";
import { noTasks, type TaskSet, type TasksByKind, tasksFromLists, tasksToLists } from "./tasks.ts";

const groupId = "g";
const timeoutMs = 1_000_000;
/**
 * Longer than a random run, in which a member may never get through. Members that left unnoticed are removed after it.
 */
const sessionTimeoutMs = 45_000;
const [stepsMax, stepMs] = [80, 500];
const [quietRounds, quietMs] = [60, 1000];
const processes = ["p1", "p1", "p2", "p3"];

/** Counts the records of `a`, and forwards those of `b`. */
const subtopologies = [
  {
    subtopologyId: "0",
    sourceTopics: ["a"],
    stateChangelogTopics: [{ name: "counts", partitions: 0, replicationFactor: 0 }],
  },
  { subtopologyId: "1", sourceTopics: ["b"], stateChangelogTopics: [] },
].map((each) => ({
  ...each,
  stateChangelogTopics: each.stateChangelogTopics.map((topic) => ({ ...topic, topicConfigs: [] })),
  ...{ sourceTopicRegex: [], repartitionSinkTopics: [], repartitionSourceTopics: [], copartitionGroups: [] },
}));
const topology = { epoch: 0, subtopologies };

class World {
  standbyReplicas = 0;
  readonly bed = new CoordinatorTestBed<GroupCoordinatorState, GroupRecord>({
    serde: groupRecordSerde,
    createState: (services) => new GroupCoordinatorState(services, () => this.#settings()),
    operations: {},
  });
  readonly members: readonly Member[] = processes.map((processId, index) => new Member(this, `m${index}`, processId));
  #partitions = 2;

  grow(): void {
    this.#partitions++;
    this.bed.setTopics({ a: this.#partitions, counts: this.#partitions, b: 1 });
  }

  get taskNames(): string[] {
    return [...Array.from({ length: this.#partitions }, (_, partition) => `0 ${partition}`), "1 0"];
  }

  assertSingleOwners(): void {
    const active = this.members.flatMap(({ owned }) => namesOf(owned.active));
    assert.deepEqual(active, [...new Set(active)]);
    for (const [processId, members] of Map.groupBy(this.members, ({ processId }) => processId)) {
      const tasks = members.flatMap(({ owned }) => [...namesOf(owned.active), ...namesOf(owned.standby)]);
      assert.deepEqual(tasks, [...new Set(tasks)], processId);
    }
  }

  #settings(): GroupSettings {
    const group = {
      sessionTimeoutMs,
      heartbeatIntervalMs: 5000,
      assignmentIntervalMs: 1000,
      initialRebalanceDelayMs: 700,
    };
    return {
      offsetsRetentionCheckIntervalMs: timeoutMs,
      streamsMembersMax: 10,
      streamsGroup: () => ({ ...group, standbyReplicas: this.standbyReplicas }),
    } as unknown as GroupSettings;
  }
}

function namesOf(tasks: TaskSet): string[] {
  return [...tasks].flatMap(([subtopologyId, partitions]) =>
    [...partitions].map((partition) => `${subtopologyId} ${partition}`),
  );
}

class Member {
  readonly processId: string;
  owned: TasksByKind = noTasks;
  readonly #world: World;
  readonly #id: string;
  #epoch = 0;

  constructor(world: World, id: string, processId: string) {
    this.#world = world;
    this.#id = id;
    this.processId = processId;
  }

  /** `isLost`: the response is lost. */
  beat(isLost = false): void {
    void this.#send(this.#epoch).then(({ response }) => {
      if (isLost) return;
      const { errorCode: error, memberEpoch, activeTasks, standbyTasks, warmupTasks } = response;
      const isOut = [errorCode.FENCED_MEMBER_EPOCH, errorCode.UNKNOWN_MEMBER_ID, errorCode.GROUP_ID_NOT_FOUND];
      if (isOut.some((code) => code === error)) this.#forget();
      if (error !== errorCode.NONE) return;
      this.#epoch = memberEpoch;
      if (activeTasks === null || standbyTasks === null || warmupTasks === null) return;
      this.owned = tasksFromLists({ activeTasks, standbyTasks, warmupTasks });
    });
  }

  leave(): void {
    if (this.#epoch > 0) void this.#send(-1);
    this.#forget();
  }

  #forget(): void {
    this.#epoch = 0;
    this.owned = noTasks;
  }

  #send(memberEpoch: number) {
    const isJoining = memberEpoch === 0;
    if (isJoining) this.owned = noTasks;
    return this.#world.bed.run(streamsGroupHeartbeat, {
      ...{ groupId, memberId: this.#id, memberEpoch, endpointInformationEpoch: 0, instanceId: null, rackId: null },
      ...{ rebalanceTimeoutMs: timeoutMs, processId: this.processId, topology: isJoining ? topology : null },
      ...tasksToLists(this.owned),
      ...{ userEndpoint: null, clientTags: null, taskOffsets: null, taskEndOffsets: null, shutdownApplication: false },
    });
  }
}

const events = {
  beat: (world: World, who: number) => world.members[who]?.beat(),
  responseIsLost: (world: World, who: number) => world.members[who]?.beat(true),
  leave: (world: World, who: number) => world.members[who]?.leave(),
  leadershipEnds: (world: World) => world.bed.restart(),
  nextWriteFails: (world: World) => {
    world.bed.log.failing = errorCode.KAFKA_STORAGE_ERROR;
  },
  topicGrows: (world: World) => world.grow(),
  standbysAreRequested: (world: World, who: number) => {
    world.standbyReplicas = who % 3;
  },
};
const beats = Array.from({ length: 10 }, () => "beat" as const);
const names = Object.keys(events) as (keyof typeof events)[];
const step = fc.tuple(fc.constantFrom(...beats, ...names), fc.nat(processes.length - 1));

test("in a streams group no active task has two owners, and tasks are balanced once the group is stable", async () => {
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
        for (const each of world.members) each.beat();
        await world.bed.pass(quietMs);
        world.assertSingleOwners();
      }
      const active = world.members.map(({ owned }) => namesOf(owned.active));
      assert.deepEqual(active.flat().sort(), world.taskNames.sort());
      const share = Math.ceil(world.taskNames.length / processes.length);
      assert(
        active.every(({ length }) => length <= share),
        JSON.stringify(active),
      );
      const copies = world.members.flatMap(({ owned }) => namesOf(owned.standby));
      assert.equal(copies.length, world.standbyReplicas * (world.taskNames.length - 1));
    }),
  );
});
