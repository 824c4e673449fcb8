/** The frame of a drill: a directory, nodes as processes, a bucket that can fail, and the commands of a page. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import type { KafkaOptions } from "@samsa/client";
import { type Daemon, type RunOptions, run, startDaemon } from "../processes.ts";
import { freePorts, samsaCommand } from "../targets.ts";
import { FailingBucket } from "./failing-bucket.ts";
import { SteadyProducer } from "./steady-producer.ts";

const pages = join(import.meta.dirname, "../../../../docs/operate");
const withoutPorts = ["samsa.console.port=-1", "samsa.tables.port=-1"].flatMap((setting) => ["--override", setting]);

/** `page`: the name of a file in docs/operate, without its extension. */
export function drill(page: string, title: string, body: (drill: Drill) => Promise<void>): void {
  test(`${page}: ${title}`, async () => {
    await using running = new Drill(page, await FailingBucket.start());
    await body(running);
  });
}

/** One node without TLS, with its data in the folder `name`. */
export async function startCluster(drill: Drill, name: string, args: readonly string[] = []) {
  const [port] = await freePorts(2);
  const node = await drill.startNode(["start", "--port", String(port), "--override", `log.dirs=${name}`, ...args]);
  const brokers = `127.0.0.1:${port}`;
  const samsa = (args: readonly string[], options?: Parameters<Drill["samsa"]>[1]) =>
    drill.samsa([...args, "--bootstrap-server", brokers], options);
  return { node, brokers, samsa };
}

/** Three voters without files, started as clusters.md states it for several machines. Their data is in `data-ID`. */
export async function startThreeNodes(drill: Drill) {
  const ports = await freePorts(6);
  const address = (id: number, offset = 0) => `127.0.0.1:${ports[2 * (id - 1) + offset]}`;
  const argsOf = (id: number) => [
    ...["start", "--override", `log.dirs=data-${id}`],
    ...["--override", `listeners=PLAINTEXT://${address(id)},CONTROLLER://${address(id, 1)}`],
    ...(id === 1
      ? ["--override", `controller.quorum.bootstrap.servers=${address(1, 1)}`]
      : ["--join", address(1), "--controller"]),
  ];
  const nodes = new Map<number, Daemon>();
  for (const id of [1, 2, 3]) {
    const node = await drill.startNode(argsOf(id));
    if (id > 1) await node.printed(/now a voter/);
    nodes.set(id, node);
  }
  const brokers = [1, 2, 3].map((id) => address(id)).join();
  const samsa = (args: readonly string[]) => drill.samsa([...args, "--bootstrap-server", brokers]);
  return { nodes, address, argsOf, brokers, samsa };
}

export class Drill implements AsyncDisposable {
  /** The working directory of all commands. */
  readonly directory = mkdtempSync(join(tmpdir(), "samsa-drill-"));
  /** `s3://lake`. All commands get its endpoint and keys. */
  readonly bucket: FailingBucket;
  readonly #page: string;
  readonly #daemons: Daemon[] = [];
  readonly #producers: SteadyProducer[] = [];

  constructor(page: string, bucket: FailingBucket) {
    this.#page = page;
    this.bucket = bucket;
  }

  /** The arguments of a command that the page must have, with the drill's own addresses and names as `replacements`. */
  stated(command: string, replacements: Readonly<Record<string, string>> = {}): string[] {
    const page = readFileSync(join(pages, `${this.#page}.md`), "utf8");
    assert(page.includes(command), `${this.#page}.md does not state: ${command}`);
    const words = command.split(" ").slice(1);
    return words.map((word) => replacements[word] ?? word);
  }

  /** Runs `samsa` until it ends, and returns all its output. */
  async samsa(args: readonly string[], options: Pick<RunOptions, "exitCodes" | "input"> = {}): Promise<string> {
    const { stdout, stderr } = await run(...samsaCommand(args), { ...this.#processOptions(), ...options });
    return `${stdout}${stderr}`;
  }

  /** Starts `samsa`, which is killed at the end of the drill. `launcher`: a command that executes its arguments. */
  spawn(args: readonly string[], launcher: readonly string[] = []): Daemon {
    const [command = "", ...words] = [...launcher, ...samsaCommand(args).flat()];
    const daemon = startDaemon(command, words, this.#processOptions());
    this.#daemons.push(daemon);
    return daemon;
  }

  /** `args` begin with `start`. Resolves when the node is ready. */
  async startNode(args: readonly string[], launcher?: readonly string[]): Promise<Daemon> {
    const node = this.spawn([...args, ...withoutPorts], launcher);
    await node.printed(/Samsa is ready/, 120_000);
    return node;
  }

  /** Resolves when its first record is acknowledged. */
  async startProducer(brokers: string, topic: string, options?: Partial<KafkaOptions>): Promise<SteadyProducer> {
    const producer = new SteadyProducer(brokers, topic, options);
    this.#producers.push(producer);
    await producer.progress();
    return producer;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled(this.#producers.map((producer) => producer.stop()));
    await Promise.all(this.#daemons.map((daemon) => daemon.end("SIGKILL")));
    await this.bucket[Symbol.asyncDispose]();
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 });
  }

  #processOptions(): Pick<RunOptions, "cwd" | "env"> {
    return { cwd: this.directory, env: { ...this.bucket.environment, INIT_CWD: this.directory } };
  }
}
