/** Cursor labels do not overlap, wherever the cursors are. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { layOutConsumerMarkerLabels } from "./cursor-labels.ts";

const cursorAt = (name: string, x: number) => ({
  x,
  cursor: { id: name, name, offset: x, kind: 1 },
});

test("in the log view, consumer positions that are far apart each get their own label", () => {
  const labels = layOutConsumerMarkerLabels([cursorAt("mailer", 700), cursorAt("billing", 100)], 900);
  assert.deepEqual(
    labels.map(({ text }) => text),
    ["billing", "mailer"],
  );
  assert.ok(labels.every(({ left }) => left >= 0 && left < 900));
});

test("in the log view, consumers at the same position share one label, which stays inside the view", () => {
  const two = layOutConsumerMarkerLabels([cursorAt("billing", 900), cursorAt("mailer", 899)], 900);
  assert.deepEqual(
    two.map(({ text }) => text),
    ["billing, mailer"],
  );
  const [three] = layOutConsumerMarkerLabels(
    ["a", "b", "c"].map((name) => cursorAt(name, 900)),
    900,
  );
  assert.equal(three?.text, "3 readers");
  assert.ok((three?.left ?? 900) < 860);
});

test("in the log view, a consumer's label that overlaps the previous one is merged with it", () => {
  const labels = layOutConsumerMarkerLabels(
    [cursorAt("a", 60), cursorAt("long-name-of-a-group", 200), cursorAt("b", 215)],
    400,
  );
  assert.equal(labels.flatMap(({ cursors }) => cursors).length, 3);
  for (const [at, label] of labels.entries()) assert.ok(at === 0 || (labels[at - 1]?.left ?? 0) < label.left);
});

test("a narrow log view labels consumers with their names only, without their lag", () => {
  const noted = (name: string, x: number) => ({
    x,
    cursor: { ...cursorAt(name, x).cursor, note: "1,000,000 behind" },
  });
  const labels = layOutConsumerMarkerLabels([noted("mailer", 60), noted("billing", 180)], 240);
  assert.deepEqual(
    labels.map(({ text }) => text),
    ["mailer", "billing"],
  );
});
