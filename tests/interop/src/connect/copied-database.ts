/** A PostgreSQL database with its source connector, and a second one with a sink that copies it. */
import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import type { Kafka } from "@samsa/client";
import type { Sql } from "postgres";
import type { PostgresServer } from "./postgres-server.ts";
import type { ConnectWorker } from "./workers.ts";

const timeoutMs = 60_000;

type Settings = Readonly<Record<string, string>>;

export interface Services {
  readonly server: PostgresServer;
  readonly worker: ConnectWorker;
  readonly kafka: Kafka;
}

/** Retries until the assertions pass. */
export async function eventually(check: () => Promise<unknown>): Promise<void> {
  for (const endMs = Date.now() + timeoutMs; Date.now() < endMs; await sleep(100)) {
    try {
      await check();
      return;
    } catch {}
  }
  await check();
}

export class CopiedDatabase {
  readonly name: string;
  readonly url: string;
  readonly sql: Sql;
  readonly #copy: Sql;
  readonly #services: Services;

  private constructor(services: Services, name: string) {
    this.name = name;
    this.url = services.server.url(name);
    this.#services = services;
    this.sql = services.server.connect(name);
    this.#copy = services.server.connect(`${name}_copy`);
  }

  static async create(context: TestContext, services: Services, name: string, ddl: string): Promise<CopiedDatabase> {
    const admin = services.server.connect("postgres");
    for (const each of [name, `${name}_copy`]) await admin.unsafe(`CREATE DATABASE ${each}`);
    await admin.end();
    const database = new CopiedDatabase(services, name);
    context.after(() => Promise.all([database.sql.end({ timeout: 0 }), database.#copy.end({ timeout: 0 })]));
    await database.sql.unsafe(ddl);
    return database;
  }

  /** A request for the source connector, such as `PUT` and `/stop`. */
  request(method: string, path: string, body?: object): Promise<unknown> {
    return this.#services.worker.call(method, `/connectors/${this.name}${path}`, body);
  }

  acknowledgeProblems(): Promise<unknown> {
    return this.#services.worker.call("DELETE", `/samsa/problems/${this.name}`);
  }

  /** Unless `settings` has a profile, it is that of Debezium's class and of earlier sources, which report differences. */
  async configure(settings: Settings = {}): Promise<void> {
    const config = { "connector.class": "postgresql", url: this.url, profile: "default", ...settings };
    await this.request("PUT", "/config", config);
  }

  async addSink(...tables: readonly string[]): Promise<void> {
    await this.#services.worker.call("PUT", `/connectors/${this.name}-copy/config`, {
      "connector.class": "postgresql-sink",
      url: this.#services.server.url(`${this.name}_copy`),
      topics: tables.map((table) => `${this.name}.public.${table}`).join(),
    });
  }

  async status(): Promise<string> {
    return JSON.stringify(await this.request("GET", "/status"));
  }

  async sinkStatus(): Promise<string> {
    return JSON.stringify(await this.request("GET", "-copy/status"));
  }

  untilStatus(pattern: RegExp): Promise<void> {
    return eventually(async () => assert.match(await this.status(), pattern));
  }

  async stop(): Promise<void> {
    await this.request("PUT", "/stop");
    await this.untilStatus(/STOPPED.*"tasks":\[\]/);
    await eventually(async () => assert(!(await this.slots()).includes("active")));
  }

  async slots(): Promise<string[]> {
    const rows = await this.sql.unsafe("SELECT active FROM pg_replication_slots WHERE database = current_database()");
    return rows.map(({ active }) => (active ? "active" : "idle"));
  }

  /** A slot is already active while it is created, before it captures changes. */
  untilStreaming(): Promise<void> {
    const senders = "SELECT FROM pg_stat_activity WHERE datname = current_database() AND query ^@ 'START_REPLICATION'";
    return eventually(async () => assert.equal((await this.sql.unsafe(senders)).length, 1));
  }

  untilCopied(table: string): Promise<void> {
    const rowsOf = async (sql: Sql): Promise<string[]> =>
      (await sql.unsafe(`SELECT to_jsonb(t)::text AS row FROM ${table} t ORDER BY 1`)).map(({ row }) => row);
    return eventually(async () => {
      const [copied, rows] = [await rowsOf(this.#copy), await rowsOf(this.sql)];
      // A failed deepEqual of 30,000 rows computes its diff for most of a minute, which blocks all other tests.
      const first = rows.findIndex((row, index) => row !== copied[index]);
      assert.deepEqual({ count: copied.length, row: copied[first] }, { count: rows.length, row: rows[first] });
    });
  }

  /** The operations and keys of a table's records, such as `r1`, up to and including `last`. */
  async operations(table: string, last: string): Promise<string[]> {
    const topics = `${this.name}.public.${table}`;
    const consumer = this.#services.kafka.consumer({ topics, from: "earliest", isolation: "read_committed" });
    const found: string[] = [];
    const timer = setTimeout(() => void consumer.close(), timeoutMs);
    for await (const { key, value } of consumer) {
      if (value !== null) found.push(`${JSON.parse(String(value)).op}${JSON.parse(String(key))?.id ?? ""}`);
      if (found.at(-1) === last) break;
    }
    clearTimeout(timer);
    await consumer.close();
    assert.equal(found.at(-1), last, `${topics} has only ${found.join()}`);
    return found;
  }
}
