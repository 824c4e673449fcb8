/**
 * Cuts the power of a real ext4 and a real XFS under a node with default settings, while a client writes to many
 * partitions. It needs root and loop devices. `SAMSA_CRASH_KILLS` is the number of power failures for each.
 */
import assert from "node:assert/strict";
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka, silentLogger, text } from "@samsa/client";
import { randomInt } from "@samsa/env/seeds";
import { run } from "@samsa/interop-tests/processes";
import { removeSetup, setUpNode, startBroker } from "@samsa/interop-tests/targets";
import { bundleSamsa, type SourceChange } from "./bundle.ts";

const partitions = 12;
const failures = Number(process.env.SAMSA_CRASH_KILLS ?? 50);

/** Rejects if an acknowledged record is lost. */
async function cutPowerRepeatedly(fileSystem: "ext4" | "xfs", samsaProgram: string, rounds: number): Promise<void> {
  await using cleanUp = new AsyncDisposableStack();
  const folder = mkdtempSync(join(tmpdir(), "samsa-power-"));
  cleanUp.defer(() => rmSync(folder, { recursive: true }));
  // The journal's files get an eighth of the reserve each, so they take turns in every round.
  const properties = { "samsa.disk.reserve.bytes": "400000", "log.segment.bytes": "1048576" };
  const setup = await setUpNode({ formatBy: "samsa", samsaProgram, properties });
  cleanUp.defer(() => removeSetup(setup));
  const [image, disk, formatted] = [join(folder, "disk.img"), setup.logDirectory, join(folder, "formatted")];
  cpSync(disk, formatted, { recursive: true });
  writeFileSync(image, "");
  await run("truncate", ["--size", "1G", image]);
  await run(`mkfs.${fileSystem}`, ["-q", image]);
  await run("mount", ["-o", "loop", image, disk]);
  cleanUp.defer(async () => void (await run("umount", [disk])));
  rmSync(join(disk, "lost+found"), { recursive: true, force: true });
  cpSync(formatted, disk, { recursive: true });
  await run("sync", ["-f", disk]);
  let node = await startBroker("samsa", setup);
  cleanUp.defer(() => node.kill());

  /** By partition and offset. */
  const acknowledged = new Map<string, string>();
  for (let round = 0; round < rounds; round++) {
    await using kafka = new Kafka({ brokers: setup.bootstrap, logger: silentLogger });
    if (round === 0) await kafka.admin().topics.create([{ name: "orders", partitions }]);
    const producer = kafka.producer({ lingerMs: 0 });
    const enough = Promise.withResolvers<void>();
    const target = acknowledged.size + randomInt(50, 400);
    const write = async (writer: number): Promise<never> => {
      for (let count = 0; ; count++) {
        const value = `${round} ${writer} ${count} ${"x".repeat(randomInt(1000))}`;
        const { partition, offset } = await producer.send("orders", { partition: randomInt(partitions), value });
        acknowledged.set(`${partition} ${offset}`, value);
        if (acknowledged.size >= target) enough.resolve();
      }
    };
    const writers = Array.from({ length: 8 }, (_, writer) => write(writer));
    await Promise.race([enough.promise, ...writers]);
    // Nothing more is written after this, not even the file system's own journal.
    await run("xfs_io", ["-x", "-c", "shutdown", disk]);
    await node.kill();
    await Promise.allSettled([producer.close({ timeoutMs: 0 }), ...writers]);
    await run("umount", [disk]);
    await run("mount", ["-o", "loop", image, disk]);
    // The kernel is the same one, so the marker would still prove a mere kill.
    rmSync(join(disk, ".samsa_running"), { force: true });
    node = await startBroker("samsa", setup);
  }

  await using kafka = new Kafka({ brokers: setup.bootstrap, logger: silentLogger });
  const reading = { topics: "orders", from: "earliest", until: "end", value: text } as const;
  const total = acknowledged.size;
  for await (const { partition, offset, value } of kafka.consumer(reading))
    if (acknowledged.get(`${partition} ${offset}`) === value) acknowledged.delete(`${partition} ${offset}`);
  assert.equal(acknowledged.size, 0, `${acknowledged.size} of ${total} acknowledged records are lost`);
}

for (const fileSystem of ["ext4", "xfs"] as const)
  test(`power failures of ${fileSystem} lose no acknowledged record`, async () =>
    cutPowerRepeatedly(fileSystem, await bundleSamsa("real-disks"), failures));

const journal = "packages/log/src/journal";
const plantedBugs: Readonly<Record<string, SourceChange>> = {
  "the replay writes nothing": {
    file: `${journal}/replay-journal.ts`,
    from: "file.writeNow([batches], position);",
    to: "",
  },
  "a file is freed without flushing its logs": {
    file: `${journal}/journal-file.ts`,
    from: "await log.flushUpTo(endOffset);",
    to: ";",
  },
};

for (const [name, change] of Object.entries(plantedBugs))
  test(`real disks show the planted bug: ${name}`, async () => {
    const program = await bundleSamsa(`real-disks-${name.replaceAll(" ", "-")}`, [change]);
    await assert.rejects(cutPowerRepeatedly("ext4", program, 3), /acknowledged records are lost/);
  });
