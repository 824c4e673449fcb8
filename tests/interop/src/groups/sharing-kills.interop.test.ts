/**
 * Ten consumers of a share group work through many records, while consumers and nodes are killed: each record is taken
 * and accepted by somebody, and none comes more often than the group's limit allows.
 *   SAMSA_SHARING_KILLS=50 for more, with 2,000 records for each kill; SAMSA_SEED draws the same victims again.
 */

import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { test } from "node:test";
import { type Admin, Kafka } from "@samsa/client";
import { testSeed as seed } from "@samsa/env/seeds";
import { createRandom } from "../../../crash/src/random.ts";
import { RunningCluster } from "../cluster/running-cluster.ts";
import { alterGroup } from "../requests/admin.ts";
import { brokerUnderTest } from "../targets.ts";
import { type ShareConsumerClient, ShareConsumerProcess } from "./sharing-members.ts";

const kills = Number(process.env.SAMSA_SHARING_KILLS ?? 6);
const recordsPerKill = 2000;
const records = kills * recordsPerKill;
/** Every fifth kill hits a node, the others a consumer. */
const killsPerNode = 5;
const deliveriesMax = 5;
const partitions = 6;
const clients: readonly ShareConsumerClient[] = [
  ...Array.from({ length: 5 }, () => "franz-go" as const),
  ...Array.from({ length: 4 }, () => "librdkafka" as const),
  "Java",
];
const [topic, group] = ["work", "workers"];

class Workers {
  readonly #bootstrap: string;
  readonly #events = new EventEmitter();
  readonly #members: ShareConsumerProcess[] = [];
  /** The current consumer of each slot. */
  readonly #working: ShareConsumerProcess[];
  /** The values of all delivered records, without duplicates. */
  readonly seen: Set<string> = new Set();

  constructor(bootstrap: string) {
    this.#bootstrap = bootstrap;
    this.#events.setMaxListeners(100);
    this.#working = clients.map((client) => this.#start(client));
  }

  #start(client: ShareConsumerClient): ShareConsumerProcess {
    const member: ShareConsumerProcess = new ShareConsumerProcess(client, [this.#bootstrap, group, topic], () => {
      const record = member.taken.at(-1);
      if (record !== undefined) this.seen.add(record.value);
      this.#events.emit("took");
    });
    this.#members.push(member);
    return member;
  }

  /** Kills the consumer and starts another one. */
  async replace(index: number): Promise<void> {
    await this.#working[index]?.kill();
    this.#working[index] = this.#start(clients[index] ?? "franz-go");
  }

  get taken() {
    return this.#members.flatMap((member) => member.taken);
  }

  async until(what: string, holds: () => boolean): Promise<void> {
    const signal = AbortSignal.timeout(180_000);
    while (!holds())
      await once(this.#events, "took", { signal }).catch(() => {
        throw new Error(`${what}: not in time, ${this.seen.size} came\n${this.#working.join("\n──\n")}`);
      });
  }

  async kill(): Promise<void> {
    await Promise.all(this.#members.map((member) => member.kill()));
  }
}

/** Waits until the group has no lag: each record was accepted or archived. */
async function nothingIsLeft(admin: Admin): Promise<void> {
  for (const endMs = Date.now() + 90_000; ;) {
    const offsets = await admin.shareGroups.offsets(group);
    const isDone = offsets.every((each) => each.error === undefined && each.lag === 0);
    if (offsets.length === partitions && isDone) return;
    assert(Date.now() < endMs, `records are still open: ${JSON.stringify(offsets)}`);
  }
}

test(`ten share consumers get all ${records} records despite ${kills} kills (${brokerUnderTest}, seed ${seed})`, async (context) => {
  const random = createRandom(seed);
  const cluster = await RunningCluster.start({
    nodes: 3,
    properties: {
      "group.share.min.heartbeat.interval.ms": "100",
      "group.share.heartbeat.interval.ms": "500",
      "group.share.min.session.timeout.ms": "1000",
      "group.share.session.timeout.ms": "6000",
      // Long enough for a consumer with many records on a busy machine.
      "group.share.min.record.lock.duration.ms": "1000",
      "group.share.record.lock.duration.ms": "15000",
      "share.coordinator.state.topic.num.partitions": "3",
      "share.coordinator.state.topic.replication.factor": "3",
      "share.coordinator.state.topic.min.isr": "2",
    },
  });
  await using kafka = new Kafka({ brokers: cluster.bootstrap });
  let workers: Workers | undefined;
  const admin = kafka.admin();
  try {
    await admin.topics.create([{ name: topic, partitions, replicationFactor: 3 }]);
    await alterGroup(cluster.bootstrap.split(",")[0] ?? "", group, { "share.auto.offset.reset": "earliest" });
    workers = new Workers(cluster.bootstrap);
    const { seen } = workers;
    await using producer = kafka.producer();
    for (let kill = 1; kill <= kills; kill++) {
      const first = (kill - 1) * recordsPerKill;
      const values = Array.from({ length: recordsPerKill }, (_, at) => ({ value: `accept ${first + at}` }));
      await producer.send(topic, values);
      await workers.until(`half of the records of round ${kill}`, () => seen.size >= first + recordsPerKill / 2);
      if (kill % killsPerNode !== 0) {
        await workers.replace(random.integer(clients.length));
        continue;
      }
      const node = random.pick(cluster.ids);
      await cluster.kill(node);
      await cluster.start(node);
      await cluster.whenInSync(kafka, [topic]);
    }
    await workers
      .until("all records", () => seen.size === records)
      .catch(async (error: unknown) => {
        const missing = Array.from({ length: records }, (_, at) => `accept ${at}`).filter((value) => !seen.has(value));
        const offsets = JSON.stringify(await admin.shareGroups.offsets(group));
        throw new Error(`${missing.length} are missing: ${missing.slice(0, 20)}\n${offsets}`, { cause: error });
      });
    await nothingIsLeft(admin);
    await workers.kill();
    const often = workers.taken.reduce((most, { deliveries }) => Math.max(most, deliveries), 0);
    assert(often <= deliveriesMax, `${often} deliveries`);
    context.diagnostic(`${workers.taken.length} deliveries of ${records} records, one of them ${often} times`);
  } finally {
    await workers?.kill();
    await cluster.close();
  }
});
