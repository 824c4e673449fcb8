/** The notes of a sink's targets: when they are dropped, and how large they get. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SinkRecord, SourceOffset } from "../connector/index.ts";
import type { TaskContext } from "../tasks/task-context.ts";
import { TargetLossDetector } from "./target-losses.ts";

const partition = { topic: "orders", partition: 0, topicId: "id" };
const record = { ...partition, originalTopic: "orders", offset: 10 } as unknown as SinkRecord;
const logStartOffset = 3;

function createDetector(config: Readonly<Record<string, string>> = {}) {
  const state = { id: "first", note: {} as SourceOffset, problems: [] as string[], delayMs: 0 };
  const setTimer = (delayMs: number) => {
    state.delayMs = delayMs;
    return { cancel() {} };
  };
  const context = {
    configuration: { written: config, hide: String },
    problems: { raise: ({ subject }: { subject: string }) => state.problems.push(subject) },
    kafka: {
      cluster: { metadata: { topics: new Map([["orders", { id: "id" }]]) }, world: { clock: { setTimer } } },
      admin: () => ({ records: { offsets: async () => [{ ...partition, offset: logStartOffset }] } }),
    },
  } as unknown as TaskContext;
  const written = new Set<string>();
  const detector = new TargetLossDetector(
    context,
    { written, advance: async () => ({ id: state.id }), describeLoss: (target) => target },
    { offsetOf: () => state.note, store: (_key, note) => void Object.assign(state, { note }) },
  );
  const write = (target: string): Promise<void> => {
    written.add(target);
    return detector.afterBatch(record, true);
  };
  return { detector, state, write };
}

test("a replaced target is reported after a rewind, unless the sink reads from the log start", async () => {
  for (const offset of [logStartOffset, 8, 10, 11]) {
    const { detector, state, write } = createDetector();
    await write("index");
    detector.onRevoked([partition]);
    state.id = "second";
    await detector.onAssigned([partition], [{ ...partition, offset }]);
    await detector.beforeBatch(partition);
    assert.deepEqual(state.problems, offset === logStartOffset ? [] : ["index"], `offset ${offset}`);
  }
});

test("a note with daily targets has only the last ten, and is stored every 5 seconds", async () => {
  const config = { "transforms.daily.type": "TimestampRouter" };
  const earlier = createDetector(config);
  for (let day = 0; day < 30; day++) await earlier.write(`day-${day}`);
  earlier.detector.close();
  assert.equal(JSON.parse(String(earlier.state.note.marks)).length, 10);
  const { detector, state, write } = createDetector(config);
  state.note = earlier.state.note;
  await detector.onAssigned([partition], [{ ...partition, offset: 11 }]);
  await write("day-29");
  assert.equal(state.delayMs, 5000);
});
