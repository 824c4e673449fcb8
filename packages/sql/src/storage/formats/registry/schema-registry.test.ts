/** Requests to a registry that does not respond end after their timeout. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { RemoteRegistry } from "./schema-registry.ts";

test("fetch rejects after its timeout while a query waits for the same schema without one", async () => {
  const simulation = createSimulation({ seed: 1 });
  const world = simulation.world("sql");
  const registry = new RemoteRegistry({ url: "http://registry:8081" }, { world, logger: silentLogger });
  void registry.load(1);
  const failures: unknown[] = [];
  registry.fetch(1).catch((error: unknown) => failures.push(error));
  await simulation.run({ forMs: 60_000, eventsMax: 10_000 });
  assert.match(failures.join(), /does not respond/);
});
