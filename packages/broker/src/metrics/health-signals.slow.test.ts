/** What a node reports to orchestrators and Prometheus before clients notice anything. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { sleep } from "@samsa/env";
import { brokerAndControllerRoles, TestCluster } from "../node/test-cluster.ts";
import { simulatedHostName } from "../simulated/index.ts";

test("a restarted node reports itself as caught up from the moment its replicas are first in sync", async () => {
  const cluster = new TestCluster({ 1: brokerAndControllerRoles, 2: ["broker"], 3: ["broker"] }, 1, {
    "replica.lag.time.max.ms": "3000",
  });
  await cluster.settle(async () => {
    await cluster.start();
    const { network } = cluster.simulation;
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, world: cluster.simulation.world("client") });
    await kafka.admin().topics.create([{ name: "t", assignments: [[2, 3]] }]);
    await cluster.stop(3);
    network.partition(simulatedHostName(2), simulatedHostName(3));
    await cluster.start();
    const reasons = (caughtUp: boolean) => cluster.nodeOf(3).reasonsAgainstReadiness({ caughtUp });
    await cluster.until(() => reasons(false).length === 0);
    assert.deepEqual(reasons(true), ["1 of this node's replicas are not in sync yet."]);
    network.healAll();
    await cluster.until(() => reasons(true).length === 0);
    assert(cluster.imageOf(3).topics.topic("t")?.partitions.get(0)?.isr.includes(3));
    network.partition(simulatedHostName(2), simulatedHostName(3));
    await kafka.producer().send("t", { value: "a" });
    await cluster.until(() => cluster.imageOf(3).topics.topic("t")?.partitions.get(0)?.isr.length === 1);
    await cluster.until(() => reasons(false).length === 0);
    assert.deepEqual(reasons(true), []);
  });
});

test("a planned stop waits for a controller or a replica that is down, but not for a broker without replicas", async () => {
  const voter = brokerAndControllerRoles;
  const cluster = new TestCluster({ 1: voter, 2: voter, 3: voter, 4: ["broker"], 5: ["broker"] }, 1);
  await cluster.settle(async () => {
    await cluster.start();
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, world: cluster.simulation.world("client") });
    await kafka.admin().topics.create([{ name: "t", assignments: [[1, 4]] }]);
    const reasonsWithout = async (id: number) => {
      await cluster.stop(id);
      await cluster.until(() => cluster.imageOf(1).cluster.broker(id)?.fenced === true);
      await cluster.until(() => cluster.nodeOf(1).reasonsAgainstReadiness().length === 0);
      return cluster.nodeOf(1).reasonsAgainstReadiness({ othersInSync: true }).join();
    };
    assert.equal(await reasonsWithout(5), "");
    assert.match(await reasonsWithout(4), /^Node 4 is down[^.]*\.$/);
    assert.match(await reasonsWithout(3), /Node 3 is down/);
  });
});

test("a node's metrics report the free space and the reserve of each disk, and the lag of a voter that is down", async () => {
  const roles = { 1: brokerAndControllerRoles, 2: brokerAndControllerRoles, 3: brokerAndControllerRoles };
  const cluster = new TestCluster(roles, 1, { "samsa.disk.reserve.bytes": "1000000" });
  await cluster.settle(async () => {
    await cluster.start();
    const leader = cluster.inspect(1)?.controllerId ?? assert.fail();
    const other = (leader % 3) + 1;
    cluster.kill(other);
    cluster.simulation.files(simulatedHostName(leader)).capacityBytes = 900_000;
    await sleep(cluster.simulation.world("client").clock, 5500);
    const process = { idleShare: 1, cpuSeconds: 0, residentBytes: 0, openFiles: 0 };
    let page = "";
    for await (const piece of cluster.nodeOf(leader).metrics(process) ?? []) page += piece;
    assert.match(page, /^samsa_disk_usable_bytes\{directory="\/data"\} 8\d{5}$/m);
    assert.match(page, /^samsa_disk_reserve_bytes\{directory="\/data"\} 1000000$/m);
    for (const name of ["corrupt_logs", "internal_topics_refused", "backup_first_failed"])
      assert.match(page, new RegExp(`^samsa_${name} 0$`, "m"));
    assert.match(page, /^samsa_disk_full\{directory="\/data"\} 1$/m);
    assert.match(page, new RegExp(`^samsa_quorum_voter_lag_seconds\\{voter="${other}"\\} [56]`, "m"));
    assert.match(page, new RegExp(`^samsa_quorum_voter_lag_records\\{voter="${other}"\\} [1-9]`, "m"));
    assert.match(page, new RegExp(`^samsa_quorum_voter_lag_seconds\\{voter="${leader}"\\} 0$`, "m"));
  });
});
