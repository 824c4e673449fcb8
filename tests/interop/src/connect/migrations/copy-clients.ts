/** Reads and damages copies with their own clients, and compares them with their source. */
import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import type { Db } from "mongodb";
import type { Dialect } from "./column-types.ts";
import type { Columns, Query } from "./migrated-database.ts";

type Row = Record<string, unknown>;

export interface CopyClient {
  read(table: string, columns: Columns): Promise<readonly Row[]>;
  /** Gives the column of one row the value of another row. */
  damage(table: string, column: string, id: number, from: number): Promise<unknown>;
}

/** `nameOf` returns the SQL for a table. */
export function sqlClient(
  dialect: Dialect | "duckdb",
  query: Query,
  nameOf: (table: string) => string = String,
): CopyClient {
  return {
    async read(table, columns) {
      const texts = Array.from(columns, ([name, { postgres }]) => {
        if (postgres !== "bytea" || dialect === "postgres")
          return `CAST(${name} AS ${dialect === "mysql" ? "char" : "text"})`;
        return `to_base64(${name})`;
      });
      const rows = await query(`SELECT id, ${texts} FROM ${nameOf(table)}`);
      return rows.map((row) => Object.fromEntries(["id", ...columns.keys()].map((name, at) => [name, row[at]])));
    },
    damage: (table, column, id, from) =>
      query(
        `UPDATE ${nameOf(table)} SET ${column} = (SELECT ${column} FROM ${nameOf(table)} WHERE id = ${from}) WHERE id = ${id}`,
      ),
  };
}

const parse = (text: string | null) =>
  JSON.parse(text ?? "null", (_, value, context?: { source: string }) =>
    /^-?\d{16,}$/.test(context?.source ?? "") ? BigInt(context?.source ?? 0) : value,
  );

const print = (row: Row): string =>
  JSON.stringify(row, (_, value) => (typeof value === "bigint" ? `#${value}` : value)).replaceAll(/"#(-?\d+)"/g, "$1");

export function redisClient(redis: Redis): CopyClient {
  const get = async (key: string): Promise<Row> => parse(await redis.get(key));
  return {
    read: async (table) => Promise.all((await redis.keys(`${table}:*`)).map(get)),
    damage: async (table, column, id, from) =>
      redis.set(
        `${table}:${id}`,
        print({ ...(await get(`${table}:${id}`)), [column]: (await get(`${table}:${from}`))[column] }),
      ),
  };
}

export function searchClient(url: string): CopyClient {
  const call = async (path: string, body?: string) => {
    const response = await fetch(
      `${url}/${path}`,
      body ? { method: "PUT", body, headers: { "content-type": "application/json" } } : {},
    );
    const text = await response.text();
    assert(response.ok, text);
    return parse(text);
  };
  return {
    async read(table) {
      await call(`${table}/_refresh`);
      return (await call(`${table}/_search?size=1000`)).hits.hits.map(({ _source }: Row) => _source);
    },
    async damage(table, column, id, from) {
      const [row, other] = await Promise.all([id, from].map((each) => call(`${table}/_source/${each}`)));
      await call(`${table}/_doc/${id}`, print({ ...row, [column]: other[column] }));
    },
  };
}

export function mongoClient(database: Db): CopyClient {
  return {
    read: (table) => database.collection(table).find({}, { useBigInt64: true }).toArray(),
    async damage(table, column, id, from) {
      const other = await database.collection(table).findOne({ id: from }, { promoteValues: false });
      await database.collection(table).updateOne({ id }, { $set: { [column]: other?.[column] } });
    },
  };
}

/** Returns texts such as `changed 7`, in the order of the keys. */
export async function findDifferences(
  source: CopyClient,
  copy: CopyClient,
  table: string,
  columns: Columns,
): Promise<string[]> {
  const textOf = (row: Row): string =>
    JSON.stringify(
      Array.from(columns, ([name, { normalize }]) => ((row[name] ?? null) === null ? null : normalize(row[name]))),
    );
  const read = async (client: CopyClient) => Map.groupBy(await client.read(table, columns), ({ id }) => Number(id));
  const [expected, actual] = [await read(source), await read(copy)];
  return [...new Set([...expected.keys(), ...actual.keys()])]
    .sort((a, b) => a - b)
    .flatMap((id) => {
      const [right, stored] = [expected, actual].map((rows) => rows.get(id)?.map(textOf).join());
      return right === stored
        ? []
        : `${right === undefined ? "extra" : stored === undefined ? "missing" : "changed"} ${id}`;
    });
}
