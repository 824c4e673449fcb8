/** `npm run bench -- freshness`: how soon readers have a commit of PostgreSQL. */
import assert from "node:assert/strict";
import { globSync, statSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { json } from "@samsa/client";
import { install } from "@samsa/interop-tests/install";
import { connectSql } from "@samsa/sql/live";
import { Pipeline } from "./application/pipeline.ts";
import { baseline, prepareRelease, type Release, releaseNames } from "./application/releases.ts";
import { choose, parseCount, parseOrExit } from "./arguments.ts";
import { percentile } from "./report.ts";
import { post, retry } from "./requests.ts";
import { writeResults } from "./results.ts";

const phaseNames = ["subscriber-20", "subscriber-100", "topic-20", "topic-100", "fresh", "idle"] as const;
type PhaseName = (typeof phaseNames)[number];
type Options = ReturnType<typeof parseOptions>;
/** By the title of a row. */
type Figures = Map<string, number>;

const usage = `freshness takes: --phases ${phaseNames.join()}, --releases ${releaseNames.join()}, --seconds N, --sources, --cpu-prof FOLDER`;
const freshReads = { warmUp: 10, perSecond: 7, pauseMs: 30 };
/** The fractions of its multiples are spread evenly, so that the commits do not keep step with a server's timer. */
const goldenRatio = (1 + Math.sqrt(5)) / 2;

/** A ratio is relative to the baseline. That of a topic allows for the noise of one run. */
const limits: Readonly<Record<string, { readonly own?: number; readonly ratio?: number }>> = {
  "subscriber-20, median ms": { ratio: 0.4 },
  "subscriber-100, median ms": { ratio: 0.4 },
  "topic-20, median ms": { ratio: 1.1 },
  "topic-100, median ms": { ratio: 1.1 },
  "topic-100, p99 ms": { own: 250 },
  "fresh, p99 ms": { own: 100 },
};

const tables = ["customers", "orders", "items"];
const schema = `CREATE TABLE customers (id int PRIMARY KEY, name text);
  CREATE TABLE orders (id int PRIMARY KEY, customer int);
  CREATE TABLE items (id int PRIMARY KEY, order_id int, cents int);
  INSERT INTO customers SELECT id, md5(id::text) FROM generate_series(0, 999) id`;
const totals = `SELECT o.id, max(c.name) AS name, sum(i.cents) AS cents
  FROM orders o JOIN customers c ON c.id = o.customer JOIN items i ON i.order_id = o.id GROUP BY 1`;
const orderOf = (id: number): string => `INSERT INTO orders VALUES (${id}, ${id % 1000});
  INSERT INTO items VALUES (${2 * id}, ${id}, 1), (${2 * id + 1}, ${id}, 2)`;

function parseOptions(args: readonly string[]) {
  const text = { type: "string" } as const;
  const options = {
    phases: text,
    releases: text,
    seconds: text,
    "cpu-prof": text,
    sources: { type: "boolean" },
  } as const;
  const { values } = parseArgs({ args: [...args], options });
  return {
    phases: choose(phaseNames, values.phases),
    releases: choose(releaseNames, values.releases ?? "samsa"),
    seconds: parseCount("seconds", values.seconds ?? "15", 1),
    form: values.sources ? ("sources" as const) : ("bundle" as const),
    profileFolder: values["cpu-prof"],
  };
}

export async function runFreshnessBench(words: readonly string[]): Promise<void> {
  const options = parseOrExit(() => parseOptions(words), usage);
  install(["postgres-server"]);
  const all = new Map<string, Figures>();
  for (const name of options.releases) all.set(name, await measure(await prepareRelease(name, options.form), options));
  const machine = `${cpus().length} cores (${cpus()[0]?.model}), Node ${process.version}`;
  const report = `${tabulate(all)}\n\nOne run with phases of ${options.seconds} s, ${machine}`;
  console.log(report);
  checkLimits(all);
  if (words.length === 0) writeResults("freshness", "Freshness of stored tables and views", report);
}

async function measure(release: Release, { phases, seconds, profileFolder }: Options): Promise<Figures> {
  await using stack = new AsyncDisposableStack();
  const pipeline = await Pipeline.start(stack, { release, tables, schema: `${schema}; ${orderOf(0)}`, profileFolder });
  await pipeline.takeSnapshot(1003);
  await pipeline.importTables();
  await pipeline.storeTables(["CREATE INDEX ON orders (id DESC);"]);
  await pipeline.catchUp();
  const figures: Figures = new Map();
  const orders = new Orders(pipeline, seconds);
  const viewPhase = phases.find((phase) => !phase.startsWith("subscriber"));
  for (const phase of phases) {
    if (phase === viewPhase) await pipeline.createViews(new Map([["totals", totals]]));
    await pipeline.catchUp();
    await pipeline.profile(phase, async () => {
      if (phase === "idle") return measureIdleness(pipeline, seconds, figures);
      const sorted = (await orders.measure(phase)).sort((a, b) => a - b);
      figures.set(`${phase}, median ms`, percentile(sorted, 0.5)).set(`${phase}, p99 ms`, percentile(sorted, 0.99));
    });
  }
  return figures;
}

/** Commits orders, and measures the milliseconds until a reader has each. */
class Orders {
  readonly #pipeline: Pipeline;
  readonly #seconds: number;
  #lastId = 0;
  /** Of the orders that the reader lacks, by their id. */
  readonly #dueMs = new Map<number, number>();
  #latencies: number[] = [];

  constructor(pipeline: Pipeline, seconds: number) {
    this.#pipeline = pipeline;
    this.#seconds = seconds;
  }

  measure(phase: Exclude<PhaseName, "idle">): Promise<number[]> {
    if (phase === "fresh") return this.#readFresh();
    const [reader, rate] = phase.split("-");
    return reader === "topic" ? this.#readTopic(Number(rate)) : this.#subscribe(Number(rate));
  }

  async #subscribe(rate: number): Promise<number[]> {
    await using stack = new AsyncDisposableStack();
    const db = stack.adopt(connectSql({ url: `http://127.0.0.1:${this.#pipeline.sqlPort}` }), (each) => each.close());
    const query = db.live<{ id: number }>`SELECT o.id, c.name FROM orders o JOIN customers c ON c.id = o.customer
      ORDER BY o.id DESC LIMIT 20`;
    query.subscribe(([newest]) => {
      for (const id of this.#dueMs.keys()) if (id <= (newest?.id ?? 0)) this.#arrive(id);
    });
    await query.read();
    return await this.#commitAt(rate);
  }

  async #readTopic(rate: number): Promise<number[]> {
    await using table = await this.#pipeline.kafka.table("totals", { value: json<{ id: number }>() });
    const read = async (): Promise<never> => {
      for await (const { row } of table.changes()) this.#arrive(row?.id ?? Number.NaN);
      assert.fail("The changes of the view have ended.");
    };
    return await Promise.race([this.#commitAt(rate), read()]);
  }

  #arrive(id: number): void {
    const dueMs = this.#dueMs.get(id);
    if (dueMs !== undefined) this.#latencies.push(performance.now() - dueMs);
    this.#dueMs.delete(id);
  }

  /** The first quarter of the orders warms up. */
  async #commitAt(rate: number): Promise<number[]> {
    const [warmUp, startMs] = [Math.ceil((rate * this.#seconds) / 3), performance.now()];
    this.#latencies = [];
    for (let count = 0; count < warmUp + rate * this.#seconds; count++) {
      const dueMs = startMs + (1000 * (count + ((count * goldenRatio) % 1))) / rate;
      while (dueMs > performance.now()) await sleep(Math.max(1, dueMs - performance.now()));
      this.#dueMs.set(++this.#lastId, dueMs);
      await this.#pipeline.database.unsafe(orderOf(this.#lastId));
    }
    await retry(async () => assert.equal(this.#dueMs.size, 0, "The reader lacks some orders."));
    return this.#latencies.slice(warmUp);
  }

  async #readFresh(): Promise<number[]> {
    const latencies: number[] = [];
    while (latencies.length < freshReads.warmUp + freshReads.perSecond * this.#seconds) {
      await this.#pipeline.database.unsafe(orderOf(++this.#lastId));
      const startMs = performance.now();
      const query = {
        sql: `SELECT cents FROM totals WHERE id = ${this.#lastId};`,
        properties: { "samsa.fresh": "on" },
      };
      assert.match(await post(this.#pipeline.sqlPort, "query-stream", query), /^\[3\]$/m);
      latencies.push(performance.now() - startMs);
      await sleep(freshReads.pauseMs);
    }
    return latencies.slice(freshReads.warmUp);
  }
}

async function measureIdleness(pipeline: Pipeline, seconds: number, figures: Figures): Promise<void> {
  const bytesOf = (partitions: string): number => {
    const files = globSync(join(pipeline.logDirectory, partitions, "*.log"));
    assert(files.length > 0, `No segments match ${partitions}.`);
    return files.reduce((sum, file) => sum + statSync(file).size, 0);
  };
  const count = async (): Promise<Record<string, number>> => ({
    "idle, bytes/s of the view and its epochs": bytesOf("{totals,_samsa-sql}-*"),
    "idle, bytes/s of all topics": bytesOf("!(__cluster_metadata-0)"),
    "idle, requests/s": await pipeline.countRequests(),
  });
  await pipeline.settle();
  const before = await count();
  await sleep(1000 * seconds);
  for (const [title, after] of Object.entries(await count()))
    figures.set(title, (after - (before[title] ?? 0)) / seconds);
}

function tabulate(all: ReadonlyMap<string, Figures>): string {
  const format = (value = Number.NaN): string => (Number.isFinite(value) ? String(Number(value.toPrecision(3))) : "");
  const rows = [
    ["figure", ...all.keys()],
    ["---", ...Array.from(all, () => "--:")],
  ];
  for (const title of [...all.values()][0]?.keys() ?? [])
    rows.push([title, ...Array.from(all.values(), (figures) => format(figures.get(title)))]);
  return rows.map((row) => `| ${row.join(" | ")} |`).join("\n");
}

/** The exit code is 1 if a limit is missed. A ratio is only checked in a run that includes the baseline. */
function checkLimits(all: ReadonlyMap<string, Figures>): void {
  for (const [title, { own = Infinity, ratio }] of Object.entries(limits)) {
    const figureOf = (release: string): number => all.get(release)?.get(title) ?? Number.NaN;
    const limit = ratio === undefined ? own : ratio * figureOf(baseline);
    if (figureOf("samsa") > limit) {
      console.error(`Missed: "${title}" is above ${limit.toFixed(0)}.`);
      process.exitCode = 1;
    }
  }
}
