/** The file of `samsa apply --export` in a cluster that grows. */
import assert from "node:assert/strict";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { SimulatedCommands, type SimulatedCommandsOptions } from "../testing/simulated-commands.ts";

const growing: SimulatedCommandsOptions = {
  nodes: 1,
  configure: (config) => ({ ...config, topics: { ...config.topics, defaultReplicationFactorMax: 3 } }),
};

test("an exported file still matches when the balancer has added replicas, and keeps the numbers that were chosen", () =>
  SimulatedCommands.run(growing, async (cluster) => {
    using directory = mkdtempDisposableSync(join(tmpdir(), "samsa-export-"));
    const path = join(directory.path, "cluster.yaml");
    await cluster.samsa("configs", "alter", "--broker-defaults", "samsa.balancer.enable=true");
    await cluster.samsa("topics", "create", "chosen", "--replication-factor", "1");
    await cluster.samsa("topics", "create", "orders");
    await cluster.samsa("apply", path, "--export");
    for (const id of [2, 3]) await cluster.join(id);
    const admin = cluster.kafka.admin();
    const inSyncCount = async () =>
      (await admin.topics.describe(["orders"]))[0]?.partitions?.[0]?.inSyncReplicas.length;
    while ((await inSyncCount()) !== 3) await cluster.pause(1000);
    assert.deepEqual(await cluster.samsa("apply", path), {
      code: 0,
      output: "The cluster matches the file.\n",
      stderr: "",
    });
    assert.match(readFileSync(path, "utf8"), /chosen:\n +partitions: 1\n +replication-factor: 1\n/);
    // Another cluster's default may be lower.
    assert.match(
      (await cluster.samsa("apply", "--export")).output,
      /orders:\n +partitions: 1\n +replication-factor: 3\n/,
    );
  }));
