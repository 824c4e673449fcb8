/** The description that an instance sends to its group. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Builder, text } from "../index.ts";
import { describeTopology } from "./describe-topology.ts";
import { type ApplicationDescription, decodeDescription, encodeDescription } from "./description.ts";

function described(filters: number): ApplicationDescription | undefined {
  const builder = new Builder({ key: text, value: text, lateRecordsTopic: "late" });
  let stream = builder.stream("in").join(builder.globalTable("rates"), String, { on: String });
  for (let count = 0; count < filters; count++) stream = stream.filter(() => true);
  stream.to("out");
  const settings = { applicationId: "a", guarantee: "at-least-once", onBadRecord: { deadLetterTopic: "dead" } };
  return decodeDescription(encodeDescription(describeTopology(builder.topology, settings)) ?? "");
}

test("a description connects a global table to its join, and keeps its outputs if the steps are too many", () => {
  assert.deepEqual(
    described(0)?.steps.map(({ method, parents }) => `${method}${parents}`),
    ["stream", "globalTable", "join0,1", "to2"],
  );
  const large = described(400);
  assert.deepEqual(large?.steps, []);
  assert.deepEqual(
    large?.outputs.map(({ topic, role }) => `${topic}: ${role}`),
    ["out: results", "dead: dead letters", "late: late records"],
  );
});

test("an invalid description counts as missing, and unknown fields are accepted", () => {
  const valid = JSON.stringify(described(0));
  for (const invalid of ["", "null", "{}", valid.replace("[0,1]", "[0,9]"), valid.replace('"join"', "{}")])
    assert.equal(decodeDescription(invalid), undefined, invalid);
  assert.notEqual(decodeDescription(valid.replace("{", '{"later":1,')), undefined);
});
