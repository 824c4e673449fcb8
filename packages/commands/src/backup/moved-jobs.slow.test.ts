/** Deletions and moved jobs beside a backup and a standby, in simulated clusters. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import type { Kafka } from "@samsa/client";
import { readRanges, withResolvedOffsets } from "@samsa/client/internals";
import { StartError } from "../calling/start-error.ts";
import { PartitionCopy } from "../standby/copying/partition-copy.ts";
import { callCommand } from "../testing/call-command.ts";
import { SimulatedCommands } from "../testing/simulated-commands.ts";
import { commit, read, withPair } from "../testing/standby-pair.ts";
import { BackupClient } from "./backup-client.ts";
import { BackupRetentionHolds } from "./retention-holds.ts";

const location = mkdtempSync(join(tmpdir(), "samsa-moved-"));
after(() => rmSync(location, { recursive: true }));
const settings = { "offsets.topic.num.partitions": "1", "share.coordinator.state.topic.num.partitions": "1" };

/** Holds all topics like a running backup, until `release`. */
async function hold(kafka: Kafka): Promise<BackupRetentionHolds> {
  const client = new BackupClient(kafka, { bootstrapServer: "", timeout: 5000 });
  const holds = new BackupRetentionHolds(client, "AAAAAAAAAAAAAAAAAAAAAQ");
  await holds.renew();
  void holds.keepRenewing();
  return holds;
}

async function startOf(kafka: Kafka, topic: string): Promise<number | undefined> {
  return (await kafka.admin().records.offsets([{ topic, partition: 0 }], "earliest"))[0]?.offset;
}

test("a user's deletion fails without any effect during a long backup, and waits for a short one", () =>
  SimulatedCommands.run({ nodes: 1, settings }, async (cluster) => {
    const { kafka } = cluster;
    const mails = kafka.queue("mails");
    await mails.add("pending");
    await kafka.producer().send("mails.dead", { value: '"dead"', headers: { "samsa.job.id": "a" } });
    const holds = await hold(kafka);
    for (const command of ["delete-records mails:0:1", "queues empty mails", "queues redrive mails"]) {
      const { code, stderr } = await cluster.samsa(...command.split(" "));
      assert.equal(code, 1, command);
      assert.match(stderr, /a running backup has yet to copy them/);
    }
    assert.deepEqual(await mails.counts(), { pending: 1, delayed: 0, dead: 1 });
    const emptying = mails.empty();
    await cluster.pause(5000);
    await holds.release();
    assert.deepEqual(await emptying, { pending: 1, delayed: 0, dead: 1 });
    assert.deepEqual(await mails.counts(), { pending: 0, delayed: 0, dead: 0 });
  }));

test("workers stay on time during a backup, and delete their records after it", () =>
  SimulatedCommands.run({ nodes: 1, settings }, async (cluster) => {
    const { kafka } = cluster;
    const mails = kafka.queue("mails");
    const holds = await hold(kafka);
    let runs = 0;
    void mails.work(() => runs++, { recurring: { tick: { cron: "* * * * * *" } } });
    await mails.add("soon", { delayMs: 100 });
    await cluster.pause(20_000);
    assert(runs > 15, `${runs} jobs have run`);
    const starts = () => Promise.all(["mails", "mails.delayed", "mails.recurring"].map((name) => startOf(kafka, name)));
    assert.deepEqual(await starts(), [0, 0, 0]);
    await holds.release();
    await cluster.pause(6000);
    assert(!(await starts()).includes(0), `${await starts()}`);
  }));

test("a backup fails and leaves no manifest if records are deleted after a broker has lost its hold", (t) =>
  SimulatedCommands.run({ nodes: 1, settings }, async (cluster) => {
    const { kafka } = cluster;
    await kafka.queue("mails").add("pending");
    // This is the first request after the snapshot.
    t.mock.method(BackupClient.prototype, "acls", async () => {
      cluster.kill(1);
      await cluster.start();
      await kafka.queue("mails").empty();
    });
    const { code, stderr } = await cluster.samsa("backup", location);
    assert.equal(code, 1);
    assert.match(stderr, /mails-0: offsets 0 to 0 were deleted before they were copied, so no backup was written/);
    assert.match((await cluster.samsa("restore", location)).stderr, /its first backup has not finished/);
  }));

test("a standby keeps a job until it has the job's successor, so a forced promotion finds the job", (t) =>
  withPair(1, async (pair) => {
    const mails = pair.from.queue("mails");
    await mails.add("job");
    const stop = pair.follow();
    await pair.equal("mails");
    const { append } = PartitionCopy.prototype;
    t.mock.method(
      PartitionCopy.prototype,
      "append",
      function (this: PartitionCopy, ...args: Parameters<typeof append>) {
        return this.topic.name === "mails" ? append.apply(this, args) : Promise.reject(new StartError("No leader."));
      },
    );
    void mails.work(() => Promise.reject(new Error("The provider is down.")), { backoffMs: 600_000 });
    await pair.until(() => startOf(pair.from, "mails"), 1);
    await pair.standby.pause(3000);
    await stop();
    assert.equal((await pair.standby.samsa("standby", "promote", "--force")).code, 0);
    const values: unknown[] = [];
    void pair.to.queue("mails").work(({ value }) => values.push(value));
    await pair.until(() => values, ["job"]);
  }));

test("a forced promotion finds a job with an id that has died while the standby got no dead jobs", (t) =>
  withPair(1, async (pair) => {
    const mails = pair.from.queue("mails");
    await mails.add("job", { id: "job" });
    const stop = pair.follow();
    await pair.standby.pause(3000);
    const { append } = PartitionCopy.prototype;
    t.mock.method(
      PartitionCopy.prototype,
      "append",
      function (this: PartitionCopy, ...args: Parameters<typeof append>) {
        return this.topic.name === "mails.dead"
          ? Promise.reject(new StartError("No leader."))
          : append.apply(this, args);
      },
    );
    void mails.work(() => Promise.reject(new Error("The provider is down.")), { attempts: 1 });
    await pair.until(async () => (await mails.get("job"))?.state, "dead");
    await pair.standby.pause(5000);
    await stop();
    assert.equal((await pair.standby.samsa("standby", "promote", "--force")).code, 0);
    assert.equal((await pair.to.queue("mails").get("job"))?.state, "waiting");
  }));

test("a standby deletes finished jobs without a warning, but not while a backup of the standby runs", () =>
  withPair(1, async (pair) => {
    const mails = pair.from.queue("mails");
    await mails.add("first");
    let stop = pair.follow();
    await pair.equal("mails");
    await stop();
    const holds = await hold(pair.to);
    await mails.add("second");
    void mails.work(() => {});
    await pair.until(() => startOf(pair.from, "mails"), 2);
    stop = pair.follow();
    await pair.standby.pause(3000);
    assert.deepEqual(await read(pair.to, "mails"), ['0@0="first"']);
    await holds.release();
    await pair.until(() => startOf(pair.to, "mails"), 2);
    await stop();
    assert.doesNotMatch(pair.lines.join("\n"), /before they were copied/);
  }));

for (const way of ["restore", "promotion", "forced promotion"])
  test(`discarded dead jobs and dead letters do not return after a ${way}`, () =>
    withPair(1, async (pair) => {
      const { from, to, standby } = pair;
      const inSource = (...words: string[]) =>
        callCommand({ brokers: pair.source.bootstrapServers.join(), world: from.cluster.world }, words);
      const mails = from.queue("mails");
      await mails.add("pending");
      await pair.create("letters");
      await pair.write("letters", ["first", "second"]);
      // The other jobs are too large to be written again, so the discarded one gets a marker.
      const value = JSON.stringify("x".repeat(40_000));
      for (const id of ["a", "b", "c"])
        await from.producer().send("mails.dead", { value, headers: { "samsa.job.id": id } });
      await mails.discard(["b"]);
      assert.equal((await inSource("dead-letters", "discard", "letters", "--all")).code, 0);
      await pair.write("letters", ["third"]);
      if (way === "restore") {
        assert.equal((await inSource("backup", join(location, "markers"))).code, 0);
        assert.equal((await standby.samsa("restore", join(location, "markers"))).code, 0);
      } else {
        const stop = pair.follow();
        await standby.pause(25_000);
        await stop();
        if (way === "promotion") await pair.promote();
        else await standby.samsa("standby", "promote", "--force");
      }
      assert.deepEqual(
        (await to.queue("mails").deadJobs()).map(({ id }) => id),
        ["a", "c"],
      );
      const [letters] = await withResolvedOffsets(to, await readRanges(to.admin(), "letters"));
      assert.deepEqual(letters?.resolved.ranges, [[0, 2]]);
    }));

test("moved jobs that stay for another group do not run again after a week without workers", () =>
  SimulatedCommands.run(
    {
      nodes: 1,
      settings: { ...settings, "offsets.retention.minutes": "1", "offsets.retention.check.interval.ms": "10000" },
    },
    async (cluster) => {
      const { kafka } = cluster;
      const mails = kafka.queue("mails");
      await mails.add("soon", { delayMs: 100 });
      await commit(kafka, "audit", "mails.delayed", 0);
      let runs = 0;
      for (const _ of ["before", "after"]) {
        const worker = kafka.queue("mails");
        void worker.work(() => runs++);
        await cluster.pause(15_000);
        await worker.close();
        assert.equal(runs, 1);
        await cluster.pause(90_000);
      }
    },
  ));
