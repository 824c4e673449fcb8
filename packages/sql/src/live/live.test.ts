/** The ends of a connection, without a server. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { EventStream } from "./event-stream.ts";
import { createLiveQuery } from "./live-query.ts";
import { digestOf, type LiveResult, type LiveSource, type Timers, type Update } from "./protocol.ts";
import { SharedQueries } from "./shared-queries.ts";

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
  const source: LiveSource = { follow: (_, listener) => follow(listener), read: () => assert.fail() };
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
