/** Concurrent requests share one sync. */
import assert from "node:assert";
import { test } from "node:test";
import { CoalescedTask } from "./coalesced-task.ts";

test("a file sync that is requested while another sync is in progress waits for a new sync", async () => {
  const begun: (() => void)[] = [];
  const shared = new CoalescedTask(() => new Promise((resolve) => begun.push(resolve)));
  const served: string[] = [];
  const send = (name: string): Promise<void> => shared.run().then(() => void served.push(name));
  const first = send("first");
  await Promise.resolve();
  assert.strictEqual(begun.length, 1);
  const others = [send("second"), send("third")];
  begun[0]?.();
  await first;
  await new Promise((resolve) => setImmediate(resolve));
  assert.deepStrictEqual([served, begun.length], [["first"], 2]);
  begun[1]?.();
  await Promise.all(others);
  assert.deepStrictEqual([served, begun.length], [["first", "second", "third"], 2]);
});

test("a failed file sync fails the callers that shared it, but not later callers", async () => {
  let failing = true;
  const shared = new CoalescedTask(async () => {
    if (failing) throw new Error("failed");
  });
  await assert.rejects(shared.run(), /failed/);
  failing = false;
  await shared.run();
});
