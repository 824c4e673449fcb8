/** Random live queries with joins and subqueries, under faults. The suite `views-postgres` compares their reference with PostgreSQL. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { seedsOf } from "@samsa/env/seeds";
import type { SqlService } from "@samsa/sql";
import {
  type LiveCase,
  liveCaseIndexes,
  liveCaseTables,
  randomLiveCase,
  resultsOfLiveCase,
  resultText,
  runLimits,
} from "@samsa/sql/testing";
import { StreamsNode } from "../streams/streams-node.ts";
import { TableServers } from "./table-servers.ts";

type Update = Parameters<Parameters<SqlService["live"]["follow"]>[1]>[0];

const hosts = ["one", "two"] as const;
const dialect = "SET 'samsa.sql.dialect' = 'postgresql';";
const topicOf = (table: string): string => `${table}_rows`;
/** The two sets of tables and the two views can be on different servers. */
const storedSets: Readonly<Record<string, string>> = { orders: "first", t: "second" };
const schema = Object.entries(liveCaseTables).map(([name, columns]) => {
  const options = `KAFKA_TOPIC = '${topicOf(name)}', FORMAT = 'JSON'`;
  return name in storedSets
    ? `CREATE TABLE ${name} (${columns}) WITH (${options}, STORED = true, STORED_SET = '${storedSets[name]}');`
    : `CREATE TABLE ${topicOf(name)} (${columns}) WITH (${options}, STORED = false);
      CREATE MATERIALIZED VIEW ${name} AS SELECT * FROM ${topicOf(name)};`;
});

/** Checks the states of all queries on all servers against the commits so far. */
class StateChecker {
  readonly wrong: string[] = [];
  /** For each commit that has begun, a time at which it was certainly committed. */
  readonly committedMs: number[] = [0];
  viewCount = 0;
  readonly #given: LiveCase;
  readonly #results: readonly (readonly string[])[];
  /** By server and query: the result, or the failure. */
  readonly #shown = new Map<string, string[]>();
  /** The commits that fit all states that were said to hold at an epoch, or at a step of a set of views. */
  readonly #possible = new Map<string, number[]>();

  constructor(given: LiveCase, results: readonly (readonly string[])[]) {
    this.#given = given;
    this.#results = results;
  }

  get behind(): string[] {
    return [...this.#shown].flatMap(([host, shown]) =>
      this.#given.queries.flatMap(({ text }, index) =>
        shown[index] === this.#results[index]?.[this.committedMs.length - 1]
          ? []
          : [`${host}: ${text}: ${shown[index]}`],
      ),
    );
  }

  follow(host: string, { live }: SqlService): void {
    const shown: string[] = [];
    this.#shown.set(host, shown);
    for (const [index, query] of this.#given.queries.entries()) {
      let least = 0;
      let leaveFrontier: (() => void) | undefined;
      live.follow(query.template, (update: Update) => {
        leaveFrontier?.();
        if ("error" in update) {
          shown[index] = update.message;
          if (update.error !== "unavailable") this.wrong.push(`${query.text}: ${update.message}`);
          return;
        }
        const text = resultText(
          query,
          update.rows.map((row) => JSON.parse(row)),
        );
        least = Math.max(
          least,
          this.committedMs.findLastIndex((atMs) => atMs < update.completeMs),
        );
        const fitting = [...this.committedMs.keys()].filter((at) => at >= least && this.#results[index]?.[at] === text);
        const claims = [
          `step ${update.view} ${update.step}`,
          ...(update.epochs ?? []).map((epoch) => `epoch ${epoch}`),
        ];
        if (!claims.every((claim) => this.#narrow(claim, index, text)) || fitting.length === 0)
          this.wrong.push(`${host}: ${query.text}: ${text} after commit ${least}, at ${claims}`);
        [shown[index], least] = [text, fitting[0] ?? least];
        const { frontier } = update;
        const checkFrontier = (): void => {
          const [, epoch = -1] = frontier?.epochs ?? [];
          if (epoch > (update.epochs?.[1] ?? epoch) && !this.#narrow(`epoch ${epoch}`, index, text))
            this.wrong.push(`${host}: ${query.text}: ${text} at the frontier's epoch ${epoch}`);
        };
        frontier?.listeners.add(checkFrontier);
        leaveFrontier = () => frontier?.listeners.delete(checkFrontier);
      });
    }
  }

  #narrow(claim: string, index: number, text: string): boolean {
    const before = this.#possible.get(claim) ?? [...this.#given.commits.keys()];
    const commits = before.filter((at) => this.#results[index]?.[at] === text);
    this.#possible.set(claim, commits);
    return commits.length > 0;
  }
}

function hasTask({ runningQueries, tableCopies }: SqlService): boolean {
  return [...runningQueries.values(), ...tableCopies.values()].some(({ view }) => view?.task !== undefined);
}

async function runScenario(node: StreamsNode, given: LiveCase, checker: StateChecker): Promise<void> {
  const { commits, random } = given;
  const servers = new TableServers(node, "disk");
  const run = (text: string): Promise<void> => servers.execute("one", dialect + text);
  const start = async (host: string): Promise<void> => {
    await servers.start(host);
    checker.follow(host, servers.on(host));
  };
  const indexes = liveCaseIndexes.map((columns, at) => `CREATE INDEX IF NOT EXISTS i${at} ON ${columns};`);
  const faults: Record<number, () => Promise<unknown>> = {
    // The servers have shared the tasks by then.
    6: () => node.until("both have tasks", () => hosts.every((host) => hasTask(servers.on(host))), 120_000),
    12: () => run(indexes.join("")),
    17: () => run("DROP INDEX i0; DROP INDEX i2;"),
    20: () =>
      run(`CREATE OR REPLACE MATERIALIZED VIEW customers AS SELECT * FROM ${topicOf("customers")} WHERE id >= 0;`),
    22: () => run("REFRESH TABLE orders;"),
    25: async () => {
      const host = hosts[random.integer(2)] as string;
      servers.kill(host);
      await start(host);
    },
    30: () => node.node.stop().then(() => node.node.start()),
    35: () => servers.stop("two").then(() => start("two")),
  };
  await servers.start("one");
  await run([...schema, ...indexes.slice(0, 4)].join(""));
  checker.follow("one", servers.on("one"));
  await start("two");
  const producer = node.kafka.producer({ transactionalId: "writer" });
  for (const [number, { table, rows }] of [...commits.entries()].slice(1)) {
    checker.committedMs.push(Number.POSITIVE_INFINITY);
    await producer.transaction((transaction) =>
      Promise.all(
        Array.from(rows, ([id, row]) =>
          transaction.send(topicOf(table), { key: `${id}`, value: row && JSON.stringify(row) }),
        ),
      ),
    );
    await node.sleep(random.integer(200));
    await faults[number]?.();
    if (random.integer(2) === 0 && number < commits.length - 1) continue;
    // The marker of a transaction follows its commit.
    checker.committedMs[number] = node.nowMs + 1000;
    const isDone = (): boolean => checker.wrong.length > 0 || checker.behind.length === 0;
    await node.until("all queries are current", isDone, 120_000).catch(() => {});
    assert.deepEqual([...checker.wrong, ...checker.behind].slice(0, 3), [], `after commit ${number}`);
  }
  for (const { temporaryViews } of await servers.on("one").live.reports.statements())
    checker.viewCount += temporaryViews;
  for (const host of hosts) await servers.stop(host);
}

/** Returns the number of temporary views at the end. */
async function checkSeed(seed: number): Promise<number> {
  const given = randomLiveCase(seed);
  const checker = new StateChecker(given, await resultsOfLiveCase(given));
  const topics = Object.fromEntries(Object.keys(liveCaseTables).map((name) => [topicOf(name), 1]));
  await StreamsNode.with(topics, (node) => runScenario(node, given, checker), {
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": "1000",
  });
  return checker.viewCount;
}

for (const seed of seedsOf([1])) {
  test(`each state of a live join is its SELECT at a commit, and the last one is reached, on two servers with kills, replacements and changed indexes (seed ${seed})`, async () => {
    assert.equal(await checkSeed(seed), 0);
  });

  test(`so is each state of a temporary view, which replaces the runs when the tables have grown (seed ${seed})`, async (t) => {
    t.mock.property(runLimits, "readsMax", 5);
    assert((await checkSeed(seed)) >= 20, "most queries have a view at the end");
  });
}
