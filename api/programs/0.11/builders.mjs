// Kysely and Drizzle build the SELECTs of live queries. NODE_DRIVERS is the folder in which they are installed.
import { createRequire } from "node:module";
import postgres from "postgres";
import { connectSql } from "samsa/live";

const load = createRequire(`${process.env.NODE_DRIVERS}/`);
const { Kysely, PostgresDialect } = load("kysely");
const { eq, inArray } = load("drizzle-orm");
const { integer, pgTable, QueryBuilder, text } = load("drizzle-orm/pg-core");

const pg = postgres(process.env.PG_URL, { max: 1, onnotice() {} });
await pg`CREATE TABLE teams (id int PRIMARY KEY, name text) WITH (STORED = true)`;
await pg`CREATE TABLE issues (id int PRIMARY KEY, team int, title text) WITH (STORED = true)`;
await pg`INSERT INTO teams VALUES (1, 'house'), (2, 'harbour')`;
await pg`INSERT INTO issues VALUES (1, 1, 'roof'), (2, 2, 'boat')`;

const names = ["house", "it's"];
const ofKysely = new Kysely({ dialect: new PostgresDialect({}) })
  .selectFrom("issues")
  .innerJoin("teams", "teams.id", "issues.team")
  .select(["issues.title", "teams.name as teamName"])
  .where("teams.name", "in", names)
  .orderBy("issues.id")
  .limit(5);
const teams = pgTable("teams", { id: integer(), name: text() });
const issues = pgTable("issues", { id: integer(), team: integer(), title: text() });
const ofDrizzle = new QueryBuilder()
  .select({ title: issues.title, teamName: teams.name })
  .from(issues)
  .innerJoin(teams, eq(teams.id, issues.team))
  .where(inArray(teams.name, names))
  .orderBy(issues.id)
  .limit(5);

const db = connectSql({ url: process.env.SQL_URL });
const built = { kysely: ofKysely, compiled: ofKysely.compile(), drizzle: ofDrizzle, toSql: ofDrizzle.toSQL() };
const queries = Object.entries(built).map(([name, query]) => [name, db.live(query)]);
const unsubscribes = queries.map(([, query]) => query.subscribe(() => {}));
const read = await db.with({ fresh: true }).all(ofKysely);
await pg`UPDATE teams SET name = ${"it's"} WHERE id = 2`;
const followed = {};
for (const [name, query] of queries) {
  await query.read({ fresh: true });
  followed[name] = query.getSnapshot().rows;
}
for (const unsubscribe of unsubscribes) unsubscribe();
await pg.end();
console.log(JSON.stringify({ read, followed }));
