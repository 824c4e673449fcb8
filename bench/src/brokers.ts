/**
 * Runs the two brokers for benchmarks: Samsa as its packed bundle, Apache Kafka with the JVM settings of its own start
 * scripts. CPU and memory are those of the process.
 */
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createTopics } from "@samsa/interop-tests/admin";
import { paths } from "@samsa/interop-tests/install";
import { type Daemon, startDaemon } from "@samsa/interop-tests/processes";
import type { BrokerKind, NodeSetup } from "@samsa/interop-tests/targets";
import { childrenOf, cpuSecondsOf, type MemoryField, memoryMbOf } from "./cpu.ts";
import { produceUntilAcknowledged } from "./raw-load.ts";

export const root: string = join(import.meta.dirname, "..", "..");
const stopMsMax = 300_000;

/** Apache Kafka acknowledges records without a sync, so Samsa does the same where the two are compared. */
export const withoutSyncs: Readonly<Record<string, string>> = { "samsa.log.sync.enable": "false" };
/** Samsa's default. */
export const withSyncs: Readonly<Record<string, string>> = { "samsa.log.sync.enable": "true" };

export interface BrokerOptions {
  /** Samsa's command, if not that of this checkout. */
  readonly entry?: string | undefined;
  /** Samsa appends a byte to this file for each sync. */
  readonly syncsFile?: string;
  /** For Apache Kafka, after those of its start scripts. */
  readonly jvmOptions?: readonly string[];
}

export class Broker {
  readonly kind: BrokerKind;
  readonly setup: NodeSetup;
  readonly pid: number;
  readonly #daemon: Daemon;

  constructor(kind: BrokerKind, setup: NodeSetup, options: BrokerOptions = {}) {
    const [command, args] = commandOf(kind, setup, options);
    this.kind = kind;
    this.setup = setup;
    const env = options.syncsFile === undefined ? {} : { SAMSA_BENCH_SYNCS: options.syncsFile };
    this.#daemon = startDaemon(command, args, { cwd: setup.directory, env });
    this.pid = this.#daemon.process.pid ?? 0;
  }

  /** Includes the further brokers of a node with several cores. */
  cpuSeconds(): number {
    const isBroker = (pid: number) => readFileSync(`/proc/${pid}/cmdline`, "utf8").startsWith("samsa broker");
    return [this.pid, ...childrenOf(this.pid).filter(isBroker)].reduce((sum, pid) => sum + cpuSecondsOf(pid), 0);
  }

  /** Returns the result of `work`, and the CPU seconds that the broker used for it. */
  async cpuOf<T>(work: () => Promise<T>): Promise<[T, number]> {
    const before = this.cpuSeconds();
    const result = await work();
    return [result, this.cpuSeconds() - before];
  }

  memoryMb(field: MemoryField): number {
    return memoryMbOf(this.pid, field);
  }

  /** Resolves when a produce to the partition is acknowledged; creates the topic if it is missing. */
  async ready(topic = "first", partition = 0): Promise<void> {
    for (;;) {
      this.assertRuns();
      try {
        if (topic === "first") await createTopics(this.setup.bootstrap, [{ name: topic }]);
        break;
      } catch (error) {
        if (String(error).includes("already exists")) break;
        await new Promise((resolve) => setTimeout(resolve, 2));
      }
    }
    await produceUntilAcknowledged(this.setup.bootstrap, topic, partition, () => this.assertRuns());
  }

  assertRuns(): void {
    if (this.#daemon.process.exitCode !== null)
      throw new Error(`${this.kind} ended:\n${this.#daemon.output().slice(-3000)}`);
  }

  /** Sends SIGTERM and returns the seconds until the process has ended. */
  async stop(): Promise<number> {
    const startedMs = performance.now();
    await this.#daemon.end("SIGTERM", stopMsMax);
    return (performance.now() - startedMs) / 1000;
  }

  async kill(): Promise<void> {
    await this.#daemon.end("SIGKILL", stopMsMax);
  }
}

type Command = [command: string, args: string[]];

function commandOf(
  kind: BrokerKind,
  setup: NodeSetup,
  { entry = join(root, "dist/samsa.js"), syncsFile, jvmOptions = [] }: BrokerOptions,
): Command {
  const preload = syncsFile === undefined ? [] : ["--import", join(import.meta.dirname, "application/count-syncs.mjs")];
  if (kind === "samsa") return [process.execPath, [...preload, entry, "start", setup.configFile]];
  const options = [
    "-Xmx1G",
    "-Xms1G",
    "-server",
    "-XX:+UseG1GC",
    "-XX:MaxGCPauseMillis=20",
    "-XX:InitiatingHeapOccupancyPercent=35",
    "-XX:+ExplicitGCInvokesConcurrent",
    "-Djava.awt.headless=true",
    `-Dlog4j2.configurationFile=${join(dirname(paths.kafkaLibs), "server-log4j2.xml")}`,
  ];
  return ["java", [...options, ...jvmOptions, "-cp", join(paths.kafkaLibs, "*"), "kafka.Kafka", setup.configFile]];
}
