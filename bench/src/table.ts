/** `npm run bench -- table`: the CPU and the memory of a process that loads a table of 100,000 keys. */
import { join } from "node:path";
import { Kafka } from "@samsa/client";
import { run } from "@samsa/interop-tests/processes";
import { measureOnOneBroker } from "./broker-turn.ts";

const keys = 100_000;
const recordCounts = { full: [1_000_000, 10_000_000], quick: [1_000_000] } as const;
const needed = { cpuSecondsPerMillion: 3, peakMb: 200 };
const sendsAtOnce = 20_000;

export async function runTableBench(size: keyof typeof recordCounts): Promise<void> {
  await run(process.execPath, [join(import.meta.dirname, "../../packages/samsa/tools/bundle.ts")]);
  await measureOnOneBroker("samsa", async ({ setup: { bootstrap } }) => {
    await using kafka = new Kafka({ brokers: bootstrap });
    await kafka.admin().topics.create([{ name: "products", partitions: 3 }]);
    const producer = kafka.producer();
    let sent = 0;
    console.log("| records | CPU-s | peak resident MB | live MB |\n|--:|--:|--:|--:|");
    for (const count of recordCounts[size]) {
      while (sent < count) {
        const key = `product-${sent % keys}`;
        void producer.send("products", { key, value: `{"name":"${key}","cents":${sent % 9973},"version":${sent}}` });
        if (++sent % sendsAtOnce === 0) await producer.flush();
      }
      const program = ["--expose-gc", join(import.meta.dirname, "table-work.ts"), bootstrap, `${keys}`, `${count}`];
      const { stdout } = await run(process.execPath, program, { timeoutMs: 300_000 });
      const { cpuSeconds, peakMb, liveMb } = JSON.parse(stdout.toString());
      console.log(`| ${count} | ${cpuSeconds.toFixed(2)} | ${peakMb.toFixed(0)} | ${liveMb.toFixed(0)} |`);
      if (cpuSeconds > (needed.cpuSecondsPerMillion * count) / 1e6 || peakMb > needed.peakMb) process.exitCode = 1;
    }
    console.log(`\nNeeded: ${needed.cpuSecondsPerMillion} CPU-s for a million records, and ${needed.peakMb} MB`);
  });
}
