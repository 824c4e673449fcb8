/** The names, declarations and writes of the dialect `postgresql`. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { formatSqlValue } from "../common/values/value-text.ts";
import { syntaxOf } from "../language/settings/statement-version.ts";
import { printStatement } from "../language/statements/print-statement.ts";
import { parseStatements } from "../language/statements/read-statements.ts";
import { substituteVariables } from "../serving/service/variables.ts";
import { queryFinalRows } from "./final-rows.ts";
import { openTestService } from "./open-test-service.ts";

function open(statements = "") {
  const service = openTestService();
  /** Each statement is printed and parsed again, as by the log. Returns the notices. */
  const run = (text: string): string[] =>
    parseStatements(text, syntaxOf(service)).flatMap((given) => {
      const [statement] = parseStatements(printStatement(given), syntaxOf(service));
      const outcome = service.run(statement ?? assert.fail());
      return [...("notices" in given ? given.notices : []), ...(outcome?.warnings ?? [])];
    });
  const select = async (text: string): Promise<string> => {
    const { columns, rows } = await queryFinalRows(service, text);
    const texts = rows.map((row) =>
      columns.map(({ type }, at) => (row[at] === null ? "" : formatSqlValue(row[at] ?? null, type))),
    );
    return [columns.map(({ name }) => name), ...texts].join(" | ");
  };
  const records = (topic: string): string[] => service.records(topic).map(({ key, value }) => `${key} ${value}`);
  return { service, run, select, records, notices: run(`SET samsa.sql.dialect TO postgresql; ${statements}`) };
}

test("a SET of the dialect changes the tokens and the queries after it, and RESET changes them back", () => {
  const text =
    "SELECT a FROM t; SET samsa.sql.dialect = 'PostgreSQL'; SELECT $$;$$ FROM t; RESET samsa.sql.dialect; SELECT a FROM t";
  assert.equal(
    parseStatements(text)
      .map(({ type }) => type)
      .join(),
    "select,set,standard select,unset,select",
  );
  assert.equal(parseStatements(text, { defaultDialect: "postgresql" }).at(-1)?.type, "standard select");
  for (const newer of ["SELECT $$a$$", "DELETE FROM t", "SELECT a FROM public.t", "CREATE TABLE t (a int NOT NULL)"])
    assert.throws(() => parseStatements(newer), { name: "SqlError" });
});

test("dollar quotes, escapes, nested comments and names in any script are read as by PostgreSQL", async () => {
  const given = `${String.raw`SELECT $a$it's $$ $a$ AS größe, /* a /* b */ ; */ E'\'\x41\303\244\u00e4''\\' AS a$b, $$`}{1}$$ AS c`;
  assert.equal(
    await open().select(substituteVariables(given, new Map(), { dialect: "postgresql" })),
    "größe,a$b,c | it's $$ ,'Aää'\\,{1}",
  );
});

test("unquoted names fold to lower case and quoted ones keep theirs, in results, topics and the other dialect", async () => {
  const { run, select, records } = open(`
    CREATE TABLE "public"."User" ("firstName" text, "id" int PRIMARY KEY, "A" int, lastName text);
    CREATE TABLE "user" (id int PRIMARY KEY);
    INSERT INTO public."User" VALUES ('Ann', 1, 2, 'Lee'); INSERT INTO "user" VALUES (7);
    CREATE MATERIALIZED VIEW public."Names" ("ID") AS SELECT id, "firstName", lastName AS familyName FROM "User"`);
  assert.deepEqual(records("User"), ['1 {"firstName":"Ann","id":1,"A":2,"lastname":"Lee"}']);
  assert.equal(await select('SELECT "public"."User".* FROM "public"."User"'), "firstName,id,A,lastname | Ann,1,2,Lee");
  assert.equal(await select('SELECT * FROM "Names"'), "ID,firstName,familyname | 1,Ann,Lee");
  assert.equal(await select('WITH "user" AS (SELECT 1 AS id) SELECT public."user".ID FROM public."user"'), "id | 7");
  assert.equal(await select('SELECT ABS(id) FROM "user" GROUP BY abs("id")'), "abs | 7");
  await assert.rejects(select("SELECT * FROM Names"), /Did you mean "Names"/);
  run("RESET samsa.sql.dialect");
  assert.equal(await select("SELECT id FROM user"), "ID | 7");
});

test("the statements of migrations run without a notice", async () => {
  const { notices, select } = open(`
    DO $$ BEGIN CREATE TYPE "public"."role" AS ENUM('user', 'admin'); EXCEPTION WHEN duplicate_object THEN null; END $$;
    CREATE TABLE IF NOT EXISTS "Member" ("id" SERIAL NOT NULL, "mail" varchar(80) UNIQUE, old int, "role" "role" DEFAULT 'user' NOT NULL,
      "at" TIMESTAMP(3) NOT NULL DEFAULT CURRENT_TIMESTAMP, CONSTRAINT "Member_pkey" PRIMARY KEY ("id"), CHECK (id > (0)));
    CREATE TABLE "_Likes" ("A" INTEGER NOT NULL, "B" INTEGER NOT NULL);--> statement-breakpoint
    CREATE UNIQUE INDEX "key" ON "Member" USING btree ("mail");
    ALTER TABLE "_Likes" ADD CONSTRAINT f FOREIGN KEY ("A") REFERENCES "public"."Member"("id") ON DELETE SET NULL ON UPDATE no action;
    ALTER TABLE ONLY "_Likes" ADD CONSTRAINT p PRIMARY KEY ("A", "B");
    ALTER TABLE "Member" DROP COLUMN old, ADD COLUMN "likeCount" int DEFAULT -1, ALTER COLUMN mail SET DATA TYPE text;
    ALTER TABLE "Member" RENAME COLUMN mail TO email;
    ALTER TYPE role RENAME TO "Role"; ALTER TYPE "Role" ADD VALUE 'guest' BEFORE 'user';
    INSERT INTO "Member" (email, role) VALUES ('a', DEFAULT), ('b' || 1, 'guest'); INSERT INTO "Member" DEFAULT VALUES;
    INSERT INTO "_Likes" VALUES (1, 2), (1, 3), (1, 2) ON CONFLICT DO NOTHING; DELETE FROM "_Likes" WHERE "A" = 1 AND "B" = 3`);
  assert.deepEqual(notices, []);
  assert.equal(
    await select('SELECT id, email, role, "likeCount" FROM "Member" WHERE at IS NOT NULL ORDER BY id'),
    "id,email,role,likeCount | 1,a,user,-1 | 2,b1,guest,-1 | 3,,user,-1",
  );
  assert.equal(await select('SELECT * FROM "_Likes"'), "A,B | 1,2");
});

test("defaults and assignments take the forms that migrations write", async () => {
  const { select } =
    open(`CREATE TABLE t (id "uuid" DEFAULT uuid_generate_v4(), at timestamptz DEFAULT CURRENT_TIMESTAMP(0), note "text");
    INSERT INTO t (note) VALUES (5), (true)`);
  assert.equal(
    await select("SELECT count(DISTINCT id) AS ids, count(at), min(note), max(note) FROM t"),
    "ids,count,min,max | 2,2,5,true",
  );
});

const stock = `CREATE TABLE stock (id int PRIMARY KEY, n int NOT NULL); INSERT INTO stock VALUES (1, 10), (2, 20);
  CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM stock;`;

test("a view follows ON CONFLICT, UPDATE and DELETE", async () => {
  const { run, select } = open(stock);
  for (const [statement, sum] of [
    [
      "INSERT INTO stock VALUES (1, 5), (2, 5), (3, 1) ON CONFLICT (id) DO UPDATE SET n = stock.n + excluded.n WHERE stock.n < 20",
      36,
    ],
    ["UPDATE stock s SET n = s.n * 2 WHERE n > 1", 71],
    ["DELETE FROM stock WHERE id IN (2, 9)", 31],
    ["INSERT INTO stock SELECT id + 10, n FROM stock", 62],
    ["TRUNCATE stock", ""],
  ] as const) {
    run(statement);
    assert.equal(await select("SELECT * FROM total"), `sum | ${sum}`);
  }
});

test("an invalid statement is refused with its cause, and writes none of its rows", () => {
  const { run, records } = open(stock);
  for (const [statement, reason] of [
    ["INSERT INTO stock VALUES (3, 1), (1, 1)", /Duplicate key id = 1: such a row exists/],
    ["INSERT INTO stock VALUES (3, 1), (3, 1)", /has it twice/],
    ["INSERT INTO stock VALUES (3, 1), (4, NULL)", /n is NOT NULL/],
    ["INSERT INTO stock VALUES (3, 1), (NULL, 1)", /needs its key/],
    ["INSERT INTO stock VALUES (3, 1), (4)", /Row 2 has 1 values/],
    ["INSERT INTO stock VALUES (3, 1) ON CONFLICT (n) DO NOTHING", /No PRIMARY KEY or unique constraint matches/],
    ["UPDATE stock SET n = 1 / (id - 2)", /zero/],
    ["UPDATE stock SET id = id + 5", /Changing the PRIMARY KEY/],
    ["WITH d AS (DELETE FROM stock RETURNING id) SELECT 1", /DELETE inside a query is not supported/],
    ["DELETE FROM total", /materialized view/],
    ["ALTER TABLE stock DROP COLUMN n", /these views read it: TOTAL/],
    ["CREATE TABLE t (a int DEFAULT 'x')", /x/],
    ["CREATE TABLE t (a int, PRIMARY KEY (b))", /b of the PRIMARY KEY/],
    ["CREATE TABLE t AS SELECT * FROM stock", /Use CREATE MATERIALIZED VIEW/],
    ["CREATE STREAM auth.s (a int)", /other than public/],
    ["CREATE STREAM s (a int, b AS now())", /same value each time/],
    ["CREATE INDEX i ON stock (n) DELETE FROM stock", /expected ';'/],
    ["DO $$ BEGIN DELETE FROM stock; END $$", /DO is not supported/],
  ] as const)
    assert.throws(() => run(statement), reason, statement);
  assert.equal(records("stock").length, 2);
});

test("a table without a primary key keeps equal rows, and is empty after DROP and CREATE", async () => {
  const { run, select } = open("CREATE TABLE t (a int); INSERT INTO t VALUES (1), (1), (2); DELETE FROM t WHERE a = 2");
  assert.equal(await select("SELECT * FROM t"), "a | 1 | 1");
  run("DROP TABLE t CASCADE; CREATE TABLE t (a int)");
  assert.equal(await select("SELECT * FROM t"), "a");
});

test("a computed column over a nested field closes windows, and one that fails is NULL and reported", async () => {
  const { service, select } = open(`
    CREATE STREAM edits (meta STRUCT<created bigint>, at AS to_timestamp(meta.created), n int, share int GENERATED ALWAYS AS (6 / n) STORED,
      WATERMARK FOR at AS at - INTERVAL '5' SECOND);
    CREATE STREAM shares AS SELECT share FROM edits;
    CREATE MATERIALIZED VIEW minutes AS SELECT window_start, count(*), sum(share) FROM TUMBLE(edits, at, INTERVAL '1' MINUTE) GROUP BY window_start EMIT FINAL`);
  for (const [n, seconds] of [0, 1, 60, 130].entries())
    service.write("edits", {
      key: null,
      value: Buffer.from(JSON.stringify({ meta: { created: seconds }, n })),
      timestamp: 0,
    });
  assert.equal(await select("SELECT count, sum FROM minutes ORDER BY window_start"), "count,sum | 2,6 | 1,3");
  assert.equal(await select("SELECT sum(share) FROM shares"), "sum | 11");
  assert.match(service.problems[0]?.reason ?? "", /SHARE is NULL/);
});
