/** A database of MariaDB or MySQL with its source connector. */
import type { TestContext } from "node:test";
import type { Kafka } from "@samsa/client";
import type { Connection, RowDataPacket } from "mysql2/promise";
import { type BinlogServer, flavor, mysqlVersion } from "./binlog-server.ts";
import { eventuallyEquals, statusMatches } from "./conditions.ts";
import type { ConnectWorker } from "./workers.ts";

const hasOldNames = flavor === "mariadb" || mysqlVersion === "8.0";
export const resetBinlog: string = hasOldNames ? "RESET MASTER" : "RESET BINARY LOGS AND GTIDS";

/** A derived table `numbers`, whose column `n` counts from 1. */
export const numbersTableSql = (count: number): string =>
  `JSON_TABLE(CONCAT('[0', REPEAT(',0', ${count - 1}), ']'), '$[*]' COLUMNS (n FOR ORDINALITY)) numbers`;

export type Fields = Readonly<Record<string, unknown>>;

export interface Services {
  readonly context: TestContext;
  readonly server: BinlogServer;
  readonly worker: ConnectWorker;
  readonly kafka: Kafka;
}

export type Cases = Readonly<Record<string, (services: Services) => Promise<void>>>;

export interface Envelope {
  readonly op: string;
  readonly key: Fields | null;
  readonly before: Fields | null;
  readonly after: Fields | null;
}

/** A database and a connector with the same name. */
export class Shop {
  readonly name: string;
  readonly sql: Connection;
  readonly #services: Services;

  private constructor(services: Services, name: string, sql: Connection) {
    this.#services = services;
    this.name = name;
    this.sql = sql;
  }

  static async create(services: Services, name: string, statements: string): Promise<Shop> {
    const { context, server, worker } = services;
    const sql = await server.connect();
    context.after(async () => {
      sql.destroy();
      await worker.call("DELETE", `/connectors/${name}`).catch(() => {});
    });
    await sql.query(`CREATE DATABASE ${name}; USE ${name}; ${statements}`);
    return new Shop(services, name, sql);
  }

  /** Unless `settings` has a profile, it is that of Debezium's class and of earlier sources, which report differences. */
  add(settings: Fields = {}, state = "RUNNING"): Promise<unknown> {
    const config = {
      "connector.class": flavor,
      url: this.#services.server.url(this.name),
      profile: "default",
      ...settings,
    };
    return this.#services.worker.call("POST", "/connectors", { name: this.name, config, initial_state: state });
  }

  request(method: string, path: string, body?: object): Promise<unknown> {
    return this.#services.worker.call(method, `/connectors/${this.name}/${path}`, body);
  }

  async stop(): Promise<void> {
    await this.request("PUT", "stop");
    await this.untilStatus(/^STOPPED/);
  }

  untilStatus(pattern: RegExp): Promise<void> {
    return statusMatches(this.#services.worker, this.name, pattern);
  }

  /** The end of the binlog, as the first release has stored it. */
  async position(): Promise<Fields> {
    const [[status]] = await this.sql.query<RowDataPacket[]>(`SHOW ${hasOldNames ? "MASTER" : "BINARY LOG"} STATUS`);
    const [[row]] = await this.sql.query<RowDataPacket[]>(
      `SELECT @@${flavor === "mysql" ? "gtid_executed" : "gtid_binlog_pos"} AS gtids`,
    );
    return { file: status?.File, pos: Number(status?.Position), gtids: row?.gtids };
  }

  async resumeAt(offset: Fields): Promise<void> {
    await this.request("PATCH", "offsets", { offsets: [{ partition: { server: this.name }, offset }] });
    await this.request("PUT", "resume");
  }

  /** Returns a list that grows with the table's topic. */
  async envelopes(table: string): Promise<readonly Envelope[]> {
    const { kafka, context } = this.#services;
    const topic = `${this.name}.${this.name}.${table}`;
    await eventuallyEquals(async () => (await kafka.admin().topics.list()).some(({ name }) => name === topic), true);
    const consumer = kafka.consumer({ topics: topic, from: "earliest", isolation: "read_committed" });
    context.after(() => consumer.close());
    const envelopes: Envelope[] = [];
    void (async () => {
      for await (const { key, value } of consumer) {
        if (value === null) continue;
        const { op, before, after } = JSON.parse(String(value)) as Envelope;
        envelopes.push({ op, before, after, key: JSON.parse(String(key)) });
      }
    })();
    return envelopes;
  }

  /** Returns a function for the envelopes so far, each as its operation, its key's columns and its `id`. */
  async follow(table: string): Promise<() => string[]> {
    const envelopes = await this.envelopes(table);
    return () =>
      envelopes.map(({ op, key, before, after }) => `${op}(${Object.keys(key ?? {})})${(after ?? before)?.id ?? ""}`);
  }
}

export const keyed = (table: string, id: number): string =>
  `CREATE TABLE ${table} (id int PRIMARY KEY); INSERT INTO ${table} VALUES (${id});`;
