/** Parses descriptions by Kafka Streams and describes the same topologies again: the text must be identical. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { describeTopology } from "./describe.ts";
import { parentStepNames, type TopologyStep } from "./topology.ts";

const recorded = readFileSync(join(import.meta.dirname, "../testdata/descriptions.jsonl"), "utf8")
  .trim()
  .split("\n");

for (const line of recorded.slice(1)) {
  const { name, description } = JSON.parse(line) as { name: string; description: string };
  test(`the topology description equals that of Kafka Streams: ${name}`, () => {
    assert.equal(describeTopology(inBuildingOrder(stepsIn(description))), description);
  });
}

function stepsIn(description: string): TopologyStep[] {
  const steps = description.matchAll(
    /^ {4}(Source|Processor|Sink): (\S+) \(\w+: \[?(.*?)\]?\)\n(?: {6}--> .*\n?)?(?: {6}<-- (.*))?/gm,
  );
  return Array.from(steps, ([, kind, name = "", inner = "", before = ""]): TopologyStep => {
    const parents = before.split(", ");
    const items = inner === "" ? [] : inner.split(", ");
    if (kind === "Source") return { kind: "source", name, topics: items };
    if (kind === "Sink") return { kind: "sink", name, parents, topic: inner };
    return { kind: "processor", name, parents, stores: items };
  });
}

function inBuildingOrder(steps: TopologyStep[]): TopologyStep[] {
  const built = new Set<TopologyStep>();
  const isBuilt = (name: string): boolean => steps.some((step) => step.name === name && built.has(step));
  while (built.size < steps.length) {
    const next = steps.find((step) => !built.has(step) && parentStepNames(step).every(isBuilt));
    assert(next !== undefined, "a parent is missing");
    built.add(next);
  }
  return [...built];
}
