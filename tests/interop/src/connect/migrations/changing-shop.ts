/** A database with a connector, and the changes after which its commits may not reach a view. */

import assert from "node:assert/strict";
import type { Kafka } from "@samsa/client";
import type { SeededPrng } from "@samsa/env/simulated";
import { eventually } from "../copied-database.ts";

/** `events` is partitioned. */
export const shopTables = ["members", "notes", "events"] as const;
type Table = (typeof shopTables)[number];

interface ShopOptions {
  /** Of the database, the connector and its role. */
  readonly name: string;
  /** Otherwise the connector has a role that can only read, and someone else maintains the publication. */
  readonly isOwner: boolean;
  readonly url: string;
  readonly random: SeededPrng;
  readonly commit: (statements: string) => Promise<void>;
  readonly kafka: Kafka;
  readonly connector: (method: string, path: string, body?: object) => Promise<string>;
}

const idsMax = 8;
const upperPartition = `FOR VALUES FROM (4) TO (${idsMax})`;

export class ChangingShop {
  readonly name: string;
  readonly commit: ShopOptions["commit"];
  readonly publication: string;
  /** The statements for a missing table or partition are skipped. */
  readonly missing: Set<string> = new Set();
  readonly #options: ShopOptions;
  #count = 0;

  constructor(options: ShopOptions) {
    this.name = options.name;
    this.commit = options.commit;
    this.publication = `samsa_${options.name}`;
    this.#options = options;
  }

  async open(): Promise<void> {
    const { name, publication } = this;
    await this.commit(`CREATE ROLE ${name} LOGIN REPLICATION ${this.#options.isOwner ? "SUPERUSER" : ""};
      CREATE PUBLICATION ${publication} WITH (publish_via_partition_root = true);
      ${shopTables.map((table) => this.create(table) + this.share(table)).join("")}`);
    await this.configure();
  }

  next(): number {
    return ++this.#count;
  }

  create(table: Table): string {
    const partitions = `PARTITION BY RANGE (id); CREATE TABLE lower_events PARTITION OF events FOR VALUES FROM (0) TO (4);
      CREATE TABLE upper_events PARTITION OF events ${upperPartition}`;
    return `CREATE TABLE ${table} (id int PRIMARY KEY, body text) ${table === "events" ? partitions : ""}; ${this.fill(table, 0)}`;
  }

  /** It leaves out some rows, so that those of an earlier table would be noticed. */
  fill(table: string, firstId: number): string {
    return `INSERT INTO ${table} (id, body) SELECT id, 'seed ${this.next()}' FROM generate_series(${firstId + this.#options.random.integer(2)}, ${idsMax - 1}, 2) id;`;
  }

  /** What the owner does for a role that can only read. */
  share(table: Table): string {
    return `GRANT SELECT ON ${table} TO ${this.name}; ${this.publish(table)}`;
  }

  /** A connector with the owner's role can be quicker. */
  publish(table: Table): string {
    return `DO $$ BEGIN ALTER PUBLICATION ${this.publication} ADD TABLE ${table}; EXCEPTION WHEN duplicate_object OR unique_violation THEN END $$;`;
  }

  /** One transaction that changes one row and deletes one in each table. */
  writeRows(): Promise<void> {
    const { random } = this.#options;
    const statements = shopTables.flatMap((table) => {
      if (this.missing.has(table)) return [];
      const ids = table === "events" && this.missing.has("upper_events") ? 4 : idsMax;
      return `DELETE FROM ${table} WHERE id = (SELECT id FROM ${table} ORDER BY (id + ${random.integer(ids)}) % ${ids} LIMIT 1);
        INSERT INTO ${table} (id, body) VALUES (${random.integer(ids)}, 'row ${this.next()}') ON CONFLICT (id) DO UPDATE SET body = excluded.body;`;
    });
    return this.commit(statements.join(""));
  }

  async configure(settings: object = {}): Promise<void> {
    const url = this.#options.url.replace("//postgres@", `//${this.name}@`);
    const config = { "connector.class": "postgresql", url, profile: "copy", ...settings };
    await eventually(() => this.call("PUT", "/config", config));
  }

  call(method: string, path: string, body: object = {}): Promise<string> {
    return this.#options.connector(method, this.name + path, method === "GET" ? undefined : body);
  }

  async stop(): Promise<void> {
    await this.call("PUT", "/stop");
    await eventually(async () => assert.match(await this.call("GET", "/status"), /STOPPED.*"tasks":\[\]/));
  }

  /** Resolves when the snapshots of all tables have begun. No table is empty, and nobody else writes. */
  async snapshot(): Promise<void> {
    const partitions = shopTables.map((table) => ({ topic: `${this.name}.public.${table}`, partition: 0 }));
    const listEnds = async (): Promise<number[]> =>
      (await this.#options.kafka.admin().records.offsets(partitions, "latest")).map(({ offset = 0 }) => offset);
    const before = await listEnds();
    for (const table of shopTables) await this.call("POST", "/snapshots", { table: `public.${table}` });
    await eventually(async () => assert((await listEnds()).every((end, index) => end !== before[index])));
  }

  async recreateTopic(table: Table): Promise<void> {
    const { topics } = this.#options.kafka.admin();
    const name = `${this.name}.public.${table}`;
    await topics.delete([name]);
    await topics.create([{ name, partitions: 1 }]);
  }

  /** `undo` brings the table or partition back. */
  async without(name: string, statements: string, undo: string): Promise<Undo> {
    await this.commit(statements);
    this.missing.add(name);
    return async () => {
      await this.commit(undo);
      this.missing.delete(name);
    };
  }
}

type Undo = () => Promise<unknown>;
type Change = (shop: ChangingShop, table: Table) => Promise<Undo | undefined>;

const byStatements =
  (
    statementsOf: (shop: ChangingShop, table: Table, number: number) => readonly [change: string, undo?: string],
  ): Change =>
  async (shop, table) => {
    const [change, undo] = statementsOf(shop, table, shop.next());
    await shop.commit(change);
    return undo === undefined ? undefined : () => shop.commit(undo);
  };

export const changesOfShop: Readonly<Record<string, Change>> = {
  truncate: byStatements((_, table) => [`TRUNCATE ${table}`]),
  "add and drop a column": byStatements((_, table, number) => [
    `ALTER TABLE ${table} ADD c${number} int DEFAULT 1`,
    `ALTER TABLE ${table} DROP c${number}`,
  ]),
  "rewrite a column": byStatements((_, table, number) => [
    `ALTER TABLE ${table} ALTER body TYPE text USING body || ' ${number}'`,
  ]),
  "rename a table": (shop, table) =>
    shop.without(
      table,
      `ALTER TABLE ${table} RENAME TO former_${table}; UPDATE former_${table} SET body = 'renamed ${shop.next()}'`,
      `ALTER TABLE former_${table} RENAME TO ${table}`,
    ),
  "drop a table": (shop, table) => shop.without(table, `DROP TABLE ${table}`, shop.create(table) + shop.share(table)),
  "replace a table": byStatements((shop, table) => [`DROP TABLE ${table}; ${shop.create(table)}`, shop.share(table)]),
  "truncate a partition": byStatements(() => ["TRUNCATE upper_events"]),
  "replace a partition": (shop) =>
    shop.without(
      "upper_events",
      "DROP TABLE upper_events",
      `CREATE TABLE upper_events (LIKE events INCLUDING ALL); ${shop.fill("upper_events", 4)}
       ALTER TABLE events ATTACH PARTITION upper_events ${upperPartition}`,
    ),
  "detach a partition": (shop) =>
    shop.without(
      "upper_events",
      `ALTER TABLE events DETACH PARTITION upper_events; UPDATE upper_events SET body = 'detached ${shop.next()}'`,
      `ALTER TABLE events ATTACH PARTITION upper_events ${upperPartition}`,
    ),
  "revoke SELECT before a rewrite": byStatements((shop, table, number) => [
    `REVOKE SELECT ON ${table} FROM ${shop.name}; ALTER TABLE ${table} ALTER body TYPE text USING body || ' ${number}'`,
    shop.share(table),
  ]),
  "unpublish a table": byStatements((shop, table) => [
    `ALTER PUBLICATION ${shop.publication} DROP TABLE ${table}`,
    shop.publish(table),
  ]),
  "publish only inserts": byStatements(({ publication }) => [
    `ALTER PUBLICATION ${publication} SET (publish = 'insert')`,
    `ALTER PUBLICATION ${publication} SET (publish = 'insert, update, delete, truncate')`,
  ]),
  async "exclude a table"(shop, table) {
    await shop.configure({ "table.exclude.list": `public.${table}` });
    return () => shop.configure();
  },
  async "create a topic again"(shop, table) {
    await shop.recreateTopic(table);
    return undefined;
  },
  async "stop the connector"(shop) {
    await shop.stop();
    return () => shop.call("PUT", "/resume");
  },
  async "add the connector again, without its slot"(shop) {
    await shop.call("DELETE", "");
    await shop.configure();
    return async () => {
      await shop.stop();
      await eventually(() => shop.call("DELETE", "/offsets"));
      await shop.call("PUT", "/resume");
    };
  },
};
