/**
 * Random walks through the life of a cluster, step by step beside Apache Kafka: brokers that come, go and lose their
 * data, in-sync sets, reassignments and elections. After each step the responses and all that clients are shown of the
 * partitions must be the same. `SAMSA_SEED` names the first walk, `SAMSA_WALKS` how many.
 */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { testSeed } from "@samsa/env/seeds";
import { openRawConnection, type RawConnection } from "../requests/raw-connection.ts";
import {
  type BrokerKind,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { type PartitionLeaderState, RandomWalkController } from "./controller-walk.ts";

const firstSeed = testSeed;
const walks = Number(process.env.SAMSA_WALKS ?? 4);
const stepsPerWalk = 60;

interface Side {
  readonly setup: NodeSetup;
  readonly node: RunningBroker;
  readonly controller: RawConnection;
  readonly broker: RawConnection;
}

async function startSide(kind: BrokerKind): Promise<Side> {
  // Brokers that send no heartbeats must not be fenced.
  const properties = { "broker.session.timeout.ms": "3600000", "auto.leader.rebalance.enable": "false" };
  const setup = await setUpNode({ quorum: "standalone", formatBy: kind, properties });
  const node = await startBroker(kind, setup);
  const controller = await openRawConnection(setup.controller);
  return { setup, node, controller, broker: await openRawConnection(setup.bootstrap) };
}

let sides: readonly Side[] = [];

before(async () => {
  sides = [await startSide("samsa"), await startSide("apache-kafka")];
});

after(async () => {
  for (const { setup, node, controller, broker } of sides) {
    controller.close();
    broker.close();
    await node.stop();
    removeSetup(setup);
  }
});

/** The same random numbers for both sides. */
function draws(seed: number): (bound: number) => number {
  let state = seed * 2_654_435_761;
  return (bound) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
}

type Take = (controller: RandomWalkController) => Promise<unknown>;

class Walk {
  readonly #controllers: readonly RandomWalkController[];
  readonly #draw: (bound: number) => number;
  readonly #brokers: readonly number[];
  readonly #topics: readonly string[];
  readonly #story: string[] = [];
  #partitions: Record<string, PartitionLeaderState> = {};
  /** Topic → the replicas that its reassignment in progress adds. */
  #adding: ReadonlyMap<string, readonly number[]> = new Map();

  constructor(seed: number) {
    this.#draw = draws(seed);
    this.#brokers = [1, 2, 3, 4].map((each) => seed * 10 + each);
    this.#topics = ["clean", "unclean"].map((name) => `${name}-${seed}`);
    this.#controllers = sides.map(
      ({ setup, ...connections }) => new RandomWalkController({ ...connections, clusterId: setup.clusterId }),
    );
  }

  async begin(): Promise<void> {
    for (const id of this.#brokers) {
      await this.#step(`register ${id}`, (each) => each.register(id, false));
      await this.#step(`unfence ${id}`, (each) => each.beat(id));
    }
    const [clean = "", unclean = ""] = this.#topics;
    const minimum = { "min.insync.replicas": "2" };
    await this.#step("create", (each) => each.createTopic(clean, this.#brokers.slice(0, 3), minimum));
    const allowed = { ...minimum, "unclean.leader.election.enable": "true" };
    await this.#step("create", (each) => each.createTopic(unclean, this.#brokers.slice(1), allowed));
  }

  async next(): Promise<void> {
    const id = this.#one(this.#brokers);
    const topic = this.#one(this.#topics);
    const partition = this.#partitions[topic] ?? assert.fail("the topic is shown");
    switch (this.#draw(9)) {
      case 0:
        return this.#step(`fence ${id}`, (each) => each.beat(id, { wantFence: true }));
      case 1:
      case 2:
        return this.#step(`unfence ${id}`, (each) => each.beat(id));
      case 3:
        // Kafka reserves the id of a fenced broker until its session would have expired.
        await this.#step(`forget ${id}`, (each) => each.unregister(id));
        return this.#step(`register ${id}`, (each) => each.register(id, false));
      case 4: {
        const isr = partition.replicas.filter((replica) => replica === partition.leader || this.#draw(3) > 0);
        return this.#step(`${topic}: in sync ${isr}`, (each) => each.alterPartition(topic, partition, isr));
      }
      case 5: {
        // Replacing a reassignment in progress differs on purpose (packages/metadata/README.md), so only cancelling it
        // is compared.
        const adding = this.#adding.get(topic);
        // Cancelling is not compared either if no old replica is in sync.
        if (adding !== undefined && partition.isr.every((each) => adding.includes(each))) return;
        const replicas = adding === undefined ? this.#some() : null;
        const mayResize = this.#draw(3) > 0;
        return this.#step(`${topic}: replicas ${replicas}`, (each) => each.reassign(topic, replicas, mayResize));
      }
      case 6:
        return this.#step(`${topic}: preferred leader`, (each) => each.electLeader(topic, 0));
      case 7:
        return this.#step(`${topic}: any leader`, (each) => each.electLeader(topic, 1));
      default:
        return this.#step(`stop ${id}`, (each) => each.beat(id, { wantFence: true, wantShutDown: true }));
    }
  }

  #one<T>(items: readonly T[]): T {
    return items[this.#draw(items.length)] ?? assert.fail("there is one");
  }

  #some(): number[] {
    const left = [...this.#brokers];
    return Array.from({ length: 1 + this.#draw(3) }, () => left.splice(this.#draw(left.length), 1)[0] ?? 0);
  }

  async #step(what: string, take: Take): Promise<void> {
    this.#story.push(what);
    const responses = await Promise.all(this.#controllers.map(take));
    this.#same(responses.map(withoutTimes));
    // A committed change becomes visible only after a moment.
    const deadlineMs = Date.now() + 5000;
    let states = await this.#states();
    while (!isShownAlike(states) && Date.now() < deadlineMs) {
      await setImmediate();
      states = await this.#states();
    }
    this.#same(states);
    const state = states[0] ?? assert.fail("there are two sides");
    this.#partitions = state.partitions;
    this.#adding = new Map(
      state.reassigning.map(({ name, partitions }) => [name, partitions[0]?.addingReplicas ?? []]),
    );
  }

  #states() {
    return Promise.all(this.#controllers.map((each) => each.state()));
  }

  #same([ours, theirs]: readonly unknown[]): void {
    assert.deepEqual(
      ours,
      theirs,
      `${this.#story.slice(-25).join("\n")}\n${JSON.stringify(this.#partitions)}\n${JSON.stringify([ours, theirs])}`,
    );
  }
}

function isShownAlike([ours, theirs]: readonly {
  readonly partitions: Record<string, PartitionLeaderState>;
}[]): boolean {
  const isKnown = Object.values(theirs?.partitions ?? {}).every(({ replicas }) => replicas.length > 0);
  return isKnown && isDeepStrictEqual(ours, theirs);
}

function withoutTimes(response: unknown): unknown {
  return typeof response === "object" && response !== null && "throttleTimeMs" in response
    ? { ...response, throttleTimeMs: 0 }
    : response;
}

for (let seed = firstSeed; seed < firstSeed + walks; seed++) {
  test(`random controller requests get the same responses and partitions as on Apache Kafka (seed ${seed})`, async () => {
    const walk = new Walk(seed);
    await walk.begin();
    for (let step = 0; step < stepsPerWalk; step++) await walk.next();
  });
}
