/**
 * Consumer groups of every client with both protocols: members join, leave and are killed while records arrive. Every
 * record is consumed, each partition has one owner, and a new member continues at the committed offsets after the last
 * one has left.
 */
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { alterGroup, createTopics } from "../requests/admin.ts";
import {
  brokerUnderTest,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { arePartitionsDistributed, PacedProducer, partitions } from "./group-feed.ts";
import {
  type AssignmentStrategy,
  fastGroupSettings,
  type Member,
  type MemberClient,
  MemberGroup,
  staticSessionMs,
} from "./group-members.ts";

/** Most of the time the groups wait for the session of a killed member to expire. */
const groupsAtOnce = 3;

let setup: NodeSetup;
let broker: RunningBroker;

before(async () => {
  setup = await setUpNode({ properties: fastGroupSettings });
  broker = await startBroker(brokerUnderTest, setup);
});

after(async () => {
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
});

function topicName(...words: readonly string[]): string {
  return words.join("-").replaceAll(/[^a-zA-Z0-9-]/g, "");
}

async function newGroup(topic: string): Promise<{ group: MemberGroup; feed: PacedProducer }> {
  await createTopics(setup.bootstrap, [{ name: topic, partitions }]);
  const group = new MemberGroup(setup.bootstrap, topic);
  return { group, feed: new PacedProducer(setup.bootstrap, topic, group) };
}

async function inGroup(topic: string, body: (group: MemberGroup, feed: PacedProducer) => Promise<void>): Promise<void> {
  const { group, feed } = await newGroup(topic);
  try {
    await body(group, feed);
  } finally {
    await group.end();
  }
}

async function comeAndGo(
  group: MemberGroup,
  feed: PacedProducer,
  clients: readonly MemberClient[],
  balance: AssignmentStrategy,
): Promise<void> {
  const start = (index: number) => group.start(clients[index % clients.length] as MemberClient, balance);
  const shared = (what: string, members: readonly Member[]) =>
    group.until(what, () => arePartitionsDistributed(members));
  // When kcat ends, it also commits records that it has fetched but not printed.
  const dropsFetched = clients.includes("kcat");
  const [leaving, killed] = [start(0), start(1)];
  feed.start();
  await shared("two members share the partitions", [leaving, killed]);
  const last = start(2);
  await shared("a third one gets its part", [leaving, killed, last]);
  if (dropsFetched) await feed.stop();
  await leaving.leave();
  if (dropsFetched) feed.start();
  await shared("two share what the one had who left", [killed, last]);
  if (dropsFetched) await feed.stop();
  await killed.kill();
  if (dropsFetched) feed.start();
  await shared("the last one has all", [last]);
  await feed.stop();
  await last.leave();
  const committed = feed.count;
  await feed.round();
  const next = start(3);
  await group.until("the next one takes what is new", () => next.taken.length >= partitions);
  await next.leave();
  assert(
    next.taken.every(({ offset }) => offset === committed),
    `goes on at ${committed}: ${JSON.stringify(next.taken)}`,
  );
}

const groups: readonly (readonly [clients: readonly MemberClient[], balance: AssignmentStrategy])[] = [
  [["kcat"], "range"],
  [["librdkafka"], "range"],
  [["librdkafka"], "cooperative-sticky"],
  [["librdkafka"], "consumer"],
  [["franz-go"], "cooperative-sticky"],
  [["franz-go"], "consumer"],
  [["kafkajs"], "range"],
  [["@platformatic/kafka"], "range"],
  [["@platformatic/kafka"], "consumer"],
  [["Java", "librdkafka"], "range"],
  [["Java", "librdkafka"], "cooperative-sticky"],
  [["librdkafka", "Java"], "consumer"],
];

/** Without kcat and @platformatic/kafka, which exit when no broker is available. */
const persistent: readonly (readonly [client: MemberClient, balance: AssignmentStrategy])[] = [
  ["librdkafka", "range"],
  ["librdkafka", "consumer"],
  ["Java", "range"],
  ["Java", "consumer"],
  ["franz-go", "cooperative-sticky"],
  ["franz-go", "consumer"],
  ["kafkajs", "range"],
];

// Must be the first test: with the topics of all others Apache Kafka takes minutes to restart.
test(`consumer groups continue after the node is killed and restarted (${brokerUnderTest})`, async () => {
  const all = await Promise.all(persistent.map((member) => newGroup(topicName("persistent", ...member))));
  try {
    for (const [index, [client, balance]] of persistent.entries()) all[index]?.group.start(client, balance);
    await Promise.all(all.map(({ feed }) => feed.pass()));
    await broker.kill();
    broker = await startBroker(brokerUnderTest, setup);
    await Promise.all(all.map(({ feed }) => feed.pass()));
  } finally {
    for (const { group } of all) await group.end();
  }
});

describe("groups rebalance when members join and leave", { concurrency: groupsAtOnce }, () => {
  for (const [clients, balance] of groups) {
    test(`a group of ${clients.join(" and ")} rebalances with ${balance} (${brokerUnderTest})`, () =>
      inGroup(topicName(...clients, balance), (group, feed) => comeAndGo(group, feed, clients, balance)));
  }
});

/** A group migrates to the consumer protocol and back, one member at a time, as in a rolling upgrade. */
async function changeProtocol(
  group: MemberGroup,
  feed: PacedProducer,
  client: MemberClient,
  classic: AssignmentStrategy,
): Promise<void> {
  const shared = (what: string, ...members: readonly Member[]) =>
    group.until(what, () => arePartitionsDistributed(members));
  const old = [group.start("librdkafka", classic), group.start(client, classic)] as const;
  feed.start();
  await shared("two members of the classic protocol", ...old);
  const first = group.start(client, "consumer");
  await shared("a third one of the consumer protocol", ...old, first);
  await old[0].leave();
  const second = group.start("librdkafka", "consumer");
  await shared("one of the classic protocol is left", old[1], first, second);
  await old[1].leave();
  await shared("none of the classic protocol is left", first, second);
  const back = group.start("librdkafka", classic);
  await shared("one of the classic protocol comes back", first, second, back);
  await first.leave();
  await second.leave();
  await shared("it is alone", back);
  await feed.stop();
}

/** Two static members restart one after the other. The other member's assignment does not change. */
async function restart(
  group: MemberGroup,
  feed: PacedProducer,
  client: MemberClient,
  balance: AssignmentStrategy,
): Promise<void> {
  await alterGroup(setup.bootstrap, group.name, { "consumer.session.timeout.ms": String(staticSessionMs) });
  const [first, second] = [group.start(client, balance, "one"), group.start("librdkafka", balance, "two")];
  feed.start();
  await group.until("two members share the partitions", () => arePartitionsDistributed([first, second]));
  const [ownedByOne, ownedByTwo] = [first.owned, second.owned];
  const assignments = second.assignments.length;
  await first.leave();
  const one = group.start(client, balance, "one");
  await group.until("the first has its partitions again", () => one.owned.length > 0);
  assert.deepEqual(one.owned, ownedByOne);
  assert.equal(second.assignments.length, assignments, "the second kept its own all the time");
  // Before the session of a killed static member expires, only the classic protocol lets another member join with its
  // instance id.
  await (balance === "consumer" ? second.leave() : second.kill());
  const two = group.start("librdkafka", balance, "two");
  await group.until("the second has its partitions again", () => two.owned.length > 0);
  assert.deepEqual(two.owned, ownedByTwo);
  assert.equal(one.assignments.length, 2, "the first kept its own all the time");
  await feed.stop();
}

describe("a group migrates between the classic and the consumer protocol while its members consume", {
  concurrency: groupsAtOnce,
}, () => {
  const changing = [
    ["librdkafka", "range"],
    ["Java", "range"],
    ["franz-go", "cooperative-sticky"],
  ] as const;
  for (const [client, classic] of changing) {
    test(`a group of ${client} migrates from the classic protocol with ${classic} to the consumer protocol (${brokerUnderTest})`, () =>
      inGroup(`changing-${client}-${classic}`, (group, feed) => changeProtocol(group, feed, client, classic)));
  }
});

const restarted: readonly (readonly [client: MemberClient, balance: AssignmentStrategy])[] = [
  ["librdkafka", "range"],
  ["librdkafka", "consumer"],
  ["Java", "range"],
  ["Java", "consumer"],
];

describe("a static member that restarts keeps its partitions, without a rebalance", {
  concurrency: groupsAtOnce,
}, () => {
  for (const [client, balance] of restarted) {
    test(`a static member of ${client} keeps its partitions across a restart with ${balance} (${brokerUnderTest})`, () =>
      inGroup(`static-${client}-${balance}`, (group, feed) => restart(group, feed, client, balance)));
  }
});
