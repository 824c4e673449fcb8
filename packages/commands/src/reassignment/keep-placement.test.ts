/** What the commands tell the balancer to leave alone. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedCommands } from "../testing/simulated-commands.ts";
import { describeBalancer } from "./describe-load.ts";

test("a topic that reassign lowers to one replica is placed, so that the balancer adds none again", () =>
  SimulatedCommands.run({ nodes: 2, settings: {} }, async (cluster) => {
    await cluster.samsa("configs", "alter", "--broker-defaults", "samsa.balancer.enable=true");
    await cluster.samsa("topics", "create", "orders");
    const reassign = async (factor: string): Promise<string> =>
      (await cluster.samsa("reassign", "--topics", "orders", "--replication-factor", factor, "--yes")).stderr;
    assert.doesNotMatch(await reassign("2"), /placed/);
    assert.match(await reassign("1"), /Added orders to samsa\.balancer\.placed\.topics/);
  }));

test("a topic that loses a replica with its broker is not placed, so that it gets another when a broker joins", () =>
  SimulatedCommands.run({ nodes: 2, settings: {} }, async (cluster) => {
    await cluster.samsa("configs", "alter", "--broker-defaults", "samsa.balancer.enable=true");
    await cluster.samsa("topics", "create", "orders", "--replication-factor", "2");
    const { code, stderr } = await cluster.samsa(
      "reassign",
      "--remove-broker",
      "2",
      "--replication-factor",
      "1",
      "--yes",
    );
    assert.equal(code, 0, stderr);
    const admin = cluster.kafka.admin();
    const [orders] = await admin.topics.describe(["orders"]);
    assert.deepEqual(orders?.partitions?.[0]?.replicas, [1]);
    assert.deepEqual((await describeBalancer(admin)).placedTopics, []);
  }));
