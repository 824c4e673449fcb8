/**
 * Plans the assignment of replicas: the requested number for each partition, on the allowed brokers, spread over racks,
 * balanced between brokers, and with as little data copied as possible.
 *
 * First, replicas that must move go to the brokers with the fewest. Then replicas move from fuller to emptier brokers,
 * via a third broker if racks prevent the direct way, until no possible move reduces a difference of two or more.
 * Finally the leaders are balanced in the same way, which copies no data.
 */
import { PartitionsByBroker } from "./partitions-by-broker.ts";
import {
  type BrokerWithRack,
  type PartitionAssignment,
  type PartitionReplicas,
  type ReplicaMove,
  ReplicaPlacement,
} from "./placement.ts";

export interface ReassignmentPlanOptions {
  /** The allowed brokers; of several equally good ones the first is chosen. */
  readonly brokers: readonly BrokerWithRack[];
  /** The number of replicas of each partition; by default it stays the same. */
  readonly replicationFactor?: number | ((partition: PartitionReplicas) => number) | undefined;
  /** Also move replicas only to balance the brokers. */
  readonly isBalancing: boolean;
}

/** Returns the changed partitions only. There must be at least as many brokers as replicas of a partition. */
export function planReassignment(
  partitions: readonly PartitionReplicas[],
  { brokers, replicationFactor, isBalancing }: ReassignmentPlanOptions,
): PartitionReplicas[] {
  const placement = new ReplicaPlacement(partitions, brokers);
  for (const partition of placement.partitions) {
    const count = typeof replicationFactor === "function" ? replicationFactor(partition.before) : replicationFactor;
    setCount(placement, partition, count ?? partition.before.replicas.length);
  }
  if (isBalancing) for (const partition of placement.partitions) spreadOverRacks(placement, partition);
  level(placement, (from, to, taken) => copyBetween(placement, { from, to, taken }));
  if (isBalancing)
    level(
      placement,
      (from, to, taken) => copyBetween(placement, { from, to, taken }) ?? moveBetween(placement, { from, to, taken }),
    );
  balanceLeaders(placement, isBalancing);
  return placement.partitions
    .map((partition) => ({ ...partition.before, replicas: orderOf(partition) }))
    .filter(({ replicas }, index) => replicas.join() !== partitions[index]?.replicas.join());
}

function setCount(placement: ReplicaPlacement, partition: PartitionAssignment, count: number): void {
  const { brokers, before } = partition;
  while (brokers.size > count) {
    const leader = before.replicas.find((broker) => brokers.has(broker));
    // Of several equally good replicas the last one is removed, because earlier ones are preferred as leaders.
    const others = [...brokers].filter((broker) => broker !== leader || brokers.size === 1).reverse();
    placement.remove(
      partition,
      best(others, (broker) => [-placement.rackLoadOf(broker, partition), -placement.replicas.countOf(broker)]),
    );
  }
  while (brokers.size < count) {
    const others = placement.brokers.filter((broker) => !brokers.has(broker));
    placement.add(
      partition,
      best(others, (broker) => [
        placement.rackLoadOf(broker, partition),
        placement.replicas.countOf(broker),
        placement.replicas.countOfTopic(broker, before.topic),
      ]),
    );
  }
}

function spreadOverRacks(placement: ReplicaPlacement, partition: PartitionAssignment): void {
  for (;;) {
    const steps = [...partition.brokers].flatMap((from) =>
      placement.brokers
        .filter((to) => !partition.brokers.has(to))
        .filter((to) => placement.rackLoadOf(to, partition) < placement.rackLoadOf(from, partition) - 1)
        .map((to) => ({ partition, from, to })),
    );
    if (steps.length === 0) return;
    placement.take(best(steps, ({ from, to }) => [placement.replicas.countOf(to) - placement.replicas.countOf(from)]));
  }
}

function level(placement: ReplicaPlacement, stepBetween: StepBetween): void {
  for (;;) {
    const way = wayDown(placement.brokers, (broker) => placement.replicas.countOf(broker), stepBetween);
    if (way === undefined) return;
    for (const step of way) placement.take(step);
  }
}

interface Between {
  readonly from: number;
  readonly to: number;
  /** Partitions that other steps of the same chain move. */
  readonly taken: readonly PartitionAssignment[];
}

/**
 * Returns a move of a replica that is copied in any case, so another destination costs nothing. A partition that then
 * stays on one of its previous brokers is preferred.
 */
function copyBetween(placement: ReplicaPlacement, { from, to, taken }: Between): ReplicaMove | undefined {
  let found: ReplicaMove | undefined;
  for (const partition of placement.copiedTo(from)) {
    const step = { partition, from, to };
    if (taken.includes(partition) || !placement.mayTake(step)) continue;
    if (partition.before.replicas.includes(to)) return step;
    found ??= step;
  }
  return found;
}

function moveBetween(placement: ReplicaPlacement, { from, to, taken }: Between): ReplicaMove | undefined {
  const partition = placement.replicas.oneToGive(
    from,
    to,
    (each) => !taken.includes(each) && placement.mayTake({ partition: each, from, to }),
  );
  return partition === undefined ? undefined : { partition, from, to };
}

/**
 * Chooses the leaders, by default the first previous replica that is kept. Leaders of otherwise unchanged partitions
 * only change if `isBalancing` is set.
 */
function balanceLeaders(placement: ReplicaPlacement, isBalancing: boolean): void {
  const led = new PartitionsByBroker();
  for (const partition of placement.partitions) {
    const { before, brokers } = partition;
    partition.leader = before.replicas.find((broker) => brokers.has(broker)) ?? [...brokers][0] ?? -1;
    led.add(partition.leader, partition);
  }
  const stepBetween = (from: number, to: number): ReplicaMove | undefined => {
    const may = (each: PartitionAssignment) => each.brokers.has(to) && (isBalancing || isChanged(each));
    const partition = led.oneToGive(from, to, may);
    return partition === undefined ? undefined : { partition, from, to };
  };
  for (;;) {
    const way = wayDown(placement.brokers, (broker) => led.countOf(broker), stepBetween);
    if (way === undefined) return;
    for (const { partition, from, to } of way) {
      led.remove(from, partition);
      led.add(to, partition);
      partition.leader = to;
    }
  }
}

function isChanged({ before, brokers }: PartitionAssignment): boolean {
  return before.replicas.length !== brokers.size || before.replicas.some((broker) => !brokers.has(broker));
}

type StepBetween = (from: number, to: number, taken: readonly PartitionAssignment[]) => ReplicaMove | undefined;

/** Returns the shortest chain of moves from the fullest possible broker to one that has at least two fewer. */
function wayDown(brokers: readonly number[], loadOf: (broker: number) => number, stepBetween: StepBetween) {
  const byLoad = brokers.toSorted((a, b) => loadOf(a) - loadOf(b));
  const least = loadOf(byLoad[0] ?? -1);
  for (const source of byLoad.toReversed()) {
    if (loadOf(source) - least < 2) return undefined;
    const ways = new Map<number, readonly ReplicaMove[]>([[source, []]]);
    for (const [from, way] of ways) {
      const taken = way.map(({ partition }) => partition);
      for (const to of byLoad) {
        if (ways.has(to)) continue;
        const step = stepBetween(from, to, taken);
        if (step === undefined) continue;
        if (loadOf(source) - loadOf(to) >= 2) return [...way, step];
        ways.set(to, [...way, step]);
      }
    }
  }
  return undefined;
}

function orderOf({ before, brokers, leader }: PartitionAssignment): number[] {
  const kept = before.replicas.filter((broker) => brokers.has(broker));
  return [...new Set([leader, ...kept, ...brokers])];
}

/**
 * Returns the item with the smallest scores in lexicographic order, the first of several. `items` must not be empty.
 */
function best<Item>(items: readonly Item[], scoresOf: (item: Item) => readonly number[]): Item {
  const compare = (a: readonly number[], b: readonly number[]) =>
    a.map((score, index) => score - (b[index] ?? 0)).find((difference) => difference !== 0) ?? 0;
  const [first, ...others] = items.map((item) => ({ item, scores: scoresOf(item) }));
  if (first === undefined) throw new Error("the list of candidates must not be empty");
  return others.reduce((least, each) => (compare(each.scores, least.scores) < 0 ? each : least), first).item;
}
