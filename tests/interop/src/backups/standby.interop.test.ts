/** `samsa standby` with real processes: Apache Kafka is the source. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, silentLogger } from "@samsa/client";
import { RunningCluster } from "../cluster/running-cluster.ts";
import { eventuallyEquals } from "../connect/conditions.ts";
import { kafkaVersion, olderKafkaVersion } from "../install.ts";
import { type Daemon, run, startDaemon } from "../processes.ts";
import { javaClient, samsaCommand } from "../targets.ts";

const properties = {
  "broker.session.timeout.ms": "6000",
  "broker.heartbeat.interval.ms": "1000",
  "group.streams.min.session.timeout.ms": "1000",
  "group.streams.session.timeout.ms": "6000",
  "group.streams.min.heartbeat.interval.ms": "100",
  "group.streams.heartbeat.interval.ms": "500",
};

async function startPair(context: TestContext, nodes: number, version: string) {
  const daemons: Daemon[] = [];
  const start = (command: [string, string[]]): Daemon => daemons[daemons.push(startDaemon(...command)) - 1] as Daemon;
  const source = await RunningCluster.start({ nodes, kind: "apache-kafka", kafkaVersion: version, properties });
  context.after(() => Promise.all([source.close(), ...daemons.map((daemon) => daemon.end("SIGKILL"))]));
  const standby = await RunningCluster.start({ nodes, kind: "samsa", properties });
  context.after(() => standby.close());
  const [from, to] = [source, standby].map(
    ({ bootstrap: brokers }) => new Kafka({ brokers, logger: silentLogger }),
  ) as [Kafka, Kafka];
  context.after(() => Promise.all([from.close(), to.close()]));
  const command = (action: string) =>
    samsaCommand(["standby", action, "--from", source.bootstrap, "--bootstrap-server", standby.bootstrap]);
  const promote = async (): Promise<string> => {
    const { stdout, stderr } = await run(...command("promote"), { exitCodes: [0, 1], timeoutMs: 120_000 });
    return `${stdout}${stderr}`;
  };
  return { source, standby, from, to, start, promote, follow: () => start(command("follow")) };
}

/** What librdkafka reads, in the order of the partitions' offsets. */
async function readWithKcat(
  { bootstrap }: RunningCluster,
  topic: string,
  format: string,
  isolation = "read_committed",
): Promise<string[]> {
  const args = [
    "-C",
    "-e",
    "-q",
    "-b",
    bootstrap,
    "-t",
    topic,
    "-f",
    `%p ${format}\n`,
    "-X",
    `isolation.level=${isolation}`,
    "-X",
    "check.crcs=true",
  ];
  const lines = String((await run("kcat", args)).stdout).split("\n");
  return lines.filter((line) => line !== "").toSorted((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10));
}

for (const version of [olderKafkaVersion, kafkaVersion])
  test(`Kafka ${version} is copied with its offsets under transactional load, through kills of the follower and of leaders on both sides`, async (context) => {
    const { source, standby, from, to, follow, promote } = await startPair(context, 3, version);
    await from.admin().topics.create([{ name: "orders", partitions: 3, replicationFactor: 3 }]);
    let follower = follow();
    let committed = 0;
    let isWriting = true;
    const write = async (): Promise<void> => {
      const producer = from.producer({ transactionalId: "shop", compression: "lz4" });
      const aborted = new Error("aborted");
      for (let step = 1; isWriting; step++, await sleep(50))
        await producer
          .transaction(async (transaction) => {
            const records = [0, 1, 2].map((partition) => ({
              key: `${step}`,
              value: "an order ".repeat(50),
              partition,
              headers: { step: `${step}` },
            }));
            await transaction.send("orders", records);
            if (step % 4 === 0) throw aborted;
          })
          .then(
            () => committed++,
            (error) => assert.equal(error, aborted),
          );
    };
    const progress = async (): Promise<void> => {
      const wanted = committed + 10;
      await eventuallyEquals(() => committed >= wanted, true);
    };
    const disturb = async (): Promise<void> => {
      await follower.printed(/Complete as of/, 120_000);
      for (const [cluster, kafka, kind] of [
        [source, from, "apache-kafka"],
        [standby, to, "samsa"],
      ] as const) {
        await progress();
        const leader = (await kafka.admin().topics.describe(["orders"]))[0]?.partitions?.[0]?.leader ?? -1;
        await cluster.kill(leader);
        await progress();
        await cluster.start(leader, kind);
        await cluster.whenInSync(kafka, ["orders"]);
        await follower.end("SIGKILL");
        await progress();
        follower = follow();
        await follower.printed(/Complete as of/, 120_000);
      }
      assert.match(await promote(), /Nothing is promoted. Stop the producers/);
    };
    await Promise.all([write(), disturb().finally(() => (isWriting = false))]);
    await from.admin().groups.alterOffsets("billing", [{ topic: "orders", partition: 1, offset: 11 }]);
    await eventuallyEquals(async () => (await to.admin().groups.offsets("billing"))[0]?.offset, 11);
    assert.match(await promote(), /Nothing is lost/, follower.output());
    for (const isolation of ["read_committed", "read_uncommitted"]) {
      const read = (cluster: RunningCluster) => readWithKcat(cluster, "orders", "%o %T %k %h %s", isolation);
      const copied = await read(standby);
      assert.deepEqual(copied, await read(source));
      assert.equal(copied.length === 3 * committed, isolation === "read_committed");
    }
    context.diagnostic(`${committed} transactions\n${follower.output()}`);
  });

test("a Kafka Streams application continues after a planned promotion with the right totals", async (context) => {
  const { source, standby, from, to, start, follow, promote } = await startPair(context, 1, kafkaVersion);
  const directory = mkdtempSync(join(tmpdir(), "samsa-standby-"));
  context.after(() => rmSync(directory, { recursive: true, maxRetries: 5 }));
  await from.admin().topics.create(["words", "counts"].map((name) => ({ name, partitions: 2 })));
  const words = ["one", "two", "three"];
  const count = async (cluster: RunningCluster, kafka: Kafka, name: string, total: number): Promise<void> => {
    const records = Array.from({ length: 100 * words.length }, (_, index) => ({
      key: `${index}`,
      value: words[index % words.length] ?? "",
    }));
    await kafka.producer().send("words", records);
    const application = start(
      javaClient("CountingApplication", [cluster.bootstrap, "counting", name, join(directory, name), "totals"]),
    );
    await application.printed(/state RUNNING/, 120_000);
    const expected = words.flatMap((word) => Array.from({ length: total }, (_, index) => `${word} ${index + 1}`));
    const read = async () => (await readWithKcat(cluster, "counts", "%k %s")).map((line) => line.slice(2)).sort();
    await eventuallyEquals(read, expected.sort());
    await application.end("SIGTERM");
  };
  follow();
  await count(source, from, "old", 100);
  await eventuallyEquals(async () => (await from.admin().groups.list()).map(({ state }) => state), ["Empty"]);
  assert.match(await promote(), /Nothing is lost/);
  await source.kill(1);
  await count(standby, to, "new", 200);
});
