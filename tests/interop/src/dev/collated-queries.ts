/** Compares random queries over texts with capitals, accents and punctuation between a database and its copy. */
import assert from "node:assert/strict";
import { randomInt } from "@samsa/env/seeds";
import postgres from "postgres";
import { eventuallyEquals } from "../connect/conditions.ts";
import { type DevProject, follow } from "./dev-project.ts";

export type RunQuery = (text: string) => Promise<readonly Readonly<Record<string, unknown>>[]>;

const queryCount = Number(process.env.SAMSA_QUERIES ?? 150);
const pick = <Item>(items: readonly Item[]): Item => items[randomInt(items.length)] as Item;
const characters = [..."aaAAbBeEoOzZäÄéÉèöÖåñßø12 -_.,@&"];
const randomText = (length = randomInt(1, 5)): string => `'${Array.from({ length }, () => pick(characters)).join("")}'`;

/** Both tables have the columns `id`, `name` and `other`. */
export const randomRows = (table: string, first: number, count: number): string =>
  `INSERT INTO ${table} VALUES ${Array.from({ length: count }, (_, at) => `(${first + at}, ${randomText()}, ${randomText(2)})`)}`;

/** No result shows one of several texts that are equal, since a database can choose any. */
function randomQuery(): string {
  const [column, direction, text] = [pick(["name", "name", "other"]), pick(["", " DESC"]), randomText(randomInt(1, 3))];
  const condition = pick([
    `${column} ${pick(["<", "<=", ">", ">=", "=", "<>"])} ${text}`,
    `${column} BETWEEN ${text} AND ${randomText()}`,
    `${column} IN (${text}, ${randomText(1)}, ${randomText(1)})`,
    `${column} = ${text} OR ${column} > ${randomText()}`,
    `${column} LIKE '${pick([..."aAbeÉoz1-"])}${pick(["%", "_", "%e%"])}'`,
    `(${column}, id) > (${text}, 50)`,
    `concat(${column}, 'x') < ${text}`,
    "id > 0",
  ]);
  return pick([
    `SELECT id FROM people WHERE ${condition} ORDER BY ${column}${direction}, id LIMIT ${randomInt(1, 20)}`,
    `SELECT id FROM people WHERE ${condition} ORDER BY ${column}${direction}, id LIMIT 5 OFFSET 7`,
    `SELECT id FROM people WHERE ${condition} ORDER BY coalesce(${column}, 'm')${direction}, id`,
    `SELECT id FROM people WHERE ${column} = (SELECT ${pick(["min", "max"])}(${column}) FROM people WHERE ${condition}) ORDER BY id`,
    `SELECT min(id) AS id FROM people WHERE ${condition} GROUP BY ${column} ORDER BY ${column}${direction} LIMIT 9`,
    `SELECT count(DISTINCT ${column}) AS n FROM people WHERE ${condition}`,
    `SELECT id, rank() OVER (ORDER BY ${column}${direction}) AS n FROM people WHERE ${condition} ORDER BY id LIMIT 9`,
    `SELECT p.id, b.id AS n FROM blocked b JOIN people p ON p.name = b.name WHERE b.id < ${randomInt(60)} ORDER BY 1, 2`,
    `SELECT id FROM people p WHERE NOT EXISTS (SELECT 1 FROM blocked b WHERE b.name = p.name) ORDER BY name${direction}, id LIMIT 30`,
    `SELECT id FROM people WHERE name ${pick(["IN", "> ALL", "< ANY"])} (SELECT name FROM blocked WHERE id < 9) ORDER BY id`,
    `SELECT count(*) AS n FROM blocked b JOIN people p ON p.name < b.name WHERE b.id = ${randomInt(40)}`,
  ]);
}

export const textsOf = (rows: unknown): unknown =>
  Array.isArray(rows) ? Array.from(rows, (row) => Object.values(row).join("|")) : rows;

export function connectToCopy({ port }: DevProject): postgres.Sql & AsyncDisposable {
  const sql = postgres({ host: "127.0.0.1", port: port + 2, database: "samsa", max: 1, onnotice: false });
  return Object.assign(sql, { [Symbol.asyncDispose]: () => sql.end() });
}

/** Some of the queries are also live queries and views, while the rows change. */
export async function compareRandomQueries(project: DevProject, inDatabase: RunQuery): Promise<void> {
  await using copy = connectToCopy(project);
  const queries = Array.from({ length: queryCount }, randomQuery);
  await eventuallyEquals(
    async () => (await copy`SELECT id FROM people`).length,
    (await inDatabase("SELECT id FROM people")).length,
  );
  for (const query of queries)
    assert.deepEqual(textsOf(await copy.unsafe(query)), textsOf(await inDatabase(query)), query);
  using stack = new DisposableStack();
  const followed = queries.slice(0, queryCount / 10);
  const live = followed.map((query) => stack.use(follow(project.db.live(Object.assign([query], { raw: [query] })))));
  const viewed = followed.slice(0, queryCount / 25);
  for (const [at, query] of viewed.entries()) await copy.unsafe(`CREATE MATERIALIZED VIEW v${at} AS ${query}`);
  await inDatabase(randomRows("people", 1000, 60));
  await inDatabase("DELETE FROM people WHERE id % 7 = 0");
  await inDatabase("UPDATE people SET name = other WHERE id % 5 = 0");
  for (const [at, query] of followed.entries()) {
    const rows = textsOf(await inDatabase(query)) as string[];
    await eventuallyEquals(() => [query, textsOf(live[at]?.state())], [query, rows]);
    const inView = async () => (textsOf(await copy.unsafe(`SELECT * FROM v${at}`)) as string[]).sort();
    if (at < viewed.length) await eventuallyEquals(async () => [query, await inView()], [query, rows.toSorted()]);
  }
}
