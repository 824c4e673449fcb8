/**
 * The faults of a cluster: nodes are killed, lose power, are stopped and started again; links are cut, sometimes in one
 * direction only, or slow; several nodes crash together, and one of them may return without its data.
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
  heal(): void;
  isWhole(): boolean;
  /** What an operator does when a partition has no leader for a long time. */
  electLeaders(): Promise<void>;
  /** Reassigns replicas. */
  reassign(): Promise<void>;
}

const wholeMsMax = 60_000;

export async function injectFault(fates: NodeFaults, count: number): Promise<void> {
  const { random } = fates.world;
  for (let index = 0; index < count; index++) {
    await sleep(fates, 200 + random.integer(3000));
    await one(fates);
  }
  fates.heal();
}

async function one(fates: NodeFaults): Promise<void> {
  const { random } = fates.world;
  const [first = 1, ...others] = shuffled(fates.nodes, random);
  switch (random.integer(9)) {
    case 0:
    case 1: {
      const away = [first, ...others].slice(0, 1 + random.integer(fates.awayMax));
      for (const id of away) fates.kill(id);
      await sleep(fates, random.integer(15_000));
      await Promise.all(away.map((id) => fates.start(id)));
      return;
    }
    case 2:
      await until(fates, () => fates.isWhole());
      fates.losePower(first);
      await sleep(fates, random.integer(5000));
      return fates.start(first);
    case 3:
      await fates.stop(first);
      return fates.start(first);
    case 4:
      for (const other of others.slice(0, 1 + random.integer(others.length)))
        fates.cut(first, other, random.integer(2) === 0);
      await sleep(fates, random.integer(12_000));
      return fates.heal();
    case 5:
      fates.slow();
      await sleep(fates, random.integer(5000));
      return fates.heal();
    case 6:
      return fates.reassign();
    default:
      return crashTogether(fates, [first, ...others]);
  }
}

/** Short enough that none of the nodes leaves the in-sync sets before the last one has crashed. */
const crashMsMax = 1500;
/** Up to somewhat longer than a session. */
const awayMsMax = 12_000;

/** Both the crashes and the restarts are in random order. */
async function crashTogether(fates: NodeFaults, nodes: readonly number[]): Promise<void> {
  const { random } = fates.world;
  await until(fates, () => fates.isWhole());
  const crashed = nodes.slice(0, 2 + random.integer(nodes.length - 1));
  const unlucky = crashed.find((id) => fates.brokersAlone.includes(id));
  // After a power failure no node is certain to have every record, and an older copy could be taken for the newest, as
  // in Kafka.
  const disks = ["own", "empty", ...(fates.isDurable ? [] : ["older copy"])];
  const disk = disks[random.integer(disks.length)];
  const restore = unlucky !== undefined && disk === "older copy" ? fates.copyDisk(unlucky) : undefined;
  await sleep(fates, random.integer(2000));
  for (const id of crashed) {
    if (fates.isDurable) fates.losePower(id);
    else fates.kill(id);
    await sleep(fates, random.integer(crashMsMax / crashed.length));
  }
  if (unlucky !== undefined && disk === "empty") fates.loseDisk(unlucky);
  restore?.();
  const comeBack = async (id: number): Promise<void> => {
    await sleep(fates, random.integer(awayMsMax));
    await fates.start(id);
  };
  await Promise.all(crashed.map(comeBack));
  await fates.electLeaders();
}

export function shuffled(items: readonly number[], random: World["random"]): number[] {
  const left = [...items];
  return items.flatMap(() => left.splice(random.integer(left.length), 1));
}

export function sleep({ world }: Pick<NodeFaults, "world">, ms: number): Promise<void> {
  return new Promise((resolve) => void world.clock.setTimer(ms, resolve));
}

/** Rejects if the condition does not become true in time. */
export async function until(fates: Pick<NodeFaults, "world">, holds: () => boolean): Promise<void> {
  const { clock } = fates.world;
  const deadlineMs = clock.monotonicMs() + wholeMsMax;
  while (!holds()) {
    if (clock.monotonicMs() > deadlineMs) throw new Error("the cluster is not whole again within a minute");
    await sleep(fates, 100);
  }
}
