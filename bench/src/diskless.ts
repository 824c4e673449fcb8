/**
 * `npm run bench -- diskless`: the latency of a send and the requests at 1 MB/s, and a start with 1,000 partitions, with
 * a store that takes 100 ms for each PUT.
 */

import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "@samsa/client";
import { DisklessHosts } from "@samsa/interop-tests/diskless-hosts";
import { percentile } from "./report.ts";
import { SlowBucket } from "./slow-bucket.ts";

const putMs = 100;
/** The default of `samsa.diskless.interval.ms`. */
const intervalMs = 250;
const p99MsMax = intervalMs + 2 * putMs;
const recordBytes = 1000;
const recordsPerSecond = 1000;
const defaultLingerMs = 5;
/** As the manual recommends: five batches in flight then cover the interval and a PUT. */
const lingerMs = 75;
/** With the default `lingerMs`, which is also the warm-up. */
const firstSeconds = 10;
/** The full run includes a checkpoint. */
const sizes = {
  full: { seconds: 300, partitions: 1000, partitionBytes: 500_000 },
  quick: { seconds: 15, partitions: 1000, partitionBytes: 10_000 },
} as const;

export async function runDisklessBench(name: keyof typeof sizes): Promise<void> {
  const { seconds, partitions, partitionBytes } = sizes[name];
  using bucket = new SlowBucket(putMs);
  await using hosts = await DisklessHosts.create("s3://bench/shop", await bucket.listen());
  const node = await hosts.start();
  await using kafka = new Kafka({ brokers: node.bootstrap });
  await kafka.admin().topics.create([{ name: "steady" }]);
  await kafka.producer().send("steady", { value: "first" });
  printLatency(await sendSteadily(kafka, firstSeconds, defaultLingerMs), `lingerMs ${defaultLingerMs}`);
  const before = { ...bucket.requests };
  const latencies = await sendSteadily(kafka, seconds, lingerMs);
  const perDay = (method: string) =>
    `${Math.round((((bucket.requests[method] ?? 0) - (before[method] ?? 0)) * 86_400) / seconds)} ${method}`;
  printLatency(latencies, `lingerMs ${lingerMs} (p99 at most ${p99MsMax} ms)`);
  console.log(`requests a day at 1 MB/s: ${["PUT", "LIST", "GET"].map(perDay).join(", ")}`);

  await kafka.admin().topics.create([{ name: "wide", partitions }]);
  const producer = kafka.producer();
  const value = randomBytes(10_000);
  for (let bytes = 0; bytes < partitionBytes; bytes += value.length)
    await producer.send(
      "wide",
      Array.from({ length: partitions }, (_, partition) => ({ partition, value })),
    );
  await hosts.kill(node);
  const startedMs = performance.now();
  const { daemon } = await hosts.start();
  const size = /Took over .* size="(.+?)"/.exec(daemon.output())?.[1];
  console.log(`a start with ${partitions} partitions and ${size}: ${Math.round(performance.now() - startedMs)} ms`);
  if (!(percentile(latencies, 0.99) <= p99MsMax)) process.exitCode = 1;
}

function printLatency(sorted: readonly number[], condition: string): void {
  console.log(`a send at 1 MB/s, ${condition}: p50 ${percentile(sorted, 0.5)} ms, p99 ${percentile(sorted, 0.99)} ms`);
}

/** Resolves to the sorted latencies, each from the time at which its record was due. */
async function sendSteadily(kafka: Kafka, seconds: number, lingerMs: number): Promise<number[]> {
  const producer = kafka.producer({ lingerMs });
  const value = randomBytes(recordBytes);
  const startedMs = performance.now();
  const sends: Promise<number>[] = [];
  for (let count = 0; count < seconds * recordsPerSecond; count++) {
    const dueMs = startedMs + (count * 1000) / recordsPerSecond;
    const earlyMs = dueMs - performance.now();
    if (earlyMs > 0) await sleep(earlyMs);
    sends.push(producer.send("steady", { value }).then(() => performance.now() - dueMs));
  }
  return (await Promise.all(sends)).sort((one, other) => one - other);
}
