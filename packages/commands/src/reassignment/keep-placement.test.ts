/** What the commands tell the balancer to leave alone. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedCommands } from "../testing/simulated-commands.ts";

test("a topic that reassign lowers to one replica is placed, so that the balancer adds none again", () =>
  SimulatedCommands.run({ nodes: 2, settings: {} }, async (cluster) => {
    await cluster.samsa("configs", "alter", "--broker-defaults", "samsa.balancer.enable=true");
    await cluster.samsa("topics", "create", "orders");
    const reassign = async (factor: string): Promise<string> =>
      (await cluster.samsa("reassign", "--topics", "orders", "--replication-factor", factor, "--yes")).stderr;
    assert.doesNotMatch(await reassign("2"), /placed/);
    assert.match(await reassign("1"), /Added orders to samsa\.balancer\.placed\.topics/);
  }));
