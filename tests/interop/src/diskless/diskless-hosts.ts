/** Two sets of ports for diskless nodes that take turns on one store. Each start gets a new directory. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Daemon, startDaemon } from "../processes.ts";
import { freePorts, samsaCommand } from "../targets.ts";

const startMsMax = 120_000;

export interface DisklessProcess {
  readonly daemon: Daemon;
  /** The working directory; the log directory is `data` in it. */
  readonly directory: string;
  readonly bootstrap: string;
  readonly healthUrl: string;
}

export interface DisklessStart {
  readonly host?: 0 | 1;
  readonly settings?: Readonly<Record<string, string>>;
  readonly args?: readonly string[];
}

export class DisklessHosts implements AsyncDisposable {
  readonly folder: string = mkdtempSync(join(tmpdir(), "samsa-diskless-"));
  /** A folder or an s3:// URL. */
  readonly store: string;
  readonly #environment: Readonly<Record<string, string>>;
  readonly #ports: readonly number[];
  readonly #daemons: Daemon[] = [];

  private constructor(ports: readonly number[], store: string | undefined, environment: Record<string, string>) {
    this.#ports = ports;
    this.store = store ?? join(this.folder, "store");
    this.#environment = environment;
  }

  /** Without `store`, it is a new folder. */
  static async create(store?: string, environment: Record<string, string> = {}): Promise<DisklessHosts> {
    return new DisklessHosts(await freePorts(6), store, environment);
  }

  get bootstrap(): string[] {
    return [0, 3].map((at) => `127.0.0.1:${this.#ports[at]}`);
  }

  /** The arguments of `samsa start` that give the node the ports of `host`. */
  argsOf({ host = 0, settings = {}, args = [] }: DisklessStart): string[] {
    const [client, controller, health] = this.#ports.slice(3 * host);
    const all = {
      listeners: `PLAINTEXT://127.0.0.1:${client},CONTROLLER://127.0.0.1:${controller}`,
      "controller.quorum.bootstrap.servers": `127.0.0.1:${controller}`,
      "samsa.console.port": String(health),
      "group.initial.rebalance.delay.ms": "0",
      ...settings,
    };
    return ["start", ...Object.entries(all).flatMap(([key, value]) => ["--override", `${key}=${value}`]), ...args];
  }

  get disklessArgs(): string[] {
    return ["--remote-storage", this.store, "--diskless"];
  }

  /** Resolves when the node is ready. */
  async start(start: DisklessStart = {}, args: readonly string[] = this.disklessArgs): Promise<DisklessProcess> {
    const { host = 0 } = start;
    const directory = mkdtempSync(join(this.folder, "node-"));
    const command = samsaCommand([...this.argsOf(start), ...args]);
    const daemon = startDaemon(...command, { cwd: directory, env: this.#environment });
    this.#daemons.push(daemon);
    await daemon.printed(/Samsa is ready/, startMsMax);
    const healthUrl = `http://127.0.0.1:${this.#ports[3 * host + 2]}`;
    return { daemon, directory, bootstrap: this.bootstrap[host] ?? "", healthUrl };
  }

  /** The logs of the last three nodes. */
  output(): string {
    return this.#daemons
      .slice(-3)
      .map((daemon) => daemon.output().slice(-4000))
      .join("\n");
  }

  /** Kills the node, and deletes its directory. */
  async kill({ daemon, directory }: DisklessProcess): Promise<void> {
    await daemon.end("SIGKILL");
    rmSync(directory, { recursive: true, force: true, maxRetries: 10 });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#daemons.map((daemon) => daemon.end("SIGKILL")));
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 10 });
  }
}
