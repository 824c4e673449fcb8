/** The list compared with a model, and how much memory of former members survives minor garbage collections. */
import assert from "node:assert";
import { spawnSync } from "node:child_process";
import { test } from "node:test";
import * as fc from "fast-check";
import { WaiterList, type WaiterListEntry } from "./waiter-list.ts";

test("a WaiterList notifies exactly the waiters that were not removed, after random additions and removals", async () => {
  const steps = fc.array(fc.oneof(fc.constant("add" as const), fc.nat({ max: 20 })), { maxLength: 60, size: "max" });
  await fc.assert(
    fc.property(steps, (all) => {
      const waiters = new WaiterList<number>();
      const model = new Map<number, WaiterListEntry<number>>();
      const removed: WaiterListEntry<number>[] = [];
      let next = 0;
      for (const step of all) {
        if (step === "add") {
          model.set(next, waiters.add(next));
          next++;
        } else {
          const [member, entry] = [...model][step % Math.max(1, model.size)] ?? [];
          if (member === undefined || entry === undefined) continue;
          waiters.remove(entry);
          model.delete(member);
          removed.push(entry);
        }
        for (const entry of removed) waiters.remove(entry);
        const seen: number[] = [];
        waiters.notifyEach((waiter) => seen.push(waiter));
        assert.deepEqual(
          seen.sort((a, b) => a - b),
          [...model.keys()],
        );
        assert.equal(waiters.size, model.size);
      }
    }),
  );
});

test("waiters can be removed from a WaiterList during an iteration", () => {
  const waiters = new WaiterList<string>();
  const entries = ["a", "b", "c"].map((member) => waiters.add(member));
  const seen: string[] = [];
  waiters.notifyEach((waiter) => {
    seen.push(waiter);
    for (const entry of entries) waiters.remove(entry);
  });
  assert.deepEqual(seen, ["a", "b", "c"]);
  assert.equal(waiters.size, 0);
});

/**
 * Returns the bytes that survive minor garbage collections after 60,000 objects have come and gone in pairs, in a
 * process of its own without a full collection in between.
 */
function heldBytes(declaration: string, comeAndGo: string): number {
  const script = `
    import { WaiterList } from ${JSON.stringify(new URL("waiter-list.ts", import.meta.url).href)};
    ${declaration};
    const comeAndGo = (...members) => { ${comeAndGo} };
    comeAndGo({}, {});
    // After a full collection, everything that is left is in the old generation.
    gc();
    const before = process.memoryUsage().heapUsed;
    for (let count = 0; count < 30_000; count++) comeAndGo(new Array(50).fill(count), new Array(50).fill(count));
    for (let times = 0; times < 3; times++) gc({ type: "minor" });
    console.log(process.memoryUsage().heapUsed - before);`;
  const flags = ["--expose-gc", "--initial-old-space-size=512", "--no-incremental-marking", "--input-type=module"];
  const { stdout, stderr } = spawnSync(process.execPath, [...flags, "-e", script], { encoding: "utf8" });
  assert.match(stdout, /^-?\d+\n$/, stderr);
  return Number(stdout);
}

test("a long-lived WaiterList does not keep removed waiters in memory after a minor garbage collection", () => {
  const ofWaiterList = heldBytes(
    "const waiters = new WaiterList()",
    "for (const entry of members.map((member) => waiters.add(member))) waiters.remove(entry);",
  );
  assert(ofWaiterList < 5e5, `a list holds ${ofWaiterList} bytes of those who have left`);
});

test("unlike WaiterList, a JavaScript Set retains removed members across minor garbage collections", () => {
  const ofSet = heldBytes(
    "const set = new Set()",
    "for (const member of members) set.add(member); for (const member of members) set.delete(member);",
  );
  assert(ofSet > 1.5e6, `a set holds ${ofSet} bytes of those who have left`);
});
