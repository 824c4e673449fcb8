/** Exact values between a fake SQL server, a handler and a page. The real builders are in the suite `exact-values`. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import * as fc from "fast-check";
import { createElement } from "react";
import { renderToString } from "react-dom/server";
import { connectLive, connectSql } from "../clients.ts";
import { parseExact, stringifyExact } from "../exact-json.ts";
import { epochsOf, Frontier } from "../frontier.ts";
import { createLiveHandler, type LiveHandler } from "../handler.ts";
import { createLiveQuery } from "../live-query.ts";
import { type LiveResult, type LiveSource, realTimers, type Update } from "../protocol.ts";
import { useLiveQuery } from "../react.ts";
import { SharedQueries } from "../shared-queries.ts";
import { sql } from "../sql-text.ts";
import type { ConvertRows } from "./conversion.ts";
import { createConvertedQuery } from "./converted-query.ts";
import { serializeRows } from "./page-rows.ts";
import { restoreMicroseconds } from "./restore-microseconds.ts";

const noon = "2026-01-15T12:00:00.123456Z";
const exactNoon = (): Date => parseExact(`"\\u0000D${noon}"`) as Date;
const text = { sql: ["SELECT n"], values: [], exact: "pg" } as const;

/** Each commit is an epoch with these numbers as its rows. */
function createTable(t: TestContext) {
  const [listeners, frontier] = [new Set<(update: Update) => void>(), new Frontier()];
  let result: LiveResult = { view: "v", step: 0, completeMs: 0, columns: [["n", "exact"]], rows: [], frontier };
  const source: LiveSource = {
    follow(_, listener) {
      listeners.add(listener);
      listener(result);
      return () => listeners.delete(listener);
    },
    read: async () => result,
    freshEpochs: async (all) => all.map(() => null),
  };
  const queries = new SharedQueries(source, realTimers);
  t.after(() => queries.close());
  const send = (update: Update): void => {
    for (const listener of listeners) listener(update);
  };
  function commit(...numbers: number[]): void {
    const step = result.step + 1;
    result = { ...result, step, epochs: [step, step], rows: numbers.map((n) => `[${n}]`) };
    send(result);
    frontier.advance([step, step]);
  }
  commit(1, 2);
  const query = (convert: ConvertRows) => createConvertedQuery(queries, text, convert);
  return { queries, listeners, commit, send, query };
}

function openPage<Handler extends LiveHandler<unknown>>(t: TestContext, handler: Handler) {
  const page = connectLive<Handler>({
    url: "http://127.0.0.1/",
    fetch: (url, init) => handler.fetch(new Request(url, init)),
  });
  t.after(() => [page.close(), handler.close()]);
  return page;
}

test("exact JSON returns each value as it was, also a string that looks like a tagged one", async () => {
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      fc.constantFrom(null, true, "\0", "\0n1", "\0\0D", '"\\u0000n1', -0, Number.NaN),
      fc.double(),
      fc.bigInt(),
      fc.date({ noInvalidDate: true }),
      fc.uint8Array().map((bytes) => Buffer.from(bytes)),
      fc.array(tie("value"), { maxLength: 3 }),
      fc.record({ "\0n1": tie("value") }, { noNullPrototype: true }),
    ),
  }));
  await fc.assert(fc.property(value, (each) => assert.deepEqual(parseExact(stringifyExact(each)), each)));
});

test("a Date with microseconds equals a plain one, and loses them when it is set to another time", () => {
  const date = exactNoon();
  assert.deepEqual([date, JSON.stringify(date)], [new Date(noon), `"${noon}"`]);
  date.setUTCHours(0, 0, 0, 0);
  assert.equal(date.toISOString(), "2026-01-15T00:00:00.000Z");
});

test("times of one millisecond get their own microseconds back, also after one that has stayed a string", () => {
  const times = ["12:00:00.123001", "12:00:00.123", "13:00:00.1235+01"].map((time) => `2026-01-15 ${time}`);
  const row = { text: times[0], dates: [new Date(noon), new Date(noon)] };
  restoreMicroseconds(row, JSON.stringify(times));
  assert.equal(JSON.stringify(row.dates), '["2026-01-15T12:00:00.123Z","2026-01-15T12:00:00.123500Z"]');
});

test("a Date in a template or a fragment is sent in UTC with its microseconds", () => {
  const db = connectSql({ url: "http://127.0.0.1/" });
  const { key } = db.live`SELECT ${exactNoon()}, ${sql`${[exactNoon()]}`}`.encoded;
  assert.deepEqual(JSON.parse(key).values, [noon, [noon]]);
  assert.equal(db.with({ values: "exact" }).live`SELECT 1`.encoded.key, db.live`SELECT 1`.encoded.key);
  assert.throws(() => db.with({ values: "Exact" as never }), /"values" must be "exact"/);
});

test("two builders with equal SQL share a subscription, and each converts only the changed rows", (t) => {
  const { listeners, commit, query } = createTable(t);
  const converted: unknown[] = [];
  const doubled = query((rows) => rows.map(([n]) => ({ n: converted.push(n) && 2 * Number(n) })));
  const named = query((rows) => rows.map(([id]) => ({ id })));
  for (const each of [doubled, named]) each.subscribe(() => {});
  const before = doubled.getSnapshot().rows;
  commit(2, 3);
  assert.deepEqual([listeners.size, converted, named.getSnapshot().rows], [1, [1, 2, 3], [{ id: 2 }, { id: 3 }]]);
  assert.deepEqual(doubled.getSnapshot().rows, [{ n: 4 }, { n: 6 }]);
  assert.equal(doubled.getSnapshot().rows[0], before[1]);
});

test("a builder's query fails while a row cannot be converted, and keeps its rows while it reconnects", (t) => {
  const { commit, send, query } = createTable(t);
  const seen: unknown[] = [];
  query((rows) => rows.map(([n]) => (n === 3 ? assert.fail("three") : n))).subscribe((rows, { status, error }) =>
    seen.push(`${status} ${rows} ${error?.message ?? ""}`.trim()),
  );
  commit(1, 3);
  commit(1, 4);
  send({ error: "unavailable", message: "down" });
  assert.deepEqual(seen, ["live 1,2", "failed  A row cannot be converted: three", "live 1,4", "reconnecting 1,4 down"]);
});

test("while a plugin waits, earlier rows are not called current, and caughtUp waits for the newest", async (t) => {
  const { queries, commit, query } = createTable(t);
  let last: LiveResult | undefined;
  const slow = query((rows) => setImmediate(rows.map(([n]) => n)));
  slow.encoded.follow((update) => {
    last = update as LiveResult;
  });
  const shown = () => [last?.rows.join(), last && epochsOf(last)];
  const caughtUp = () => queries.caughtUp([slow.encoded.key]);
  await caughtUp();
  for (const n of [3, 4, 5]) commit(n);
  assert.deepEqual(shown(), ["[1],[2]", [1, 1]]);
  await setImmediate();
  assert.deepEqual(shown(), ["[3]", [2, 2]]);
  commit(6);
  await caughtUp();
  assert.deepEqual(shown(), ["[6]", [5, 5]]);
});

test("caughtUp resolves although the rows change faster than a plugin converts them", async (t) => {
  const { queries, commit, query } = createTable(t);
  let conversions = 0;
  const slow = query(async (rows) => {
    await setImmediate();
    if (++conversions < 100) commit(10 + conversions);
    return rows;
  });
  t.after(slow.subscribe(() => {}));
  await queries.caughtUp([slow.encoded.key]);
  assert.equal(conversions, 2);
});

test("a builder's query forgets its rows when its client closes, and can be followed again", (t) => {
  const { queries, commit, query } = createTable(t);
  const followed = query((rows) => rows.flat());
  followed.subscribe(() => {});
  queries.close();
  assert.equal(followed.getSnapshot().status, "loading");
  commit(3);
  followed.subscribe(() => {});
  assert.deepEqual(followed.getSnapshot().rows, [3]);
});

test("a page keeps the identity of a builder's unchanged rows", async (t) => {
  const { commit, query } = createTable(t);
  const queries = { n: () => query((rows) => rows.map(([n]) => ({ nested: { n: BigInt(Number(n)) } }))) };
  const page = openPage(t, createLiveHandler({ authenticate: () => "ann", queries }));
  const followed = page.query("n");
  followed.subscribe(() => {});
  await page.caughtUp();
  const before = followed.getSnapshot().rows;
  commit(2, 3);
  await page.caughtUp();
  assert.deepEqual(followed.getSnapshot().rows, [{ nested: { n: 2n } }, { nested: { n: 3n } }]);
  assert.equal(followed.getSnapshot().rows[0], before[1]);
});

test("a handler gets the dates, bigints, bytes and NaN of an input, with or without the option", async (t) => {
  const { query } = createTable(t);
  const inputs: unknown[] = [];
  const queries = { n: (_: string, input: unknown) => (inputs.push(input) && query((rows) => rows)) || null };
  const input = { at: exactNoon(), size: Number.NaN, id: 7n, bytes: Buffer.of(1) };
  for (const values of [undefined, "exact"] as const)
    await openPage(t, createLiveHandler({ authenticate: () => "ann", queries, values }))
      .query("n", input)
      .read();
  assert.deepEqual(inputs, [input, input]);
  assert.equal((inputs[0] as typeof input).at.toISOString(), noon);
});

test("serialized rows are the initialRows of the hook, with their microseconds and bigints", (t) => {
  const query = createLiveQuery<{ at: Date; id: bigint }>(createTable(t).queries, text);
  const initialRows = serializeRows([{ at: exactNoon(), id: 7n }]);
  const List = () => useLiveQuery(query, { initialRows }).rows.map(({ at, id }) => `${at.toJSON()} ${id + 1n}`);
  assert.equal(renderToString(createElement(List)), `${noon} 8`);
  assert.throws(() => serializeRows([{ tags: [new Set()] }]), /row\.tags\.0 is an instance of Set/);
});
