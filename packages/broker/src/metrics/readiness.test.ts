/** When an expired certificate takes a node out of service. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { notReadyReasons } from "./readiness.ts";

function reasonsWithExpired(...listeners: string[]): string[] {
  const services = {
    config: {
      roles: ["broker"],
      listeners: [{ name: "INSIDE" }, { name: "OUTSIDE" }, { name: "CONTROLLER" }],
      controllerListenerNames: ["CONTROLLER"],
    },
    partitions: { visible: { cluster: { broker: () => ({}) }, provenance: { lastContainedOffset: 0 } } },
    health: () => ({ diskLatencies: [] }),
    raft: { leader: { leaderId: 1 } },
    tls: { expiries: listeners.map((listener) => ({ listener, expiresMs: 1 })) },
    world: { clock: { nowMs: () => 2 } },
  };
  return notReadyReasons(services as never);
}

test("a node with an expired certificate is ready until no listener for clients has a valid one", () => {
  assert.deepEqual(reasonsWithExpired("OUTSIDE"), []);
  assert.deepEqual(reasonsWithExpired("INSIDE", "OUTSIDE"), [
    "The certificate of INSIDE has expired.",
    "The certificate of OUTSIDE has expired.",
  ]);
});
