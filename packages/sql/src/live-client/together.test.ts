/** The alignment of a page's queries. Each row names the epoch at which it was written. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { Frontier, withoutFrontier } from "./frontier.ts";
import type { AddedQuery, LiveResult, Timers, Update } from "./protocol.ts";
import { Together } from "./together.ts";

function openPage(since = 0) {
  const timeouts = new Set<() => void>();
  const timers: Timers = {
    setTimer: (_, callback) => {
      timeouts.add(callback);
      return { cancel: () => timeouts.delete(callback) };
    },
  };
  const together = new Together(since, timers);
  const shown: string[] = [];
  const page = { epoch: 0 };
  const add = (known: Partial<AddedQuery> = {}) => {
    const id = shown.push("loading") - 1;
    return together.add({ id, query: { name: "any" }, ...known }, (update: Update) => {
      if ("rows" in update) page.epoch = update.epochs?.[1] ?? page.epoch;
      shown[id] = "error" in update ? update.error : [update.rows, update.warning ?? []].flat().join(" ");
    });
  };
  const shows = async (...expected: string[]): Promise<void> => {
    await Promise.resolve();
    assert.deepEqual(shown, expected);
  };
  const expire = (): void => {
    for (const callback of [...timeouts]) if (timeouts.delete(callback)) callback();
  };
  return { page, together, add, shown, shows, expire, timeouts };
}

function resultOf(row: string, epoch: number, frontier?: Frontier): LiveResult {
  return { view: "v", step: epoch, completeMs: 0, columns: [], rows: [row], epochs: [epoch, epoch], frontier };
}

test("a change waits until the other queries hold at its epoch, and an idle page watches no frontier", async () => {
  const { together, add, shows, timeouts } = openPage();
  const [list, detail, lists, details] = [add(), add(), new Frontier(), new Frontier()];
  list(resultOf("a", 1, lists));
  await shows("a", "loading");
  detail(resultOf("x", 1, details));
  await shows("a", "x");
  list(resultOf("b", 2, lists));
  const caughtUp = together.whenPublished().then(() => shows("b", "x"));
  await shows("a", "x");
  details.advance([3, 3]);
  await shows("a", "x");
  lists.advance([3, 3]);
  await caughtUp;
  assert.deepEqual([lists.listeners.size, details.listeners.size, timeouts.size], [0, 0, 0]);
});

test("a query that fails or is late holds up no other, and joins again", async () => {
  const { add, shows, expire } = openPage();
  const [one, other, frontier] = [add(), add(), new Frontier()];
  one(resultOf("a", 1, frontier));
  other({ error: "unavailable", message: "" });
  await shows("a", "unavailable");
  one(resultOf("b", 2, frontier));
  await shows("b", "unavailable");
  other(resultOf("y", 2));
  await shows("b", "y");
  one(resultOf("c", 3, frontier));
  await shows("b", "y");
  expire();
  await shows("c", "y view-stale");
  one(resultOf("d", 4, frontier));
  await shows("d", "y view-stale");
  other(resultOf("z", 5));
  frontier.advance([5, 5]);
  await shows("d", "z");
});

test("a new stream waits for the page's epoch and for the queries that the page shows, but not for ever", async () => {
  const { add, shows, expire } = openPage(5);
  const [one, other] = [add({ digest: "" }), add({ digest: "" }), add()];
  one(resultOf("a", 4));
  other(resultOf("x", 4));
  await shows("loading", "loading", "loading");
  one(resultOf("b", 5));
  other(resultOf("y", 5));
  await shows("b", "y", "loading");
  const next = openPage(5);
  const [loaded] = [next.add({ digest: "" }), next.add({ digest: "" })];
  loaded(resultOf("b", 5));
  await next.shows("loading", "loading");
  next.expire();
  await next.shows("b", "unavailable");
  expire();
});

for (const seed of seedsOf([1, 2, 3]))
  test(`queries that lag, skip epochs and change back only show rows of one epoch, and reach the last (seed ${seed})`, async () => {
    const { random } = createSimulation({ seed }).world("test");
    const states = Array.from({ length: 200 }, () => [0, 0, 0]);
    for (const [epoch, state] of states.entries())
      for (const id of state.keys())
        state[id] = random.integer(3) === 0 ? random.integer(3) : (states[epoch - 1]?.[id] ?? 0);
    const { page, add, shown, shows } = openPage();
    const queries = [0, 1, 2].map((id) => ({ id, send: add(), frontier: new Frontier(), epoch: 0 }));
    const last: LiveResult[] = [];
    let [seen, changes] = [0, 0];
    while (queries.some(({ epoch }) => epoch < states.length - 1)) {
      const query = queries.toSorted((one, other) => one.epoch - other.epoch)[random.integer(2)]!;
      const { id, send, frontier } = query;
      const epoch = Math.min(states.length - 1, query.epoch + 1 + random.integer(2));
      const row = String(states[epoch]![id]);
      query.epoch = epoch;
      if (last[id] !== undefined && last[id].rows[0] !== row) send(withoutFrontier(last[id]));
      frontier.advance([epoch, epoch]);
      await Promise.resolve();
      if (last[id]?.rows[0] !== row) {
        last[id] = resultOf(row, epoch, frontier);
        send(last[id]);
      }
      await Promise.resolve();
      assert(page.epoch >= seen);
      for (const [at, row] of shown.entries()) if (row !== "loading") assert.equal(row, `${states[page.epoch]![at]}`);
      changes += Number(page.epoch > seen);
      seen = page.epoch;
    }
    await shows(...states.at(-1)!.map(String));
    assert(changes > 10);
  });
