/**
 * An application that works with its database while all else is killed: small transactions, huge ones, changed keys,
 * rollbacks, new tables and new columns. Each row counts its own changes in `changes`.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { randomInt } from "@samsa/env/seeds";
import type { Sql } from "postgres";

/** The row whose change is the last of its table. */
export const lastRow = -1;

const writers = 4;
const hugeTransactionRows = 100_000;
/** What a killed server or a deadlock does to a statement. */
const expected = /rollback|duplicate key|deadlock|CONNECTION|ECONN|terminat|starting up|shutting down|recovery|closed/i;

export class ShopLoad {
  readonly #sql: Sql;
  #isRunning = true;
  #work: Promise<unknown> = Promise.resolve();
  #tables = ["items"];

  constructor(sql: Sql) {
    this.#sql = sql;
  }

  get tables(): readonly string[] {
    return [...this.#tables, "huge"];
  }

  async start(): Promise<void> {
    await this.#sql.unsafe(`
      CREATE TABLE items (id int PRIMARY KEY, changes int NOT NULL DEFAULT 0, price numeric(10,2), note text);
      CREATE TABLE huge (id int PRIMARY KEY, changes int NOT NULL DEFAULT 0);
      INSERT INTO items SELECT i, 0, i * 1.5, 'first' FROM generate_series(1, 2000) i`);
    const all = Array.from({ length: writers }, (_, writer) => this.#write(writer));
    this.#work = Promise.all(all);
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    await this.#work;
    for (const table of this.tables) await this.#sql.unsafe(`INSERT INTO ${table} (id) VALUES (${lastRow})`);
  }

  /** Once the table's rows are read, this change comes last in its topic. */
  async end(table: string): Promise<void> {
    await this.#sql.unsafe(`UPDATE ${table} SET changes = 1 WHERE id = ${lastRow}`);
  }

  /** A table with rows, and a column for an old one. */
  async grow(number: number): Promise<void> {
    const name = `items_${number}`;
    await this.#try(async () => {
      await this.#sql.begin(async (sql) => {
        await sql.unsafe(`CREATE TABLE ${name} (id int PRIMARY KEY, changes int NOT NULL DEFAULT 0, price numeric, note text);
          INSERT INTO ${name} SELECT i, 0, i, 'late' FROM generate_series(1, 3000) i;
          ALTER TABLE items ADD COLUMN extra_${number} date DEFAULT '2026-01-01'`);
      });
      this.#tables = [...this.#tables, name];
    });
  }

  async addHugeTransaction(number: number): Promise<void> {
    const first = number * hugeTransactionRows;
    await this.#try(() =>
      this.#sql.unsafe(
        `INSERT INTO huge SELECT i FROM generate_series(${first}, ${first + hugeTransactionRows - 1}) i`,
      ),
    );
  }

  async #write(writer: number): Promise<void> {
    while (this.#isRunning) {
      const table = this.#tables[randomInt(this.#tables.length)] as string;
      await this.#try(() =>
        this.#sql.begin(async (sql) => {
          for (let count = randomInt(1, 8); count > 0; count--) {
            // Writers have rows of their own, so that they do not wait for each other.
            const id = randomInt(700) * writers + writer;
            const dice = randomInt(12);
            if (dice === 0) await sql.unsafe(`DELETE FROM ${table} WHERE id = ${id}`);
            else if (dice === 1) {
              const next = id + writers * 700 + writers * randomInt(5000);
              await sql.unsafe(`UPDATE ${table} SET id = ${next}, changes = changes + 1 WHERE id = ${id}`);
            } else {
              await sql.unsafe(`INSERT INTO ${table} VALUES (${id}, 0, ${id}.25, 'new') ON CONFLICT (id)
                DO UPDATE SET changes = ${table}.changes + 1, note = 'changed'`);
            }
          }
          if (randomInt(20) === 0) throw new Error("rollback");
        }),
      );
      await sleep(randomInt(10));
    }
  }

  async #try(work: () => Promise<unknown>): Promise<void> {
    try {
      await work();
    } catch (error) {
      const { code, message } = error as { readonly code?: string; readonly message: string };
      if (!expected.test(`${code} ${message}`)) throw error;
      await sleep(100);
    }
  }
}
