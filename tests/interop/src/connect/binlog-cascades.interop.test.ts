/** With `profile=copy`, the topics of `mariadb` and `mysql` get the rows that foreign keys delete or change. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { randomInt } from "@samsa/env/seeds";
import type { RowDataPacket } from "mysql2/promise";
import { BinlogServer, flavor, mysqlVersion } from "./binlog-server.ts";
import { type Cases, type Fields, numbersTableSql, type Services, Shop } from "./binlog-shop.ts";
import { eventuallyEquals, statusOf } from "./conditions.ts";
import { openConnectFixture } from "./workers.ts";

const areCascadesLogged = mysqlVersion === "9.6";

const textOf = (row: Fields): string =>
  JSON.stringify(row, (_, value) => {
    if (value?.type === "Buffer") return Buffer.from(value.data).toString("base64");
    return typeof value === "number" ? String(value) : value;
  });

/** The rows that a reader of the tables' topics has. */
class Copy {
  /** The records of snapshots, by table. */
  readonly readRows: Record<string, number> = {};
  readonly shop: Shop;
  readonly #services: Services;
  readonly #rows = new Map<string, Map<string, string>>();
  #marks = 0;

  private constructor(services: Services, shop: Shop) {
    this.#services = services;
    this.shop = shop;
  }

  static async start(services: Services, name: string, statements: string, tables: string, settings: Fields = {}) {
    const shop = await Shop.create(services, name, `CREATE TABLE marks (id int PRIMARY KEY); ${statements}`);
    const privileges = `SELECT, REPLICATION SLAVE, REPLICATION CLIENT${flavor === "mysql" ? ", RELOAD" : ""}`;
    await shop.sql.query(`CREATE USER ${name}@localhost; GRANT ${privileges} ON *.* TO ${name}@localhost`);
    await shop.add({ profile: "copy", url: services.server.url(name).replace("root", name), ...settings });
    const copy = new Copy(services, shop);
    for (const table of ["marks", ...tables.split(" ")]) await copy.follow(table);
    await copy.run("DO 0");
    return copy;
  }

  async follow(table: string): Promise<void> {
    const { kafka, context } = this.#services;
    const topic = `${this.shop.name}.${this.shop.name}.${table}`;
    await eventuallyEquals(async () => (await kafka.admin().topics.list()).some(({ name }) => name === topic), true);
    const consumer = kafka.consumer({ topics: topic, from: "earliest", isolation: "read_committed" });
    context.after(() => consumer.close());
    const rows = new Map<string, string>();
    this.#rows.set(table, rows);
    void (async () => {
      for await (const { key, value, offset } of consumer) {
        const { op, before, after } = JSON.parse(String(value ?? "{}"));
        if (op === "r") this.readRows[table] = (this.readRows[table] ?? 0) + 1;
        if (op === "t") rows.clear();
        else if (key !== null) rows.delete(String(key));
        else if (before) rows.delete([...rows].find(([, row]) => row === textOf(before))?.[0] ?? "");
        if (after) rows.set(String(key ?? offset), textOf(after));
      }
    })();
  }

  /** Runs the statements, and waits until each topic has the rows of its table. */
  async run(statements: string): Promise<void> {
    const { sql } = this.shop;
    await sql.query(`${statements}; INSERT INTO marks VALUES (${++this.#marks})`);
    for (const [table, rows] of this.#rows) {
      const [stored] = await sql.query<RowDataPacket[]>(`SELECT * FROM ${table}`);
      for (const row of stored) delete row.secret;
      await eventuallyEquals(() => [table, ...[...rows.values()].sort()], [table, ...stored.map(textOf).sort()]);
    }
  }

  /** Like `run`, and no table may be read again. */
  async runWithoutSnapshot(...statements: readonly string[]): Promise<void> {
    const before = { ...this.readRows };
    for (const each of statements) await this.run(each);
    // A snapshot would precede the second mark.
    await this.run("DO 0");
    assert.deepEqual(this.readRows, before);
    assert.equal(await statusOf(this.#services.worker, this.shop.name), "RUNNING");
  }

  async whileStopped(statements: string): Promise<void> {
    await this.shop.stop();
    await this.shop.sql.query(statements);
    await this.shop.request("PUT", "resume");
    await this.run("DO 0");
    // The last rows of a snapshot follow its deletions, and precede the second mark.
    await this.run("DO 0");
  }
}

const references = (column: string, parent: string, onDelete = "CASCADE", onUpdate = "CASCADE"): string =>
  `FOREIGN KEY (${column}) REFERENCES ${parent} ON DELETE ${onDelete} ON UPDATE ${onUpdate}`;

const teams = `CREATE TABLE teams (id int PRIMARY KEY);
  CREATE TABLE users (id int PRIMARY KEY, team int, boss int,
    ${references("team", "teams (id)")}, ${references("boss", "users (id)", "SET NULL", "RESTRICT")});
  CREATE TABLE posts (author int, id int, title text, PRIMARY KEY (author, id), ${references("author", "users (id)")});
  CREATE TABLE notes (id int PRIMARY KEY, author int, post int, reply_to int, editor int,
    ${references("author, post", "posts (author, id)")}, ${references("reply_to", "notes (id)", "CASCADE", "RESTRICT")},
    ${references("editor", "users (id)", "SET NULL", "SET NULL")});
  INSERT INTO teams VALUES (1), (2), (3), (4);
  INSERT INTO users VALUES (1, 1, NULL), (2, 2, 1), (3, 3, 2), (4, 4, 4), (5, 4, NULL);
  INSERT INTO posts SELECT id, 1, 'first' FROM users;
  INSERT INTO notes VALUES (1, 1, 1, NULL, 3), (2, 2, 1, 1, NULL), (3, 3, 1, 2, 5), (4, 4, 1, NULL, 1), (5, 5, 1, NULL, 2)`;
const teamTables = "teams users posts notes";

function randomStatement(): string {
  const id = (): number => 1 + randomInt(8);
  const orNull = (): number | string => (randomInt(3) === 0 ? "NULL" : id());
  const [parent, newId] = [["teams", "users", "posts"][randomInt(3)], id()];
  const statements = [
    `INSERT IGNORE INTO teams VALUES (${id()}), (${id()})`,
    `INSERT IGNORE INTO users VALUES (${id()}, ${id()}, NULL), (${id()}, ${id()}, ${orNull()})`,
    `INSERT IGNORE INTO posts SELECT id, ${1 + randomInt(2)}, 'post ${id()}' FROM users`,
    `INSERT IGNORE INTO notes SELECT author + ${randomInt(20)}, author, id, ${orNull()}, ${orNull()} FROM posts`,
    `UPDATE IGNORE users SET team = ${id()}, boss = ${orNull()} WHERE id = ${id()}`,
    `UPDATE IGNORE notes SET editor = ${orNull()}, reply_to = ${orNull()} WHERE author = ${id()}`,
    `SET @taken = EXISTS (SELECT 1 FROM ${parent} WHERE id = ${newId});
      UPDATE IGNORE ${parent} SET id = ${newId} WHERE id = ${id()} AND NOT @taken`,
    `DELETE FROM ${["teams", "users", "notes"][randomInt(3)]} WHERE id IN (${id()}, ${id()})`,
  ];
  return statements[randomInt(statements.length)] ?? "";
}

const randomTransactions = (count: number): string =>
  Array.from({ length: count }, () => `BEGIN; ${randomStatement()}; ${randomStatement()}; COMMIT`).join("; ");

const cases: Cases = {
  async "deletions and updates cascade through chains and self-references, without a snapshot"(services) {
    const copy = await Copy.start(services, "chains", teams, teamTables);
    await copy.runWithoutSnapshot(
      "UPDATE teams SET id = 9 WHERE id = 4",
      "UPDATE users SET id = 15 WHERE id = 5",
      "BEGIN; DELETE FROM teams WHERE id = 2; ROLLBACK",
      "DELETE FROM teams WHERE id = 1",
      "BEGIN; INSERT INTO posts VALUES (2, 2, 'new'); UPDATE users SET team = 2 WHERE id = 3; DELETE FROM teams WHERE id = 2; COMMIT",
      "SET foreign_key_checks = 0; DELETE FROM teams WHERE id = 9; INSERT INTO teams VALUES (9); SET foreign_key_checks = 1",
      "REPLACE INTO users VALUES (4, 9, NULL)",
      "XA START 'a'; DELETE FROM teams WHERE id = 9; XA END 'a'; XA PREPARE 'a'; XA COMMIT 'a'",
    );
  },

  async "random transactions leave equal rows, also with restarts"(services) {
    const copy = await Copy.start(services, "mixed", teams, teamTables, { "max.batch.size": "7" });
    await copy.runWithoutSnapshot(...Array.from({ length: 30 }, () => randomTransactions(15)));
    for (let restart = 0; restart < 3; restart++) {
      const writer = await services.server.connect("mixed");
      const writing = (async () => {
        for (let round = 0; round < 150; round++) await writer.query(`${randomTransactions(2)}; DO SLEEP(0.02)`);
      })();
      await copy.shop.stop();
      await copy.shop.request("PUT", "resume");
      await writing.finally(() => writer.destroy());
      await copy.run("DO 0");
    }
  },

  async "keys are compared as the server compares them"(services) {
    const types = [
      ["varchar(9) COLLATE utf8mb4_general_ci", "'bo'", "'BÖ '", "'Bo'"],
      ["varchar(9) COLLATE utf8mb4_bin", "'bo'", "'bo '", "'Bo'"],
      ["char(9) CHARACTER SET latin1", "'é'", "'É'", "'x'"],
      ["binary(4)", "x'0100'", "x'01'", "x'02'"],
      ["bigint unsigned", "9007199254740993", "9007199254740993", "9007199254740992"],
      ["decimal(6, 2)", "10", "10.00", "1.5"],
      ["datetime(3)", "'2027-01-01 10:00:00.1'", "'2027-01-01 10:00:00.100'", "'2027-01-01 10:00:00'"],
      ...(flavor === "mariadb"
        ? [["uuid", ...["0", "0", "1"].map((end) => `'123e4567-e89b-12d3-a456-42661417400${end}'`)]]
        : []),
    ];
    const each = (statement: (at: number, values: string[]) => string): string =>
      types.map((values, at) => statement(at, values)).join("; ");
    const tables = each(
      (at, [type, value, equal]) => `CREATE TABLE p${at} (k ${type} PRIMARY KEY); INSERT INTO p${at} VALUES (${value});
        CREATE TABLE m${at} (k ${type}, id int UNIQUE, PRIMARY KEY (k, id), ${references("k", `p${at} (k)`)});
        CREATE TABLE c${at} (id int PRIMARY KEY, ${references("id", `m${at} (id)`)});
        INSERT INTO m${at} VALUES (${equal}, 1), (${equal}, 2); INSERT INTO c${at} VALUES (1), (2)`,
    );
    const copy = await Copy.start(services, "typed", tables, types.map((_, at) => `c${at}`).join(" "));
    await copy.runWithoutSnapshot(
      each(
        (at, [, value, equal, other]) => `BEGIN; INSERT INTO m${at} VALUES (${equal}, 3); INSERT INTO c${at} VALUES (3);
          INSERT IGNORE INTO p${at} VALUES (${other}); UPDATE m${at} SET k = ${other} WHERE id = 2;
          DELETE FROM p${at} WHERE k = ${value}; COMMIT`,
      ),
    );
  },

  async "a cascaded update has the other values of its row as the binlog has them"(services) {
    const columns = {
      float: "1234567.89",
      double: "0.1",
      "decimal(30, 10)": "-12345678901234567890.5",
      "bigint unsigned": "9007199254740993",
      "int zerofill": "7",
      "bit(9)": "257",
      "binary(3)": "x'ff'",
      blob: "x'00ff'",
      "text CHARACTER SET latin1": "'é'",
      json: `'{"a": [1, null]}'`,
      "enum('a', 'b')": "'b'",
      "timestamp(3) NULL": "'2027-01-01 10:00:00.1'",
      time: "'-01:00:00'",
      year: "2027",
    };
    const tables = `CREATE TABLE p (id int PRIMARY KEY); INSERT INTO p VALUES (1);
      CREATE TABLE c (id int PRIMARY KEY, p int, ${Object.keys(columns).map((type, at) => `c${at} ${type}`)}, ${references("p", "p (id)", "SET NULL")});
      INSERT INTO c VALUES (1, 1, ${Object.values(columns)})`;
    const copy = await Copy.start(services, "valued", tables, "p");
    const changes = await copy.shop.envelopes("c");
    await copy.runWithoutSnapshot("UPDATE p SET id = 2", "UPDATE c SET id = 2", "DELETE FROM p");
    const first = changes[0]?.after;
    await eventuallyEquals(
      () => changes.map(({ op, after }) => [op, after]),
      [
        ["r", first],
        ["u", { ...first, p: 2 }],
        ["d", null],
        ["c", { ...first, id: 2, p: 2 }],
        ["u", { ...first, id: 2, p: null }],
      ],
    );
  },

  async "a parent's deletion reads only its children, and blocks no DDL"(services) {
    const tables = `CREATE TABLE p (id int PRIMARY KEY); INSERT INTO p SELECT n FROM ${numbersTableSql(1000)};
      CREATE TABLE c (id int PRIMARY KEY, p int, ${references("p", "p (id)")});
      INSERT INTO c SELECT n, n % 1000 + 1 FROM ${numbersTableSql(10_000)}`;
    const copy = await Copy.start(services, "costs", tables, "c");
    const { sql } = copy.shop;
    const readRows = async (): Promise<number> =>
      Number((await sql.query<RowDataPacket[]>("SHOW GLOBAL STATUS LIKE 'Handler_read_next'"))[0][0]?.Value);
    const changes = await copy.shop.envelopes("c");
    const before = await readRows();
    await sql.query("DELETE FROM p WHERE id <= 20");
    await eventuallyEquals(() => changes.filter(({ op }) => op === "d").length, 200);
    assert((await readRows()) - before < 5000);
    await copy.runWithoutSnapshot("SET lock_wait_timeout = 1; ALTER TABLE c ADD INDEX (p, id)");
  },

  async "after a stop, only the tables that a change can have reached are read again, and keep their rows"(services) {
    const copy = await Copy.start(services, "stopped", teams, teamTables);
    const before = { ...copy.readRows };
    await copy.whileStopped("INSERT INTO teams VALUES (5); UPDATE posts SET title = 'other'");
    assert.deepEqual(copy.readRows, before);
    await copy.whileStopped("INSERT INTO notes VALUES (6, 1, 1, NULL, NULL); DELETE FROM posts WHERE author = 1");
    assert.deepEqual(copy.readRows, areCascadesLogged ? before : { ...before, notes: 7 });
    await copy.runWithoutSnapshot("DELETE FROM teams WHERE id = 2");
    const [[posts]] = await copy.shop.sql.query<RowDataPacket[]>("SHOW CREATE TABLE posts");
    const [, name] = /CONSTRAINT (\S+) FOREIGN/.exec(String(posts?.["Create Table"])) ?? [];
    await copy.whileStopped(`DELETE FROM teams WHERE id = 3; ALTER TABLE posts DROP FOREIGN KEY ${name}`);
    await copy.run("DELETE FROM teams");
  },

  async "a second snapshot waits for a pause that outlasts a restart, and other tables continue"(services) {
    if (areCascadesLogged) return;
    const copy = await Copy.start(services, "paused", teams, teamTables);
    const { shop } = copy;
    const dueAt = async (dueMs: number): Promise<void> => {
      await shop.stop();
      const { offsets } = (await shop.request("GET", "offsets")) as { offsets: { offset: Fields }[] };
      const stored = offsets.find(({ offset }) => "samsa_replacement_due" in offset);
      assert(stored !== undefined);
      const offset = { ...stored.offset, samsa_replacement_due: dueMs };
      await shop.request("PATCH", "offsets", { offsets: [{ ...stored, offset }] });
    };
    await copy.whileStopped("DELETE FROM posts WHERE author = 4");
    await dueAt(Date.now() + 600_000);
    const [before, marks] = [{ ...copy.readRows }, await shop.follow("marks")];
    await shop.sql.query("DELETE FROM posts WHERE author = 5");
    await shop.request("PUT", "resume");
    for (const id of [100, 101]) {
      await shop.sql.query(`INSERT INTO marks VALUES (${id})`);
      await eventuallyEquals(async () => (await marks()).at(-1), `c(id)${id}`);
    }
    assert.deepEqual(copy.readRows, before);
    await dueAt(0);
    await shop.request("PUT", "resume");
    await copy.run("DO 0");
  },

  async "a chain passes through tables that are not read"(services) {
    const settings = {
      "table.include.list": "partly.marks,partly.notes",
      "column.exclude.list": "partly.notes.secret",
    };
    const shop = `${teams}; ALTER TABLE notes ADD secret varchar(9) DEFAULT 'hidden'`;
    const copy = await Copy.start(services, "partly", shop, "notes", settings);
    await copy.runWithoutSnapshot(
      "INSERT INTO users VALUES (6, 2, NULL); UPDATE notes SET editor = 6",
      "DELETE FROM teams WHERE id = 2",
    );
  },

  async "later foreign keys and columns are followed"(services) {
    const copy = await Copy.start(services, "later", teams, teamTables);
    await copy.shop.sql.query(`CREATE TABLE tags (id int PRIMARY KEY, team int, ${references("team", "teams (id)")});
      INSERT INTO tags SELECT id, id FROM teams; DELETE FROM teams WHERE id = 1`);
    await copy.follow("tags");
    await copy.run("DO 0");
    await copy.run("ALTER TABLE users ADD age int DEFAULT 7; UPDATE teams SET id = 8 WHERE id = 2");
    await copy.run("RENAME TABLE teams TO crews; DELETE FROM crews WHERE id = 8; RENAME TABLE crews TO teams");
  },

  async "tables without a key, with computed columns and with very many children stay equal"(services) {
    const tables = `CREATE TABLE p (id int PRIMARY KEY); INSERT INTO p VALUES (1), (2), (3), (4), (5);
      CREATE TABLE pairs (p int, n int, ${references("p", "p (id)")}); INSERT INTO pairs VALUES (1, 1), (1, 1), (2, 1), (5, 1);
      CREATE TABLE doubled (id int PRIMARY KEY, p int, twice int AS (p * 2), ${references("p", "p (id)")});
      INSERT INTO doubled (id, p) VALUES (1, 1), (3, 3);
      CREATE TABLE veiled (id int PRIMARY KEY, secret int INVISIBLE, ${references("id", "p (id)")}); INSERT INTO veiled VALUES (3);
      CREATE TABLE large (id int PRIMARY KEY, p int, ${references("p", "p (id)")});
      INSERT INTO large SELECT n, IF(n = 1, 5, 4) FROM ${numbersTableSql(50_002)}`;
    const copy = await Copy.start(services, "odd", tables, "pairs doubled veiled large", {
      "column.exclude.list": "odd.veiled.secret",
    });
    await copy.runWithoutSnapshot("DELETE FROM p WHERE id = 1");
    await copy.run("INSERT INTO pairs VALUES (2, 1); DELETE FROM p WHERE id = 2");
    await copy.run("UPDATE p SET id = 13 WHERE id = 3");
    await copy.run("DELETE FROM p WHERE id = 4");
  },

  async "the source continues if its read views are ended"(services) {
    const copy = await Copy.start(services, "ended", teams, teamTables);
    const { sql } = copy.shop;
    const [views] = await sql.query<RowDataPacket[]>(
      "SELECT trx_mysql_thread_id AS id FROM information_schema.INNODB_TRX",
    );
    await copy.run([...views.map(({ id }) => `KILL ${id}`), "DELETE FROM teams WHERE id = 1"].join("; "));
    await copy.run("DELETE FROM teams WHERE id = 2");
  },

  async "a copy of an earlier version loses the rows that foreign keys have deleted"(services) {
    if (areCascadesLogged) return services.context.skip("The server logs cascades.");
    const copy = await Copy.start(services, "earlier", teams, teamTables);
    await copy.shop.stop();
    await copy.shop.sql.query("DELETE FROM users WHERE id = 5; DELETE FROM posts WHERE author = 1");
    await copy.shop.resumeAt(await copy.shop.position());
    await copy.run("DO 0");
    assert.equal(copy.readRows.teams, 4);
  },

  async "system-versioned tables stay equal"(services) {
    if (flavor === "mysql") return services.context.skip("Only MariaDB has them.");
    const tables = `CREATE TABLE p (id int PRIMARY KEY) WITH SYSTEM VERSIONING; INSERT INTO p VALUES (1), (2);
      CREATE TABLE c (id int PRIMARY KEY, ${references("id", "p (id)")}) WITH SYSTEM VERSIONING; INSERT INTO c VALUES (1), (2)`;
    const copy = await Copy.start(services, "versioned", tables, "p c");
    await copy.run("DELETE FROM p WHERE id = 1");
    await copy.run("INSERT INTO p VALUES (1); INSERT INTO c VALUES (1); DELETE HISTORY FROM p");
  },
};

test(`the topics of the ${flavor} source follow the actions of foreign keys`, { timeout: 900_000 }, async (context) => {
  const [server, fixture] = await Promise.all([BinlogServer.start(), openConnectFixture(context)]);
  context.after(() => server.close());
  const worker = await fixture.startSamsa();
  await using kafka = new Kafka({ brokers: fixture.bootstrap });
  const only = new RegExp(process.env.SAMSA_CASES ?? "");
  for (const [title, check] of Object.entries(cases))
    if (only.test(title)) await context.test(title, (own) => check({ context: own, server, worker, kafka }));
});
