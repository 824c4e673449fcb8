/** The status of a task with more problems than it lists. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { TaskProgressListener } from "../tasks/task-context.ts";
import type { WorkerContext } from "./connector-setup.ts";
import { withStoredProblems } from "./stored-problems.ts";

test("a status with twelve recurring problems counts those that it does not list, and each is stored once", () => {
  let writes = 0;
  const offsets = { of: () => [], setListener() {}, recordsForAllKeys: () => [] };
  const storage = { configurations: new Map(), offsets, storeOffsets: async () => writes++ };
  const shown: string[] = [];
  const logged: string[] = [];
  const { problem } = withStoredProblems(
    { storage, logger: { warn: (text: string) => logged.push(text) } } as unknown as WorkerContext,
    { connector: "copy", task: 0, hide: (text) => text },
    { problem: (text) => void shown.push(text ?? "") } as TaskProgressListener,
  );
  for (let count = 0; count < 36; count++) problem(`problem ${count % 12}`);
  assert.match(shown.at(-1) ?? "", /^problem 11\n.*problem 2\n2 more are in the log\.\n/s);
  assert.match(logged.join(), /problem 0.*problem 1$/);
  assert.equal(writes, 12);
});
