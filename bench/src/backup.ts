/**
 * `npm run bench -- backup`: the rate, the CPU time and the peak memory of `samsa backup` and `samsa restore` with a
 * folder, for two sizes, beside `cp` and `sync` of the same files. The exit code is 1 if the memory grows with the size.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Kafka } from "@samsa/client";
import { run } from "@samsa/interop-tests/processes";
import { removeSetup, samsaCommand, setUpNode, startBroker } from "@samsa/interop-tests/targets";
import { cpuSecondsOf } from "./cpu.ts";

interface Cost {
  readonly seconds: number;
  readonly cpuSeconds: number;
  readonly brokerCpuSeconds?: number;
  readonly peakMb: number;
}

interface Broker {
  readonly address: string;
  readonly pid: number;
}

const sizes = { full: [1e9, 10e9], quick: [3e8, 1e9] } as const;
const partitions = 8;
const recordBytes = 10_000;
const recordsPerSend = 1000;
/** The peaks of equal runs differ by this much, because buffers are freed by the garbage collector. */
const memoryGrowthMax = 1.25;
const printUsage =
  "data:text/javascript,process.on('exit',()=>{const u=process.resourceUsage();console.error('usage',u.maxRSS,u.userCPUTime+u.systemCPUTime)})";

export async function runBackupBench(name: keyof typeof sizes): Promise<void> {
  console.log("| command | size | seconds | MB/s | CPU-s | the broker's CPU-s | peak memory |");
  console.log("|---|--:|--:|--:|--:|--:|--:|");
  const [small, large] = [await measure(sizes[name][0]), await measure(sizes[name][1])];
  for (const command of ["backup", "restore"] as const) {
    if (large[command].peakMb <= small[command].peakMb * memoryGrowthMax) continue;
    console.error(`The memory of ${command} grows with the size.`);
    process.exitCode = 1;
  }
}

function printRow(command: string, bytes: number, cost: Omit<Cost, "peakMb"> & Partial<Cost>): void {
  const { seconds, cpuSeconds, brokerCpuSeconds, peakMb } = cost;
  const times = [seconds.toFixed(1), (bytes / 1e6 / seconds).toFixed(0), cpuSeconds.toFixed(1)];
  const memory = peakMb === undefined ? "" : `${peakMb.toFixed(0)} MB`;
  console.log(`| ${[command, `${bytes / 1e9} GB`, ...times, brokerCpuSeconds?.toFixed(1), memory].join(" | ")} |`);
}

async function measure(bytes: number): Promise<Record<"backup" | "restore", Cost>> {
  const location = mkdtempSync(join(tmpdir(), "samsa-backup-"));
  try {
    const backup = await withBroker(async (broker) => {
      await fill(broker.address, bytes);
      return timed(["backup", location], broker);
    });
    printRow("`backup`", bytes, backup);
    const restore = await withBroker((broker) => timed(["restore", location], broker));
    printRow("`restore`", bytes, restore);
    printRow("`cp` and `sync`", bytes, await timeCopy(location));
    return { backup, restore };
  } finally {
    rmSync(location, { recursive: true });
  }
}

/** Both commands flush what they write, so the copy does, too. */
async function timeCopy(folder: string): Promise<Omit<Cost, "peakMb">> {
  const copy = `${folder}-copy`;
  const script = 'TIMEFORMAT="%R %U %S"; time { cp -R "$0" "$1"; find "$1" -type f -exec sync {} +; }';
  try {
    const { stderr } = await run("bash", ["-ec", script, folder, copy], { env: { LC_ALL: "C" }, timeoutMs: 3_600_000 });
    const [seconds = Number.NaN, user = Number.NaN, system = Number.NaN] = stderr.split(" ").map(Number);
    return { seconds, cpuSeconds: user + system };
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

async function withBroker<Result>(work: (broker: Broker) => Promise<Result>): Promise<Result> {
  const setup = await setUpNode({ formatBy: "samsa" });
  const broker = await startBroker("samsa", setup);
  try {
    return await work({ address: setup.bootstrap, pid: broker.daemon.process.pid ?? 0 });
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
async function timed(args: readonly string[], { address, pid }: Broker): Promise<Cost> {
  const [command, all] = samsaCommand([...args, "--bootstrap-server", address]);
  const [startMs, brokerStart] = [performance.now(), cpuSecondsOf(pid)];
  const { stderr } = await run(command, ["--import", printUsage, ...all], { timeoutMs: 3_600_000 });
  // Worker threads print the usage of the process, too.
  const usages = [...stderr.matchAll(/^usage (\d+) (\d+)$/gm)];
  return {
    seconds: (performance.now() - startMs) / 1000,
    cpuSeconds: Math.max(...usages.map(([, , microseconds]) => Number(microseconds))) / 1e6,
    brokerCpuSeconds: cpuSecondsOf(pid) - brokerStart,
    peakMb: Math.max(...usages.map(([, peakKb]) => Number(peakKb))) / 1024,
  };
}
