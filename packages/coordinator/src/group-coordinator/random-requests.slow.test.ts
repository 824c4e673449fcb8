/**
 * Members, producers and administrators act in random order, writes fail and leaders change. The invariants must always
 * hold.
 */
import assert from "node:assert";
import { test } from "node:test";
import { zeroUuid } from "@samsa/protocol";
import * as fc from "fast-check";
import { classicGroupHeartbeat } from "../classic-protocol/heartbeat.ts";
import { joinGroup } from "../classic-protocol/join-group.ts";
import { leaveGroup } from "../classic-protocol/leave-group.ts";
import { syncGroup } from "../classic-protocol/sync-group.ts";
import { type GroupRecord, groupRecordSerde } from "../groups/group-record.ts";
import type { GroupSettings } from "../groups/group-settings.ts";
import { offsetCommit } from "../offsets/offset-commit.ts";
import { offsetDelete } from "../offsets/offset-delete.ts";
import { txnOffsetCommit } from "../offsets/txn-offset-commit.ts";
import { CoordinatorTestBed } from "../runtime/test-bed.ts";
import { StreamsGroup } from "../streams-groups/streams-group.ts";
import { streamsGroupHeartbeat } from "../streams-groups/streams-group-heartbeat.ts";
import { deleteGroup } from "./delete-group.ts";
import { GroupCoordinatorState } from "./group-state.ts";

const settings = {
  initialRebalanceDelayMs: 100,
  classicMembersMax: 3,
  offsetMetadataBytesMax: 10,
  offsetsRetentionMs: 3_600_000,
  offsetsRetentionCheckIntervalMs: 60_000,
  streamsMembersMax: 3,
  streamsGroup: () => ({
    ...{ sessionTimeoutMs: 10_000, heartbeatIntervalMs: 1000, assignmentIntervalMs: 1000 },
    ...{ initialRebalanceDelayMs: 100, standbyReplicas: 1 },
    ...{ taskOffsetIntervalMs: 60_000, acceptableRecoveryLag: 10_000 },
  }),
} as Partial<GroupSettings> as GroupSettings;
const timeouts = { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 20_000 };
/** After this time without requests every group is empty. */
const quietMs = 100_000;

/** What a client knows from the last response it got. */
interface Client {
  memberId: string;
  generationId: number;
  readonly groupInstanceId: string | null;
}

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
  readonly clients: readonly Client[] = [null, null, "one", "one"].map((groupInstanceId) => ({
    ...{ memberId: "", generationId: -1, groupInstanceId },
  }));
  readonly waiting = new Set<Promise<unknown>>();

  readonly send = <Response>(result: Promise<Response>, learn: (response: Response) => void = () => {}): void => {
    this.waiting.add(result);
    void result.then((response) => {
      this.waiting.delete(result);
      learn(response);
    });
  };

  /** All state that must be restored from the log, except for the log offsets of commits, which change. */
  recorded(): unknown {
    const { offsets, groups } = this.state as GroupCoordinatorState;
    return Array.from(groups.values(), (group) => {
      const tables = [offsets.stable, ...offsets.pendingOf(group.id)].map((table) =>
        Array.from(table.ofGroup(group.id), ([topic, partitions]) =>
          Array.from(partitions, ([index, { recordOffset: _, ...committed }]) => [topic, index, committed]),
        ),
      );
      return [group.id, tables.map((table) => table.flat().sort()), group instanceof StreamsGroup && hardOf(group)];
    }).sort();
  }
}

/**
 * The recorded part of a group's state. Classic groups are not checked, because some of their members are not in the
 * log.
 */
function hardOf({ members, targets, target, epoch, topology, validatedTopologyEpoch }: StreamsGroup): unknown {
  return { members, targets, target, epoch, topology, validatedTopologyEpoch };
}

const goingOn = {
  ...{ endpointInformationEpoch: 0, instanceId: null, rackId: null, rebalanceTimeoutMs: -1, topology: null },
  ...{ activeTasks: null, standbyTasks: null, warmupTasks: null, userEndpoint: null, clientTags: null },
  ...{ taskOffsets: null, taskEndOffsets: null, shutdownApplication: false },
};
const readsOrders = {
  ...{ subtopologyId: "0", sourceTopics: ["orders"], sourceTopicRegex: [], stateChangelogTopics: [] },
  ...{ repartitionSinkTopics: [], repartitionSourceTopics: [], copartitionGroups: [] },
};
const joining = {
  ...{ ...goingOn, rebalanceTimeoutMs: timeouts.rebalanceTimeoutMs },
  ...{ activeTasks: [], standbyTasks: [], warmupTasks: [], topology: { epoch: 0, subtopologies: [readsOrders] } },
};

type Step = (world: World) => void | Promise<void>;

const groupId = fc.constantFrom("g", "h");
const client = fc.nat(3);
const topics = fc.tuple(fc.nat(1), fc.nat(1000)).map(([partitionIndex, committedOffset]) => [
  {
    name: "orders",
    topicId: zeroUuid,
    partitions: [{ partitionIndex, committedOffset, committedLeaderEpoch: -1, committedMetadata: "" }],
  },
]);
const producerId = fc.constantFrom(1, 2);

const join = fc.tuple(groupId, client, fc.constantFrom(3, 9), fc.constantFrom("a", "b")).map(
  ([group, who, apiVersion, metadata]): Step =>
    ({ bed, clients, send }) => {
      const me = clients[who] as Client;
      const protocols = [{ name: "range", metadata: Buffer.from(metadata) }];
      const request = { groupId: group, ...me, ...timeouts, protocolType: "consumer", protocols, reason: null };
      send(bed.run(joinGroup, request, { apiVersion }), ({ memberId = "", generationId = -1 }) => {
        Object.assign(me, { memberId, generationId });
      });
    },
);

const sync = fc.tuple(groupId, client).map(
  ([group, who]): Step =>
    ({ bed, clients, send }) => {
      const assignments = clients.map(({ memberId }) => ({ memberId, assignment: Buffer.from("all") }));
      const me = clients[who] as Client;
      send(bed.run(syncGroup, { groupId: group, ...me, protocolType: null, protocolName: null, assignments }));
    },
);

const beat = fc.tuple(groupId, client).map(
  ([group, who]): Step =>
    ({ bed, clients, send }) =>
      send(bed.run(classicGroupHeartbeat, { groupId: group, ...(clients[who] as Client) })),
);

const leave = fc.tuple(groupId, client).map(
  ([group, who]): Step =>
    ({ bed, clients, send }) => {
      const members = [{ ...(clients[who] as Client), reason: null }];
      send(bed.run(leaveGroup, { groupId: group, memberId: "", members }));
    },
);

/** A Kafka Streams thread joins, sends heartbeats with the epoch of its last response, or leaves. */
const thread = fc.tuple(groupId, client, fc.constantFrom("join", "beat", "beat", "leave")).map(
  ([group, who, what]): Step =>
    ({ bed, clients, send }) => {
      const me = clients[who] as Client;
      const memberId = `thread-${who}`;
      const memberEpoch = { join: 0, beat: Math.max(0, me.generationId), leave: -1 }[what];
      const request = { groupId: group, memberId, memberEpoch, ...(memberEpoch === 0 ? joining : goingOn) };
      send(bed.run(streamsGroupHeartbeat, { ...request, processId: memberId }), ({ response }) => {
        if (response.errorCode === 0) Object.assign(me, { memberId, generationId: response.memberEpoch });
      });
    },
);

const commit = fc.tuple(groupId, fc.option(client), topics).map(
  ([group, who, committed]): Step =>
    ({ bed, clients, send }) => {
      const { generationId, ...me } = clients[who ?? -1] ?? { memberId: "", generationId: -1, groupInstanceId: null };
      const request = { groupId: group, ...me, generationIdOrMemberEpoch: generationId, retentionTimeMs: -1 };
      send(bed.run(offsetCommit, { ...request, topics: committed }));
    },
);

const transact = fc.tuple(groupId, producerId, topics).map(
  ([group, producer, committed]): Step =>
    ({ bed, send }) => {
      const request = {
        groupId: group,
        memberId: "",
        groupInstanceId: null,
        generationIdOrMemberEpoch: -1,
        topics: committed,
      };
      send(bed.run(txnOffsetCommit, { ...request, producerId: producer, producerEpoch: 0 }));
    },
);

const administer = fc.tuple(groupId, topics, fc.boolean()).map(
  ([group, deleted, isWhole]): Step =>
    ({ bed, send }) =>
      isWhole ? send(bed.run(deleteGroup, group)) : send(bed.run(offsetDelete, { groupId: group, topics: deleted })),
);

const endTransaction = fc.tuple(producerId, fc.boolean()).map(
  ([producer, isCommitted]): Step =>
    async ({ bed }) =>
      void (await bed.play(`marker ${JSON.stringify({ producerId: producer, producerEpoch: 0, isCommitted })}`)),
);

const pass = fc.constantFrom(0, 150, 5_000, 15_000).map(
  (ms): Step =>
    ({ bed }) =>
      bed.pass(ms),
);
const failure = fc.constant<Step>(async ({ bed }) => void (await bed.play("fail-write")));
const restart = fc.constant<Step>(async (world) => {
  await world.bed.pass();
  const before = world.recorded();
  world.bed.restart();
  await world.bed.pass();
  assert.deepEqual(world.recorded(), before, "the log brings everything back");
});

const step = fc.oneof(
  { weight: 6, arbitrary: join },
  { weight: 4, arbitrary: sync },
  { weight: 2, arbitrary: beat },
  { weight: 2, arbitrary: leave },
  { weight: 4, arbitrary: thread },
  { weight: 2, arbitrary: commit },
  { weight: 2, arbitrary: transact },
  { weight: 1, arbitrary: administer },
  { weight: 2, arbitrary: endTransaction },
  { weight: 4, arbitrary: pass },
  { weight: 1, arbitrary: failure },
  { weight: 1, arbitrary: restart },
);

test("random group requests all get a response, groups without live members become empty, and a replay restores the state", async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60, size: "max" }), async (steps) => {
      const world = new World();
      await world.bed.pass();
      world.bed.setTopics({ orders: 2 });
      for (const take of steps) await take(world);
      await world.bed.pass(quietMs);
      assert.equal(world.waiting.size, 0, "nobody waits for ever");
      const states = Array.from((world.state as GroupCoordinatorState).groups.values(), ({ stateName }) => stateName);
      assert.deepEqual(new Set(states), new Set(states.length === 0 ? [] : ["Empty"]));
    }),
    { numRuns: 200 },
  );
});
