/**
 * `npm run bench -- backup`: the rate and the peak memory of `samsa backup` and `samsa restore` with a folder, for two
 * sizes, beside `cp` and `sync` of the same files. The exit code is 1 if the memory grows with the size.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Kafka } from "@samsa/client";
import { run } from "@samsa/interop-tests/processes";
import { removeSetup, samsaCommand, setUpNode, startBroker } from "@samsa/interop-tests/targets";

const sizes = { full: [1e9, 10e9], quick: [2e8, 6e8] } as const;
const partitions = 8;
const recordBytes = 10_000;
const recordsPerSend = 1000;
/** The peaks of equal runs differ by this much, because buffers are freed by the garbage collector. */
const memoryGrowthMax = 1.25;
const printPeak = "data:text/javascript,process.on('exit',()=>console.error('peak',process.resourceUsage().maxRSS))";

export async function runBackupBench(name: keyof typeof sizes): Promise<void> {
  const [small, large] = [await measure(sizes[name][0]), await measure(sizes[name][1])];
  console.log("| command | size | MB/s | peak memory |\n|---|--:|--:|--:|");
  for (const { bytes, copySeconds } of [small, large])
    console.log(`| \`cp\` and \`sync\` | ${bytes / 1e9} GB | ${(bytes / 1e6 / copySeconds).toFixed(0)} | |`);
  for (const command of ["backup", "restore"] as const) {
    for (const { bytes, [command]: result } of [small, large])
      console.log(
        `| \`${command}\` | ${bytes / 1e9} GB | ${(bytes / 1e6 / result.seconds).toFixed(0)} | ${result.peakMb.toFixed(0)} MB |`,
      );
    if (large[command].peakMb <= small[command].peakMb * memoryGrowthMax) continue;
    console.error(`The memory of ${command} grows with the size.`);
    process.exitCode = 1;
  }
}

async function measure(bytes: number) {
  const location = mkdtempSync(join(tmpdir(), "samsa-backup-"));
  try {
    const backup = await withBroker(async (brokers) => {
      await fill(brokers, bytes);
      return timed(["backup", location, "--bootstrap-server", brokers]);
    });
    const restore = await withBroker((brokers) => timed(["restore", location, "--bootstrap-server", brokers]));
    return { bytes, backup, restore, copySeconds: await timeCopy(location) };
  } finally {
    rmSync(location, { recursive: true });
  }
}

/** Both commands flush what they write, so the copy does, too. */
async function timeCopy(folder: string): Promise<number> {
  const copy = `${folder}-copy`;
  const startMs = performance.now();
  try {
    await run("sh", ["-ec", 'cp -R "$0" "$1"; sync -f "$1"', folder, copy], { timeoutMs: 3_600_000 });
    return (performance.now() - startMs) / 1000;
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

async function withBroker<Result>(work: (brokers: string) => Promise<Result>): Promise<Result> {
  const setup = await setUpNode({ formatBy: "samsa" });
  const broker = await startBroker("samsa", setup);
  try {
    return await work(setup.bootstrap);
  } finally {
    await broker.kill();
    removeSetup(setup);
  }
}

async function fill(brokers: string, bytes: number): Promise<void> {
  await using kafka = new Kafka({ brokers });
  await kafka.admin().topics.create([{ name: "records", partitions }]);
  const producer = kafka.producer();
  const value = Buffer.alloc(recordBytes, "x");
  const records = Array.from({ length: recordsPerSend }, (_, index) => ({ value, partition: index % partitions }));
  for (let sent = 0; sent < bytes; sent += recordBytes * recordsPerSend) await producer.send("records", records);
}

/** The time includes the start of the process. */
async function timed(args: readonly string[]): Promise<{ seconds: number; peakMb: number }> {
  const [command, all] = samsaCommand(args);
  const startMs = performance.now();
  const { stderr } = await run(command, ["--import", printPeak, ...all], { timeoutMs: 3_600_000 });
  const peaksKb = Array.from(stderr.matchAll(/^peak (\d+)$/gm), ([, peak]) => Number(peak));
  return { seconds: (performance.now() - startMs) / 1000, peakMb: Math.max(...peaksKb) / 1024 };
}
