/** PostgreSQL's rows for the random cases of views. */
import { toPostgres, type ViewCase } from "@samsa/sql/testing";
import { Postgres } from "./postgres.ts";

const columns = 'a int, b int, c text COLLATE "C"';

export function openViewOracle(): Promise<Postgres> {
  return Postgres.open([
    `SET TIME ZONE 'UTC'; CREATE TABLE s (${columns}, ts timestamptz);`,
    `CREATE TABLE t (id int PRIMARY KEY, ${columns}); CREATE TABLE u (LIKE t INCLUDING ALL);`,
  ]);
}

export async function applyInputs(postgres: Postgres, inputs: ViewCase["steps"][number]): Promise<void> {
  const statements = inputs.map(({ topic, key, value }) => {
    const row = `FROM json_to_record('${value}') AS x (a int, b int, c text, ts bigint);`;
    if (key === null) return `INSERT INTO s SELECT a, b, c, to_timestamp(ts / 1000) ${row}`;
    return `DELETE FROM ${topic} WHERE id = ${key}; ${value === null ? "" : `INSERT INTO ${topic} SELECT ${key}, a, b, c ${row}`}`;
  });
  await postgres.rows(`DO $$ BEGIN ${statements.join("\n")} END $$`);
}

/** Sorted, in JSON. */
export async function expectedRows(postgres: Postgres, query: string): Promise<string[]> {
  return (await postgres.rows(toPostgres(query))).map(([a, b, c]) => JSON.stringify({ a, b, c })).sort();
}
