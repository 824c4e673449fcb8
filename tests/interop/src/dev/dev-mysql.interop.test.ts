/** `samsa dev` with MySQL or MariaDB, whose URL has the scheme `mysql` for both, as in Prisma. */
import { after, test } from "node:test";
import { BinlogServer, mysqlVersion } from "../connect/binlog-server.ts";
import { eventuallyEquals } from "../connect/conditions.ts";
import { compareRandomQueries, connectToCopy, randomRows, textsOf } from "./collated-queries.ts";
import { DevProject, follow } from "./dev-project.ts";

const server = await BinlogServer.start({}, mysqlVersion, { TZ: "America/Chicago" });
const admin = await server.connect();
after(async () => {
  await admin.end();
  await server.close();
});

const seed = (title: string): string => `CREATE DATABASE shop; CREATE DATABASE IF NOT EXISTS other;
  CREATE TABLE IF NOT EXISTS other.users (id int PRIMARY KEY);
  CREATE TABLE shop.Task (id int PRIMARY KEY, title text); INSERT INTO shop.Task VALUES (${title.length}, '${title}')`;

test("a project goes live, and follows a migration and a dropped database", async () => {
  await using project = await DevProject.create(server.url("shop").replace("mariadb:", "mysql:"));
  project.start();
  await project.printed(/The database shop does not exist/);
  await admin.query(seed("Mow"));
  await project.printed(/Ready: 1 table is live.*FROM "Task" ORDER BY "id"/s);
  using tasks = follow(project.db.live`SELECT * FROM "Task" ORDER BY id`);
  await admin.query("ALTER TABLE shop.Task ADD place int DEFAULT 7");
  await project.printed(/Changed: Task has the new column place/);
  await eventuallyEquals(tasks.state, [{ id: 3, title: "Mow", place: 7 }]);
  // The server has the zone of its system, and names only CST or CDT.
  using times = follow(project.db.live`SELECT timestamptz '2026-07-01 12:00Z'::text AS at FROM "Task"`);
  await eventuallyEquals(times.state, [{ at: "2026-07-01 07:00:00-05" }]);
  await admin.query(
    "ALTER TABLE shop.Task ADD urgency enum('low', 'high'); INSERT INTO shop.Task VALUES (1, 'a', 1, 'high'), (2, 'b', 2, 'low')",
  );
  await project.printed(/Changed: Task has the new column urgency/);
  using ranked = follow(project.db.live`SELECT id FROM "Task" ORDER BY urgency`);
  await eventuallyEquals(ranked.state, [{ id: 2 }, { id: 1 }, { id: 3 }]);
  await admin.query("DROP DATABASE shop");
  await project.printed(/dropped table Task/);
  await admin.query(seed("Rake"));
  await eventuallyEquals(tasks.state, [{ id: 4, title: "Rake" }]);
});

test("random queries over texts have the server's rows, also live and in views", async () => {
  await admin.query(`CREATE DATABASE texts CHARACTER SET utf8mb4; USE texts; SET NAMES utf8mb4;
    CREATE TABLE people (id int PRIMARY KEY, name varchar(9), other varchar(9) COLLATE utf8mb4_general_ci, INDEX (name), INDEX (other));
    CREATE TABLE blocked (id int PRIMARY KEY, name varchar(9), other text, INDEX (name));
    ${randomRows("people", 0, 300)}; ${randomRows("blocked", 0, 60)}`);
  await using project = await DevProject.create(server.url("texts").replace("mariadb:", "mysql:"));
  project.start();
  await project.printed(/Ready/);
  const inDatabase = async (query: string) => (await admin.query(query))[0] as Record<string, unknown>[];
  await compareRandomQueries(project, inDatabase);
  await using copy = connectToCopy(project);
  for (const part of ["a", "É", "ss", "ß", "o ", "Bä"]) {
    const calls = ["name", "other"].flatMap((column) => [
      `position('${part}' IN ${column})`,
      `replace(${column}, '${part}', '-')`,
      // Only MySQL folds ß to ss here.
      ...(/[sß]/.test(part) ? [] : [`regexp_replace(${column}, '^${part}', '-')`]),
    ]);
    const query = `SELECT ${calls.map((call, at) => `${call} AS c${at}`)} FROM people ORDER BY id`;
    await eventuallyEquals(
      async () => [query, textsOf(await copy.unsafe(query))],
      [query, textsOf(await inDatabase(query))],
    );
  }
});
