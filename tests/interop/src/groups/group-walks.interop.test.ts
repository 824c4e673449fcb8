/**
 * Random walks through consumer groups: members of both protocols join, heartbeat, commit, give partitions up, read
 * other topics, leave for good or for a while, come back with the other protocol, or claim what is not so. After each
 * step the response and the whole group are what they are at Apache Kafka.
 *
 * `SAMSA_SEED` is the first walk's (a failure names its own), `SAMSA_WALKS` specifies how many.
 */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { testSeed } from "@samsa/env/seeds";
import { uuidToBytes } from "@samsa/protocol";
import { eventuallyEquals } from "../connect/conditions.ts";
import { deleteTopics } from "../requests/admin.ts";
import { openRawConnection } from "../requests/raw-connection.ts";
import { findCoordinator } from "../requests/raw-coordinators.ts";
import { type NodeSetup, type RunningBroker, removeSetup, setUpNode, startBroker } from "../targets.ts";
import {
  type MemberResponse,
  type OwnedPartitions,
  RandomWalkGroup,
  type RandomWalkMember,
} from "./random-walk-group.ts";

const walks = Number(process.env.SAMSA_WALKS ?? 40);
const stepsPerWalk = 50;
const firstSeed = testSeed;
const topics: Readonly<Record<string, number>> = { a: 3, b: 2, c: 1 };
const names = ["m0", "m1", "m2", "s0", "s1"];
const bucketsPerTopic = 5;

/** The bucket of a hash in a Java HashMap of the smallest size, 16. */
const bucketOf = (hash: number): number => (hash ^ (hash >>> 16)) & 15;
const textHash = (text: string): number => [...text].reduce((hash, each) => (hash * 31 + each.charCodeAt(0)) | 0, 0);

interface Member extends RandomWalkMember {
  readonly protocol: "consumer" | "classic";
  /** Whether this static member has left temporarily. */
  readonly isAway: boolean;
}

let nodes: { setup: NodeSetup; broker: RunningBroker }[] = [];
let walkers: RandomWalkGroup[] = [];

before(async () => {
  const properties = { "group.consumer.assignment.interval.ms": "0" };
  for (const kind of ["samsa", "apache-kafka"] as const) {
    const setup = await setUpNode({ formatBy: kind, properties });
    nodes.push({ setup, broker: await startBroker(kind, setup) });
    const connection = await openRawConnection(setup.bootstrap);
    await findCoordinator(connection, "group", "g");
    connection.close();
    const walker = new RandomWalkGroup(setup.bootstrap);
    walkers.push(walker);
    for (const [index, name] of Object.keys(topics).entries())
      await createInPlace(setup.bootstrap, walker, name, index);
    await untilTopicsAreAssigned(walker);
  }
});

/** Apache Kafka's coordinator learns of a topic some time after its creation. */
async function untilTopicsAreAssigned(walker: RandomWalkGroup): Promise<void> {
  const member = { name: "m0", instanceId: null, topics: [], epoch: 0, owned: {} };
  const subscription = { rebalanceTimeoutMs: 60_000, subscribedTopicNames: Object.keys(topics) };
  let groups = 0;
  await eventuallyEquals(async () => {
    walker.begin(`probe-${groups++}`);
    return Object.keys((await walker.beat(member, subscription, {})).owned ?? {}).sort();
  }, Object.keys(topics));
}

after(async () => {
  for (const walker of walkers) walker.close();
  for (const { setup, broker } of nodes) {
    await broker.stop();
    removeSetup(setup);
  }
  [nodes, walkers] = [[], []];
});

/**
 * Kafka's assignment depends on the iteration order of Java hash tables if several assignments are equally good. Topic
 * ids are random, so topics are created again until their ids are in the same order as their names on both brokers.
 * Member ids are chosen so that no two share a bucket, because then the order of insertion would matter.
 */
async function createInPlace(bootstrap: string, walker: RandomWalkGroup, name: string, index: number): Promise<void> {
  for (;;) {
    const bytes = uuidToBytes(await walker.createTopic(name, topics[name] ?? 1));
    const hash = [0, 4, 8, 12].reduce((mixed, at) => mixed ^ bytes.readInt32BE(at), 0);
    if (Math.floor(bucketOf(hash) / bucketsPerTopic) === index) return;
    await deleteTopics(bootstrap, [name]);
  }
}

class Walk {
  readonly #members = new Map<string, Member>();
  readonly #steps: string[] = [];
  #state: number;
  #joins = 0;
  #isClassic = false;
  /** Whether a classic group is waiting for its members to join again. */
  #hasChanged = false;

  constructor(seed: number) {
    this.#state = seed;
    for (const walker of walkers) walker.begin(`walk-${seed}`);
  }

  async go(): Promise<void> {
    for (let step = 0; step < stepsPerWalk; step++) {
      await this.#step();
      const groups = await Promise.all(walkers.map((walker) => walker.describe()));
      assert.deepEqual(groups[0], groups[1], this.#steps.join("\n"));
      const isClassic = groups[0] === undefined && this.#members.size > 0;
      this.#hasChanged ||= isClassic && !this.#isClassic;
      this.#isClassic = isClassic;
    }
  }

  async #step(): Promise<void> {
    if (this.#isClassic && this.#hasChanged) return this.#rebalance();
    if (this.#chance(12)) return this.#leaveToClassic();
    if (this.#chance(4)) await this.#commit();
    const name = this.#pick(names);
    const member = this.#members.get(name);
    if (member === undefined || member.isAway) {
      const isClassic = name.startsWith("m") && this.#members.size > 0 && this.#chance(2);
      return isClassic ? this.#joinClassic(name) : this.#join(name);
    }
    if (member.protocol === "classic") return this.#classicStep(member);
    return this.#consumerStep(member);
  }

  async #join(name: string): Promise<void> {
    const member = this.#newMember(name, "consumer");
    this.#chooseId(name);
    const serverAssignor = this.#pick([null, null, "uniform", "range"]);
    const subscription = { rebalanceTimeoutMs: 60_000, subscribedTopicNames: [...member.topics], serverAssignor };
    this.#receive(member, await this.#all("join", member, (walker) => walker.beat(member, subscription, {})));
  }

  async #consumerStep(member: Member): Promise<void> {
    const beat = (what: string, changed: Member, message: object = {}, owned?: OwnedPartitions) =>
      this.#all(what, changed, (walker) => walker.beat(changed, message, owned));
    switch (this.#pick(["beat", "beat", "owns", "owns", "owns", "all", "reads", "leave", "away", "epoch"])) {
      case "beat":
        return this.#receive(member, await beat("beat", member));
      case "owns":
        return this.#receive(member, await beat("owns", member, {}, member.owned));
      case "all": {
        const subscription = { rebalanceTimeoutMs: 60_000, subscribedTopicNames: [...member.topics] };
        return this.#receive(member, await beat("all", member, subscription, member.owned));
      }
      case "reads": {
        const changed = { ...member, topics: this.#someTopics() };
        return this.#receive(changed, await beat("reads", changed, { subscribedTopicNames: [...changed.topics] }));
      }
      case "away":
        if (member.instanceId === null) return this.#receive(member, await beat("owns", member, {}, member.owned));
        await beat("away", { ...member, epoch: -2 });
        this.#members.set(member.name, { ...member, isAway: true, owned: {} });
        return;
      case "epoch":
        await beat("epoch", { ...member, epoch: member.epoch + this.#pick([1, -1, 5]) }, {}, member.owned);
        return;
      default:
        await beat("leave", { ...member, epoch: -1 });
        this.#members.delete(member.name);
    }
  }

  /**
   * The member chooses its id, which a consumer group accepts. Otherwise each broker would generate a different one,
   * and the assignment depends on it.
   */
  async #joinClassic(name: string): Promise<void> {
    this.#chooseId(name);
    await this.#joinAndSync(this.#newMember(name, "classic"));
  }

  /** Sometimes with an old epoch, or for partitions of other members. */
  async #commit(): Promise<void> {
    if (this.#members.size === 0) return;
    const member = this.#pick([...this.#members.values()]);
    const claim = { ...member, epoch: member.epoch - this.#pick([0, 0, 1, 2, -1]) };
    const owned = this.#chance(2) ? member.owned : { a: [this.#draw(3)] };
    if (Object.keys(owned).length > 0) await this.#all("commit", claim, (walker) => walker.commit(claim, owned));
    await this.#all("fetch", claim, (walker) => walker.fetchOffsets(claim));
  }

  async #joinAndSync(member: Member): Promise<void> {
    const joined = await this.#all("classic join", member, (walker) => walker.join(member));
    if (joined.error !== "NONE") return;
    const current = { ...member, epoch: joined.epoch ?? 0 };
    this.#receive(current, await this.#all("sync", current, (walker) => walker.sync(current)));
  }

  async #classicStep(member: Member): Promise<void> {
    if (this.#chance(6)) {
      await this.#all("classic leave", member, (walker) => walker.classicLeave(member));
      this.#members.delete(member.name);
      this.#hasChanged = this.#isClassic;
      return;
    }
    const { error } = await this.#all("classic beat", member, (walker) => walker.classicBeat(member));
    if (error !== "NONE" && !this.#isClassic) await this.#joinAndSync(member);
  }

  /** All members of the new protocol leave. If others remain, the group becomes a classic one. */
  async #leaveToClassic(): Promise<void> {
    for (const member of [...this.#members.values()].filter(({ protocol }) => protocol === "consumer")) {
      await this.#all("goes", member, (walker) => walker.beat({ ...member, epoch: -1 }, {}));
      this.#members.delete(member.name);
    }
  }

  async #rebalance(): Promise<void> {
    this.#hasChanged = false;
    const members = [...this.#members.values()].filter(({ isAway }) => !isAway);
    const joined = await Promise.all(
      walkers.map(async (walker) => {
        const responses: Promise<MemberResponse & { leader?: boolean }>[] = [];
        for (const member of members) responses.push(walker.join(member));
        return Promise.all(responses);
      }),
    );
    this.#steps.push(`rebalance ${members.map(({ name }) => name)} ${JSON.stringify(joined)}`);
    const shares = Object.fromEntries(
      members.map(({ name }, index) => [name, index === 0 ? { a: [0, 1, 2] } : { b: [index - 1] }]),
    );
    const synced = await Promise.all(
      walkers.map((walker, side) =>
        Promise.all(
          members.map((member, index) => {
            const response = joined[side]?.[index];
            return walker.sync({ ...member, epoch: response?.epoch ?? 0 }, response?.leader ? shares : {});
          }),
        ),
      ),
    );
    assert.deepEqual(synced[0], synced[1], this.#steps.join("\n"));
    for (const [index, member] of members.entries()) {
      this.#receive({ ...member, epoch: joined[0]?.[index]?.epoch ?? 0 }, synced[0]?.[index] as MemberResponse);
    }
  }

  /** Runs the step on both brokers and compares the responses. */
  async #all(
    what: string,
    member: Member,
    send: (walker: RandomWalkGroup) => Promise<MemberResponse>,
  ): Promise<MemberResponse> {
    const results = await Promise.all(walkers.map(send));
    this.#steps.push(`${what} ${JSON.stringify(member)} -> ${JSON.stringify(results[1])}`);
    assert.deepEqual(results[0], results[1], this.#steps.join("\n"));
    return results[0] as MemberResponse;
  }

  #receive(member: Member, { error, epoch, owned }: MemberResponse): void {
    if (error === "NONE") {
      this.#members.set(member.name, { ...member, epoch: epoch ?? member.epoch, owned: owned ?? member.owned });
    } else if (
      ["UNKNOWN_MEMBER_ID", "FENCED_MEMBER_EPOCH", "GROUP_ID_NOT_FOUND", "FENCED_INSTANCE_ID"].includes(error)
    ) {
      this.#members.delete(member.name);
    }
  }

  #chooseId(name: string): void {
    let memberId: string;
    do memberId = `${name}.${this.#joins++}`;
    while (bucketOf(textHash(memberId)) !== names.indexOf(name) * 3);
    for (const walker of walkers) walker.chooseId(name, memberId);
  }

  /**
   * Every new member subscribes to at least one topic. In Apache Kafka one without topics would still get partitions if
   * it joins while the group waits for its assignment.
   */
  #newMember(name: string, protocol: Member["protocol"]): Member {
    const instanceId = name.startsWith("s") ? name : null;
    const some = this.#someTopics();
    const read = some.length === 0 ? ["a"] : some;
    return { name, instanceId, protocol, topics: read, epoch: 0, owned: {}, isAway: false };
  }

  #someTopics(): string[] {
    return this.#chance(2) ? Object.keys(topics) : Object.keys(topics).filter(() => this.#chance(2));
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#draw(items.length)] as T;
  }

  /** True once in `times` on average. */
  #chance(times: number): boolean {
    return this.#draw(times) === 0;
  }

  #draw(end: number): number {
    this.#state = (Math.imul(this.#state, 1_664_525) + 1_013_904_223) >>> 0;
    return (this.#state >>> 8) % end;
  }
}

for (let seed = firstSeed; seed < firstSeed + walks; seed++) {
  test(`random group requests get the same responses as on Apache Kafka (seed ${seed})`, () => new Walk(seed).go());
}

test("members that subscribe with regular expressions get the matching topics", async () => {
  const member = { name: "m0", instanceId: null, topics: [], epoch: 0, owned: {} };
  const subscription = { rebalanceTimeoutMs: 60_000, subscribedTopicNames: [], subscribedTopicRegex: "[a-b]" };
  const outcomes = await Promise.all(
    walkers.map(async (walker) => {
      walker.begin("by-regex");
      const { epoch = 0 } = await walker.beat(member, subscription, {});
      const given = await walker.beatUntilGiven({ ...member, epoch });
      const second = await walker.beat({ ...member, name: "m1" }, { ...subscription, subscribedTopicNames: ["c"] }, {});
      return { given, second, group: await walker.describe() };
    }),
  );
  assert.deepEqual(outcomes[0]?.given.owned, { a: [0, 1, 2], b: [0, 1] });
  assert.deepEqual(outcomes[0], outcomes[1]);
});
