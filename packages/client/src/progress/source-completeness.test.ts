/** The time up to which a source is complete, for each kind of evidence. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type ConnectorEvidence, decideCompleteness } from "./source-completeness.ts";
import { parseSourceProgress, parseTopicProgress } from "./source-progress.ts";

const evidence: ConnectorEvidence = { connector: "shop", ends: [5], completeMs: 100 };
const decide = (
  ofConnectors: readonly ConnectorEvidence[],
  ends: readonly number[] | undefined,
  importedFrom?: string,
) => decideCompleteness({ topic: "t", ofConnectors, importedFrom }, { ends, sampledMs: 900 });

test("a topic without a connector is complete up to its sample, unless it was imported or is unavailable", () => {
  assert.deepEqual(decide([], [5]), { completeMs: 900, fault: undefined });
  assert.equal(decide([], undefined).completeMs, 0);
  const { completeMs, fault } = decide([], [5], "shop");
  assert.deepEqual([completeMs, fault?.kind], [0, "unknown"]);
});

test("a connector's time holds only for a reader that has its ends", () => {
  assert.deepEqual(
    [[4], [5], [6]].map((ends) => decide([evidence], ends).completeMs),
    [0, 100, 100],
  );
});

test("a topic of two connectors has the older time and the worse fault", () => {
  const [differs, unread] = [
    { kind: "differs", reason: "" },
    { kind: "unread", reason: "" },
  ] as const;
  const ofConnectors = [
    { ...evidence, fault: differs },
    { ...evidence, completeMs: 50, fault: unread },
  ];
  assert.deepEqual(decide(ofConnectors, [5]), { completeMs: 50, fault: unread });
});

test("progress records of 0.10, and those with a fault of a later release, are read without faults", () => {
  const source = '{"version":1,"connector":"shop","progressTopicId":"x","completeMs":1,"completeOffset":2}';
  assert.equal(parseSourceProgress(Buffer.from(source))?.reportsFaults, false);
  const topic = { topicId: "x", written: [2], ends: [2] };
  assert.deepEqual(
    parseTopicProgress(Buffer.from(JSON.stringify({ ...topic, fault: { kind: "new", reason: "" } }))),
    topic,
  );
});
