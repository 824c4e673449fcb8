/**
 * Places the replicas of new partitions: striped over racks and, within a rack, over brokers, from random starting
 * points, with leaders on unfenced brokers only. After as many partitions as there are unfenced brokers, the order is
 * shuffled, so that leaders do not always have the same followers. Unlike in Kafka, followers then leave a machine that
 * has several replicas of their partition.
 *
 * Invariants: the replicas of one partition are on different brokers; the first is not fenced; each partition starts
 * one rack and one broker further.
 */
import assert from "node:assert";
import type { Random } from "@samsa/env";

export interface UsableBroker {
  readonly id: number;
  readonly rack: string | null;
  readonly fenced: boolean;
  /** See `machineNameOfEndpoints`. */
  readonly machine?: string;
}

export type PlacementResult =
  | { readonly replicas: readonly (readonly number[])[]; readonly error?: undefined }
  | { readonly replicas?: undefined; readonly error: string };

/**
 * Returns the replicas of each new partition, or Kafka's message if they cannot be placed (INVALID_REPLICATION_FACTOR).
 */
export function placeReplicas(
  brokers: readonly UsableBroker[],
  requested: { partitions: number; replicationFactor: number },
  random: Random,
): PlacementResult {
  if (requested.replicationFactor <= 0) {
    return {
      error: `Invalid replication factor ${requested.replicationFactor}: the replication factor must be positive.`,
    };
  }
  if (!brokers.some((broker) => !broker.fenced)) {
    return { error: "All brokers are currently fenced, or have all their log directories cordoned." };
  }
  if (requested.replicationFactor > brokers.length) {
    const only = `only ${brokers.length} broker(s) are registered or some brokers have all their log directories cordoned`;
    return {
      error: `The target replication factor of ${requested.replicationFactor} cannot be reached because ${only}.`,
    };
  }
  const racks = new Racks(brokers, random);
  const striped = Array.from({ length: requested.partitions }, () => racks.place(requested.replicationFactor));
  const machines = new Set(brokers.map(({ machine }) => machine)).size;
  const isShared = machines > 1 && machines < brokers.length;
  return { replicas: isShared ? striped.map((replicas) => spreadOverMachines(brokers, replicas, random)) : striped };
}

/** Replaces a follower by an unfenced broker on a machine with fewer replicas, unless its rack has more. */
function spreadOverMachines(brokers: readonly UsableBroker[], replicas: readonly number[], random: Random): number[] {
  const placed = replicas.flatMap((id) => brokers.find((broker) => broker.id === id) ?? []);
  for (const [index, replica] of [...placed.entries()].slice(1).reverse()) {
    const sharing = (broker: UsableBroker, key: "machine" | "rack") =>
      placed.filter((other) => other !== replica && other[key] === broker[key]).length;
    const allowed = brokers.filter(
      (broker) => !broker.fenced && !placed.includes(broker) && sharing(broker, "rack") <= sharing(replica, "rack"),
    );
    const fewest = Math.min(...allowed.map((broker) => sharing(broker, "machine")));
    if (fewest >= sharing(replica, "machine")) continue;
    const best = allowed.filter((broker) => sharing(broker, "machine") === fewest);
    placed[index] = best[random.integer(best.length)] ?? replica;
  }
  return placed.map(({ id }) => id);
}

/** Returns brokers in turn; each round (one partition) starts one further. */
class Stripe {
  readonly brokers: number[];
  readonly #random: Random;
  #offset: number;
  #index = 0;
  #round = 0;

  constructor(brokers: number[], random: Random) {
    this.brokers = brokers.sort((a, b) => a - b);
    this.#random = random;
    this.#offset = brokers.length === 0 ? 0 : random.integer(brokers.length);
  }

  /** Returns undefined when this round has used all brokers. */
  next(round: number): number | undefined {
    if (this.brokers.length === 0) return undefined;
    if (round !== this.#round) {
      this.#round = round;
      this.#index = 0;
      this.#offset = (this.#offset + 1) % this.brokers.length;
    }
    if (this.#index >= this.brokers.length) return undefined;
    return this.brokers[(this.#index++ + this.#offset) % this.brokers.length];
  }

  shuffle(): void {
    shuffle(this.brokers, this.#random);
    this.#round = -1;
  }
}

interface Rack {
  readonly unfenced: Stripe;
  readonly fenced: Stripe;
}

class Racks {
  readonly #racks: Rack[];
  readonly #unfencedCount: number;
  readonly #random: Random;
  #offset: number;
  #round = 0;

  constructor(brokers: readonly UsableBroker[], random: Random) {
    // Brokers without a rack form one rack, which sorts first.
    const names = [...new Set(brokers.map((broker) => broker.rack))].sort((a, b) => ((a ?? "") < (b ?? "") ? -1 : 1));
    this.#racks = names.map((name) => {
      const members = brokers.filter((broker) => broker.rack === name);
      const ids = (fenced: boolean) => members.filter((broker) => broker.fenced === fenced).map(({ id }) => id);
      return { unfenced: new Stripe(ids(false), random), fenced: new Stripe(ids(true), random) };
    });
    this.#unfencedCount = brokers.filter((broker) => !broker.fenced).length;
    this.#random = random;
    this.#offset = random.integer(this.#racks.length);
  }

  place(replicationFactor: number): number[] {
    if (this.#round === this.#unfencedCount && this.#unfencedCount > 1) {
      shuffle(this.#racks, this.#random);
      for (const rack of this.#racks) {
        rack.unfenced.shuffle();
        rack.fenced.shuffle();
      }
      this.#round = 0;
    }
    this.#offset %= this.#racks.length;
    const replicas = this.#firstAndFurther(replicationFactor);
    this.#round++;
    this.#offset++;
    return replicas;
  }

  #firstAndFurther(replicationFactor: number): number[] {
    let leaderRack = this.#offset;
    let leader = this.#rack(leaderRack).unfenced.next(this.#round);
    while (leader === undefined) {
      leaderRack = (leaderRack + 1) % this.#racks.length;
      leader = this.#rack(leaderRack).unfenced.next(this.#round);
    }
    const replicas = [leader];
    let skippedLeaderRack = false;
    for (let at = this.#offset; replicas.length < replicationFactor; at = (at + 1) % this.#racks.length) {
      // The leader already uses the first broker of its rack.
      if (at === leaderRack && !skippedLeaderRack) {
        skippedLeaderRack = true;
        continue;
      }
      const broker = this.#rack(at).unfenced.next(this.#round) ?? this.#rack(at).fenced.next(this.#round);
      if (broker !== undefined) replicas.push(broker);
    }
    return replicas;
  }

  #rack(index: number): Rack {
    const rack = this.#racks[index];
    assert(rack !== undefined, "the rack index is out of range");
    return rack;
  }
}

function shuffle<T>(items: T[], random: Random): void {
  for (let at = items.length - 1; at > 0; at--) {
    const other = random.integer(at + 1);
    [items[at], items[other]] = [items[other] as T, items[at] as T];
  }
}
