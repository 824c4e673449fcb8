/** Logs that belong to no topic of the cluster: they are set aside at a start, kept, and do not interfere. */
import assert from "node:assert";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { type Logger, silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { replicaDirectoryId, testNodeHost, withTestNode } from "../node/test-node.ts";
import { SimulatedCluster, simulatedHostName } from "../simulated/index.ts";

test("a log that belongs to no topic is renamed as stray, and the partition's name can be reused", () =>
  withTestNode(async ({ simulation, restart, createTopic, lines }) => {
    const { files } = simulation.world(testNodeHost);
    await files.makeDirectory("/data/late-0");
    await files.replace("/data/late-0/partition.metadata", "version: 0\ntopic_id: kiRzcid2TNO3JShn3dDf-A");
    await restart();
    const names = await simulation.world(testNodeHost).files.list("/data");
    const stray = names.find((name) => /^late-0\.[0-9a-f]{32}-stray$/.test(name));
    assert(stray !== undefined && !names.includes("late-0"), names.join());
    assert(lines.some((line) => line.includes("late-0 does not belong to a topic")));
    await createTopic("late");
    await restart();
    const after = await simulation.world(testNodeHost).files.list("/data");
    assert(after.includes(stray) && after.includes("late-0"));
  }));

test("files left by an interrupted partition creation in another log directory are not used as the replica", () =>
  withTestNode(
    async (running) => {
      const { simulation, restart, createTopic } = running;
      const { files } = simulation.world(testNodeHost);
      await createTopic("late");
      const [kept = "", other = ""] = (await files.list("/data")).includes("late-0")
        ? ["/data", "/other"]
        : ["/other", "/data"];
      const knownDirectory = replicaDirectoryId(running.node, "late");
      // The state after a power failure: the replica's own directory is gone, and that of an earlier attempt has
      // reappeared.
      await restart(async () => {
        await simulation.world(testNodeHost).files.removeTree(`${kept}/late-0`);
        await simulation.world(testNodeHost).files.makeDirectory(`${other}/late-0`);
      });
      const after = simulation.world(testNodeHost).files;
      assert((await after.list(kept)).includes("late-0"), "made again where it is known to lie");
      const names = await after.list(other);
      assert(
        !names.includes("late-0") && names.some((name) => /^late-0\.[0-9a-f]{32}-stray$/.test(name)),
        names.join(),
      );
      assert.strictEqual(replicaDirectoryId(running.node, "late"), knownDirectory);
    },
    { config: { logDirectories: ["/data", "/other"] } },
  ));

test("a replica that was reassigned while its node was down is renamed as stray", async () => {
  const lines: string[] = [];
  const logger: Logger = { ...silentLogger, warn: (message) => void lines.push(message), child: () => logger };
  const simulation = createSimulation({
    seed: 1,
    logger: (host) => (host === simulatedHostName(1) ? logger : silentLogger),
  });
  const cluster = new SimulatedCluster(simulation, { nodes: { 1: ["broker"], 2: ["broker"], 3: ["controller"] } });
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, world: simulation.world("client") });
  const whole = async (): Promise<void> => {
    await cluster.start();
    const { topics, partitions } = kafka.admin();
    await topics.create([{ name: "t", assignments: [[1, 2]] }]);
    await cluster.stop(1);
    await partitions.reassign([{ topic: "t", partition: 0, replicas: [2] }]);
    await cluster.start([1]);
    await kafka.close();
    await cluster.stopAll();
  };
  await simulation.settle(whole(), { eventsMax: 1_000_000 });
  assert.deepStrictEqual(lines, ["t-0 is no longer assigned to this node; its directory is renamed and kept"]);
});
