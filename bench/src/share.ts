/**
 * `npm run bench -- share`: the broker's CPU for each record that a share group acquires and accepts, compared with
 * Apache Kafka, whose performance consumer reads from both.
 */
import { alterGroup } from "@samsa/interop-tests/admin";
import { install } from "@samsa/interop-tests/install";
import { kafkaTool } from "@samsa/interop-tests/targets";
import { compareWithKafka } from "./beside-kafka.ts";
import { createBenchTopic, type Measurements, measureOnOneBroker, runLoad } from "./broker-turn.ts";
import type { Broker } from "./brokers.ts";
import { shareRows } from "./rows.ts";

const recordBytes = 100;
const sizes = { full: { rounds: 3, records: 3_000_000 }, quick: { rounds: 1, records: 600_000 } } as const;

export async function runShareBench(name: keyof typeof sizes): Promise<void> {
  const { rounds, records } = sizes[name];
  install(["kafka", "python"]);
  await compareWithKafka({ name, rounds, rows: shareRows }, (kind) =>
    measureOnOneBroker(kind, (broker, noted) => share(broker, records, noted)),
  );
}

async function share(broker: Broker, records: number, figures: Measurements): Promise<void> {
  await createBenchTopic(broker, "shared");
  await runLoad("produce", broker.setup.bootstrap, "shared", records * recordBytes, recordBytes);
  await broker.warmUp((step) => consume(broker, `warm${step}`, Math.ceil(records / 3)));
  const startedMs = performance.now();
  const [, cpuSeconds] = await broker.cpuOf(() => consume(broker, "counted", records));
  figures.set("shareRate", records / ((performance.now() - startedMs) / 1000));
  figures.set("shareCpu", (cpuSeconds * 1e6) / records);
}

async function consume({ setup: { bootstrap } }: Broker, group: string, records: number): Promise<void> {
  await alterGroup(bootstrap, group, { "share.auto.offset.reset": "earliest" });
  const args = { "bootstrap-server": bootstrap, topic: "shared", group, "num-records": records, timeout: 120_000 };
  const { stdout } = await kafkaTool(
    "org.apache.kafka.tools.ShareConsumerPerformance",
    Object.entries(args).flatMap(([name, value]) => [`--${name}`, String(value)]),
  );
  const taken = Number(/, (\d+), \d+\s*$/m.exec(stdout.toString())?.[1] ?? 0);
  if (taken < records) throw new Error(`the consumer took ${taken} of ${records} records:\n${stdout}`);
}
