/** The output of a task stays within bounds. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { StreamsProducer } from "./output.ts";
import { RejectedOutputRecords } from "./rejected-output-records.ts";
import { TaskRecordCollector } from "./task-output.ts";

test("a streams task with much uncommitted output requests a commit before the commit interval ends", async () => {
  const sent = { topic: "out", partition: 0, offset: 0, timestamp: 0 };
  let commits = 0;
  const output = new TaskRecordCollector(
    { send: async () => sent } as Partial<StreamsProducer> as StreamsProducer,
    [],
    {
      refused: new RejectedOutputRecords(),
      handleFailure() {},
      requestCommit: () => void commits++,
    },
  );
  const value = Buffer.alloc(1024 * 1024);
  const record = { topic: "out", partition: undefined, key: null, value, timestamp: 0, headers: [] };
  const write = (): void => output.send(record, "a step", undefined);
  while (commits === 0) write();
  await output.takePositions();
  write();
  assert.equal(commits, 1);
});
