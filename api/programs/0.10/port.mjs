// A program migrates, writes and reads with a PostgreSQL driver: parameters, a transaction, an index and error codes.
import postgres from "postgres";

const sql = postgres(process.env.PG_URL, { max: 1, onnotice() {} });
await sql`CREATE TABLE orders (
  id serial PRIMARY KEY, customer text NOT NULL, total numeric(10,2), placed timestamptz, tags text[], details jsonb)`;
await sql`CREATE MATERIALIZED VIEW best_customers AS
  SELECT customer, count(*) AS orders, sum(total) AS "totalSpent", max(placed) AS newest FROM orders GROUP BY customer`;
await sql`CREATE INDEX by_spent ON best_customers ("totalSpent" DESC)`;
const placed = new Date("2024-05-04T09:00:00Z");
const [inserted] = await sql`INSERT INTO orders (customer, total, placed, tags, details)
  VALUES (${"anna"}, ${10.5}, ${placed}, ARRAY['new'], ${sql.json({ gift: true })}) RETURNING *`;
await sql.begin(async (transaction) => {
  await transaction`INSERT INTO orders (customer, total) VALUES ('anna', 20), ('ben', 5), ('carl', 1)`;
  await transaction`UPDATE orders SET total = total + 1 WHERE customer = ${"ben"}`;
  await transaction`DELETE FROM orders WHERE customer = 'carl'`;
});
const codeOf = (work) => work.then(() => "none").catch(({ code }) => code);
const codes = [
  await codeOf(
    sql.begin(async (transaction) => {
      await transaction`DELETE FROM orders WHERE customer = 'ben'`;
      await transaction`INSERT INTO orders (id, customer) VALUES (1, 'twin')`;
    }),
  ),
  await codeOf(sql`INSERT INTO orders (total) VALUES (1)`),
  await codeOf(sql`SELECT * FROM missing`),
  await codeOf(sql`SELECT missing FROM orders`),
];
const best = await sql`SELECT * FROM best_customers ORDER BY "totalSpent" DESC LIMIT ${5}`;
const columns = await sql`SELECT data_type FROM information_schema.columns
  WHERE table_name = 'best_customers' ORDER BY ordinal_position`.values();
await sql.end();
console.log(JSON.stringify({ inserted, codes, best, types: columns.flat() }));
