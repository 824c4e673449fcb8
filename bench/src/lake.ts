/**
 * `npm run bench -- lake`: the CPU time of a table's writer for each record, until it is a row. Beside Iceberg's sink in
 * Kafka's own Connect worker. Both read from the same Samsa, and write Parquet with zstd into a folder.
 */
import { existsSync, readFileSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { startKafkaWorker } from "@samsa/interop-tests/connect-workers";
import { install, paths } from "@samsa/interop-tests/install";
import { TableFixture } from "@samsa/interop-tests/table-place";
import { cpuSecondsOf, memoryMbOf } from "./cpu.ts";
import { median } from "./report.ts";
import { warmUp } from "./warm-up.ts";

const sizes = { full: { rounds: 5, records: 2_000_000 }, quick: { rounds: 2, records: 1_000_000 } } as const;
const neededShare = 0.7;
const sentAtOnce = 10_000;
const cities = ["Oslo", "Bergen", "Trondheim", "Stavanger", "Tromsø"];
/** Longer than a table must be quiet before its files are merged. */
const restMs = 15_000;

interface Writer {
  readonly name: string;
  readonly topic: string;
  readonly pid: number;
  /** Whether it writes the rows again, into larger files. */
  readonly merges: boolean;
  rows(): Promise<number>;
  close(): Promise<unknown>;
}

export async function runLakeBench(name: keyof typeof sizes): Promise<void> {
  const size = sizes[name];
  install(["iceberg-sink"]);
  await using fixture = await TableFixture.open();
  const samsa = await measure(fixture, await startSamsa(fixture), size);
  const sink = await measure(fixture, await startSink(fixture), size);
  const share = samsa.written / sink.written;
  if (share > neededShare) process.exitCode = 1;
  const both = `Samsa ${samsa.written.toFixed(1)}, the sink ${sink.written.toFixed(1)} CPU-µs a record`;
  console.log(`\n${both}: ${share.toFixed(2)} × (needed ${neededShare})`);
  console.log(`Samsa with all merging of files, which the sink leaves to others: ${samsa.merged.toFixed(1)}`);
  const machine = `${cpus()[0]?.model ?? "?"}, Node ${process.version}`;
  console.log(`${name} run, ${size.rounds} rounds of ${size.records} records, ${machine}`);
}

/** Returns the CPU-µs for a record until it is in the table, and until the writer is idle. */
async function measure(fixture: TableFixture, writer: Writer, { rounds, records }: (typeof sizes)[keyof typeof sizes]) {
  const [written, merged]: [number[], number[]] = [[], []];
  let sent = 0;
  const write = async (): Promise<[written: number, merged: number]> => {
    const before = cpuSecondsOf(writer.pid);
    const used = () => ((cpuSecondsOf(writer.pid) - before) * 1e6) / records;
    await send(fixture, writer.topic, sent, records);
    sent += records;
    while ((await writer.rows()) < sent) await sleep(100);
    const each = used();
    if (writer.merges) await untilIdle(writer.pid);
    return [each, used()];
  };
  try {
    await warmUp(writer.name, async () => (await write())[0]);
    for (let round = 1; round <= rounds; round++) {
      const [each, whole] = await write();
      const memoryMb = Math.round(memoryMbOf(writer.pid, "VmHWM"));
      const figures = `${each.toFixed(1)} CPU-µs a record, ${whole.toFixed(1)} until it is idle`;
      console.log(`${writer.name}, round ${round}: ${figures}; peak memory ${memoryMb} MB`);
      written.push(each);
      merged.push(whole);
    }
  } finally {
    await writer.close();
  }
  return { written: median(written), merged: merged.reduce((sum, each) => sum + each) / rounds };
}

async function untilIdle(pid: number): Promise<void> {
  for (let before = Number.NEGATIVE_INFINITY; cpuSecondsOf(pid) - before > 0.5; await sleep(restMs))
    before = cpuSecondsOf(pid);
}

/** Orders of about 120 bytes. */
async function send({ kafka }: TableFixture, topic: string, first: number, count: number): Promise<void> {
  const producer = kafka.producer();
  for (let next = first; next < first + count; next += sentAtOnce) {
    const sent = Array.from({ length: sentAtOnce }, (_, index) => {
      const n = next + index;
      const order = {
        orderId: `order-${n.toString().padStart(12, "0")}`,
        customer: `customer-${(n * 7919) % 100_000}@example.org`,
        city: cities[n % cities.length],
        cents: (n * 31) % 50_000,
        at: 1_700_000_000_000 + n,
      };
      return producer.send(topic, { key: order.orderId, value: JSON.stringify(order) });
    });
    await Promise.all(sent);
  }
  await producer.close();
}

async function startSamsa(fixture: TableFixture): Promise<Writer> {
  const topic = "orders";
  await fixture.topics("create", topic, "--table");
  return {
    name: "Samsa",
    topic,
    pid: await fixture.writer(),
    merges: true,
    async rows() {
      await fixture.commit(topic);
      return rowsIn(join(fixture.location, topic));
    },
    close: () => fixture.topics("alter", topic, "--no-table"),
  };
}

async function startSink({ kafka, setup }: TableFixture): Promise<Writer> {
  const topic = "orders-for-sink";
  await kafka.admin().topics.create([{ name: topic }, { name: "control-iceberg" }]);
  const worker = await startKafkaWorker(setup, "sink", { connectorLibs: paths.icebergSinkLibs, isMeasured: true });
  const warehouse = join(setup.directory, "sink");
  await worker.call("PUT", "/connectors/sink/config", {
    "connector.class": "org.apache.iceberg.connect.IcebergSinkConnector",
    topics: topic,
    "value.converter": "org.apache.kafka.connect.json.JsonConverter",
    "value.converter.schemas.enable": "false",
    "consumer.override.max.poll.records": "5000",
    "iceberg.tables": "shop.orders",
    "iceberg.tables.auto-create-enabled": "true",
    "iceberg.tables.evolve-schema-enabled": "true",
    "iceberg.control.commit.interval-ms": "10000",
    "iceberg.kafka.auto.offset.reset": "earliest",
    "iceberg.catalog.type": "hadoop",
    "iceberg.catalog.warehouse": `file://${warehouse}`,
  });
  return {
    name: "the sink",
    topic,
    pid: worker.daemon.process.pid ?? 0,
    merges: false,
    async rows() {
      if (/Task threw an uncaught/.test(worker.daemon.output())) throw new Error(worker.daemon.output().slice(-6000));
      return rowsIn(join(warehouse, "shop", "orders"));
    },
    close: () => worker.daemon.end("SIGKILL"),
  };
}

/** The rows of a table in a folder; 0 while the hint is being replaced. */
function rowsIn(table: string): number {
  const hint = join(table, "metadata", "version-hint.text");
  const version = existsSync(hint) ? readFileSync(hint, "utf8") : "";
  if (version === "") return 0;
  const { snapshots } = JSON.parse(readFileSync(join(table, "metadata", `v${version}.metadata.json`), "utf8"));
  return Number(snapshots?.at(-1)?.summary["total-records"] ?? 0);
}
