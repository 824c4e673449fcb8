/** PostgreSQL, a node with its connector, and a SQL server of one release. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "@samsa/client";
import { Deadline, fetchAvailableEnds } from "@samsa/client/internals";
import { PostgresServer } from "@samsa/interop-tests/postgres-server";
import { type Daemon, startDaemon } from "@samsa/interop-tests/processes";
import { freePorts, type NodeSetup, removeSetup, setUpNode } from "@samsa/interop-tests/targets";
import { childrenOf } from "../cpu.ts";
import { readRows } from "../nexmark/check.ts";
import { digestOf } from "../nexmark/digest.ts";
import { post, retry } from "../requests.ts";
import { Profiles } from "./profiles.ts";
import type { Release } from "./releases.ts";

const catchUpMsMax = 3_600_000;
const settleMs = 2000;
const processMsMax = 600_000;
const topicOf = (table: string): string => `shop.public.${table}`;
const execute = (port: number, ksql: string): Promise<string> =>
  post(port, "ksql", { ksql, streamsProperties: { "samsa.sql.dialect": "postgresql" } });

interface PipelineOptions {
  readonly release: Release;
  readonly tables: readonly string[];
  /** Creates and fills the tables. */
  readonly schema: string;
  readonly profileFolder: string | undefined;
}

interface PipelineParts extends PipelineOptions {
  readonly stack: AsyncDisposableStack;
  readonly setup: NodeSetup;
  readonly postgres: PostgresServer;
  readonly connectPort: number;
  readonly metricsPort: number;
  readonly sqlPort: number;
}

export class Pipeline {
  readonly database: ReturnType<PostgresServer["connect"]>;
  readonly directory: string;
  readonly syncsFile: string;
  readonly nodePid: number;
  readonly kafka: Kafka;
  readonly #parts: PipelineParts;
  readonly #profiles: Profiles | undefined;
  #sql: Daemon | undefined;
  /** The stored tables, or the views over them. */
  #results: readonly string[] = [];
  #mark = 0;

  private constructor(parts: PipelineParts) {
    const { stack, setup, postgres, profileFolder } = parts;
    this.#parts = parts;
    this.directory = setup.directory;
    this.syncsFile = join(setup.directory, ".syncs");
    this.database = stack.adopt(postgres.connect("postgres"), (sql) => sql.end());
    this.#profiles = profileFolder === undefined ? undefined : new Profiles(profileFolder, setup.directory);
    this.nodePid = this.#run(["start", setup.configFile]).process.pid ?? 0;
    this.kafka = stack.use(new Kafka({ brokers: setup.bootstrap }));
  }

  /** Resolves when the node can take a connector. */
  static async start(stack: AsyncDisposableStack, options: PipelineOptions): Promise<Pipeline> {
    const postgres = stack.adopt(await PostgresServer.start(), (each) => each.close());
    const [connectPort = 0, metricsPort = 0, sqlPort = 0] = await freePorts(3);
    // Without the cleaner, the growth of the logs is what was appended.
    const properties = {
      "samsa.servers": "connect",
      "samsa.connect.port": `${connectPort}`,
      "samsa.metrics.port": `${metricsPort}`,
      "log.cleaner.enable": "false",
    };
    const samsaProgram = options.release.entry;
    const setup = stack.adopt(await setUpNode({ formatBy: "samsa", samsaProgram, properties }), removeSetup);
    const pipeline = new Pipeline({ ...options, stack, setup, postgres, connectPort, metricsPort, sqlPort });
    // No view reads `marks`, which shows how far the connector is.
    await pipeline.database.unsafe(
      `${options.schema}; CREATE TABLE marks (id int PRIMARY KEY); INSERT INTO marks VALUES (0)`,
    );
    await retry(async () => assert((await fetch(`http://127.0.0.1:${connectPort}/connectors`)).ok));
    return pipeline;
  }

  /** Creates the connector, and resolves when its topics have that many rows. */
  async takeSnapshot(rows: number): Promise<void> {
    const { postgres, release, connectPort } = this.#parts;
    const config = { "connector.class": "postgresql", url: postgres.url("postgres"), ...release.connectorSettings };
    await retry(() => post(connectPort, "connectors", { name: "shop", config }));
    await retry(
      async () => assert((await this.#countRecords()) >= rows, "The snapshot is not complete."),
      processMsMax,
    );
    await this.catchUp();
  }

  /** Starts the SQL server, and declares the tables, which are stored in a phase of their own. */
  async importTables(): Promise<void> {
    await this.startSql();
    for (const name of this.#parts.tables)
      await retry(() =>
        execute(this.sqlPort, `CREATE TABLE ${name} WITH (KAFKA_TOPIC = '${topicOf(name)}', STORED = false);`),
      );
  }

  get logDirectory(): string {
    return this.#parts.setup.logDirectory;
  }

  get sqlPid(): number | undefined {
    return this.#sql?.process.pid;
  }

  get sqlPort(): number {
    return this.#parts.sqlPort;
  }

  async startSql(): Promise<void> {
    const { setup, sqlPort } = this.#parts;
    const options = ["--port", `${sqlPort}`, "--state-directory", join(this.directory, "state")];
    this.#sql = this.#run(["sql", "server", "--bootstrap-server", setup.bootstrap, ...options]);
    await this.#sql.printed(/The SQL server is ready/);
  }

  async stopSql(): Promise<void> {
    await this.#sql?.end("SIGTERM", processMsMax);
    this.#sql = undefined;
  }

  async storeTables(indexStatements: readonly string[]): Promise<void> {
    const { tables } = this.#parts;
    const stored = tables.map((name) => `ALTER TABLE ${name} SET (STORED = true);`);
    for (const ksql of [...stored, ...indexStatements]) await execute(this.sqlPort, ksql);
    this.#results = tables;
  }

  async createViews(views: ReadonlyMap<string, string>): Promise<void> {
    for (const [name, query] of views)
      await execute(
        this.sqlPort,
        `CREATE MATERIALIZED VIEW ${name} WITH (KAFKA_TOPIC = '${name}', COMPRESSION = 'lz4') AS ${query};`,
      );
    if (views.size > 0) this.#results = [...views.keys()];
  }

  /** Waits for the work that follows the last change, such as a checkpoint. */
  async settle(): Promise<void> {
    await sleep(settleMs);
  }

  /** Those that the node has answered so far. */
  async countRequests(): Promise<number> {
    const metrics = await (await fetch(`http://127.0.0.1:${this.#parts.metricsPort}/metrics`)).text();
    // As in Apache Kafka, each Fetch is also counted as FetchConsumer or FetchFollower.
    const line = /^kafka_network_requestmetrics_requests_total\{request="(?!FetchConsumer|FetchFollower).*\} (\S+)$/gm;
    const counts = [...metrics.matchAll(line)];
    assert(counts.length > 0, "The node reports no requests.");
    return counts.reduce((sum, [, count]) => sum + Number(count), 0);
  }

  /** Runs `work`. If profiles are wanted, it records one for each server that is running. */
  profile<Result>(title: string, work: () => Promise<Result>): Promise<Result> {
    const pids = new Map([["node", this.nodePid]]);
    for (const [index, pid] of childrenOf(this.nodePid).entries()) pids.set(`connect${index || ""}`, pid);
    if (this.sqlPid !== undefined) pids.set("sql", this.sqlPid);
    return this.#profiles?.record(`${this.#parts.release.name}-${title}`, pids, work) ?? work();
  }

  /** Resolves when the stored tables and the views have all changes so far. */
  async catchUp(): Promise<void> {
    await this.database.unsafe(`INSERT INTO marks VALUES (${++this.#mark})`);
    await retry(
      async () => assert.equal((await readRows(this.kafka, topicOf("marks"))).length, this.#mark + 1),
      processMsMax,
    );
    await Promise.all(this.#results.map((view) => retry(() => this.#readFresh(view), catchUpMsMax)));
  }

  /** A timeout comes after the status 200, as the last line. In ksqlDB's syntax it would read a table's whole topic. */
  async #readFresh(view: string): Promise<void> {
    const properties = { "samsa.fresh": "on", "samsa.sql.dialect": "postgresql" };
    const query = { sql: `SELECT 1 FROM ${view} LIMIT 1;`, properties };
    assert.doesNotMatch(await post(this.sqlPort, "query-stream", query), /"message"/);
  }

  /** Rejects if the topic of a view has other rows than PostgreSQL's result. */
  async check(views: ReadonlyMap<string, string>): Promise<void> {
    for (const [name, query] of views) {
      const actual = digestOf(await readRows(this.kafka, name));
      const expected = digestOf(
        (await this.database.unsafe(`SELECT to_json(v) AS row FROM (${query}) v`)).map(({ row }) => row),
      );
      assert.equal(actual, expected, `${name} has ${actual}, but PostgreSQL has ${expected}.`);
    }
  }

  async #countRecords(): Promise<number> {
    const deadline = new Deadline(this.kafka.cluster.world.clock, processMsMax);
    const ends = await fetchAvailableEnds(this.kafka.cluster, this.#parts.tables.map(topicOf), {
      isReadCommitted: true,
      deadline,
    });
    return [...ends.values()].flat().reduce((sum, end) => sum + end, 0);
  }

  #run(args: readonly string[]): Daemon {
    const { stack, release } = this.#parts;
    const command = ["--import", join(import.meta.dirname, "count-syncs.mjs"), release.entry, ...args];
    const daemon = startDaemon(process.execPath, command, {
      cwd: this.directory,
      env: { SAMSA_BENCH_SYNCS: this.syncsFile, ...this.#profiles?.env },
    });
    return stack.adopt(daemon, async () => void (await daemon.end("SIGKILL")));
  }
}
