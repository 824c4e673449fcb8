/** Tasks are shared out evenly, each to one worker, and only those move that have to. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { assignTasks, type OwnedTasks, type TaskNumbersByConnector } from "./assign-tasks.ts";

type Shares = ReadonlyMap<string, TaskNumbersByConnector>;

const joiner: OwnedTasks = { round: 0, tasks: new Map() };

function sizeOf(tasks: TaskNumbersByConnector | undefined): number {
  return [...(tasks?.values() ?? [])].reduce((sum, numbers) => sum + numbers.length, 0);
}

/** Shares out until nothing moves. Each worker stops what it has lost in between. */
function settle(workers: ReadonlyMap<string, OwnedTasks>, counts: ReadonlyMap<string, number>): Shares {
  const all = [...counts.values()].reduce((sum, count) => sum + count, 0);
  let shares = assignTasks(workers, counts);
  let round = Math.max(...Array.from(workers.values(), (claims) => claims.round)) + 1;
  for (; Array.from(shares.values(), sizeOf).reduce((a, b) => a + b, 0) < all; round++) {
    assert(round < 5000, "it ends");
    shares = assignTasks(new Map(Array.from(shares, ([id, tasks]) => [id, { round, tasks }])), counts);
  }
  return shares;
}

function claimsOf(shares: Shares, round: number): Map<string, OwnedTasks> {
  return new Map(Array.from(shares, ([id, tasks]) => [id, { round, tasks }]));
}

test("a new Connect worker gets its tasks after the other workers have revoked them, and no other task moves", () => {
  const counts = new Map([
    ["orders", 4],
    ["rows", 2],
  ]);
  const alone = assignTasks(new Map([["a", joiner]]), counts);
  assert.equal(sizeOf(alone.get("a")), 6);
  const withB = new Map([...claimsOf(alone, 1), ["b", joiner] as const]);
  const between = assignTasks(withB, counts);
  assert.deepEqual([sizeOf(between.get("a")), sizeOf(between.get("b"))], [3, 0]);
  const settled = assignTasks(claimsOf(between, 2), counts);
  assert.deepEqual(settled.get("a"), between.get("a"));
  assert.equal(sizeOf(settled.get("b")), 3);
  assert.deepEqual(
    [...settled.values()].map((tasks) => tasks.get("orders")?.length),
    [2, 2],
    "each connector is spread",
  );
});

test("if two Connect workers claim a task, the worker with the later assignment keeps the task", () => {
  const tasks = new Map([["orders", [0]]]);
  const workers = new Map([
    ["woken", { round: 3, tasks }],
    ["rightful", { round: 4, tasks }],
  ]);
  const shares = assignTasks(workers, new Map([["orders", 1]]));
  assert.deepEqual([sizeOf(shares.get("woken")), sizeOf(shares.get("rightful"))], [0, 1]);
});

test("as workers join and leave, each task has one worker, assignments are balanced and few tasks move", async () => {
  const change = fc.record({
    workers: fc.uniqueArray(fc.constantFrom<string[]>("a", "b", "c", "d", "e"), { minLength: 1 }),
    counts: fc.dictionary(fc.constantFrom("orders", "rows", "files", "__proto__"), fc.nat(9)),
  });
  await fc.assert(
    fc.property(fc.array(change, { minLength: 1, maxLength: 6 }), (changes) => {
      let before: Shares = new Map();
      for (const [index, { workers, counts: given }] of changes.entries()) {
        const counts = new Map(Object.entries(given));
        const claims = new Map(workers.map((id) => [id, { round: index * 10, tasks: before.get(id) ?? joiner.tasks }]));
        const settled = settle(claims, counts);
        const owners = new Map<string, string>();
        for (const [id, tasks] of settled)
          for (const [connector, numbers] of tasks)
            for (const task of numbers) {
              const name = `${connector} ${task}`;
              assert(!owners.has(name), `${name} runs once`);
              assert(task < (counts.get(connector) ?? 0), `${name} exists`);
              owners.set(name, id);
            }
        const sizes = Array.from(settled.values(), sizeOf);
        assert(Math.max(...sizes) - Math.min(...sizes) <= 1, `the shares are even: ${sizes}`);
        // A worker keeps everything unless it has more than its share.
        for (const [id, tasks] of before) {
          const kept = [...tasks].flatMap(([connector, numbers]) =>
            numbers.filter((task) => task < (counts.get(connector) ?? 0)).map((task) => `${connector} ${task}`),
          );
          const moved = kept.filter((name) => owners.get(name) !== id).length;
          if (workers.includes(id)) assert(moved <= Math.max(0, kept.length - Math.min(...sizes)), `${id} keeps most`);
        }
        before = settled;
      }
    }),
  );
});
