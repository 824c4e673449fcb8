/** One broker with a plaintext and a TLS listener, and the clients of `clients/steady.go` for it. */
import assert from "node:assert/strict";
import { globSync, readdirSync, readFileSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, silentLogger } from "@samsa/client";
import { firstPortOfCluster } from "@samsa/env/free-ports";
import { createTopics, deleteTopics } from "@samsa/interop-tests/admin";
import { type Daemon, run, startDaemon } from "@samsa/interop-tests/processes";
import { type BrokerKind, removeSetup, setUpNode } from "@samsa/interop-tests/targets";
import { type BrokerName, programOf } from "../broker-names.ts";
import { Broker, withoutSyncs } from "../brokers.ts";
import type { PageCacheBallast } from "../page-cache-ballast.ts";
import { findLeaders } from "../peers/leaders.ts";
import type { Load } from "../prepared/loads.ts";
import { fillLedPartitions, type Listener } from "../raw-load.ts";
import type { MeasuredSecond } from "./latency.ts";
import { tlsNodeProperties, writeCertificate } from "./tls.ts";

const root = join(import.meta.dirname, "..", "..", "..");
/** A client or a deletion that is this late fails the benchmark. */
const lateMsMax = 180_000;

export type ClientFlags = { readonly seconds: number } & Readonly<Record<string, string | number>>;

const clientProgram = (): string => join(tmpdir(), "steady");

export async function buildClients(): Promise<void> {
  const args = ["build", "-o", clientProgram(), join(root, "bench/clients/steady.go")];
  await run("go", args, { cwd: join(root, "tests/interop/clients/go") });
}

const fullSpeedPartitions = Array.from({ length: 100 }, (_, partition) => partition);

export class LoadedBroker implements AsyncDisposable {
  readonly broker: Broker;
  readonly tlsFlags: Readonly<Record<string, string>>;
  readonly metricsUrl: string;
  readonly #cores: number;
  readonly #topics: string[] = [];
  #createdTopics = 0;

  private constructor(broker: Broker, cores: number, tlsFlags: Record<string, string>, metricsUrl: string) {
    this.broker = broker;
    this.#cores = cores;
    this.tlsFlags = tlsFlags;
    this.metricsUrl = metricsUrl;
  }

  static startByName(name: BrokerName, settings: Readonly<Record<string, string>>): Promise<LoadedBroker> {
    const { kind, entry } = programOf(name);
    return LoadedBroker.start(kind, settings, entry);
  }

  static async start(
    kind: BrokerKind,
    settings: Readonly<Record<string, string>>,
    entry?: string,
  ): Promise<LoadedBroker> {
    const certificate = await writeCertificate();
    const consolePort = await firstPortOfCluster();
    const ports = [1, 2, 3].map((offset) => consolePort + offset);
    const addresses = ports.map((port) => `127.0.0.1:${port}`);
    const properties = {
      ...tlsNodeProperties(addresses, certificate),
      "samsa.console.port": String(consolePort),
      // The further cores stay within the reserved ports.
      "samsa.cores.port.step": "3",
      "group.initial.rebalance.delay.ms": "500",
      // With the defaults, retention would not act within a phase.
      "log.retention.check.interval.ms": "5000",
      "log.segment.delete.delay.ms": "1000",
      "log.initial.task.delay.ms": "0",
      "log.cleaner.backoff.ms": "2000",
      ...withoutSyncs,
      ...settings,
    };
    const setup = { ...(await setUpNode({ formatBy: "samsa", properties })), bootstrap: String(addresses[0]) };
    const broker = new Broker(kind, setup, { entry });
    const setting = (kind === "samsa" && settings["samsa.cores"]) || "1";
    const cores = setting === "auto" ? availableParallelism() : Number(setting);
    await waitForBrokers(broker, cores);
    const tlsFlags = { bootstrap: String(addresses[1]), authority: certificate.authority };
    return new LoadedBroker(broker, cores, tlsFlags, `http://127.0.0.1:${consolePort}/metrics`);
  }

  get listeners(): Readonly<Record<"plain text" | "TLS", Listener>> {
    const encrypted = { address: this.tlsFlags.bootstrap!, authority: readFileSync(this.tlsFlags.authority!, "utf8") };
    return { "plain text": { address: this.broker.setup.bootstrap }, TLS: encrypted };
  }

  /** The number of partitions on the disk whose names begin with the prefix. */
  #countStored(prefix: string): number {
    const patterns = [`${prefix}*`, `cores/*/${prefix}*`];
    return globSync(patterns, { cwd: this.broker.setup.logDirectory }).length;
  }

  /** Resolves with the name when all partitions are on the disk. */
  async createTopic(partitions: number, configs: Record<string, string> = {}): Promise<string> {
    const { bootstrap } = this.broker.setup;
    const name = `load${this.#createdTopics++}`;
    this.#topics.push(name);
    await createTopics(bootstrap, [{ name, partitions, configs }]);
    await until(() => this.#countStored(`${name}-`) === partitions);
    return name;
  }

  /** Resolves when the disk is idle, so that no phase pays for the one before it. */
  async removeTopics(): Promise<void> {
    await deleteTopics(this.broker.setup.bootstrap, this.#topics.splice(0));
    await until(() => this.#countStored("load") === 0);
    await this.sync();
  }

  async sync(): Promise<void> {
    await run("sync", ["--file-system", this.broker.setup.logDirectory]);
  }

  /** Sends the loads in turn to a new topic. Resolves with their million records a second and CPU-µs for a record. */
  async measureAtFullSpeed(
    loads: readonly Load[],
    durationMs: number,
    ballast: PageCacheBallast,
  ): Promise<{ rate: number; cpu: number }[]> {
    const topic = await this.createTopic(fullSpeedPartitions.length);
    // The floor is a single broker, and serves no request for metadata.
    const listener = { address: this.broker.setup.bootstrap };
    const leaders =
      this.#cores === 1 ? [{ listener, partitions: fullSpeedPartitions }] : await findLeaders(listener, topic);
    for (const { listener, partitions } of leaders) await fillLedPartitions(listener.address, topic, partitions);
    ballast.fill();
    const figures = [];
    for (const load of loads) {
      const [sent, cpu] = await this.broker.cpuOf(() => load(topic, leaders, durationMs));
      figures.push({ rate: sent.records / sent.seconds / 1e6, cpu: (cpu * 1e6) / sent.records });
    }
    await ballast.fillDuring(this.removeTopics());
    return figures;
  }

  /** Resolves with the client's own figures. */
  async runClient(mode: string, flags: ClientFlags): Promise<Record<string, number>> {
    const client = this.#startClient(mode, flags);
    await succeeded(client, flags);
    return JSON.parse(client.output());
  }

  /** Runs the load whose latency is measured. `started` is called when its first measured second begins. */
  async measureLatency(flags: ClientFlags, started: () => void): Promise<MeasuredSecond[]> {
    const { broker } = this;
    const client = this.#startClient("measure", flags);
    const seconds: MeasuredSecond[] = [];
    createInterface(client.process.stdout!).on("line", (line) => {
      const { second, counts } = JSON.parse(line);
      if (second === -1) started();
      if (second < 0) return;
      const descriptors = readdirSync(`/proc/${broker.pid}/fd`).length;
      seconds.push({ counts, descriptors, residentMb: broker.memoryMb("VmRSS") });
    });
    await succeeded(client, flags);
    return seconds;
  }

  #startClient(mode: string, flags: ClientFlags): Daemon {
    const all = Object.entries({ bootstrap: this.broker.setup.bootstrap, ...flags });
    return startDaemon(clientProgram(), [mode, ...all.map(([name, value]) => `-${name}=${value}`)]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.broker.stop();
    removeSetup(this.broker.setup);
  }
}

/** A topic that is created earlier would be on the first broker alone. */
async function waitForBrokers(first: Broker, count: number): Promise<void> {
  if (count === 1) return first.ready();
  await using kafka = new Kafka({ brokers: first.setup.bootstrap, logger: silentLogger });
  const running = () =>
    kafka
      .admin()
      .cluster.describe()
      .then(
        ({ brokers }) => brokers.length,
        () => 0,
      );
  for (; (await running()) < count; await sleep(100)) first.assertRuns();
}

async function succeeded(client: Daemon, { seconds }: ClientFlags): Promise<void> {
  assert.equal(await client.ended(seconds * 1000 + lateMsMax), 0, client.output().slice(-1000));
}

async function until(isDone: () => boolean): Promise<void> {
  for (const startMs = performance.now(); !isDone(); await sleep(200))
    assert(performance.now() - startMs < lateMsMax, "the broker did not create or remove its partitions in time");
}
