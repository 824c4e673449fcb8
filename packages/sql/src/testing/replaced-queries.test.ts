/** CREATE OR REPLACE of queries that have stored rows. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { applyStatement } from "../engine/catalogue/apply-statement.ts";
import type { Catalogue } from "../engine/catalogue/catalogue.ts";
import { createFunctionRegistry } from "../language/expressions/calls/registry.ts";
import { defaultFormats } from "../language/settings/settings.ts";
import { parseStatements } from "../language/statements/read-statements.ts";
import { openTestService, runStatements } from "./open-test-service.ts";
import type { TestService } from "./test-service.ts";

const kinds = { s: "STREAM", r: "STREAM", t: "TABLE", u: "TABLE", w: "TABLE" } as const;

function open(context: TestContext): TestService {
  const service = openTestService();
  context.after(() => service.close());
  for (const [name, kind] of Object.entries(kinds))
    runStatements(
      service,
      `CREATE ${kind} ${name} (id INT ${kind === "TABLE" ? "PRIMARY " : ""}KEY, v INT)
        WITH (KAFKA_TOPIC = '${name}', KEY_FORMAT = '${name === "w" ? "KAFKA" : "JSON"}', VALUE_FORMAT = 'JSON');`,
    );
  return service;
}

function insertEach(service: TestService, names: string, timeMs: number): void {
  for (const name of names) runStatements(service, `INSERT INTO ${name} (ROWTIME, id, v) VALUES (${timeMs}, 1, 1);`);
}

function lastValue(service: TestService): unknown {
  return JSON.parse(Buffer.from(service.records("O").at(-1)?.value ?? "null").toString());
}

function warningsOf(service: TestService, text: string): string {
  return parseStatements(text)
    .flatMap((statement) => service.run(statement)?.warnings ?? [])
    .join("\n");
}

for (const [kind, from, stored, later] of [
  ["STREAM", "s b JOIN t a ON b.id = a.id", "t", "s"],
  ["STREAM", "s a JOIN r b WITHIN 1 HOUR ON a.id = b.id", "s", "r"],
  ["STREAM", "s a JOIN r b WITHIN 1 HOUR ON a.v = b.id", "s", "r"],
  ["STREAM", "s a JOIN t ON a.id = t.id JOIN r b WITHIN 1 HOUR ON a.id = b.id", "ts", "r"],
  ["TABLE", "t a JOIN u b ON a.id = b.id", "t", "u"],
  ["TABLE", "t b JOIN w a ON b.id = a.id", "w", "t"],
  ["TABLE", "t a JOIN u b ON a.v = b.id", "t", "u"],
  ["TABLE", "t a JOIN w ON a.id = w.id JOIN u b ON a.v = b.id", "tw", "u"],
] as const)
  test(`the stored rows of ${from} keep their values when the sources get columns`, (context) => {
    const service = open(context);
    const replace = (more: string): string => {
      const columns = `${from.includes("HOUR ON a.v") ? "b" : "a"}.id, AS_VALUE(a.v) av, a.ROWTIME written, b.v bv${more}`;
      return warningsOf(service, `CREATE OR REPLACE ${kind} o AS SELECT ${columns} FROM ${from};`);
    };
    assert.equal(replace(""), "");
    insertEach(service, stored, 777);
    for (const more of [", a.x", ", a.x, a.y"]) {
      for (const [name, kind] of Object.entries(kinds))
        runStatements(service, `ALTER ${kind} ${name} ADD COLUMN ${more.at(-1)} BIGINT;`);
      assert.match(replace(more), /already stored have NULL in \w\.[XY]/);
    }
    insertEach(service, later, 888);
    assert.deepEqual(lastValue(service), { AV: 1, WRITTEN: 777, BV: 1, A_X: null, A_Y: null });
  });

test("an aggregate subtracts a row that was stored before its table got a column", (context) => {
  const service = open(context);
  const create = "CREATE OR REPLACE TABLE o AS SELECT id, SUM(v) n FROM t GROUP BY id;";
  runStatements(service, create);
  insertEach(service, "t", 777);
  runStatements(
    service,
    `ALTER TABLE t ADD COLUMN x INT; ${create} INSERT INTO t (ROWTIME, id, v) VALUES (888, 1, 2);`,
  );
  assert.deepEqual(lastValue(service), { N: 2 });
  assert.deepEqual(service.problems, []);
});

test("CREATE OR REPLACE warns if it changes a condition on the rows of a table", (context) => {
  const service = open(context);
  for (const [index, [kind, select, isWarned]] of (
    [
      ["TABLE", "* FROM t WHERE v > ?", true],
      ["TABLE", "id, SUM(v) n FROM t WHERE v > ? GROUP BY id", true],
      ["TABLE", "id, SUM(v) n FROM s GROUP BY id HAVING SUM(v) > ?", true],
      ["TABLE", "id, SUM(v) n FROM s WHERE v > ? GROUP BY id", false],
      ["STREAM", "s.id, t.v FROM s JOIN t ON s.id = t.id WHERE t.v > ?", false],
    ] as const
  ).entries()) {
    const replace = (limit: string): string =>
      warningsOf(service, `CREATE OR REPLACE ${kind} o${index} AS SELECT ${select.replace("?", limit)};`);
    assert.equal(replace("0") + replace("0"), "");
    assert.equal(/condition has changed/.test(replace("5")), isWarned, select);
  }
});

test("a replaced query keeps its start, so it does not skip rows that it has not read yet", (context) => {
  const service = open(context);
  const [create] = parseStatements("CREATE OR REPLACE STREAM o AS SELECT * FROM s;");
  assert(create?.type === "create source");
  const functions = createFunctionRegistry(createSimulation({ seed: 1 }).world("sql"), []);
  const apply = (catalogue: Catalogue, end?: number): Catalogue =>
    applyStatement(create, catalogue, {
      functions,
      number: 9,
      version: service.version,
      formats: defaultFormats(new Map()),
      properties: new Map([["auto.offset.reset", end === undefined ? "earliest" : "latest"]]),
      starts: end === undefined ? undefined : new Map([["s", [end]]]),
    }).catalogue;
  for (const end of [3, undefined]) {
    const [query] = apply(apply(apply(service.catalogue, end), 7), 8).queries.values();
    assert.equal(query?.starts?.get("s")?.[0], end);
    assert.equal(query?.offsetReset, end === undefined ? "earliest" : "latest");
  }
});

test("CREATE OR REPLACE warns if stored rows have other HEADER columns or another key layout", (context) => {
  const service = open(context);
  const [x, y] = ["x BYTES HEADER('x')", "y BYTES HEADER('y')"];
  const stream = (columns: string, delimiter = ","): string =>
    `CREATE OR REPLACE STREAM h (id INT KEY, v INT, ${columns})
      WITH (KAFKA_TOPIC = 'h', KEY_FORMAT = 'DELIMITED', KEY_DELIMITER = '${delimiter}', VALUE_FORMAT = 'JSON');`;
  const join = "CREATE OR REPLACE STREAM o AS SELECT h.id, h.v FROM h JOIN r WITHIN 1 HOUR ON h.id = r.id;";
  const copy = "CREATE OR REPLACE STREAM c AS SELECT id, v FROM h;";
  assert.equal(warningsOf(service, stream(x) + join + copy), "");
  assert.doesNotMatch(warningsOf(service, stream(`${x}, ${y}`) + join), /misread/);
  for (const columns of [`${y}, ${x}`, `${y}, x BYTES HEADER('z')`, `${y}, z INT`]) {
    assert.match(warningsOf(service, stream(columns) + join), /HEADER columns of H have changed/);
    assert.equal(warningsOf(service, copy), "");
  }
  assert.match(warningsOf(service, stream(`${y}, z INT`, "|") + join), /key layout of H has changed/);
  assert.equal(warningsOf(service, copy), "");
  const count = (delimiter: string): string =>
    `CREATE OR REPLACE TABLE n WITH (KEY_FORMAT = 'DELIMITED', KEY_DELIMITER = '${delimiter}')
      AS SELECT id, v, COUNT(*) n FROM s GROUP BY id, v;`;
  assert.equal(warningsOf(service, count(",") + count(",")), "");
  assert.match(warningsOf(service, count("|")), /key layout of N has changed/);
});
