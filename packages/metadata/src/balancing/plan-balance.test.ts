/** The balancer's planner: each priority alone, and that its moves end in random clusters. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { brokerIdOfCore, coreOfBroker, nodeOfBroker } from "../image/node-brokers.ts";
import { isMoveInProgress, parseBalancerMoveBatch } from "./balancer-batch.ts";
import {
  type BrokerLoad,
  type ClusterLoad,
  offlineBrokersThatPauseBalancer,
  type PartitionLoad,
} from "./cluster-load.ts";
import { planBalance } from "./plan-balance.ts";
import type { PartitionMove } from "./planned-cluster.ts";

const gib = 2 ** 30;
const disk = (usable: number) => ({ space: { totalBytes: 100 * gib, usableBytes: usable * gib } });
const sized = (size: number) => ({ bytes: size * gib, peakBytes: size * gib });

function broker(id: number, more: Partial<BrokerLoad> = {}): BrokerLoad {
  const flags = { isOnline: true, isCordoned: false, hasRemoteStorage: false };
  return { id, rack: null, machine: `host-${id}`, ...flags, ...disk(90), ...more };
}

function partitions(
  ...all: (readonly [replicas: readonly number[], more?: Partial<PartitionLoad>])[]
): PartitionLoad[] {
  return all.map(([replicas, more], partition) => ({
    ...{ topic: "t", partition, replicas, inSyncReplicas: replicas, hasLeader: true, isTiered: false },
    ...{ bytes: 0, peakBytes: 0, bytesPerSecond: 0, mobility: "movable" as const, ...more },
  }));
}

const shown = (moves: readonly PartitionMove[]) =>
  moves.map((each) => `${each.partition} ${each.after} ${each.reason}`);

test("the balancer replaces a lost replica on another machine, not on a cordoned or full broker", () => {
  const brokers = [
    ...[broker(1), broker(2, { isOnline: false }), broker(3, { machine: "host-1" })],
    ...[broker(4, { isCordoned: true }), broker(5, disk(12)), broker(6, disk(16))],
  ];
  const { moves } = planBalance({ brokers, partitions: partitions([[2, 1], sized(5)]) }, { lostBrokers: [2] });
  assert.deepEqual(shown(moves), ["0 6,1 lost-broker"]);
});

test("the balancer prefers brokers that write Iceberg tables for the leaders and replicas of Iceberg topics", () => {
  const brokers = [broker(1, { writesTables: true }), broker(2), broker(3)];
  const table = { isTable: true };
  const all = partitions([[1, 2], table], [[1, 2], table], [[1], table], [[1], table]);
  assert.deepEqual(planBalance({ brokers, partitions: all }, { isExact: true }).moves, []);
  const healed = (more: readonly BrokerLoad[]) =>
    shown(planBalance({ brokers: more, partitions: partitions([[9, 1], table]) }, { lostBrokers: [9] }).moves);
  assert.deepEqual(healed(brokers), ["0 1,2 lost-broker"]);
  assert.deepEqual(healed([...brokers, broker(4, { writesTables: true })]), ["0 4,1 lost-broker"]);
});

test("the balancer reports why it cannot replace a lost replica: no broker, no disk space or no leader", () => {
  const brokers = [broker(1), broker(2, { isOnline: false }), broker(3, disk(20))];
  const all = partitions([[1, 2, 3]], [[1, 2], sized(11)], [[2], { hasLeader: false }], [[1, 2], { isTiered: true }]);
  const { moves, blocked } = planBalance({ brokers, partitions: all }, { lostBrokers: [2] });
  assert.deepEqual(moves, []);
  assert.deepEqual(blocked.map(({ partition, missing }) => `${partition} ${missing}`).sort(), [
    "0 broker",
    "1 space",
    "2 leader",
    "3 broker",
  ]);
});

test("the balancer counts the free space of a disk that several brokers share only once", () => {
  const brokers = [broker(1), ...[2, 3].map((id) => broker(id, { machine: "large", ...disk(25) }))];
  const all = partitions([[1], sized(10)], [[1], sized(10)]);
  const { moves, blocked } = planBalance({ brokers, partitions: all }, { lostBrokers: [1] });
  assert.deepEqual([moves.length, blocked.length], [1, 1]);
});

test("the balancer spreads replicas that share a rack or a machine, and keeps the leader", () => {
  for (const same of [(id: number) => ({ rack: id < 3 ? "a" : "b" }), (id: number) => ({ machine: `${id < 3}` })]) {
    const brokers = [1, 2, 3].map((id) => broker(id, same(id)));
    assert.deepEqual(shown(planBalance({ brokers, partitions: partitions([[1, 2]]) }).moves), ["0 1,3 spread"]);
  }
});

test("the balancer moves the largest replica that fits elsewhere off a nearly full disk", () => {
  const brokers = [broker(1, disk(10)), broker(2, disk(35))];
  const all = partitions([[1], sized(40)], [[1], sized(10)], [[1], sized(8)], [[2], sized(60)]);
  assert.deepEqual(shown(planBalance({ brokers, partitions: all }).moves), ["1 2 disk-space"]);
});

test("the balancer spreads large replicas by size, small replicas by number, and leaders by traffic", () => {
  const brokers = [broker(1), broker(2)];
  const bySize = partitions([[1], sized(9)], [[1], sized(3)], [[2], sized(3)], [[2], sized(3)], [[1]], [[1]]);
  assert.deepEqual(shown(planBalance({ brokers, partitions: bySize }).moves), [
    "1 2 replica-balance",
    "4 2 replica-balance",
  ]);
  const busy = { bytesPerSecond: 1e6 };
  const byTraffic = partitions([[1, 2], busy], [[1, 2], busy], [[2, 1]], [[1, 2]]);
  assert.deepEqual(shown(planBalance({ brokers, partitions: byTraffic }).moves), ["0 2,1 leader-balance"]);
});

test("the balancer does not move new, excluded or under-replicated partitions", () => {
  for (const more of [{ mobility: "new" }, { mobility: "fixed" }, { inSyncReplicas: [1] }] as const) {
    const all = partitions([[1, 2], more], [[1, 2], more], [[1, 2], more]);
    assert.deepEqual(planBalance({ brokers: [1, 2, 3].map((id) => broker(id)), partitions: all }).moves, []);
  }
});

test("offline brokers pause the balancer only if they are on several machines", () => {
  const pausing = (machine: string) => {
    const brokers = [broker(1), broker(2, { isOnline: false }), broker(3, { isOnline: false, machine })];
    return offlineBrokersThatPauseBalancer({ brokers, partitions: partitions([[1, 2]], [[1, 3]]) });
  };
  assert.deepEqual([pausing("host-2"), pausing("host-3")], [[], [2, 3]]);
});

test("the balancer ignores a stored move plan that is malformed or would change a non-throttle setting", () => {
  const other = '{"moves":[],"throttles":[{"type":"topic","name":"t","key":"retention.ms","value":"-1"}]}';
  for (const text of [undefined, "null", "{", '{"moves":[null]}', '{"moves":[{"topic":1}],"throttles":[]}', other])
    assert.deepEqual(parseBalancerMoveBatch(text), { moves: [], throttles: [] });
});

function afterMoves({ brokers, partitions: all }: ClusterLoad, moves: readonly PartitionMove[]): ClusterLoad {
  const moved = all.map((each) => {
    const replicas = moves.find(({ partition }) => partition === each.partition)?.after ?? each.replicas;
    assert.equal(new Set(replicas).size, each.replicas.length);
    return { ...each, replicas, inSyncReplicas: replicas };
  });
  const usedGib = (id: number) =>
    moved.reduce((sum, each) => sum + (each.replicas.includes(id) ? each.bytes : 0), 0) / gib;
  return { brokers: brokers.map((each) => ({ ...each, ...disk(100 - usedGib(each.id)) })), partitions: moved };
}

test("the balancer converges in random clusters, and its moves never fill a disk", () => {
  const { random } = createSimulation({ seed: 1 }).world("test");
  for (let round = 0; round < 100; round++) {
    const count = 4 + random.integer(4);
    const brokers = Array.from({ length: count }, (_, id) =>
      broker(id, { machine: `${random.integer(count)}`, rack: round % 2 === 0 ? null : `${random.integer(3)}` }),
    );
    const all = Array.from({ length: 30 }, (): [number[], Partial<PartitionLoad>] => {
      const first = random.integer(count);
      const replicas = Array.from({ length: 1 + random.integer(3) }, (_, at) => (first + at) % (count - 1));
      return [replicas, { ...sized(random.integer(2) * random.integer(20)), bytesPerSecond: random.integer(4000) }];
    });
    let load = afterMoves({ brokers, partitions: partitions(...all) }, []);
    for (let batch = 0; ; batch++) {
      assert(batch < 100, `cluster ${round} still has moves`);
      const { moves } = planBalance(load, { movesMax: 3 });
      if (moves.length === 0) break;
      const before = load.brokers;
      load = afterMoves(load, moves);
      for (const { id, space } of load.brokers)
        assert((space?.usableBytes ?? 0) >= Math.min(10 * gib, before[id]?.space?.usableBytes ?? 0));
    }
  }
});

test("the balancer adds one replica at a time, first to single copies, and none to a partition that is not in sync", () => {
  const wanted = { replicasWanted: 3 };
  const all = partitions(
    [[1, 2], wanted],
    [[1], { ...wanted, mobility: "new" }],
    [[1], { ...wanted, mobility: "placed" }],
    [[1, 2], { ...wanted, inSyncReplicas: [1] }],
    [[1], { ...wanted, isTiered: true }],
  );
  const { moves } = planBalance(
    { brokers: [broker(1), broker(2), broker(3)], partitions: all },
    { isHealingOnly: true },
  );
  assert.deepEqual(shown(moves), ["1 1,3 too-few-replicas", "0 1,2,3 too-few-replicas"]);
  assert(moves.every((move) => isMoveInProgress(move, move.after, [])));
});

function node(id: number, cores: number, more: Partial<BrokerLoad> = {}): BrokerLoad[] {
  return Array.from({ length: cores }, (_, at) =>
    broker(brokerIdOfCore(id, at + 1), { machine: "localhost", ...more }),
  );
}

function replicasAfterPlan(load: ClusterLoad): (readonly number[])[] {
  const { moves } = planBalance(load, { isExact: true });
  return load.partitions.map((each) => moves.find((move) => move.partition === each.partition)?.after ?? each.replicas);
}

test("nodes that gain cores spread their own replicas over them, and each partition has the same core everywhere", () => {
  const all = partitions(...Array.from({ length: 24 }, (_, at) => [[0, 1, 2].map((n) => 1 + ((at + n) % 3))] as const));
  const after = replicasAfterPlan({ brokers: [...node(1, 4), ...node(2, 4), ...node(3, 4)], partitions: all });
  for (const replicas of after) {
    assert.deepEqual(replicas.map(nodeOfBroker).toSorted(), [1, 2, 3]);
    assert.equal(new Set(replicas.map(coreOfBroker)).size, 1);
  }
  assert.deepEqual(
    Array.from(Map.groupBy(after.flat(), (id) => id).values(), ({ length }) => length),
    Array(12).fill(6),
  );
});

test("a node with more cores gets no more replicas than the others, because replicas need disks", () => {
  const all = partitions(...Array.from({ length: 16 }, (_, at) => [[1 + (at % 2)], sized(1)] as const));
  const after = replicasAfterPlan({ brokers: [...node(1, 4), ...node(2, 1)], partitions: all });
  assert.deepEqual(
    after.map(([id = -1]) => nodeOfBroker(id)),
    all.map(({ replicas }) => replicas[0]),
  );
  assert.equal(new Set(after.flat()).size, 5);
});

test("the balancer separates two replicas on one node, and adds no replica to a node that has one", () => {
  const brokers = [...node(1, 2), ...node(2, 2)];
  const [separated] = replicasAfterPlan({ brokers, partitions: partitions([[1, 9_000_102]]) });
  assert.deepEqual(separated?.map(nodeOfBroker).toSorted(), [1, 2]);
  assert.deepEqual(planBalance({ brokers, partitions: partitions([[1, 2], { replicasWanted: 3 }]) }).moves, []);
});

test("a lost core is replaced on its own node, and a lost node on no other core of the remaining nodes", () => {
  const load = { brokers: [...node(1, 2), ...node(2, 2)], partitions: partitions([[2, 9_000_102]]) };
  assert.deepEqual(shown(planBalance(load, { lostBrokers: [9_000_102] }).moves), ["0 2,1 lost-broker"]);
  const { moves, blocked } = planBalance(load, { lostBrokers: [1, 9_000_102], isHealingOnly: true });
  assert.deepEqual([moves, blocked.map(({ missing }) => missing)], [[], ["broker"]]);
});

test("a full disk is relieved once for all cores of its node, and by another node", () => {
  const brokers = [...node(1, 2, disk(12)), ...node(2, 1, { machine: "other" })];
  const all = partitions([[1], sized(5)], [[9_000_102], sized(4)]);
  const relieving = planBalance({ brokers, partitions: all }).moves.filter(({ reason }) => reason === "disk-space");
  assert.deepEqual(shown(relieving), ["0 2 disk-space"]);
});

test("one node with several offline cores does not pause the balancer", () => {
  const brokers = [...node(1, 2, { isOnline: false }), ...node(2, 2)];
  const all = partitions([[2, 1]], [[2, 9_000_102]]);
  assert.deepEqual(offlineBrokersThatPauseBalancer({ brokers, partitions: all }), []);
});
