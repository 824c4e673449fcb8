/** `npm run bench -- live --joins [--short]`: the pages of an issue tracker follow a join of three stored tables, through a handler. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { connectLive, connectSql, createLiveHandler, type LiveQuery, type SqlClient } from "@samsa/sql/live";
import { type LiveSize, reportChanges, reportMemory } from "./live-measures.ts";
import { endReport, execute, print, startPipeline, timeoutMs } from "./live-pipeline.ts";
import { post, retry } from "./requests.ts";

/** `modified` is the number of the commit that has last changed it. */
type Issue = { readonly modified: number };

/** Half of the rows are issues, and half are comments. */
const sizes = {
  full: { rows: 1_000_000, subscribers: 2000, changesPerSecond: 200, warmUpSeconds: 10, seconds: 30 },
  short: { rows: 40_000, subscribers: 200, changesPerSecond: 50, warmUpSeconds: 3, seconds: 5 },
};
const [projectsPerPerson, pageLength] = [2, 50];
const tables = ["members", "issues", "comments"];

const issuesOf = (db: SqlClient, person: number): LiveQuery<Issue> => db.live<Issue>`
  SELECT i.id, i.title, i.modified, (SELECT count(*)::int FROM comments c WHERE c.issue = i.id) AS comments
  FROM issues i JOIN members m ON m.project = i.project AND m.person = ${person}
  ORDER BY i.modified DESC, i.id LIMIT ${pageLength}`;

export async function runLiveJoinsBench(isShort: boolean): Promise<void> {
  const size = isShort ? sizes.short : sizes.full;
  await using stack = new AsyncDisposableStack();
  const { shop, sqlPort, startSqlServer } = await startPipeline(stack, createTables(size));
  const server = startSqlServer();
  await storeTables(sqlPort);
  const db = stack.adopt(connectSql({ url: `http://127.0.0.1:${sqlPort}` }), (client) => client.close());
  for (let person = 0; person < 100; person++) await issuesOf(db, person).read();

  const queries = await reportMemory(server, () => openPages(stack, db, size));
  const before = await fetchCosts(sqlPort);
  // The prime spreads the changes over the people, and no issue changes twice.
  const idOf = (change: number): number => (change * 7919) % (size.rows / 2);
  await reportChanges(server, queries, size, {
    perCommit: 2,
    commit: (version, changes) =>
      shop.unsafe(`UPDATE issues SET modified = ${version} WHERE id IN (${changes.map(idOf)})`),
    versionOf: ({ modified }) => modified,
    p99MsMax: 300,
  });
  const after = await fetchCosts(sqlPort);
  const runs = after.runs - before.runs;
  const runMs = (after.runs * after.runMs - before.runs * before.runMs) / runs;
  print(`${runs} runs of ${runMs.toFixed(1)} ms, each with ${after.rowsRead} rows and ranges`);
  endReport(size, isShort ? undefined : { name: "live-joins", title: "Live joins", command: "live --joins" });
}

/** The issue `id` is in a project of the person `id % subscribers`. */
function createTables({ rows, subscribers }: LiveSize): string {
  const [issues, projects] = [rows / 2, subscribers * projectsPerPerson];
  return `CREATE TABLE members (person int, project int, PRIMARY KEY (person, project));
    CREATE TABLE issues (id int PRIMARY KEY, project int, modified int, title text);
    CREATE TABLE comments (id int PRIMARY KEY, issue int, body text);
    INSERT INTO members SELECT n % ${subscribers}, n FROM generate_series(0, ${projects - 1}) n;
    INSERT INTO issues SELECT n, n % ${projects}, -n, md5(n::text) FROM generate_series(0, ${issues - 1}) n;
    INSERT INTO comments SELECT n, abs(hashint4(n) % ${issues}), md5(n::text) FROM generate_series(0, ${issues - 1}) n`;
}

async function storeTables(port: number): Promise<void> {
  for (const name of tables) {
    const statement = `CREATE TABLE ${name} WITH (KAFKA_TOPIC = 'shop.public.${name}', STORED = true);`;
    // It needs a record, and the connector's snapshot may copy the large tables first.
    await retry(() => execute(port, statement), timeoutMs);
  }
  await execute(
    port,
    `SET 'samsa.wait.timeout.ms' = '${timeoutMs}';
    CREATE INDEX ON issues (project, modified DESC); CREATE INDEX ON comments (issue);`,
  );
  for (const name of tables) await post(port, "samsa/wait", { name, timeoutMs });
}

/** Each page has its own connection to the handler, which runs in this process. */
async function openPages(stack: AsyncDisposableStack, db: SqlClient, size: LiveSize): Promise<LiveQuery<Issue>[]> {
  const startMs = performance.now();
  const handler = createLiveHandler({
    authenticate: ({ headers }) => headers.get("cookie"),
    queries: { issues: (person) => issuesOf(db, Number(person)) },
  });
  const http = createServer(handler.node).listen({ host: "127.0.0.1", port: 0, backlog: size.subscribers });
  stack.defer(() => {
    handler.close();
    http.close().closeAllConnections();
  });
  await once(http, "listening");
  const url = `http://127.0.0.1:${(http.address() as AddressInfo).port}`;
  const queries = Array.from({ length: size.subscribers }, (_, person) => {
    const page = connectLive<typeof handler>({ url, headers: () => ({ cookie: `${person}` }) });
    return stack.adopt(page, (each) => each.close()).query("issues");
  });
  for (const query of queries) query.subscribe(() => {});
  for (; queries.some(({ getSnapshot }) => getSnapshot().status !== "live"); await sleep(100))
    assert(
      performance.now() < startMs + timeoutMs && queries.every(({ getSnapshot }) => getSnapshot().status !== "failed"),
    );
  assert(queries.every(({ getSnapshot }) => getSnapshot().rows.length === pageLength));
  print(`the first rows: ${Math.round(performance.now() - startMs)} ms`);
  return queries;
}

async function fetchCosts(port: number): Promise<{ runs: number; runMs: number; rowsRead: number }> {
  const response = await fetch(`http://127.0.0.1:${port}/samsa/live/statements`);
  return ((await response.json()) as [{ runs: number; runMs: number; rowsRead: number }])[0];
}
