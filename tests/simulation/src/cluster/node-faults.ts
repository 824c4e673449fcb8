/**
 * The faults of a cluster: nodes are killed, lose power, are stopped and started again; links are cut, sometimes in one
 * direction only, or slow; several nodes crash together, and one of them may return without its data. Clocks step.
 *
 * Invariant: a node only loses its data if all replicas have been in sync since the last such loss, because
 * acknowledged records do not survive the loss of `min.insync.replicas` replicas. Several nodes lose power together
 * only if every record is flushed before it is acknowledged.
 */
import type { World } from "@samsa/env";

export interface NodeFaults {
  readonly world: World;
  readonly nodes: readonly number[];
  /** Brokers that are not controllers: losing their disk loses no vote. */
  readonly brokersAlone: readonly number[];
  /** Whether every record is flushed before it is acknowledged. */
  readonly isDurable: boolean;
  /** The most nodes that may be down at the same time. */
  readonly awayMax: number;
  kill(id: number): void;
  losePower(id: number): void;
  /** Replaces a crashed node's disk by an empty one. */
  loseDisk(id: number): void;
  /** Copies a node's disk. The returned function replaces the disk of the crashed node by the copy. */
  copyDisk(id: number): () => void;
  stop(id: number): Promise<void>;
  start(id: number): Promise<void>;
  cut(from: number, to: number, oneWay: boolean): void;
  slow(): void;
  stepClocks(): void;
  heal(): void;
  isWhole(): boolean;
  /** What an operator does when a partition has no leader for a long time. */
  electLeaders(): Promise<void>;
  /** Reassigns replicas. */
  reassign(): Promise<void>;
}

const wholeMsMax = 60_000;

export async function injectFault(faults: NodeFaults, count: number): Promise<void> {
  const { random } = faults.world;
  for (let index = 0; index < count; index++) {
    await sleep(faults, 200 + random.integer(3000));
    if (random.integer(3) === 0) faults.stepClocks();
    await one(faults);
  }
  faults.heal();
}

async function one(faults: NodeFaults): Promise<void> {
  const { random } = faults.world;
  const [first = 1, ...others] = shuffled(faults.nodes, random);
  switch (random.integer(10)) {
    case 0:
    case 1: {
      const away = [first, ...others].slice(0, 1 + random.integer(faults.awayMax));
      for (const id of away) faults.kill(id);
      await sleep(faults, random.integer(15_000));
      await Promise.all(away.map((id) => faults.start(id)));
      return;
    }
    case 2:
      await until(faults, () => faults.isWhole());
      faults.losePower(first);
      await sleep(faults, random.integer(5000));
      return faults.start(first);
    case 3:
      await faults.stop(first);
      return faults.start(first);
    case 4:
      for (const other of others.slice(0, 1 + random.integer(others.length)))
        faults.cut(first, other, random.integer(2) === 0);
      await sleep(faults, random.integer(12_000));
      return faults.heal();
    case 5:
      faults.slow();
      await sleep(faults, random.integer(5000));
      return faults.heal();
    case 6:
      return faults.reassign();
    case 7:
      // Clients still reach the node, so its logs diverge from those of the next leaders.
      for (const other of others) faults.cut(first, other, false);
      await sleep(faults, awayMsMax + random.integer(5000));
      return faults.heal();
    default:
      return crashTogether(faults, [first, ...others]);
  }
}

/** Short enough that none of the nodes leaves the in-sync sets before the last one has crashed. */
const crashMsMax = 1500;
/** Up to somewhat longer than a session. */
const awayMsMax = 12_000;

/** Both the crashes and the restarts are in random order. */
async function crashTogether(faults: NodeFaults, nodes: readonly number[]): Promise<void> {
  const { random } = faults.world;
  await until(faults, () => faults.isWhole());
  const crashed = nodes.slice(0, 2 + random.integer(nodes.length - 1));
  const victim = crashed.find((id) => faults.brokersAlone.includes(id));
  // After a power failure no node is certain to have every record, and an older copy could be taken for the newest, as
  // in Kafka.
  const disks = ["own", "empty", ...(faults.isDurable ? [] : ["older copy"])];
  const disk = disks[random.integer(disks.length)];
  const restore = victim !== undefined && disk === "older copy" ? faults.copyDisk(victim) : undefined;
  await sleep(faults, random.integer(2000));
  for (const id of crashed) {
    if (faults.isDurable) faults.losePower(id);
    else faults.kill(id);
    await sleep(faults, random.integer(crashMsMax / crashed.length));
  }
  if (victim !== undefined && disk === "empty") faults.loseDisk(victim);
  restore?.();
  const comeBack = async (id: number): Promise<void> => {
    await sleep(faults, random.integer(awayMsMax));
    await faults.start(id);
  };
  await Promise.all(crashed.map(comeBack));
  await faults.electLeaders();
}

export function shuffled(items: readonly number[], random: World["random"]): number[] {
  const left = [...items];
  return items.flatMap(() => left.splice(random.integer(left.length), 1));
}

export function sleep({ world }: Pick<NodeFaults, "world">, ms: number): Promise<void> {
  return new Promise((resolve) => void world.clock.setTimer(ms, resolve));
}

/** Rejects if the condition does not become true in time. */
export async function until(faults: Pick<NodeFaults, "world">, holds: () => boolean): Promise<void> {
  const { clock } = faults.world;
  const deadlineMs = clock.monotonicMs() + wholeMsMax;
  while (!holds()) {
    if (clock.monotonicMs() > deadlineMs) throw new Error("the cluster is not whole again within a minute");
    await sleep(faults, 100);
  }
}
