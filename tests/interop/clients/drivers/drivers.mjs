// Prints what a driver for Node gets. Arguments: the folder with the packages, the driver, a file of statements, the URL.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { inspect } from "node:util";

const [folder, driver, file, connectionString] = process.argv.slice(2);
const load = createRequire(`${folder}/`);
const statements = readFileSync(file, "utf8").trim().split("\n");

async function show(label, work) {
  const result = await work.then(undefined, (error) => `error ${error.code ?? error.cause?.code ?? error.message}`);
  console.log(label, inspect(result, { depth: 9, breakLength: Number.POSITIVE_INFINITY, compact: true }));
}

/** The driver has to leave their types to the server. */
const parameterCases = [
  ["SELECT * FROM totals WHERE customer = $1", "anna"],
  ["SELECT id FROM orders WHERE id = ANY($1) ORDER BY id DESC LIMIT $2 OFFSET $3", [1, 2, 3], 1, 1],
  ["SELECT id FROM orders WHERE customer IN ($1, $2) AND total BETWEEN $3 AND $4", "anna", "x", 10.501, 1e12],
  ["SELECT id FROM orders WHERE ($1::text IS NULL OR customer = $1) ORDER BY id", null],
  ["SELECT id FROM orders WHERE customer ILIKE '%' || $1 || '%'", "EN"],
  ["SELECT id FROM orders WHERE placed > $1::timestamptz - $2::interval", new Date("2026-01-04"), "2 days"],
  ["SELECT id FROM samples WHERE short = $1 OR code = $2", "abc456789", "xyzz"],
  ["SELECT document ->> $1 AS b FROM samples WHERE document @> $2", "b", { b: "ü" }],
  ["SELECT $1 AS a, $2::int + 1 AS b, coalesce($3, 5) AS c, lower($4)", "x", 1, null, "Y"],
  ["SELECT * FROM unnest($1::int[], $2::int[], $3::text[]) WITH ORDINALITY t(a, b)", [1], [2, 3], null],
  ["SELECT * FROM unnest($1::int[], $2::text[]) t(id, name) JOIN orders USING (id)", [3, 4], ["a", "b"]],
  ["SELECT id FROM orders WHERE (placed, id) < ($1, $2) ORDER BY id", new Date("2026-01-02"), 5],
  ["SELECT id FROM orders WHERE customer = $1", "\0"],
  ["SELECT id FROM orders WHERE id = $1", "one"],
  ["SELECT id FROM orders WHERE id = $1", 3e9],
  ["SELECT id FROM samples WHERE token = $1", "none"],
];

async function runCases(query, sample) {
  for (const text of statements) await show(text, query(text, []));
  for (const [text, ...values] of parameterCases) await show(text, query(text, values));
  for (const [name, value] of Object.entries(sample))
    await show(name, query(`SELECT ${name} FROM samples WHERE ${name} = $1`, [value]));
}

const programs = {
  async pg() {
    const client = new (load("pg").Client)({ connectionString, statement_timeout: 60_000 });
    await client.connect();
    const query = async (text, values) => {
      const { command, rowCount, fields, rows } = await client.query({ text, values, rowMode: "array" });
      return [
        command,
        rowCount,
        fields.map((field) => `${field.name}:${field.dataTypeID}:${field.dataTypeModifier}`),
        rows,
      ];
    };
    await runCases(query, (await client.query("SELECT * FROM samples WHERE id = 1")).rows[0]);
    for (const [id, end] of ["ROLLBACK", "COMMIT"].entries()) {
      await client.query("BEGIN");
      await client.query({ name: "insert", text: "INSERT INTO notes VALUES ($1, $2)", values: [id, end] });
      await client.query(end);
    }
    await show("notes", query("SELECT * FROM notes"));
    await client.query("SET TIME ZONE 'Asia/Tokyo'");
    await show("zone", query("SELECT id, placed FROM orders WHERE placed = $1", ["2026-01-02 09:00"]));
    await show(
      "position",
      client.query("SELECT '🪲';\n SELECT 1,\n missing").catch(({ position }) => position),
    );
    await show("empty", query("-- nothing"));
    await client.end();
  },

  async "postgres.js"() {
    const sql = load("postgres").default(connectionString);
    const query = async (text, values) => {
      const rows = await sql.unsafe(text, values, { prepare: true }).values();
      return [rows.command, rows.count, rows.columns?.map(({ name, type }) => `${name}:${type}`), [...rows]];
    };
    await runCases(query, (await sql`SELECT * FROM samples WHERE id = 1`)[0]);
    await sql.begin(
      (inner) =>
        inner`INSERT INTO notes ${inner([
          { id: 1, body: "a" },
          { id: 2, body: "b" },
        ])}`,
    );
    await show(
      "undone",
      sql.begin((inner) => [inner`INSERT INTO notes VALUES (${3}, ${"c"})`, inner`SELECT missing`]),
    );
    await show("parts", Array.fromAsync(sql`SELECT * FROM notes ORDER BY id`.cursor(1)));
    await show(
      "pipeline",
      Promise.all(Array.from({ length: 30 }, (_, id) => sql`SELECT body FROM notes WHERE id = ${id}`)),
    );
    // The driver prepares its statement again after each of these.
    const one = await sql.reserve();
    for (const change of [
      "CREATE TABLE widened (id smallint PRIMARY KEY)",
      "ALTER TABLE widened ADD COLUMN added text",
      "ALTER TABLE widened ALTER COLUMN id TYPE integer",
      "DEALLOCATE ALL",
    ]) {
      await one.unsafe(change);
      for (const query of [one`SELECT * FROM widened`, one`DELETE FROM widened RETURNING *`])
        await show(
          change,
          query.then(({ columns }) => columns.map(({ type }) => type)),
        );
    }
    one.release();
    await sql.end();
  },

  async Kysely() {
    const { Kysely, PostgresDialect } = load("kysely");
    const { jsonArrayFrom, jsonObjectFrom } = load("kysely/helpers/postgres");
    const db = new Kysely({ dialect: new PostgresDialect({ pool: new (load("pg").Pool)({ connectionString }) }) });
    const ordersOf = (outer) =>
      outer
        .selectFrom("orders")
        .select(["id", "total"])
        .whereRef("orders.customer", "=", "totals.customer")
        .orderBy("id", "desc");
    const queries = [
      db.selectFrom("samples").selectAll().orderBy("id"),
      db.selectFrom("totals").selectAll().where("spent", ">", 6).orderBy("spent", "desc").limit(5).offset(0),
      db
        .selectFrom("totals as t")
        .innerJoin("orders as o", "o.customer", "t.customer")
        .select(["o.id", "t.spent as allSpent"])
        .where("o.id", "in", [1, 3])
        .orderBy("o.id"),
      db
        .selectFrom("orders")
        .select(["customer", db.fn.countAll().as("n")])
        .groupBy("customer")
        .having(db.fn.countAll(), ">", 1),
      db
        .selectFrom("totals")
        .select((outer) => [
          jsonArrayFrom(ordersOf(outer)).as("all"),
          jsonObjectFrom(ordersOf(outer).limit(1)).as("last"),
        ])
        .orderBy("customer"),
      db.insertInto("notes").values({ id: 1, body: "a" }).returningAll(),
      db
        .insertInto("notes")
        .values({ id: 1, body: "b" })
        .onConflict((on) => on.column("id").doUpdateSet({ body: "c" })),
      db.selectFrom("missing").selectAll(),
    ];
    for (const query of queries) await show(query.compile().sql, query.execute());
    await db.transaction().execute((inner) => inner.insertInto("notes").values({ id: 2, body: "d" }).execute());
    await show("notes", db.selectFrom("notes").selectAll().orderBy("id").execute());
    await db.destroy();
  },

  async Drizzle() {
    const { and, count, desc, eq, gte, inArray, relations, sql, sum } = load("drizzle-orm");
    const { integer, numeric, pgTable, text, timestamp } = load("drizzle-orm/pg-core");
    const orders = pgTable("orders", {
      id: integer(),
      customer: text(),
      total: numeric(),
      placed: timestamp({ withTimezone: true }),
    });
    const totals = pgTable("totals", { customer: text(), spent: numeric() });
    const notes = pgTable("notes", { id: integer(), body: text() });
    const ofTotals = relations(totals, ({ many }) => ({ all: many(orders) }));
    const ofOrders = relations(orders, ({ one }) => ({
      sums: one(totals, { fields: [orders.customer], references: [totals.customer] }),
    }));
    const db = load("drizzle-orm/node-postgres").drizzle(connectionString, {
      schema: { orders, totals, ofTotals, ofOrders },
    });
    const queries = [
      db
        .select()
        .from(orders)
        .where(and(inArray(orders.id, [1, 2]), gte(orders.placed, new Date("2026-01-02")))),
      db
        .select()
        .from(totals)
        .leftJoin(orders, eq(orders.customer, totals.customer))
        .orderBy(desc(orders.id))
        .limit(2)
        .offset(1),
      db.select({ n: count(), sum: sum(orders.total) }).from(orders),
      db.query.totals.findMany({ with: { all: { orderBy: desc(orders.id), limit: 2 } }, orderBy: totals.customer }),
      db.query.orders.findFirst({ with: { sums: true }, where: eq(orders.id, 3) }),
      db.insert(notes).values({ id: 1, body: "a" }).returning(),
      db.update(notes).set({ body: "b" }).where(eq(notes.id, 1)).returning({ body: notes.body }),
      db.insert(notes).values({ id: 2 }),
    ];
    for (const query of queries) await show(query.toSQL().sql, query);
    const prepared = db
      .select()
      .from(totals)
      .where(eq(totals.customer, sql.placeholder("name")))
      .prepare("by_name");
    for (const name of ["anna", "ben"]) await show(name, prepared.execute({ name }));
    await show(
      "undone",
      db.transaction((inner) => inner.delete(notes).then(() => inner.rollback())),
    );
    await show("notes", db.$count(notes));
    await db.$client.end();
  },
};

await programs[driver]();
