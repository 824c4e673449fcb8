/**
 * A cluster of three nodes migrates from Apache Kafka to Samsa and back, node by node, in the same directories, while
 * clients write and read: no record is lost, and no client gets an error. It goes from the last release to this code
 * and back in the same way, with two SQL servers. `SAMSA_EARLIER_RELEASE` names the command of an installed release.
 */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { buildCommit } from "../../../../bench/src/against/earlier-build.ts";
import { previousRelease } from "../../../../tools/releases.ts";
import { CheckedPrograms } from "../our-client/checked-programs.ts";
import { run } from "../processes.ts";
import { CheckedWrites } from "../sql/checked-writes.ts";
import { KillableSqlServers } from "../sql/killed-servers.ts";
import { samsaCommand } from "../targets.ts";
import { RunningCluster } from "./running-cluster.ts";

const topic = "moved";
const partitions = 3;

test("a cluster migrates from Apache Kafka to Samsa and back, one node at a time", async (context) => {
  const cluster = await RunningCluster.start({ nodes: 3, kind: "apache-kafka" });
  const brokers = cluster.bootstrap;
  await using kafka = new Kafka({ brokers });
  let programs: CheckedPrograms | undefined;
  try {
    await kafka.admin().topics.create([{ name: topic, partitions, replicationFactor: 3 }]);
    programs = new CheckedPrograms({ brokers, topic, partitions, requestTimeoutMs: 5000, sessionTimeoutMs: 10_000 });
    await programs.goOn();
    for (const kind of ["samsa", "apache-kafka"] as const) {
      for (const id of cluster.ids) {
        await cluster.stop(id);
        await programs.goOn();
        await cluster.start(id, kind);
        await cluster.whenInSync(kafka, [topic, "__consumer_offsets"]);
        await programs.goOn();
      }
      context.diagnostic(`all three are ${kind}`);
    }
    context.diagnostic(await programs.endAndCompare(kafka));
  } finally {
    await programs?.kill();
    await cluster.close();
  }
});

test("a cluster and two SQL servers go from the last release to this code and back, one at a time", async (context) => {
  const earlier = process.env.SAMSA_EARLIER_RELEASE ?? buildCommit(previousRelease.commit);
  const versionOf = async (program?: string) => `${(await run(...samsaCommand(["--version"], program))).stdout}`.trim();
  assert.notEqual(await versionOf(earlier), await versionOf());
  const directory = mkdtempSync(join(tmpdir(), "samsa-upgrade-"));
  await using cleanup = new AsyncDisposableStack();
  cleanup.defer(() => rmSync(directory, { recursive: true, force: true }));
  const properties = { "default.replication.factor": "3" };
  const cluster = await RunningCluster.start({ nodes: 3, kind: "samsa", samsaProgram: earlier, properties });
  cleanup.defer(() => cluster.close());
  const brokers = cluster.bootstrap;
  const kafka = cleanup.use(new Kafka({ brokers }));
  await kafka.admin().topics.create([{ name: topic, partitions, replicationFactor: 3 }]);
  const programs = new CheckedPrograms({
    brokers,
    topic,
    partitions,
    requestTimeoutMs: 5000,
    sessionTimeoutMs: 10_000,
  });
  cleanup.defer(() => programs.kill());
  const servers = await KillableSqlServers.start(brokers, directory, { samsaProgram: earlier });
  cleanup.defer(() => servers.close());
  const writes = await CheckedWrites.start(servers);
  cleanup.defer(() => writes.stop());
  const goOn = () => Promise.all([programs.goOn(), writes.goOn()]);

  const restartNode = (id: number) => async (program?: string) => {
    await cluster.stop(id);
    await goOn();
    await cluster.start(id, "samsa", program);
    const topics = await kafka.admin().topics.list();
    await cluster.whenInSync(kafka, [...topics.map(({ name }) => name), "__consumer_offsets", "__transaction_state"]);
  };
  const restartServer = (index: number) => (program?: string) => servers.replace(index, program);
  const restarts = [...cluster.ids.map(restartNode), ...[0, 1].map(restartServer)];
  await goOn();
  for (const program of [undefined, earlier]) {
    // Both times the nodes come first, so each release's servers meet the other's brokers.
    for (const restart of restarts) {
      await restart(program);
      await goOn();
      await writes.compare();
    }
    context.diagnostic(`all run ${await versionOf(program)}`);
  }
  context.diagnostic(await programs.endAndCompare(kafka));
  context.diagnostic(await writes.endAndCompare());
});
