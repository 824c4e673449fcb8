/** A node whose tables are in a folder, or in the bucket of an S3 server with `SAMSA_TABLE_STORE=bucket`. */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "@samsa/client";
import { run } from "../processes.ts";
import {
  freePorts,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  samsaCommand,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { S3Server } from "./s3-server.ts";

/** A part of what `samsa tables --json` prints. */
export interface TableSummary {
  readonly name: string;
  readonly rows: number;
  readonly files: number;
  readonly unfitRows: number;
  readonly lag: number | null;
  readonly isLatest: boolean;
  readonly columns: readonly { readonly name: string; readonly type: string }[];
}

export class TableFixture implements AsyncDisposable {
  /** Undefined for a folder. */
  readonly store: S3Server | undefined;
  /** The folder or the bucket. */
  readonly location: string;
  readonly catalog: string;
  readonly kafka: Kafka;
  readonly setup: NodeSetup;
  readonly #settings: Record<string, string>;
  #broker: RunningBroker | undefined;

  private constructor(setup: NodeSetup, store: S3Server | undefined, port: number, settings: Record<string, string>) {
    this.setup = setup;
    this.store = store;
    this.location = store === undefined ? join(setup.directory, "tables") : "s3://lake/shop";
    this.catalog = `http://127.0.0.1:${port}`;
    this.#settings = { "samsa.tables.location": this.location, "samsa.tables.port": String(port), ...settings };
    this.kafka = new Kafka({ brokers: setup.bootstrap, timeoutMs: 60_000 });
  }

  /** Programs that are started afterwards have the keys of the bucket. */
  static async open(settings: Record<string, string> = {}): Promise<TableFixture> {
    const store = process.env.SAMSA_TABLE_STORE === "bucket" ? await S3Server.start() : undefined;
    Object.assign(process.env, store?.environment);
    const [port = 0] = await freePorts(1);
    const fixture = new TableFixture(await setUpNode(), store, port, settings);
    await fixture.startBroker();
    return fixture;
  }

  get broker(): RunningBroker {
    if (this.#broker === undefined) throw new Error("the broker has not started");
    return this.#broker;
  }

  async startBroker(): Promise<void> {
    this.#broker = await startBroker("samsa", this.setup, this.#settings);
  }

  /** Waits for the process that the broker starts for its tables, and returns its id. */
  async writer(): Promise<number> {
    const args = ["-P", String(this.broker.daemon.process.pid), "-f", "^samsa tables"];
    for (;;) {
      const { stdout } = await run("pgrep", args, { exitCodes: [0, 1] });
      const writer = Number(stdout.toString().trim());
      if (writer > 0) return writer;
      await sleep(100);
    }
  }

  /** Loads the table as an engine does, which commits the records that it lacks. */
  async commit(table: string): Promise<void> {
    const response = await fetch(`${this.catalog}/v1/namespaces/kafka/tables/${table}`);
    const text = await response.text();
    if (!response.ok) throw new Error(text);
  }

  /** Runs `samsa topics …`, and returns its output. */
  topics(...args: string[]): Promise<string> {
    return samsa("topics", ...args, "--bootstrap-server", this.setup.bootstrap, "--tables-url", this.catalog);
  }

  /** Runs `samsa tables …`, and returns its output. */
  tables(...args: string[]): Promise<string> {
    return samsa("tables", ...args, "--url", this.catalog);
  }

  async shown(table: string): Promise<TableSummary> {
    return JSON.parse(await this.tables(table, "--json"))[0];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kafka.close();
    await this.#broker?.stop();
    await this.store?.[Symbol.asyncDispose]();
    removeSetup(this.setup);
  }
}

async function samsa(...args: string[]): Promise<string> {
  return (await run(...samsaCommand(args))).stdout.toString();
}
