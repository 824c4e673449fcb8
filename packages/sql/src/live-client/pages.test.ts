/** A page and its handlers in one process, with mocked time. The SQL server is a table of numbers with epochs. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { createElement } from "react";
import { renderToString } from "react-dom/server";
import { type ConnectLiveOptions, connectLive } from "./clients.ts";
import { Frontier } from "./frontier.ts";
import { createLiveHandler } from "./handler.ts";
import { createLiveQuery } from "./live-query.ts";
import { type LiveSource, realTimers, type Update } from "./protocol.ts";
import { useLiveQuery } from "./react.ts";
import { SharedQueries } from "./shared-queries.ts";
import { StreamSlot } from "./stream-slot.ts";

type Proxy = (response: Response) => Promise<Response>;

const direct: Proxy = async (response) => response;
const buffering: Proxy = async (response) => new Response(await response.text(), response);

/** A query gets a commit after as many milliseconds as its input says. */
function createDatabase() {
  const feeds = new Set<() => void>();
  const database = {
    epoch: 1,
    loads: 0,
    commit(): void {
      database.epoch++;
      for (const feed of feeds) feed();
    },
  };
  const source: LiveSource = {
    follow(query, listener) {
      const [delayMs, frontier] = [Number("input" in query && query.input), new Frontier()];
      const feed = (): void => {
        const { epoch } = database;
        const result = { view: "v", step: epoch, completeMs: 0, epochs: [epoch, epoch] as const, frontier };
        const update: Update = Number.isNaN(delayMs)
          ? { error: "invalid", message: "wrong" }
          : { ...result, columns: [["n", "plain"]], rows: [`[${epoch}]`] };
        setTimeout(() => feeds.has(feed) && listener(update), delayMs || 0);
      };
      database.loads++;
      feeds.add(feed);
      feed();
      return () => feeds.delete(feed);
    },
    read: async () => ({ columns: [["n", "plain"]], rows: [`[${database.epoch}]`] }),
    freshEpochs: async (queries) => queries.map(() => database.epoch),
  };
  return { database, source };
}

function openPage(t: TestContext, options: Partial<ConnectLiveOptions> = {}) {
  t.mock.timers.enable({ apis: ["setTimeout", "Date"] });
  const { database, source } = createDatabase();
  const network = { proxy: direct, handlers: 1, user: "ann", requests: [] as { poll: boolean }[] };
  const handlers = [1, 2].map(() => {
    const queries = new SharedQueries(source, realTimers);
    return createLiveHandler({
      authenticate: () => network.user,
      onError() {},
      queries: { n: (_, input: number | "wrong") => createLiveQuery<{ n: number }>(queries, { name: "n", input }) },
    });
  });
  const page = connectLive<(typeof handlers)[number]>({
    ...options,
    url: "http://localhost",
    async fetch(url, init) {
      const request = JSON.parse(init.body as string);
      const handler = handlers[network.requests.push(request) % network.handlers]!;
      const response = await network.proxy(await handler.fetch(new Request(url, init)));
      init.signal?.throwIfAborted();
      return response;
    },
  });
  t.after(async () => {
    for (const each of [page, ...handlers]) each.close();
    // Node's mock would clear a timer of the next test in place of one of these.
    await new Promise(setImmediate);
  });
  const pass = async (ms: number): Promise<void> => {
    for (let left = ms; left > 0; left -= 100) {
      t.mock.timers.tick(100);
      await new Promise(setImmediate);
    }
  };
  const shown = (input: number): string => {
    const { rows, status } = page.query("n", input).getSnapshot();
    return `${status} ${rows[0]?.n}`;
  };
  return { page, database, network, pass, shown };
}

test("behind a buffering proxy a page polls two handlers without an error, and streams again without it", async (t) => {
  const { page, database, network, pass, shown } = openPage(t);
  const statuses = new Set<string>();
  network.proxy = buffering;
  network.handlers = 2;
  page.query("n", 0).subscribe((_, { status }) => statuses.add(status));
  page.query("n", "wrong").subscribe(() => {});
  await pass(4000);
  assert.equal(shown(0), "live 1");
  database.commit();
  page.query("n", 1).subscribe(() => {});
  await pass(1000);
  assert.deepEqual([shown(0), shown(1)], ["live 2", "live 2"]);
  const [requests, loads] = [network.requests.length, database.loads];
  await pass(40_000);
  assert.equal(network.requests.length - requests, 5, "neither a failed query nor a heartbeat ends a poll");
  assert.equal(database.loads, loads, "both handlers keep their queries between polls");
  network.proxy = direct;
  await pass(20_000);
  assert.equal(network.requests.at(-1)?.poll, false);
  assert.deepEqual([...statuses], ["live"]);
});

test("a client without a slot polls once a second, and its queries still change together", async (t) => {
  t.mock.getter(StreamSlot.prototype, "isHeld", () => false);
  const { page, database, network, pass, shown } = openPage(t, { together: true });
  const seen = new Set<string>();
  network.handlers = 2;
  for (const input of [0, 700, 100_000]) page.query("n", input).subscribe(() => seen.add(`${shown(0)}, ${shown(700)}`));
  await pass(6000);
  seen.clear();
  const [requests, loads] = [network.requests.length, database.loads];
  for (let commits = 0; commits < 20; commits++) {
    database.commit();
    await pass(500);
  }
  await pass(3000);
  assert(seen.size >= 5 && seen.has("live 21, live 21"), [...seen].join("; "));
  for (const state of seen) assert.match(state, /^(live \d+), \1$/);
  const polls = network.requests.length - requests;
  assert(polls >= 6 && polls <= 13, `A query that never loads holds up no poll, but there were ${polls}.`);
  assert.equal(database.loads, loads, "both handlers keep their queries between polls");
});

test("a short poll does not wait for a handler that loads its rows slowly, and they are not live meanwhile", async (t) => {
  t.mock.getter(StreamSlot.prototype, "isHeld", () => false);
  const { page, network, pass, shown } = openPage(t);
  page.query("n", 5000).subscribe(() => {});
  await pass(7000);
  assert.equal(shown(5000), "live 1");
  network.handlers = 2;
  const seen = new Set<string>();
  for (let waitedMs = 0; waitedMs < 12_000; waitedMs += 100) {
    await pass(100);
    seen.add(shown(5000));
  }
  assert.deepEqual([[...seen], shown(5000)], [["live 1", "reconnecting 1"], "live 1"]);
});

test("a page reports a silent handler after 15 seconds", async (t) => {
  const { page, network, pass } = openPage(t);
  const silent = connectLive({
    url: "/",
    fetch: (_, { signal }) =>
      new Promise((_, reject) => signal?.addEventListener("abort", () => reject(signal.reason))),
  });
  t.after(silent.close);
  for (const query of [page.query("n", 0), silent.query("n")]) query.subscribe(() => {});
  await pass(15_500);
  assert.match(silent.query("n").getSnapshot().error!.message, /does not respond/);
  assert.equal(network.requests.length, 1, "heartbeats keep the other page streaming");
});

for (const poll of [false, true])
  test(`queries change together, and caughtUp waits for the slowest, beside a failed one (poll: ${poll})`, async (t) => {
    const { page, database, network, pass, shown } = openPage(t, { together: true, poll });
    const seen = new Set<string>();
    if (poll) network.proxy = buffering;
    for (const input of [0, 700, "wrong"] as const)
      page.query("n", input).subscribe(() => seen.add(`${shown(0)}, ${shown(700)}`));
    await pass(2000);
    seen.clear();
    const waits: Promise<void>[] = [];
    for (let click = 0; click < 8; click++) {
      database.commit();
      const { epoch } = database;
      waits.push(page.caughtUp().then(() => assert(Number(shown(700).slice(5)) >= epoch, shown(700))));
      await pass(300);
    }
    await pass(3000);
    await Promise.all(waits);
    assert(seen.size >= 3 && seen.has("live 9, live 9"), [...seen].join("; "));
    for (const state of seen) assert.match(state, /^(live \d), \1$/);
  });

test("a fresh read waits for its subscribers", async (t) => {
  const { page, database, pass, shown } = openPage(t);
  const query = page.query("n", 2500);
  query.subscribe(() => {});
  await pass(4000);
  database.commit();
  const read = query.read({ fresh: true }).then(([row]) => assert.equal(shown(2500), `live ${row?.n}`));
  await Promise.all([read, pass(4000)]);
});

test("caughtUp rejects when it is aborted, after 30 seconds, and after a logout, which onDenied reports once", async (t) => {
  const onDenied = t.mock.fn();
  const { page, network, pass } = openPage(t, { onDenied });
  page.query("n", 100_000).subscribe(() => {});
  const ending = new AbortController();
  const aborted = assert.rejects(page.caughtUp(ending), /mine/);
  ending.abort(new Error("mine"));
  await Promise.all([aborted, assert.rejects(page.caughtUp(), { code: "unavailable" }), pass(31_000)]);
  network.user = "";
  await Promise.all([assert.rejects(page.caughtUp(), { code: "denied" }), pass(5000)]);
  assert.equal(onDenied.mock.callCount(), 1);
});

test("useLiveQuery renders the initial rows on a server, and sends no request", (t) => {
  const { page, network } = openPage(t);
  function Count() {
    const { rows, status } = useLiveQuery(page.query("n", 0), { initialRows: [{ n: 7 }] });
    return `${status} ${rows[0]?.n satisfies number | undefined} ${useLiveQuery(null).rows.length}`;
  }
  assert.equal(renderToString(createElement(Count)), "loading 7 0");
  t.mock.timers.tick(1000);
  assert.deepEqual(network.requests, []);
});
