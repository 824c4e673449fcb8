/** `npm run bench -- fetches`: many consumers of a backlog, and TLS in both directions, beside Apache Kafka. */
import assert from "node:assert/strict";
import { availableParallelism } from "node:os";
import { createTopics, deleteTopics } from "@samsa/interop-tests/admin";
import { install } from "@samsa/interop-tests/install";
import { bundleSamsa, printComparison } from "../beside-kafka.ts";
import type { Broker } from "../brokers.ts";
import { PageCacheBallast } from "../page-cache-ballast.ts";
import { prepareBatches } from "../prepared/batches.ts";
import { FrameSender, type Listener, produceFrame } from "../raw-load.ts";
import { writeResults } from "../results.ts";
import { LoadedBroker } from "../steady/loaded-broker.ts";
import { type Backlog, BacklogReader } from "./backlog-reader.ts";
import { countAllRecords, findLeaders, type Leader, waitForLeaders } from "./leaders.ts";
import { asSamsa, type Cost, measureInTurns, type Participant, rowsOf } from "./turns.ts";

/** The JVM's compilers need longer steps than V8's. */
const nodes = [
  { key: "apache-kafka", kind: "apache-kafka", settings: {}, brokersMin: 1, warmUpShare: 0.5 },
  { key: "one broker", kind: "samsa", settings: {}, brokersMin: 1, warmUpShare: 0.15 },
  {
    key: "all cores",
    kind: "samsa",
    settings: { "samsa.cores": "auto" },
    brokersMin: Math.min(2, availableParallelism()),
    warmUpShare: 0.15,
  },
] as const;

const batchSizes = [1, 100];
const roundMs = 600;
const manyConsumers = 50;
const backlog = { partitions: 4, partitionRecords: 5000 };
const producing = { partitions: 24, batchesPerRequest: 12, connections: 4, requestsInFlight: 3 };

export async function runFetchesBench(isShort: boolean): Promise<void> {
  install(["kafka"]);
  bundleSamsa();
  using ballast = isShort ? undefined : new PageCacheBallast();
  await using started = new AsyncDisposableStack();
  const participants: Participant[] = [];
  for (const { key, kind, settings, brokersMin, warmUpShare } of nodes) {
    const node = new FetchedNode(started.use(await LoadedBroker.start(kind, settings)), ballast);
    await node.prepare(brokersMin);
    participants.push({ key, warmUpShare, takeTurn: (share) => node.takeTurn(share) });
  }
  const rounds = await measureInTurns(participants, isShort);
  const rows = rowsOf(rounds, { rate: "MB/s", cpu: "broker's CPU-µs/MB" });
  const pages = Object.entries({ "one broker": "With one broker", "all cores": "With `samsa.cores=auto`" }).map(
    ([key, heading]) => {
      console.log(`\n${heading}`);
      return `## ${heading}\n\n${printComparison("fetches", asSamsa(rounds, key), rows).markdown}`;
    },
  );
  if (!isShort) writeResults("fetches", "Many consumers, and TLS", pages.join("\n"));
}

class FetchedNode {
  readonly #broker: Broker;
  readonly #ballast: PageCacheBallast | undefined;
  readonly #listeners: LoadedBroker["listeners"];
  readonly #inputs: { readonly title: string; readonly batches: readonly Buffer[]; readonly backlog: Backlog }[] = [];
  #createdTopics = 0;

  constructor({ broker, listeners }: LoadedBroker, ballast: PageCacheBallast | undefined) {
    this.#broker = broker;
    this.#ballast = ballast;
    this.#listeners = listeners;
  }

  /** Writes the backlogs. */
  async prepare(brokersMin: number): Promise<void> {
    for (const size of batchSizes) {
      const batches = prepareBatches("orders", "none", size);
      const { topic, leaders } = await this.#createTopic(backlog.partitions);
      assert(leaders.length >= brokersMin, "the partitions are spread over the brokers");
      for (const { listener, partitions } of leaders) {
        const sender = await FrameSender.open(listener.address);
        const frameAt = (index: number): Buffer => produceFrame(topic, partitions, () => batches[index]!);
        await sender.sendAll(backlog.partitionRecords / size, 10, frameAt);
        sender.socket.destroy();
      }
      assert.equal(await countAllRecords(topic, leaders), backlog.partitions * backlog.partitionRecords);
      const { partitionRecords } = backlog;
      this.#inputs.push({ title: `batches of ${size}`, batches, backlog: { topic, partitionRecords } });
    }
  }

  async takeTurn(share: number): Promise<Map<string, Cost>> {
    const costs = new Map<string, Cost>();
    const durationMs = roundMs * share;
    for (const [security, listener] of Object.entries(this.#listeners))
      for (const consumers of [1, Math.ceil(manyConsumers * share)])
        for (const { title, backlog } of this.#inputs) {
          const work = `${consumers === 1 ? "one consumer" : `${consumers} consumers`}, ${security}, ${title}`;
          costs.set(work, await this.#consume(listener, backlog, consumers, durationMs));
        }
    const { topic, leaders } = await this.#createTopic(producing.partitions);
    this.#ballast?.fill();
    for (const [index, { title, batches }] of this.#inputs.entries()) {
      const before = await countAllRecords(topic, leaders);
      const [cost, sentBatches] = await this.#produce(topic, batches, durationMs);
      const stored = (await countAllRecords(topic, leaders)) - before;
      assert.equal(stored, sentBatches * batchSizes[index]!, "all records are in the log");
      costs.set(`produce, TLS, ${title}`, cost);
    }
    await deleteTopics(this.#broker.setup.bootstrap, [topic]);
    return costs;
  }

  /** Each consumer reads the whole backlog, and begins again unless the time is over. */
  async #consume(listener: Listener, read: Backlog, consumers: number, durationMs: number): Promise<Cost> {
    const leaders = await findLeaders(listener, read.topic);
    using opened = new DisposableStack();
    const readers: BacklogReader[] = [];
    while (readers.length < consumers) readers.push(opened.use(await BacklogReader.open(leaders)));
    return await this.#repeat(
      readers.map((reader) => () => reader.read(read)),
      durationMs,
    );
  }

  /** Also resolves with the number of batches that were sent. */
  async #produce(topic: string, batches: readonly Buffer[], durationMs: number): Promise<[Cost, number]> {
    const { batchesPerRequest, connections, requestsInFlight } = producing;
    using opened = new DisposableStack();
    const steps: (() => Promise<number>)[] = [];
    let sentBatches = 0;
    for (const { listener, partitions } of await findLeaders(this.#listeners.TLS, topic))
      for (let connection = 0; connection < connections; connection++) {
        const sender = await FrameSender.open(listener.address, listener.authority);
        opened.defer(() => sender.socket.destroy());
        const first = connection * batchesPerRequest;
        const written = partitions
          .slice(0, batchesPerRequest)
          .map((_, at) => partitions[(first + at) % partitions.length]!);
        const frame = produceFrame(topic, written, (at) => batches[(first + at) % batches.length]!);
        const requests = 4 * requestsInFlight;
        steps.push(async () => {
          await sender.sendAll(requests, requestsInFlight, () => frame);
          sentBatches += requests * written.length;
          return requests * frame.length;
        });
      }
    return [await this.#repeat(steps, durationMs), sentBatches];
  }

  /** Repeats all steps side by side. Each resolves with its bytes. */
  async #repeat(steps: readonly (() => Promise<number>)[], durationMs: number): Promise<Cost> {
    const startMs = performance.now();
    let bytes = 0;
    const repeat = async (step: () => Promise<number>): Promise<void> => {
      do {
        const transferred = await step();
        bytes += transferred;
      } while (performance.now() < startMs + durationMs);
    };
    const [, cpuSeconds] = await this.#broker.cpuOf(() => Promise.all(steps.map(repeat)));
    return { amount: bytes / 1e6, seconds: (performance.now() - startMs) / 1000, cpuSeconds };
  }

  /** The leaders are those in plain text. */
  async #createTopic(partitions: number): Promise<{ topic: string; leaders: Leader[] }> {
    const topic = `fetched${this.#createdTopics++}`;
    await createTopics(this.#broker.setup.bootstrap, [{ name: topic, partitions }]);
    const leaders = await findLeaders(this.#listeners["plain text"], topic);
    await waitForLeaders(topic, leaders);
    return { topic, leaders };
  }
}
