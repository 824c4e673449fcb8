// A driver loads rows with COPY, moves the sequence past them, and exports a view. A bad load writes nothing.
import { execFileSync } from "node:child_process";
import { text } from "node:stream/consumers";
import postgres from "postgres";

const sql = postgres(process.env.PG_URL, { max: 1, onnotice() {} });
await sql`CREATE TABLE orders (id serial PRIMARY KEY, customer text, total numeric(10,2), tags text[]) WITH (STORED = true)`;
await sql`CREATE MATERIALIZED VIEW totals AS SELECT customer, sum(total) AS spent FROM orders GROUP BY customer`;
const csv = 'id,customer,total,tags\n1,"Lee, Ann",10.5,"{new,gift}"\n2,Bo,3,\n3,"Lee, Ann",1,{}\n';
const load = await sql`COPY orders FROM STDIN (FORMAT csv, HEADER MATCH)`.writable();
await new Promise((resolve, reject) => load.on("error", reject).on("finish", resolve).end(csv));
await sql`SELECT setval(pg_get_serial_sequence('orders', 'id'), 100)`;
const [{ id }] = await sql`INSERT INTO orders (customer, total) VALUES ('Cy', 2) RETURNING id`;
const totals = await text(
  await sql`COPY (SELECT * FROM totals ORDER BY spent DESC) TO STDOUT (FORMAT csv, HEADER)`.readable(),
);
await sql.end();

function psql(statement, input) {
  const args = [process.env.SAMSA, "psql", process.env.SQL_URL, "-c", statement];
  try {
    return execFileSync(process.execPath, args, { input, encoding: "utf8", stdio: "pipe" });
  } catch ({ status }) {
    return status;
  }
}
const duplicate = psql("COPY orders (id, customer) FROM STDIN", "7\tDi\n1\ttwin\n");
const loaded = psql("COPY orders (id, customer) FROM STDIN", "8\tEd\n");
const exported = psql("COPY (SELECT * FROM orders ORDER BY id) TO STDOUT");
console.log(JSON.stringify({ id, totals, duplicate, loaded, exported }));
