/** The order of turns, with a clock that the test sets. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Clock } from "@samsa/env";
import { LoadTurns } from "./load-turns.ts";

test("two views load at a time, in the order of their requests, and stuck ones lose their turns", () => {
  let [nowMs, notified] = [0, ""];
  const turns = new LoadTurns({ monotonicMs: () => nowMs } as Clock);
  const taskOf = (name: string) => ({
    notify(): void {
      notified += name;
    },
  });
  const [a, b, c, d] = [taskOf("a"), taskOf("b"), taskOf("c"), taskOf("d")];
  const request = (): string => [a, b, c, d].map((task) => Number(turns.request(task))).join("");
  assert.equal(request(), "1100");
  turns.committed(c);
  turns.committed(a);
  assert.equal(request(), "0110");
  nowMs = 5000;
  assert.equal(request(), "1001");
  turns.remove(d);
  assert.equal(notified, "abcdab");
});
