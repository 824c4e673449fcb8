/** `samsa sql test` with files in various encodings, and with user-defined functions. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { callSqlCommand } from "../testing/call-sql.ts";

const directory = mkdtempSync(join(tmpdir(), "samsa-sql-test-"));
after(() => rmSync(directory, { recursive: true }));

const points =
  "CREATE STREAM points (id VARCHAR KEY, x DOUBLE, y DOUBLE) WITH (KAFKA_TOPIC='points', VALUE_FORMAT='JSON');";

test("samsa sql test reports passed and failed tests, with the location of the mismatched row", async () => {
  const text = `--@test: distances
${points}
CREATE STREAM far AS SELECT id, DISTANCE(x, y) AS d FROM points;
INSERT INTO points VALUES ('a', 3, 4);
ASSERT VALUES far (id, d) VALUES ('a', 5);
--@test: another value
${points}
INSERT INTO points VALUES ('a', 3, 4);
ASSERT VALUES points (x) VALUES (4);
--@test: a mistake that is meant
--@expected.error: io.confluent.ksql.util.KsqlException
--@expected.message: Words of ksqlDB
CREATE STREAM far AS SELECT * FROM nowhere;
`;
  // Saved with a byte-order mark and CRLF, as by editors on Windows.
  writeFileSync(join(directory, "points.sql"), Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le"));
  const library = import.meta.resolve("@samsa/sql/program");
  writeFileSync(
    join(directory, "distance.ts"),
    `import { scalar } from ${JSON.stringify(library)};
export const distance = scalar("DISTANCE", ["DOUBLE", "DOUBLE"], "DOUBLE", (a: number, b: number) => Math.hypot(a, b));`,
  );
  const { output, stderr } = await callSqlCommand(["test", directory, "--dialect", "ksqldb", "--functions", directory]);
  assert.match(
    output,
    /^✔ distances\n✖ another value \(.*points\.sql\)\n {4}Line 9, column 34: X of record 1 of POINTS is 3\.0, not 4\./,
  );
  assert.match(
    output,
    /✔ a mistake that is meant\n {4}It fails as expected, but with another message: Line 13, .*table NOWHERE does not exist/,
  );
  assert.match(stderr, /1 of 3 tests failed/);
});

test("samsa sql test supports RUN SCRIPT and asserts WRAP_SINGLE_VALUE", async () => {
  const folder = join(directory, "shared");
  mkdirSync(folder);
  writeFileSync(join(folder, "points.sql"), points);
  writeFileSync(join(folder, "endless.sql"), "RUN SCRIPT 'endless.sql';");
  const asserted = "ASSERT STREAM s WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON', WRAP_SINGLE_VALUE=false);";
  writeFileSync(
    join(folder, "tests.sql"),
    `--@test: a script
RUN SCRIPT 'points.sql';
INSERT INTO points VALUES ('a', 3, 4);
ASSERT VALUES points VALUES ('a', 3, 4);
--@test: bare
CREATE STREAM s (a INT) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON', WRAP_SINGLE_VALUE=false);
${asserted}
--@test: wrapped
CREATE STREAM s (a INT) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON');
${asserted}
--@test: without end
RUN SCRIPT 'endless.sql';
`,
  );
  const { output } = await callSqlCommand(["test", folder, "--dialect", "ksqldb"]);
  assert.match(output, /^✔ a script\n✔ bare\n✖ wrapped .*\n.*WRAP_SINGLE_VALUE of S is true\./);
  assert.match(output, /✖ without end .*\n.*Scripts are nested more than 10 deep/);
});

test("samsa sql test rejects invalid test files and names the file", async () => {
  writeFileSync(join(directory, "empty.sql"), "SELECT 1;");
  const { code, stderr } = await callSqlCommand(["test", join(directory, "empty.sql")]);
  assert.equal(code, 1);
  assert.match(stderr, /empty\.sql contains no test\. A test starts with a line such as --@test:/);
  writeFileSync(join(directory, "empty.sql"), "--@tests: a");
  assert.match(
    (await callSqlCommand(["test", join(directory, "empty.sql")])).stderr,
    /unknown directive --@tests\. Did you mean test\?/,
  );
});

test("samsa sql test --json prints one JSON value per test", async () => {
  const file = join(directory, "one.sql");
  writeFileSync(
    file,
    `--@test: a row\n${points}\nINSERT INTO points VALUES ('a', 3, 4);\nASSERT VALUES points (x) VALUES (3);`,
  );
  const { output } = await callSqlCommand(["test", file, "--dialect", "ksqldb", "--json"]);
  assert.equal((JSON.parse(output) as { readonly name: string }).name, "a row");
});

test("samsa sql test reads statements and assertions in PostgreSQL's dialect", async () => {
  const path = join(directory, "postgresql.txt");
  writeFileSync(
    path,
    `--@test: prices
CREATE TABLE "Item" ("unitPrice" numeric(4,2), id int PRIMARY KEY);
INSERT INTO "Item" VALUES (1.5, 1); DELETE FROM "Item" WHERE id = 1;
ASSERT VALUES "Item" ("unitPrice", "id") VALUES ('1.50'::numeric, 1);
ASSERT NULL VALUES "Item" (id) KEY (1);`,
  );
  assert.equal((await callSqlCommand(["test", path])).output, "✔ prices\n1 passed\n");
});
