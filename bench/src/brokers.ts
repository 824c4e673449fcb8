/**
 * Runs the two brokers for benchmarks: Samsa as its packed bundle, Apache Kafka with the JVM settings of its own start
 * scripts. CPU and memory are those of the process.
 */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { createTopics } from "@samsa/interop-tests/admin";
import { paths } from "@samsa/interop-tests/install";
import { type Daemon, run, startDaemon } from "@samsa/interop-tests/processes";
import type { BrokerKind, NodeSetup } from "@samsa/interop-tests/targets";
import { cpuSecondsOf, type MemoryField, memoryMbOf } from "./cpu.ts";
import { produceUntilAcknowledged } from "./raw-load.ts";
import { warmUp } from "./warm-up.ts";

const root = join(import.meta.dirname, "..", "..");
const stopMsMax = 300_000;

/** Measured by `loop-delay.mjs`, in milliseconds. */
interface LoopDelay {
  readonly p99: number;
  readonly p999: number;
  readonly max: number;
  readonly samples: number;
  /** Like `p999`, but without the time in which the thread waited for a core. */
  readonly held999: number;
  readonly waitedMs: number;
}

interface BrokerOptions {
  /** Runs the broker on another machine. */
  readonly commandPrefix?: readonly string[];
  readonly loopDelayFile?: string;
  /** The Node binary for Samsa, if not that of this process. */
  readonly node?: string;
  /** Samsa's command, if not that of this checkout. */
  readonly entry?: string | undefined;
}

export class Broker {
  readonly kind: BrokerKind;
  readonly setup: NodeSetup;
  readonly pid: number;
  readonly #daemon: Daemon;
  readonly #loopDelayFile: string | undefined;

  constructor(kind: BrokerKind, setup: NodeSetup, options: BrokerOptions = {}) {
    const [program, programArgs, env] = commandOf(kind, setup, options);
    const [command = program, ...args] = [...(options.commandPrefix ?? []), program, ...programArgs];
    this.kind = kind;
    this.setup = setup;
    this.#loopDelayFile = options.loopDelayFile;
    this.#daemon = startDaemon(command, args, { cwd: setup.directory, env });
    this.pid = this.#daemon.process.pid ?? 0;
  }

  cpuSeconds(): number {
    return cpuSecondsOf(this.pid);
  }

  /** Returns the result of `work`, and the CPU seconds that the broker used for it. */
  async cpuOf<T>(work: () => Promise<T>): Promise<[T, number]> {
    const before = this.cpuSeconds();
    const result = await work();
    return [result, this.cpuSeconds() - before];
  }

  /** Repeats `work` until the broker's CPU for it has stopped falling. */
  async warmUp(work: (index: number) => Promise<unknown>): Promise<void> {
    await warmUp(this.kind, async (index) => (await this.cpuOf(() => work(index)))[1]);
    // Otherwise the broker that needed more steps would be measured beside more writeback.
    await run("sync", ["--file-system", this.setup.logDirectory]);
  }

  /**
   * Returns the result of `work`, and the delay of the event loop during it (only for Samsa with a `loopDelayFile`).
   */
  async loopDelayOf<T>(work: () => Promise<T>): Promise<[T, LoopDelay]> {
    const file = this.#loopDelayFile;
    if (file === undefined) throw new Error("the loop's delay is not watched");
    this.#daemon.process.kill("SIGUSR2");
    const result = await work();
    this.#daemon.process.kill("SIGUSR2");
    while (!existsSync(file)) {
      this.assertRuns();
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
    const delay = JSON.parse(readFileSync(file, "utf8")) as LoopDelay;
    rmSync(file);
    return [result, delay];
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

type Command = [command: string, args: string[], env: Record<string, string>];

function commandOf(
  kind: BrokerKind,
  setup: NodeSetup,
  { loopDelayFile, node = process.execPath, entry = join(root, "dist/samsa.js") }: BrokerOptions,
): Command {
  if (kind === "samsa") {
    const preload = loopDelayFile === undefined ? [] : ["--import", join(import.meta.dirname, "loop-delay.mjs")];
    const env: Record<string, string> = loopDelayFile === undefined ? {} : { SAMSA_BENCH_LOOP_DELAY: loopDelayFile };
    return [node, [...preload, entry, "start", setup.configFile], env];
  }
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
  return ["java", [...options, "-cp", join(paths.kafkaLibs, "*"), "kafka.Kafka", setup.configFile], {}];
}
