/** A seed's live queries, the commits that change their tables, and the result of each query after each commit. */

import type { Random } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { parseExact } from "../../live-client/exact-json.ts";
import { createRowEncoder } from "../../serving/live-server/encode-rows.ts";
import { queryFinalRows } from "../final-rows.ts";
import { openTestService, runStatements } from "../open-test-service.ts";
import { postgresqlGrammar } from "./random-postgresql-queries.ts";
import { randomQuery } from "./random-queries.ts";
import { randomRangeJoin, randomRead } from "./random-reads.ts";

type TableName = keyof typeof liveCaseTables;

interface CaseQuery {
  readonly text: string;
  readonly isOrdered: boolean;
  /** The same query, with some of its literals as the values of a template. */
  readonly template: { readonly sql: readonly string[]; readonly values: readonly unknown[] };
}

export interface LiveCase {
  readonly queries: readonly CaseQuery[];
  /** A row is null for a deletion. The first commit changes nothing. */
  readonly commits: readonly { readonly table: TableName; readonly rows: ReadonlyMap<number, object | null> }[];
  readonly random: Random;
}

export const liveCaseTables = {
  orders: "id int PRIMARY KEY, customer int, day date, price numeric(6,2), name text, paid boolean",
  customers: "id int PRIMARY KEY, city int",
  t: "id int PRIMARY KEY, a int, b int, c text",
  u: "id int PRIMARY KEY, a int, b int, c text",
} as const;

export const liveCaseIndexes: readonly string[] = [
  "orders (customer, day DESC)",
  "orders (price)",
  "t (a)",
  "u (a, b)",
  "orders (name DESC)",
  "orders (paid, day NULLS FIRST)",
  "customers (city)",
  "orders (day, id DESC)",
];

export function randomLiveCase(seed: number): LiveCase {
  const { random } = createSimulation({ seed }).world("live");
  const queries = Array.from({ length: 36 }, (_, index) => {
    const isOrdered = index % 3 > 0;
    const text = isOrdered
      ? (index % 6 === 1 ? randomRangeJoin : randomRead)(random)
          .replaceAll("@o", "orders")
          .replaceAll("@c", "customers")
      : randomOfTables(random);
    return { text, isOrdered, template: templateOf(text) };
  });
  const tables = ["orders", "customers", "t", "u", "orders", "orders"] as const;
  const commits = Array.from({ length: 40 }, (_, index) => {
    const table = tables[index <= 4 ? index % 4 : random.integer(tables.length)] as TableName;
    const count = index === 0 ? 0 : index <= 4 || random.integer(8) === 0 ? 30 : 1 + random.integer(3);
    const idsMax = table === "orders" ? 120 : table === "customers" ? 12 : 9;
    const ids = Array.from({ length: count }, () => random.integer(idsMax));
    return {
      table,
      rows: new Map(ids.map((id) => [id, random.integer(4) === 0 ? null : randomRow(random, table, id)])),
    };
  });
  return { queries, commits, random };
}

/** The grammar also has a stream, and windows of its time. */
export function randomOfTables(random: Random): string {
  const text = randomQuery(random, 1, postgresqlGrammar);
  return /TUMBLE|HOP|SESSION|\bts\b/.test(text) ? randomOfTables(random) : text.replace(/\bs\b/g, "t");
}

function templateOf(text: string): CaseQuery["template"] {
  const parts = text.split(/(?<= [=<>]+ )(\d+|'[^']*')(?![\d.e])/);
  return {
    sql: parts.filter((_, at) => at % 2 === 0),
    values: parts.filter((_, at) => at % 2 === 1).map((part) => (part[0] === "'" ? part.slice(1, -1) : Number(part))),
  };
}

function randomRow(random: Random, table: TableName, id: number): object {
  const orNull = (value: unknown): unknown => (random.integer(8) === 0 ? null : value);
  const pick = (...texts: string[]): unknown => orNull(texts[random.integer(texts.length)]);
  if (table === "customers") return { id, city: random.integer(3) };
  if (table !== "orders")
    return { id, a: orNull(random.integer(4)), b: orNull(random.integer(5)), c: pick("x", "y", "é") };
  return {
    id,
    customer: orNull(random.integer(12)),
    day: orNull(`2026-01-0${1 + random.integer(5)}`),
    price: orNull((random.integer(32) - 8) / 4),
    name: pick("", "a", "ab", "abc", "b", "éa"),
    paid: orNull(random.integer(2) === 0),
  };
}

/** Equal for equal results of a live query and of PostgreSQL's driver. */
export function resultText({ isOrdered }: CaseQuery, rows: readonly (readonly unknown[])[]): string {
  const decoded = (value: unknown): unknown => (typeof value === "string" ? parseExact(JSON.stringify(value)) : value);
  const textOf = (value: unknown): unknown => (value === null ? null : String(Object(decoded(value)).valueOf()));
  const lines = rows.map((row) => JSON.stringify(row.map(textOf)));
  return (isOrdered ? lines : lines.sort()).join();
}

/** By query and commit. They come from one-off SELECTs that read all rows of plain tables. */
export async function resultsOfLiveCase({ queries, commits }: LiveCase): Promise<string[][]> {
  const service = openTestService();
  runStatements(service, "SET 'samsa.sql.dialect' = 'postgresql';");
  for (const [name, columns] of Object.entries(liveCaseTables))
    runStatements(service, `CREATE TABLE ${name} (${columns}) WITH (KAFKA_TOPIC = '${name}', FORMAT = 'JSON');`);
  const results = queries.map((): string[] => []);
  for (const { table, rows } of commits) {
    for (const [id, row] of rows)
      service.write(table, { key: Buffer.from(`${id}`), value: row && Buffer.from(JSON.stringify(row)), timestamp: 1 });
    for (const [index, query] of queries.entries()) {
      const own = results[index] as string[];
      own.push(
        (new RegExp(`\\b${table}\\b`).test(query.text) ? undefined : own.at(-1)) ?? (await select(service, query)),
      );
    }
  }
  return results;
}

async function select(service: ReturnType<typeof openTestService>, query: CaseQuery): Promise<string> {
  const { columns, rows } = await queryFinalRows(service, `${query.text};`);
  const { encode } = createRowEncoder(columns.map(({ name, type }) => ({ written: name, type })));
  return resultText(
    query,
    rows.map((row) => JSON.parse(encode(row))),
  );
}
