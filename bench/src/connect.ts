/**
 * `npm run bench -- connect`: the CPU time of a worker for each row that is inserted into PostgreSQL or MySQL, until its record is
 * in the topic. Beside Debezium in Kafka's own worker, both with the same database and the same Apache Kafka.
 */
import { cpus } from "node:os";
import { Kafka } from "@samsa/client";
import { type ConnectWorker, startKafkaWorker, startSamsaWorker } from "@samsa/interop-tests/connect-workers";
import { install } from "@samsa/interop-tests/install";
import { measureOnOneBroker } from "./broker-turn.ts";
import { type OrdersTable, type SourceDatabase, startMysql, startPostgres } from "./connect-databases.ts";
import { cpuSecondsOf } from "./cpu.ts";
import { median } from "./report.ts";
import { useTemporaryDirectory } from "./temporary-directory.ts";
import { warmUp } from "./warm-up.ts";

const sizes = {
  full: { rounds: 5, rows: 200_000 },
  quick: { rounds: 1, rows: 50_000 },
} as const;
const databases = [
  { title: "PostgreSQL", start: startPostgres, neededShare: 0.5 },
  { title: "MySQL", start: startMysql, neededShare: 0.3 },
] as const;
const warmUpStepRows = 100_000;
const sides = ["samsa", "debezium"] as const;
type Side = (typeof sides)[number];

export async function runConnectBench(name: keyof typeof sizes): Promise<void> {
  const { rounds, rows } = sizes[name];
  install(["debezium", "postgres-server", "mysql-8.4"]);
  const servers = await Promise.all(databases.map(({ start }) => start()));
  // PostgreSQL has another user, who may not enter it.
  useTemporaryDirectory();
  try {
    for (const [at, { title, neededShare }] of databases.entries()) {
      const [samsa, debezium] = await measure(servers[at] as SourceDatabase, name);
      const share = samsa / debezium;
      if (share > neededShare) process.exitCode = 1;
      console.log(
        `\n${title}: Samsa ${samsa.toFixed(1)}, Debezium ${debezium.toFixed(1)} CPU-µs a row: ${share.toFixed(2)} × (needed ${neededShare})\n`,
      );
    }
  } finally {
    for (const server of servers) await server.close();
  }
  console.log(`${name} run, ${rounds} rounds of ${rows} rows, ${cpus()[0]?.model ?? "?"}, Node ${process.version}`);
}

/** Returns the CPU microseconds for a row, of both sides. */
async function measure(server: SourceDatabase, name: keyof typeof sizes): Promise<[number, number]> {
  const { rounds, rows } = sizes[name];
  const measured: Record<Side, number[]> = { samsa: [], debezium: [] };
  await measureOnOneBroker("apache-kafka", async ({ setup }) => {
    await using kafka = new Kafka({ brokers: setup.bootstrap });
    for (const side of sides) {
      const worker =
        side === "samsa"
          ? await startSamsaWorker(setup)
          : await startKafkaWorker(setup, "debezium", { isMeasured: true });
      try {
        const run = await Run.start(await server.create(side, setup.bootstrap), worker, kafka);
        await warmUp(side, () => run.insert(warmUpStepRows));
        for (let round = 1; round <= rounds; round++) {
          const each = ((await run.insert(rows)) * 1e6) / rows;
          measured[side].push(each);
          console.log(`${side}, round ${round}: ${each.toFixed(1)} CPU-µs a row`);
        }
        await run.close();
      } finally {
        await worker.daemon.end("SIGTERM");
      }
    }
  });
  return sides.map((side) => median(measured[side])) as [number, number];
}

const json = "org.apache.kafka.connect.json.JsonConverter";
const converters = {
  "key.converter": json,
  "key.converter.schemas.enable": "false",
  "value.converter": json,
  "value.converter.schemas.enable": "false",
};

/** A connector that follows a table of its own. */
class Run {
  readonly #pid: number;
  readonly #table: OrdersTable;
  readonly #records: AsyncIterator<unknown>;

  private constructor(pid: number, table: OrdersTable, records: AsyncIterator<unknown>) {
    this.#pid = pid;
    this.#table = table;
    this.#records = records;
  }

  static async start(table: OrdersTable, worker: ConnectWorker, kafka: Kafka): Promise<Run> {
    await worker.call("POST", "/connectors", { name: "orders", config: { ...table.config, ...converters } });
    const consumer = kafka.consumer({ topics: table.topic, from: "earliest", isolation: "read_committed" });
    const run = new Run(worker.daemon.process.pid ?? 0, table, consumer[Symbol.asyncIterator]());
    // The row that was there before.
    await run.#records.next();
    return run;
  }

  /** Returns the worker's CPU seconds. */
  async insert(rows: number): Promise<number> {
    const before = cpuSecondsOf(this.#pid);
    const arrived = async (): Promise<void> => {
      for (let count = 0; count < rows; count++) await this.#records.next();
    };
    await Promise.all([this.#table.insert(rows), arrived()]);
    return cpuSecondsOf(this.#pid) - before;
  }

  async close(): Promise<void> {
    await this.#records.return?.();
    await this.#table.close();
  }
}
