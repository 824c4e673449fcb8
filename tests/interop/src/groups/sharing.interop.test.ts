/**
 * Share groups of Java's, librdkafka's and franz-go's clients: each record is delivered to one member, and again as
 * often as the acknowledgements and the group's limit require. franz-go's own tests of share groups run here, too.
 */
import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { buildRecordBatch } from "@samsa/protocol/records";
import { run } from "../processes.ts";
import { alterGroup, createTopics } from "../requests/admin.ts";
import { openRawConnection } from "../requests/raw-connection.ts";
import { produce } from "../requests/raw-log-requests.ts";
import {
  brokerUnderTest,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";
import {
  partitionsPerMember,
  type ShareConsumerClient,
  ShareConsumerProcess,
  shareConsumerClients,
} from "./sharing-members.ts";

const partitions = 3;
/** The group's delivery limit. */
const deliveriesMax = 5;
/** How often a record is delivered, by what its consumer does with it. */
const deliveriesOf = { accept: 1, reject: 1, again: 2, never: deliveriesMax } as const;
const words = Object.keys(deliveriesOf) as (keyof typeof deliveriesOf)[];

let setup: NodeSetup;
let broker: RunningBroker;

before(async () => {
  setup = await setUpNode({
    properties: {
      "group.share.min.heartbeat.interval.ms": "100",
      "group.share.heartbeat.interval.ms": "500",
      "share.coordinator.state.topic.num.partitions": "3",
      "offsets.topic.num.partitions": "3",
    },
  });
  broker = await startBroker(brokerUnderTest, setup);
});

after(async () => {
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
});

/** Sends `count` records to each partition, in batches of ten. */
async function fill(topic: string, count: number): Promise<void> {
  const connection = await openRawConnection(setup.bootstrap);
  for (let partition = 0; partition < partitions; partition++)
    for (let first = 0; first < count; first += 10) {
      const values = Array.from(
        { length: 10 },
        (_, at) => `${words[(first + at) % words.length]} ${partition}-${first + at}`,
      );
      const records = values.map((value) => ({ timestamp: Date.now(), key: null, value: Buffer.from(value) }));
      assert.equal(await produce(connection, topic, buildRecordBatch({ records }), partition), first);
    }
  connection.close();
}

async function verify(name: string, clients: readonly ShareConsumerClient[], count: number): Promise<void> {
  const [topic, group] = [`topic-${name}`, `group-${name}`];
  await createTopics(setup.bootstrap, [{ name: topic, partitions }]);
  await alterGroup(setup.bootstrap, group, { "share.auto.offset.reset": "earliest" });
  const events = new EventEmitter();
  const members = clients.map(
    (client) => new ShareConsumerProcess(client, [setup.bootstrap, group, topic], () => events.emit("took")),
  );
  try {
    // All members must be there before the first record: a late one would take over records of others, with one more
    // delivery.
    for (const end = Date.now() + 90_000; ;) {
      const shares = await partitionsPerMember(setup.bootstrap, group).catch(() => []);
      if (shares.length === members.length && shares.every((share) => share > 0)) break;
      assert(Date.now() < end && !members.some(({ hasGivenUp }) => hasGivenUp), `${shares}\n${members.join("\n──\n")}`);
    }
    await fill(topic, count);
    const expected = partitions * words.reduce((sum, word) => sum + (deliveriesOf[word] * count) / words.length, 0);
    const taken = () => members.flatMap((member) => member.taken);
    const signal = AbortSignal.timeout(90_000);
    while (taken().length < expected)
      await once(events, "took", { signal }).catch(() => {
        throw new Error(`${taken().length} of ${expected} came\n${members.join("\n──\n")}`);
      });
    for (const member of members) await member.leave();
    const deliveries = Map.groupBy(taken(), ({ value }) => value);
    assert.equal(deliveries.size, partitions * count);
    for (const [value, records] of deliveries) {
      const times = deliveriesOf[value.split(" ")[0] as keyof typeof deliveriesOf];
      const counts = records.map((record) => record.deliveries).sort();
      assert.deepEqual(
        counts,
        Array.from({ length: times }, (_, at) => at + 1),
        value,
      );
    }
    for (const [at, member] of members.entries()) assert(member.taken.length > 0, `${clients[at]} got none`);
  } finally {
    for (const member of members) await member.kill();
  }
}

for (const client of Object.keys(shareConsumerClients) as ShareConsumerClient[])
  test(`share consumers of ${client} get records redelivered according to their acknowledgements`, () =>
    verify(client, [client, client], 40));

test("consumers of all clients share the records of one group", () =>
  verify("mixed", Object.keys(shareConsumerClients) as ShareConsumerClient[], 200));

test("franz-go's own tests of share groups pass", { timeout: 600_000 }, async () => {
  const source = join(import.meta.dirname, "..", "..", "clients", "go");
  const listed = await run("go", ["list", "-m", "-f", "{{.Dir}}", "github.com/twmb/franz-go"], { cwd: source });
  await run("go", ["test", "-count=1", "-run", "^TestShareGroup", "./pkg/kgo"], {
    cwd: listed.stdout.toString().trim(),
    timeoutMs: 540_000,
    env: { KGO_SEEDS: setup.bootstrap, KGO_TEST_RF: "1", KGO_TEST_RECORDS: "20000" },
  });
});
