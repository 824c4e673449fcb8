/** `npm run bench -- clients`: samsa/client beside the fastest other clients for Node, on one Samsa node. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { createTopics, deleteTopics } from "@samsa/interop-tests/admin";
import { install, paths } from "@samsa/interop-tests/install";
import { buildRecordBatch } from "@samsa/protocol/records";
import { bundleSamsa, printComparison } from "../beside-kafka.ts";
import { measureOnOneBroker } from "../broker-turn.ts";
import { withoutSyncs } from "../brokers.ts";
import { PageCacheBallast } from "../page-cache-ballast.ts";
import { FrameSender, produceFrame } from "../raw-load.ts";
import { writeResults } from "../results.ts";
import type { LibraryName } from "./client-libraries.ts";
import { ClientProcess } from "./client-process.ts";
import type { ClientCalls } from "./clients-work.ts";
import { countAllRecords, type Leader, waitForLeaders } from "./leaders.ts";
import { type Cost, measureInTurns, type Participant, rowsOf } from "./turns.ts";

/** A call of the bulk load, and a batch of the backlog, have `bulk` records. */
const sizes = [
  { title: "100 B", valueBytes: 100, bulk: 1000, backlog: 480_000 },
  { title: "10 KB", valueBytes: 10_000, bulk: 50, backlog: 24_000 },
] as const;
type Size = (typeof sizes)[number];

const peers = [
  { key: "platformatic", title: "`@platformatic/kafka` 2.20.0" },
  { key: "confluent", title: "`@confluentinc/kafka-javascript` 1.9.1" },
] as const;
const partitions = [0, 1, 2];
const roundMs = 800;
const bulkCallsAtOnce = 5;
const settings = { ...withoutSyncs, "log.segment.delete.delay.ms": "0" };

export async function runClientsBench(isShort: boolean): Promise<void> {
  install(["confluent-client"]);
  bundleSamsa();
  using ballast = isShort ? undefined : new PageCacheBallast();
  const rounds = await measureOnOneBroker(
    "samsa",
    async ({ setup: { bootstrap } }) => {
      await using started = new AsyncDisposableStack();
      const backlogs = new Backlogs(bootstrap);
      const names: LibraryName[] = ["samsa", ...peers.map(({ key }) => key)];
      const participants = names.map((key): Participant => {
        const env = key === "confluent" ? { LD_LIBRARY_PATH: join(paths.librdkafka, "lib") } : {};
        const client = started.use(new ClientProcess<ClientCalls>("clients-work.ts", [key, bootstrap], env));
        const takeTurn = async (share: number): Promise<Map<string, Cost>> => {
          const costs = new Map<string, Cost>();
          for (const size of sizes) {
            const { title, valueBytes } = size;
            const backlog = await backlogs.get(size, share);
            costs.set(`consume in a group, ${title}`, await client.call("consume", { ...backlog, valueBytes }));
            ballast?.fill();
            for (const [work, cost] of await produce(client, bootstrap, size, roundMs * share)) costs.set(work, cost);
          }
          return costs;
        };
        return { key, warmUpShare: 0.25, takeTurn };
      });
      return await measureInTurns(participants, isShort);
    },
    { settings },
  );
  const rows = rowsOf(rounds, { rate: "records/s", cpu: "client's CPU-µs/record" });
  const tables = peers.map((peer) => printComparison("clients", rounds, rows, peer).markdown);
  if (!isShort) writeResults("clients", "Clients for Node", tables.join("\n"));
}

let createdTopics = 0;

async function produce(
  client: ClientProcess<ClientCalls>,
  bootstrap: string,
  { title, valueBytes, bulk }: Size,
  durationMs: number,
): Promise<Map<string, Cost>> {
  const topic = `sent${createdTopics++}`;
  await createTopics(bootstrap, [{ name: topic, partitions: partitions.length }]);
  await waitForLeaders(topic, onlyLeader(bootstrap));
  const costs = new Map<string, Cost>();
  for (const [work, recordsPerCall, callsAtOnce] of [
    ["await each send", 1, 1],
    ["send in bulk", bulk, bulkCallsAtOnce],
  ] as const) {
    const before = await countAllRecords(topic, onlyLeader(bootstrap));
    const cost = await client.call("produce", { topic, valueBytes, recordsPerCall, callsAtOnce, durationMs });
    const stored = (await countAllRecords(topic, onlyLeader(bootstrap))) - before;
    assert.equal(stored, cost.amount + 1, "all records are in the log");
    costs.set(`${work}, ${title}`, cost);
  }
  await deleteTopics(bootstrap, [topic]);
  return costs;
}

function onlyLeader(address: string): Leader[] {
  return [{ listener: { address }, partitions }];
}

/** All libraries read the same topics, which none of them has written. */
class Backlogs {
  readonly #bootstrap: string;
  readonly #topics = new Set<string>();

  constructor(bootstrap: string) {
    this.#bootstrap = bootstrap;
  }

  async get({ valueBytes, bulk, backlog }: Size, share: number): Promise<{ topic: string; count: number }> {
    const batches = Math.round((backlog * share) / bulk);
    const [topic, count] = [`backlog-${valueBytes}-${batches}`, batches * bulk];
    if (this.#topics.has(topic)) return { topic, count };
    this.#topics.add(topic);
    await createTopics(this.#bootstrap, [{ name: topic, partitions: partitions.length }]);
    const [timestamp, value] = [Date.now(), randomBytes(valueBytes)];
    const records = Array.from({ length: bulk }, (_, index) => ({
      timestamp,
      key: Buffer.from(`key-${index}`),
      value,
    }));
    const batch = buildRecordBatch({ records });
    const frames = partitions.map((partition) => produceFrame(topic, [partition], () => batch));
    await waitForLeaders(topic, onlyLeader(this.#bootstrap));
    const sender = await FrameSender.open(this.#bootstrap);
    await sender.sendAll(batches, 3, (index) => frames[index % frames.length]!);
    sender.socket.destroy();
    assert.equal(await countAllRecords(topic, onlyLeader(this.#bootstrap)), count);
    return { topic, count };
  }
}
