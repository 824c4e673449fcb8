/** PostgreSQL, a node with its connector, and a SQL server of one release. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { Kafka } from "@samsa/client";
import { Deadline, fetchAvailableEnds } from "@samsa/client/internals";
import { PostgresServer } from "@samsa/interop-tests/postgres-server";
import { type Daemon, startDaemon } from "@samsa/interop-tests/processes";
import { freePorts, type NodeSetup, removeSetup, setUpNode } from "@samsa/interop-tests/targets";
import { readRows } from "../nexmark/check.ts";
import { digestOf } from "../nexmark/digest.ts";
import { post, retry } from "../requests.ts";
import type { ReleaseName } from "./options.ts";
import { tableNames } from "./shop.ts";

/** 0.10 needs 20 minutes for the first load of 30 views. */
const catchUpMsMax = 2 * 3_600_000;
const processMsMax = 600_000;
const topicOf = (table: string): string => `shop.public.${table}`;
const execute = (port: number, ksql: string): Promise<string> =>
  post(port, "ksql", { ksql, streamsProperties: { "samsa.sql.dialect": "postgresql" } });

interface PipelineParts {
  readonly stack: AsyncDisposableStack;
  /** The command of the release. */
  readonly entry: string;
  readonly setup: NodeSetup;
  readonly postgres: PostgresServer;
  readonly sqlPort: number;
}

export class Pipeline {
  readonly database: ReturnType<PostgresServer["connect"]>;
  readonly directory: string;
  readonly syncsFile: string;
  readonly nodePid: number;
  readonly #parts: PipelineParts;
  readonly #kafka: Kafka;
  #sql: Daemon | undefined;
  #views: readonly string[] = [];
  #mark = 0;

  private constructor(parts: PipelineParts) {
    const { stack, setup, postgres } = parts;
    this.#parts = parts;
    this.directory = setup.directory;
    this.syncsFile = join(setup.directory, ".syncs");
    this.database = stack.adopt(postgres.connect("postgres"), (sql) => sql.end());
    this.nodePid = this.#run(["start", setup.configFile]).process.pid ?? 0;
    this.#kafka = stack.use(new Kafka({ brokers: setup.bootstrap }));
  }

  /** Resolves when the topics have that many rows of the schema, and SQL has its tables. */
  static async start(stack: AsyncDisposableStack, entry: string, schema: string, rows: number): Promise<Pipeline> {
    const postgres = stack.adopt(await PostgresServer.start(), (each) => each.close());
    const [connectPort = 0, sqlPort = 0] = await freePorts(2);
    // Without the cleaner, the growth of the logs is what was appended.
    const properties = {
      "samsa.servers": "connect",
      "samsa.connect.port": `${connectPort}`,
      "log.cleaner.enable": "false",
    };
    const setup = stack.adopt(await setUpNode({ formatBy: "samsa", properties }), removeSetup);
    const pipeline = new Pipeline({ stack, entry, setup, postgres, sqlPort });
    await pipeline.database.unsafe(schema);
    const config = { "connector.class": "postgresql", url: postgres.url("postgres") };
    await retry(() => post(connectPort, "connectors", { name: "shop", config }));
    await retry(
      async () => assert((await pipeline.#countRecords()) >= rows, "The snapshot is not complete."),
      processMsMax,
    );
    await pipeline.catchUp();
    await pipeline.startSql();
    for (const name of tableNames)
      await retry(() => execute(sqlPort, `CREATE TABLE ${name} WITH (KAFKA_TOPIC = '${topicOf(name)}');`));
    return pipeline;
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

  /** 0.10 has neither stored tables nor compression. */
  async createViews(views: ReadonlyMap<string, string>, release: ReleaseName): Promise<void> {
    const isCurrent = release === "samsa";
    const stored = isCurrent ? tableNames.map((name) => `ALTER TABLE ${name} SET (STORED = true);`) : [];
    const compression = isCurrent ? ", COMPRESSION = 'lz4'" : "";
    const created = Array.from(
      views,
      ([name, query]) => `CREATE MATERIALIZED VIEW ${name} WITH (KAFKA_TOPIC = '${name}'${compression}) AS ${query};`,
    );
    for (const ksql of [...stored, ...created]) await execute(this.sqlPort, ksql);
    this.#views = [...views.keys()];
  }

  /** Resolves when the views have all changes so far. */
  async catchUp(): Promise<void> {
    await this.database.unsafe(`INSERT INTO marks VALUES (${++this.#mark})`);
    await retry(
      async () => assert.equal((await readRows(this.#kafka, topicOf("marks"))).length, this.#mark + 1),
      processMsMax,
    );
    await Promise.all(this.#views.map((view) => retry(() => this.#readFresh(view), catchUpMsMax)));
  }

  /** A timeout comes after the status 200, as the last line. */
  async #readFresh(view: string): Promise<void> {
    const query = { sql: `SELECT 1 FROM ${view} LIMIT 1;`, properties: { "samsa.fresh": "on" } };
    assert.doesNotMatch(await post(this.sqlPort, "query-stream", query), /"message"/);
  }

  /** Rejects if the topic of a view has other rows than PostgreSQL's result. */
  async check(views: ReadonlyMap<string, string>): Promise<void> {
    for (const [name, query] of views) {
      const actual = digestOf(await readRows(this.#kafka, name));
      const expected = digestOf(
        (await this.database.unsafe(`SELECT to_json(v) AS row FROM (${query}) v`)).map(({ row }) => row),
      );
      assert.equal(actual, expected, `${name} has ${actual}, but PostgreSQL has ${expected}.`);
    }
  }

  async #countRecords(): Promise<number> {
    const deadline = new Deadline(this.#kafka.cluster.world.clock, processMsMax);
    const ends = await fetchAvailableEnds(this.#kafka.cluster, tableNames.map(topicOf), {
      isReadCommitted: true,
      deadline,
    });
    return [...ends.values()].flat().reduce((sum, end) => sum + end, 0);
  }

  #run(args: readonly string[]): Daemon {
    const { stack, entry } = this.#parts;
    const command = ["--import", join(import.meta.dirname, "count-syncs.mjs"), entry, ...args];
    const daemon = startDaemon(process.execPath, command, {
      cwd: this.directory,
      env: { SAMSA_BENCH_SYNCS: this.syncsFile },
    });
    return stack.adopt(daemon, async () => void (await daemon.end("SIGKILL")));
  }
}
