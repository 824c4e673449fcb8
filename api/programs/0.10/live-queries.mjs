// A server offers each user a live query, and a page follows it through a new row and a replaced view.
import { once } from "node:events";
import { createServer } from "node:http";
import postgres from "postgres";
import { connectLive, connectSql, createLiveHandler } from "samsa/live";

const sql = postgres(process.env.PG_URL, { max: 1, onnotice() {} });
await sql`CREATE TABLE items (id int PRIMARY KEY, order_id int, customer int, cents int)`;
await sql`CREATE MATERIALIZED VIEW order_totals AS
  SELECT order_id AS id, customer, sum(cents)::int AS cents FROM items GROUP BY 1, 2`;
await sql`CREATE INDEX by_customer ON order_totals (customer, id DESC)`;
await sql`INSERT INTO items VALUES (1, 1, 7, 250), (2, 2, 8, 999)`;

const db = connectSql({ url: process.env.SQL_URL });
const total = await db.with({ fresh: true }).one`SELECT count(*) AS orders, sum(cents) AS cents FROM order_totals`;
const live = createLiveHandler({
  authenticate: (request) => ({ id: Number(request.headers.get("authorization")) }),
  queries: {
    newest: (user, count) =>
      db.live`SELECT id, cents FROM order_totals WHERE customer = ${user.id} ORDER BY id DESC LIMIT ${count}`,
    secret: () => null,
  },
});
const server = createServer(live.node).listen(0, "127.0.0.1");
await once(server, "listening");
const app = connectLive({ url: `http://127.0.0.1:${server.address().port}/`, headers: () => ({ authorization: "7" }) });

/** Resolves with the first rows and status that match. */
async function until(query, matches) {
  const { promise, resolve } = Promise.withResolvers();
  const unsubscribe = query.subscribe((rows, { status }) => matches(rows, status) && resolve({ status, rows }));
  return promise.finally(unsubscribe);
}

const newest = app.query("newest", 2);
const unsubscribe = newest.subscribe(() => {});
const states = [await until(newest, (rows) => rows.length > 0)];
const changed = until(newest, (rows) => rows.length > 1);
await sql`INSERT INTO items VALUES (3, 1, 7, 100), (4, 3, 7, 40)`;
states.push(await changed);
const replaced = until(newest, ([first]) => first?.cents === 80);
await sql`CREATE OR REPLACE MATERIALIZED VIEW order_totals AS
  SELECT order_id AS id, customer, 2 * sum(cents)::int AS cents FROM items GROUP BY 1, 2`;
states.push(await replaced, await until(app.query("secret"), (_, status) => status === "failed"));
await sql`DELETE FROM items WHERE id = 4`;
const read = await app.query("newest", 1).read({ fresh: true });
unsubscribe();
live.close();
server.close();
await sql.end();
console.log(JSON.stringify({ total, states, read }));
