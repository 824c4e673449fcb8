/** Items that are sent to other brokers in batches. */
import assert from "node:assert";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { PerBrokerRequestBatcher } from "./per-broker-request-batcher.ts";

test("requests to a broker are batched while an earlier request is in flight, and a slow broker delays no other broker", async () => {
  const simulation = createSimulation({ seed: 1 });
  const { clock } = simulation.world("broker");
  const sent: string[] = [];
  const responses: (() => void)[] = [];
  const batches = new PerBrokerRequestBatcher<string>({
    clock,
    itemsMax: 3,
    send(brokerId, items) {
      sent.push(`${brokerId}: ${items.join(" ")}`);
      return new Promise((resolve) => responses.push(resolve));
    },
  });
  const reported = async () => {
    await simulation.run({ forMs: 1, eventsMax: 1000 });
    return sent.splice(0);
  };
  const respond = () => responses.shift()?.();
  for (const item of ["a", "b"]) batches.add(1, item);
  batches.add(2, "c");
  assert.deepEqual(await reported(), ["1: a b", "2: c"]);
  for (const item of ["d", "e", "f", "g"]) batches.add(1, item);
  assert.deepEqual(await reported(), []);
  respond();
  assert.deepEqual(await reported(), ["1: d e f"]);
  respond();
  respond();
  assert.deepEqual(await reported(), ["1: g"]);
  respond();
  await reported();
  batches.add(1, "h");
  assert.deepEqual(await reported(), ["1: h"]);
});
