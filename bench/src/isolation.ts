/** `npm run bench -- isolation [--short]`: how long one view or subscriber delays an unrelated stored table and its view. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { type IncomingMessage, request } from "node:http";
import { cpus } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { root } from "./brokers.ts";
import { median } from "./report.ts";
import { psql, run, type Server, startServer } from "./sql-processes.ts";

type Load = readonly [name: string, work: () => Promise<unknown>];

const delayMsMax = 2000;
const subscriberCount = 100;
const rowsPerWrite = 10_000;
const settleMsMax = 600_000;

export async function runIsolationBench(isShort: boolean): Promise<void> {
  const rows = isShort ? 100_000 : 500_000;
  await using stack = new AsyncDisposableStack();
  await run(process.execPath, join(root, "packages/samsa/tools/bundle.ts"));
  const server = await startServer(stack, join(root, "dist/samsa.js"));
  await createTables(server, rows);
  const lines = [
    "# Delays of an unrelated stored table",
    "",
    `Written by \`npm run bench -- isolation\`. ${rows} rows, ${cpus()[0]?.model}, Node ${process.version}.`,
    "",
    "| load | its seconds | writes | ms to the table: median | longest | ms to its view: longest |",
    "|---|--:|--:|--:|--:|--:|",
  ];
  console.log(lines.join("\n"));
  let longestMs = 0;
  for (const [name, work] of loadsOf(server, rows)) {
    const { seconds, tableMs, viewMs } = await measure(server, work);
    const figures = [seconds, tableMs.length, median(tableMs), Math.max(...tableMs), Math.max(...viewMs)];
    longestMs = Math.max(longestMs, ...viewMs);
    lines.push(`| ${[name, ...figures.map(Math.round)].join(" | ")} |`);
    console.log(lines.at(-1));
  }
  if (!isShort) writeFileSync(join(import.meta.dirname, "../results/isolation.md"), `${lines.join("\n")}\n`);
  assert(longestMs <= delayMsMax, `A write has taken ${Math.round(longestMs)} ms instead of at most ${delayMsMax}.`);
}

async function createTables(server: Server, rows: number): Promise<void> {
  await psql(
    server,
    "CREATE TABLE players (id int PRIMARY KEY, score int) WITH (STORED = true)",
    "CREATE TABLE articles (id int PRIMARY KEY, body text) WITH (STORED = true)",
    "CREATE TABLE messages (id serial PRIMARY KEY) WITH (STORED = true)",
    "CREATE MATERIALIZED VIEW newest AS SELECT max(id) AS id FROM messages",
    "INSERT INTO articles SELECT id, repeat('x', 1000) FROM generate_series(1, 5000) id",
    ...rangesOf(rows).map((range) => `INSERT INTO players SELECT id, id FROM generate_series(${range}) id`),
  );
  await settle(server, "SELECT count(*) FROM players", rows);
}

/** Each continues with the state that the one before has left. */
function loadsOf(server: Server, rows: number): Load[] {
  const until = async (statements: readonly string[], query: string, expected: number): Promise<void> => {
    await psql(server, ...statements);
    await settle(server, query, expected);
  };
  const create = (name: string, query: string): string => `CREATE MATERIALIZED VIEW ${name} AS ${query}`;
  const ranking = create("ranking", "SELECT id, rank() OVER (ORDER BY score) AS place FROM players");
  const shares = create("shares", "SELECT id, cume_dist() OVER (ORDER BY id) AS share FROM players");
  const middle = create("middle", "SELECT percentile_disc(0.5) WITHIN GROUP (ORDER BY id) AS id FROM players");
  const total = create("total", "SELECT sum(p.score) AS score FROM players p JOIN players q ON q.id = p.id");
  const [place, share] = [
    `SELECT place FROM ranking WHERE id = ${rows}`,
    `SELECT share FROM shares WHERE id = ${rows}`,
  ];
  const [sum, deletion] = ["SELECT score FROM total", `DELETE FROM players WHERE id = ${rows}`];
  const updates = rangesOf(rows).map(
    ([first, last]) => `UPDATE players SET score = 1 WHERE id BETWEEN ${first} AND ${last}`,
  );
  const control = async (verb: string): Promise<string> =>
    `${verb} ${(await psql(server, "SHOW QUERIES")).match(/^[^|]*total[^|]*/im)?.[0]}`;
  return [
    ["none", () => setTimeout(3000)],
    ["a new view with `rank()`", () => until([ranking], place, rows)],
    ["one update renumbers it", () => until([`UPDATE players SET score = 0 WHERE id = ${rows}`], place, 1)],
    ["a new view with `cume_dist()`", () => until(["DROP MATERIALIZED VIEW ranking", shares], share, 1)],
    [
      "one deletion changes all its rows",
      () => until([deletion], `SELECT share FROM shares WHERE id = ${rows - 1}`, 1),
    ],
    [
      "a new view with a median",
      () => until(["DROP MATERIALIZED VIEW shares", middle], "SELECT id FROM middle", rows / 2),
    ],
    ["a new view with a join", () => until(["DROP MATERIALIZED VIEW middle", total], sum, (rows * (rows - 1)) / 2)],
    ["it is paused, and all rows change", async () => psql(server, await control("PAUSE"), ...updates)],
    ["it catches up", async () => until([await control("RESUME")], sum, rows - 1)],
    [`${subscriberCount} slow subscribers of 5 MB that change`, () => subscribeSlowly(server)],
  ];
}

async function measure(
  server: Server,
  work: Load[1],
): Promise<{ seconds: number; tableMs: number[]; viewMs: number[] }> {
  const [startMs, tableMs, viewMs] = [performance.now(), [] as number[], [] as number[]];
  let isWorking = true;
  const probe = async (): Promise<void> => {
    while (isWorking) {
      const writeMs = performance.now();
      const ids = await psql(
        server,
        "INSERT INTO messages DEFAULT VALUES RETURNING id",
        "SELECT max(id) FROM messages",
      );
      tableMs.push(performance.now() - writeMs);
      const [written, read] = ids.split("\n");
      assert.equal(read, written);
      await settle(server, "SELECT id FROM newest", Number(written), 10);
      viewMs.push(performance.now() - writeMs);
    }
  };
  const working = work().finally(() => {
    isWorking = false;
  });
  await Promise.all([working, probe()]);
  return { seconds: (performance.now() - startMs) / 1000, tableMs, viewMs };
}

/** The subscribers read nothing, while all their rows are replaced several times. */
async function subscribeSlowly(server: Server): Promise<void> {
  using connections = new DisposableStack();
  const body = JSON.stringify({ add: [{ id: 1, query: { sql: ["SELECT id, body FROM articles"], values: [] } }] });
  for (const letter of "abcde") {
    for (let count = 0; count < subscriberCount / 5; count++) {
      const sent = request({ host: "127.0.0.1", port: server.httpPort, path: "/samsa/live", method: "POST" }).end(body);
      connections.defer(() => void sent.destroy());
      const [response] = (await once(sent, "response")) as [IncomingMessage];
      assert.equal(response.statusCode, 200);
      response.on("error", () => {});
    }
    await setTimeout(2000);
    await psql(server, `UPDATE articles SET body = repeat('${letter}', 1000)`);
  }
}

async function settle(server: Server, query: string, expected: number, intervalMs = 300): Promise<void> {
  const endMs = performance.now() + settleMsMax;
  for (;;) {
    // A read of a view that still loads can time out.
    const found = await psql(server, query).catch(String);
    if (found === `${expected}`) return;
    assert(performance.now() < endMs, `${query} returns ${found} instead of ${expected}`);
    await setTimeout(intervalMs);
  }
}

function rangesOf(rows: number): (readonly [first: number, last: number])[] {
  return Array.from({ length: rows / rowsPerWrite }, (_, at) => [at * rowsPerWrite + 1, (at + 1) * rowsPerWrite]);
}
