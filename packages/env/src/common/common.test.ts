/** The small functions that all packages share. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { BoundedMap, backoffMs, checkedRe2Pattern, createRealWorld, messageOf, silentLogger, sleep } from "../index.ts";
import { mapConcurrently } from "./map-concurrently.ts";

test("messageOf returns the inner errors' messages for an AggregateError without a message", () => {
  assert.equal(messageOf(new AggregateError([new Error("::1 refused"), "timeout"])), "::1 refused, timeout");
  assert.equal(messageOf(new AggregateError([new Error("inner")], "outer")), "outer");
});

test("sleep resolves early when its signal aborts", async () => {
  const { clock } = createRealWorld({ logger: silentLogger });
  const stopping = new AbortController();
  const slept = sleep(clock, 3_600_000, { signal: stopping.signal }).then(() => "resolved");
  stopping.abort();
  assert.equal(await slept, "resolved");
});

test("backoffMs doubles with each retry up to its maximum", () => {
  const delays = [0, 1, 2, 5_000].map((retries) => backoffMs({ min: 100, max: 300 }, retries));
  assert.deepEqual(delays, [100, 200, 300, 300]);
});

test("a full BoundedMap evicts its oldest key", () => {
  const map = new BoundedMap<string, number>(2).set("a", 1).set("b", 2).set("a", 3).set("c", 4);
  assert.deepEqual([...map.keys()], ["b", "c"]);
});

test("checkedRe2Pattern refuses Java's nested classes and intersections", () => {
  const withSigns = ["[[A-Z][a-z][0-9]+/=]", "[a-z[0-9]+-]", "[\\w&&[^_]*]"];
  for (const pattern of [...withSigns, "[a-z&&[^s]]+", "x[a-d[m-p]]", "[[a-c][x-z]]", "[\\w&&\\D]", "[a][^a-z&&def]"])
    assert.throws(() => checkedRe2Pattern(pattern), /nested classes and && are not supported: \[/, pattern);
});

test("checkedRe2Pattern accepts literal brackets and ampersands, and POSIX classes", () => {
  const brackets = ["[^[]+", "[[](.*)[]]", "\\[([^[\\]]*)]", "[(){}[\\]]", "[a\\[b]]", "\\Q[a[b]]\\E", "[[(]a[\\])]"];
  for (const pattern of [...brackets, "[^[,]*]", "\\[([^[0-9]+)]", "[[:alpha:]_]", "[a]&&[b]", "[&&||]", "[||&&]"])
    assert.equal(checkedRe2Pattern(pattern), pattern);
});

test("mapConcurrently keeps the order and the limit, and starts no item after a failure", async () => {
  let [running, runningMax] = [0, 0];
  const started: number[] = [];
  const work = async (item: number): Promise<number> => {
    started.push(item);
    runningMax = Math.max(runningMax, ++running);
    for (let turn = item; turn < 5; turn++) await undefined;
    running--;
    if (item < 0) throw new Error(`item ${item}`);
    return item * 2;
  };
  assert.deepEqual(await mapConcurrently([1, 2, 3, 4, 5], 3, work), [2, 4, 6, 8, 10]);
  assert.equal(runningMax, 3);
  await assert.rejects(mapConcurrently([-9, -1, 7], 2, work), /item -9/);
  assert.deepEqual([running, started.includes(7)], [0, false]);
});
