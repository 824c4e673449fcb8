/** Which moves of the balancer the overview shows. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { balancerBatchKey } from "@samsa/metadata/balancing";
import { balancerMoves } from "./balancer-moves.ts";

test("the console lists only those replica moves of the balancer that are in progress and visible to the user", () => {
  const topics = ["moving", "ended", "replaced", "hidden"];
  const moves = topics.map((topic) => ({ topic, partition: 0, before: [1], after: [2], reason: "disk-space" }));
  const clusterConfigs = new Map([[balancerBatchKey, JSON.stringify({ moves, throttles: [] })]]);
  const to = (topic: string, broker: number) => ({
    topic,
    partition: 0,
    replicas: [broker, 1],
    adding: [broker],
    removing: [1],
  });
  const reassignments = [to("moving", 2), to("replaced", 3), to("hidden", 2)];
  assert.deepEqual(balancerMoves({ reassignments, clusterConfigs }, moves.slice(0, 3)), moves.slice(0, 1));
});
