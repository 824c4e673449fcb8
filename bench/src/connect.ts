/**
 * `npm run bench -- connect`: the CPU time of a worker for each row that is inserted into PostgreSQL, until its record is
 * in the topic. Beside Debezium in Kafka's own worker, both with the same database and the same Apache Kafka.
 */
import { cpus } from "node:os";
import { Kafka } from "@samsa/client";
import { type ConnectWorker, startKafkaWorker, startSamsaWorker } from "@samsa/interop-tests/connect-workers";
import { install } from "@samsa/interop-tests/install";
import { PostgresServer } from "@samsa/interop-tests/postgres-server";
import { onOneBroker } from "./broker-turn.ts";
import { cpuSecondsOf } from "./cpu.ts";
import { useTemporaryDirectory } from "./own-directory.ts";
import { median } from "./report.ts";

const sizes = {
  full: { rounds: 5, rows: 200_000 },
  quick: { rounds: 1, rows: 50_000 },
} as const;
const neededShare = 0.5;
const rowsPerTransaction = 10;
/** Debezium's code is compiled by then. */
const warmUpRows = 100_000;
const sides = ["samsa", "debezium"] as const;
type Side = (typeof sides)[number];

export async function runConnectBench(name: keyof typeof sizes): Promise<void> {
  const { rounds, rows } = sizes[name];
  install(["debezium", "postgres-server"]);
  const server = await PostgresServer.start();
  // PostgreSQL has another user, who may not enter it.
  useTemporaryDirectory();
  const measured: Record<Side, number[]> = { samsa: [], debezium: [] };
  try {
    await onOneBroker("apache-kafka", async ({ setup }) => {
      await using kafka = new Kafka({ brokers: setup.bootstrap });
      for (const side of sides) {
        const worker =
          side === "samsa"
            ? await startSamsaWorker(setup)
            : await startKafkaWorker(setup, "debezium", { isMeasured: true });
        try {
          const run = await Run.start(side, { worker, server, kafka });
          await run.insert(warmUpRows);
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
  } finally {
    await server.close();
  }
  const [samsa, debezium] = sides.map((side) => median(measured[side])) as [number, number];
  const share = samsa / debezium;
  if (share > neededShare) process.exitCode = 1;
  console.log(
    `\nSamsa ${samsa.toFixed(1)}, Debezium ${debezium.toFixed(1)} CPU-µs a row: ${share.toFixed(2)} × (needed ${neededShare})`,
  );
  console.log(`${name} run, ${rounds} rounds of ${rows} rows, ${cpus()[0]?.model ?? "?"}, Node ${process.version}`);
}

/** A connector that follows a table of its own. */
class Run {
  readonly #pid: number;
  readonly #sql: ReturnType<PostgresServer["connect"]>;
  readonly #records: AsyncIterator<unknown>;

  private constructor(pid: number, sql: ReturnType<PostgresServer["connect"]>, records: AsyncIterator<unknown>) {
    this.#pid = pid;
    this.#sql = sql;
    this.#records = records;
  }

  static async start(
    side: Side,
    {
      worker,
      server,
      kafka,
    }: { readonly worker: ConnectWorker; readonly server: PostgresServer; readonly kafka: Kafka },
  ): Promise<Run> {
    const admin = server.connect("postgres");
    await admin.unsafe(`CREATE DATABASE ${side}`);
    await admin.end();
    const sql = server.connect(side);
    await sql.unsafe(
      "CREATE TABLE orders (id serial PRIMARY KEY, customer text, total numeric(10,2), at timestamptz DEFAULT now(), isPaid boolean)",
    );
    await sql.unsafe("INSERT INTO orders DEFAULT VALUES");
    await worker.ask("POST", "/connectors", {
      name: side,
      config: {
        "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
        "database.hostname": "127.0.0.1",
        "database.port": String(server.port),
        "database.user": "postgres",
        "database.password": "postgres",
        "database.dbname": side,
        "topic.prefix": side,
        "plugin.name": "pgoutput",
        "publication.autocreate.mode": "filtered",
        "slot.name": side,
        "key.converter": "org.apache.kafka.connect.json.JsonConverter",
        "key.converter.schemas.enable": "false",
        "value.converter": "org.apache.kafka.connect.json.JsonConverter",
        "value.converter.schemas.enable": "false",
      },
    });
    const consumer = kafka.consumer({ topics: `${side}.public.orders`, from: "earliest", isolation: "read_committed" });
    const run = new Run(worker.daemon.process.pid ?? 0, sql, consumer[Symbol.asyncIterator]());
    // The row that was there before.
    await run.#records.next();
    return run;
  }

  /** Returns the worker's CPU seconds. */
  async insert(rows: number): Promise<number> {
    const before = cpuSecondsOf(this.#pid);
    const inserted = this.#sql.unsafe(`DO $$ BEGIN FOR number IN 1..${rows / rowsPerTransaction} LOOP
        INSERT INTO orders (customer, total) SELECT 'customer ' || i, i * 1.25 FROM generate_series(1, ${rowsPerTransaction}) i;
        COMMIT;
      END LOOP; END $$`);
    const arrived = async (): Promise<void> => {
      for (let count = 0; count < rows; count++) await this.#records.next();
    };
    await Promise.all([inserted, arrived()]);
    return cpuSecondsOf(this.#pid) - before;
  }

  async close(): Promise<void> {
    await this.#records.return?.();
    await this.#sql.end();
  }
}
