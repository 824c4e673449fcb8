/** The ends of a connection, without a server. */

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { connectLive } from "./clients.ts";
import { EventStream } from "./event-stream.ts";
import { createLiveHandler } from "./handler.ts";
import { HttpSource } from "./http-source.ts";
import { createLiveQuery } from "./live-query.ts";
import { digestOf, type LiveResult, type LiveSource, type Timers, type Update } from "./protocol.ts";
import { RetainedRows } from "./retained-rows.ts";
import { SharedQueries } from "./shared-queries.ts";
import { pieceLengthMax } from "./text-pieces.ts";

const stoppedTimers: Timers = { setTimer: () => ({ cancel() {} }) };

function resultOf(step: number, ids: readonly number[], view = "one"): LiveResult {
  return { view, step, completeMs: step, columns: [["id", "plain"]], rows: ids.map((id) => `[${id}]`) };
}

function createSource() {
  const listeners: ((update: Update) => void)[] = [];
  const follow = (listener: (update: Update) => void) => {
    listeners.push(listener);
    return () => {};
  };
  const source: LiveSource = {
    follow: (_, listener) => follow(listener),
    read: () => assert.fail(),
    freshEpochs: () => assert.fail(),
  };
  return { source, follow, listeners, send: (update: Update) => listeners[0]!(update) };
}

test("a slow client gets one frame for many steps, with only the rows that it lacks", async () => {
  const [stream, { follow, send }] = [new EventStream(stoppedTimers), createSource()];
  const nextRows = async () => JSON.parse((await stream.next())!.slice(5)).map(({ rows }: LiveResult) => rows);
  const ids = [...Array(100).keys()];
  stream.add({ id: 1, query: { name: "ids" }, digest: digestOf(resultOf(1, ids)) }, follow);
  send(resultOf(2, ids));
  assert.deepEqual(await nextRows(), [undefined], "it resumes without rows");
  for (let step = 3; step <= 200; step++) send(resultOf(step, [-step, ...ids.slice(0, 99)]));
  assert.deepEqual(await nextRows(), [[[-200], { from: 0, count: 99 }]]);
  const moved = [...Array(20).keys()].map((at) => 2 * at);
  send(resultOf(201, [...moved, -201, -200, 0, 1]));
  const edits = [...moved.map((id) => ({ from: id + 1, count: 1 })), [-201], { from: 0, count: 3 }];
  assert.deepEqual(await nextRows(), [edits], "it finds the rows also after many edits");
});

test("a server sends the updates of one turn of its event loop in one event", async () => {
  const [stream, { follow, send }] = [new EventStream({ ...stoppedTimers, defer: setImmediate }), createSource()];
  stream.add({ id: 1, query: { name: "ids" } }, follow);
  await stream.next();
  const next = stream.next();
  for (let step = 1; step <= 20; step++) send(await Promise.resolve(resultOf(step, [step])));
  assert.deepEqual(JSON.parse((await next)!.slice(5))[0].rows, [[20]]);
});

const largeResult = (step: number, rows: readonly string[]): LiveResult => ({ ...resultOf(step, []), rows });
const largeRows = (letter: string): string[] =>
  Array.from({ length: 100 }, (_, id) => `["${id}${letter.repeat(10_000)}"]`);

test("a large event is sent in short pieces that split no character, also if its stream closes meanwhile", async () => {
  const [stream, { follow, send }] = [new EventStream(stoppedTimers), createSource()];
  const rows = [...largeRows("😀"), `["${"x".repeat(3 * pieceLengthMax)}"]`];
  stream.add({ id: 1, query: { name: "rows" } }, follow);
  send(largeResult(1, rows));
  let text = "";
  for (let piece = await stream.next(); piece !== undefined; piece = await stream.next()) {
    assert(piece.length <= pieceLengthMax && piece.isWellFormed(), "the piece is short and whole");
    text += piece;
    stream.close();
  }
  assert(text.endsWith(`"rows":[${rows}]}]\n\n`), "the event is complete");
});

test("slow clients are disconnected when their outdated rows exceed the limit, but not for a few changed rows", async () => {
  const retainedRows = new RetainedRows(2_500_000);
  const { follow, listeners } = createSource();
  const streams: EventStream[] = [];
  const publish = (result: LiveResult): void => listeners.forEach((listener) => void listener(result));
  const connect = async (result: LiveResult): Promise<void> => {
    const stream = new EventStream(stoppedTimers, retainedRows);
    stream.add({ id: 1, query: { name: "rows" } }, follow);
    streams.push(stream);
    listeners.at(-1)!(result);
    await stream.next();
  };
  const openCount = async () => (await Promise.all(streams.map((each) => each.next()))).filter(Boolean).length;
  let result = largeResult(1, largeRows("a"));
  for (let step = 2; step < 12; step++) {
    await connect(result);
    result = largeResult(step, result.rows.with(step, "[0]"));
    publish(result);
  }
  assert.equal(await openCount(), 10);
  publish(largeResult(20, largeRows("b")));
  assert.equal(await openCount(), 2);
});

test("a query ignores a server that is behind, but not a view that was created again", () => {
  const { source, send } = createSource();
  const query = createLiveQuery<{ id: number }>(new SharedQueries(source, stoppedTimers), { name: "ids" });
  const seen: string[] = [];
  query.subscribe((rows, { status }) => seen.push(`${status} ${rows.map(({ id }) => id)}`));
  const lost: Update = { error: "unavailable", message: "lost" };
  for (const update of [resultOf(5, [5]), lost, resultOf(4, [4]), resultOf(6, [6]), resultOf(7, [6])]) send(update);
  assert.equal(query.completeMs, 7);
  for (const update of [{ error: "denied", message: "no" } as const, lost, resultOf(1, [1], "two")]) send(update);
  assert.deepEqual(seen, ["live 5", "reconnecting 5", "live 6", "failed ", "loading ", "live 1"]);
});

test("equal queries share one subscription and snapshot through renders, also beside a listener that throws", (t) => {
  const reported = t.mock.method(console, "error", () => {});
  const { source, listeners, send } = createSource();
  const queries = new SharedQueries(source, stoppedTimers);
  const render = () => createLiveQuery(queries, { name: "ids", input: [1] });
  const seen: unknown[] = [];
  render().subscribe(() => {})();
  render().subscribe(() => assert.fail());
  render().subscribe((_, snapshot) => seen.push(snapshot));
  send(resultOf(1, [1]));
  assert.equal(render().getSnapshot(), seen[0]);
  assert.deepEqual([listeners.length, seen.length, reported.mock.callCount()], [1, 1, 1]);
});

/** A page with one query, whose handler asks `source` for the query with the user's name. */
function openPage(t: TestContext, source: LiveSource, login: { user: string }) {
  const queries = new SharedQueries(source, stoppedTimers);
  const handler = createLiveHandler({
    authenticate: () => login.user,
    queries: { ids: (name) => createLiveQuery<{ id: number }>(queries, { name }) },
  });
  const page = connectLive<typeof handler>({
    url: "http://localhost",
    fetch: (url, init) => handler.fetch(new Request(url, init)),
  });
  t.after(page.close);
  t.after(handler.close);
  const seen: string[] = [];
  page
    .query("ids")
    .subscribe((rows, { status, warning }) => seen.push(`${warning ?? status} ${rows.map(({ id }) => id)}`));
  const shows = (text: string) => t.waitFor(() => assert.equal(seen.at(-1), text), { interval: 1, timeout: 30_000 });
  return { page, seen, shows };
}

test("a view's warning reaches a page and its reads, and ends, while the rows stay the same", async (t) => {
  const { source, listeners, send } = createSource();
  const result = resultOf(1, [1]);
  const read = async (): Promise<LiveResult> => ({ ...result, warning: "view-stale" });
  const { page, seen, shows } = openPage(t, { ...source, read }, { user: "ann" });
  await t.waitFor(() => assert.equal(listeners.length, 1), { interval: 1, timeout: 30_000 });
  for (const warning of [undefined, "view-stale", undefined] as const) {
    send({ ...result, warning });
    await shows(`${warning ?? "live"} 1`);
  }
  assert.deepEqual(await page.query("ids").read({ onWarning: (warning) => seen.push(warning) }), [{ id: 1 }]);
  assert.equal(seen.at(-1), "view-stale");
});

test("a reset takes a user's rows from the subscribers at once, and loads those of the next user", async (t) => {
  const login = { user: "7" };
  const follow: LiveSource["follow"] = (query, listener) => {
    listener(resultOf(1, "name" in query ? [Number(query.name)] : []));
    return () => {};
  };
  const { page, seen, shows } = openPage(t, { ...createSource().source, follow }, login);
  await shows("live 7");
  for (login.user of ["", "8"]) {
    page.reset();
    assert.equal(seen.at(-1), "loading ");
    await shows(login.user === "" ? "failed " : "live 8");
  }
  assert.equal(seen.length, 5);
});

test("a new query ends the pause after a denial, but not the one after an outage", async () => {
  for (const [status, expected] of [
    [403, [0, 200, 0]],
    [503, [0, 200]],
  ] as const) {
    const timers: { delayMs: number; callback: () => void }[] = [];
    const setTimer: Timers["setTimer"] = (delayMs, callback) => {
      if (delayMs < 1000) timers.push({ delayMs, callback });
      return { cancel() {} };
    };
    const source = new HttpSource(
      ["/"],
      async () => new Response(null, { status }),
      { setTimer },
      () => 1,
    );
    await new Promise((failed) => {
      source.follow({ name: "first" }, failed);
      timers[0]!.callback();
    });
    source.follow({ name: "second" }, () => {});
    assert.deepEqual(
      timers.map(({ delayMs }) => delayMs),
      expected,
    );
  }
});
