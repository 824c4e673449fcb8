/** The tables and indexes of the live cases as stores in memory, with seeded rows, changes and queries. */

import type { Random } from "@samsa/env";
import { liveCaseIndexes, liveCaseTables, randomOfTables } from "./live-cases.ts";
import { MemoryStores, type NamedRow } from "./memory-stores.ts";
import { randomRangeJoin, randomRead } from "./random-reads.ts";

type TableName = keyof typeof liveCaseTables;

/** 2026-01-01. */
const firstDay = 20_454;
const names = Object.keys(liveCaseTables) as TableName[];
const declarations = names.map(
  (name) =>
    `CREATE TABLE t_${name} (${liveCaseTables[name].replace("numeric(6,2)", "float8")});
    CREATE MATERIALIZED VIEW ${name} WITH (TASKS = 1) AS SELECT * FROM t_${name};`,
);

export class RandomStores extends MemoryStores {
  readonly #random: Random;
  readonly #idsMax: Readonly<Record<TableName, number>>;
  readonly #tables = new Map(names.map((name) => [name, new Map<number, NamedRow>()]));

  constructor(random: Random, orders = 120) {
    const indexes = liveCaseIndexes.flatMap((index) => (random.integer(5) > 0 ? [`CREATE INDEX ON ${index};`] : []));
    super([...declarations, ...indexes].join(""), {});
    this.#random = random;
    this.#idsMax = { orders, customers: 12, t: 9, u: 9 };
    for (const [name, rows] of this.#tables) {
      for (let id = 0; id < this.#idsMax[name]; id++)
        if (random.integer(4) > 0) rows.set(id, this.#randomRow(name, id));
      this.replace(name, [...rows.values()]);
    }
  }

  /** A query that `mayFail` divides by a column that is 0 in some rows. */
  randomQuery(mayFail: boolean): string {
    const random = this.#random;
    const generate = [randomRead, randomRead, randomRangeJoin, randomOfTables][random.integer(4)] as typeof randomRead;
    const text = generate(random).replaceAll("@o", "orders").replaceAll("@c", "customers");
    if (!mayFail) return text;
    return random.integer(2) === 0 && text.includes("WHERE o.")
      ? text.replace("WHERE o.", "WHERE 12 / o.customer > 0 AND o.")
      : text.replace(/^SELECT ([oc]\.id)(?=,| FROM)/, "SELECT $1 + 0 * (12 / ($1 % 5)) AS failing");
  }

  /** Inserts, updates or deletes one row. Returns the keys of its entries. */
  changeRow(): { readonly name: TableName; readonly keys: readonly string[] } {
    const name = [...names, "orders", "orders"][this.#random.integer(names.length + 2)] as TableName;
    const [rows, id] = [this.#tables.get(name) as Map<number, NamedRow>, this.#random.integer(this.#idsMax[name])];
    if (this.#random.integer(3) > 0 || !rows.delete(id)) rows.set(id, this.#randomRow(name, id));
    return { name, keys: this.replace(name, [...rows.values()]) };
  }

  #randomRow(name: TableName, id: number): NamedRow {
    const random = this.#random;
    const orNull = <Value>(value: Value): Value | null => (random.integer(8) === 0 ? null : value);
    const pick = (...texts: string[]): string | null => orNull(texts[random.integer(texts.length)] as string);
    if (name === "customers") return { id, city: orNull(random.integer(3)) };
    if (name !== "orders")
      return { id, a: orNull(random.integer(4)), b: orNull(random.integer(5)), c: pick("x", "y", "é") };
    return {
      id,
      customer: orNull(random.integer(12)),
      day: orNull(firstDay + random.integer(5)),
      price: orNull((random.integer(32) - 8) / 4),
      name: pick("", "a", "ab", "abc", "b", "éa"),
      paid: orNull(random.integer(2) === 0),
    };
  }
}
