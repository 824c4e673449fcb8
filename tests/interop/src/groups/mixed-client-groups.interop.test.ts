/**
 * Samsa's client in one group with Java's, librdkafka's and franz-go's: whoever leads, whoever comes, leaves or is
 * killed, each partition has one reader, and its records are taken all the time. Then with each other client as both
 * are by themselves: a service moves from one to the other, one instance after the other, and back.
 *
 * A short list of steps by default. A hundred that are drawn (`SAMSA_SEED` draws others), at Apache Kafka:
 *   SAMSA_GROUP_STEPS=100 SAMSA_INTEROP_BROKER=apache-kafka node tools/run.mjs --bin node --test
 *   tests/interop/src/groups/mixed-client-groups.interop.test.ts
 */

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { testSeed as seed } from "@samsa/env/seeds";
import { seededRandom } from "../clients/records.ts";
import { createTopics } from "../requests/admin.ts";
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
} from "./group-members.ts";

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

/** `slot` distinguishes members that use the same client. */
type Step = readonly [what: "joins" | "leaves" | "is killed", client: MemberClient, slot?: number];

/** Samsa's client is the group's leader first, then a follower of each other client. */
const shortList: readonly Step[] = [
  ["joins", "Samsa"],
  ["joins", "Java"],
  ["joins", "librdkafka"],
  ["joins", "franz-go"],
  ["leaves", "Samsa"],
  ["joins", "Samsa"],
  ["is killed", "Java"],
  ["is killed", "Samsa"],
  ["joins", "Samsa"],
  ["leaves", "librdkafka"],
  ["leaves", "franz-go"],
  ["joins", "librdkafka"],
  ["leaves", "Samsa"],
];

/** Not more members than partitions, so that each has one. */
const slots: readonly MemberClient[] = ["Samsa", "Samsa", "Samsa", "Java", "librdkafka", "franz-go"];
const drawnSteps = Number(process.env.SAMSA_GROUP_STEPS ?? 0);

/** The group is never empty. */
function drawSteps(): Step[] {
  const draw = seededRandom(seed);
  const taken = new Set<number>();
  const steps: Step[] = [];
  while (steps.length < drawnSteps) {
    const slot = draw(slots.length);
    const client = slots[slot] as MemberClient;
    if (!taken.has(slot)) {
      taken.add(slot);
      steps.push(["joins", client, slot]);
    } else if (taken.size > 1) {
      taken.delete(slot);
      steps.push([draw(2) === 0 ? "leaves" : "is killed", client, slot]);
    }
  }
  return steps;
}

/** Partitions that two members claim to own at the same time. */
function ownedTwice(members: Iterable<Member>): number[] {
  const owned = Array.from(members, (member) => member.owned).flat();
  return owned.filter((partition, index) => owned.indexOf(partition) !== index);
}

/** `isPrompt`: whether all members report revoked partitions at once. */
async function walk(
  group: MemberGroup,
  balance: AssignmentStrategy,
  steps: readonly Step[],
  { isPrompt = true }: { readonly isPrompt?: boolean } = {},
): Promise<void> {
  const members = new Map<string, Member>();
  const doubles: string[] = [];
  let step = "";
  // Lines of different processes can be read in a different order than they were written in, but at most one turn of
  // the event loop later.
  const look = () => {
    const twice = ownedTwice(members.values());
    if (isPrompt && twice.length > 0) doubles.push(`${step}: ${twice}`);
  };
  group.onOutput(() => void setImmediate(() => void setImmediate(look)));
  for (const [index, [what, client, slot = 0]] of steps.entries()) {
    step = `step ${index}, ${client} ${slot} ${what}`;
    const name = `${client} ${slot}`;
    if (what === "joins") members.set(name, group.start(client, balance));
    else {
      const member = members.get(name);
      members.delete(name);
      await (what === "leaves" ? member?.leave() : member?.kill());
    }
    await group.until(`${step}: the partitions are shared`, () => arePartitionsDistributed([...members.values()]));
    assert.deepEqual(doubles, [], `owned twice\n${group}`);
  }
}

describe("in a group of Samsa's and other clients, each partition has one consumer while members join and leave", {
  concurrency: true,
}, () => {
  for (const balance of ["range", "cooperative-sticky", "consumer"] as const) {
    test(`in a group of Samsa's and other clients, each partition has one consumer with the assignor ${balance} (${brokerUnderTest})`, async () => {
      const topic = `mixed-clients-${balance}`;
      await createTopics(setup.bootstrap, [{ name: topic, partitions }]);
      const group = new MemberGroup(setup.bootstrap, topic);
      const feed = new PacedProducer(setup.bootstrap, topic, group);
      try {
        feed.start();
        await walk(group, balance, drawnSteps > 0 ? drawSteps() : shortList);
        await feed.stop();
      } finally {
        await group.end();
      }
    });
  }
});

describe("a group migrates from another client to Samsa's and back, one instance at a time", { concurrency: 2 }, () => {
  for (const client of ["kafkajs", "@platformatic/kafka", "librdkafka", "Java", "franz-go"] as const) {
    const move: readonly Step[] = [
      ["joins", client, 0],
      ["joins", client, 1],
      ["joins", "Samsa", 0],
      ["leaves", client, 0],
      ["joins", "Samsa", 1],
      ["leaves", client, 1],
      ["joins", client, 2],
      ["leaves", "Samsa", 0],
      ["leaves", "Samsa", 1],
    ];
    test(`a group migrates from ${client} to Samsa's client and back (${brokerUnderTest})`, async () => {
      const topic = `moving-${client.replace(/\W/g, "")}`;
      await createTopics(setup.bootstrap, [{ name: topic, partitions }]);
      const group = new MemberGroup(setup.bootstrap, topic);
      const feed = new PacedProducer(setup.bootstrap, topic, group);
      try {
        feed.start();
        await walk(group, "default", move, { isPrompt: client !== "@platformatic/kafka" });
        await feed.stop();
      } finally {
        await group.end();
      }
    });
  }
});
