/** Which topics' settings are read again. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Kafka } from "@samsa/client";
import type { Topology } from "../../graph/topology.ts";
import { TopicLimits } from "./topic-limits.ts";

test("a topic whose settings are denied is requested once, and one with another error again", async () => {
  const requested: string[] = [];
  const describe = async (resources: readonly { readonly name: string }[]) =>
    resources.map(({ name }) => {
      requested.push(name);
      return { name, error: { code: name.includes("denied") ? "TOPIC_AUTHORIZATION_FAILED" : "TIMED_OUT" } };
    });
  let nowMs = 0;
  const kafka = {
    cluster: { world: { clock: { monotonicMs: () => nowMs } } },
    admin: () => ({ configs: { describe } }),
  };
  const topology = { steps: [], stores: new Map(Object.entries({ denied: {}, slow: {} })) };
  const limits = new TopicLimits(kafka as unknown as Kafka, topology as unknown as Topology, "app");
  for (nowMs of [0, 86_400_000]) await limits.refresh();
  assert.deepEqual(requested, ["app-denied-changelog", "app-slow-changelog", "app-slow-changelog"]);
});
