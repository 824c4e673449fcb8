/** Which constraints a table takes, and what the statements of earlier releases mean. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { applyStatement } from "../engine/catalogue/apply-statement.ts";
import { emptyCatalogue } from "../engine/catalogue/catalogue.ts";
import type { CatalogueStatement } from "../engine/catalogue/catalogue-statement.ts";
import type { AuthenticatedUser } from "../engine/users/user.ts";
import { printSourceDefinition } from "../language/statements/print-source.ts";
import { parseStatements } from "../language/statements/read-statements.ts";
import { requireNoEffect } from "../serving/service/statements/require-no-effect.ts";
import { openTestService, runStatements } from "./open-test-service.ts";
import type { TestService } from "./test-service.ts";

function open(text = ""): TestService {
  const service = openTestService();
  runStatements(service, `SET 'samsa.sql.dialect' = 'postgresql'; ${text}`);
  return service;
}

const definitionOf = (service: TestService, name: string): string =>
  printSourceDefinition(service.catalogue.sources.get(name) ?? assert.fail());

test("where other producers write the topic, a constraint needs NOT ENFORCED", () => {
  const service = open(`CREATE TABLE own (id int PRIMARY KEY); CREATE DOMAIN plus AS int CHECK (VALUE > 0);
    CREATE TABLE fed (id int PRIMARY KEY, n int CHECK (n > 0) NOT ENFORCED, UNIQUE (n) NOT ENFORCED) WITH (KAFKA_TOPIC = 'fed');
    INSERT INTO fed VALUES (1, 0), (2, 0); CREATE UNIQUE INDEX ON fed (id, n);
    CREATE TABLE loose (a int REFERENCES fed NOT ENFORCED, b int REFERENCES auth.users NOT ENFORCED); INSERT INTO loose VALUES (9, 9);
    CREATE MATERIALIZED VIEW counts AS SELECT n, count(*) FROM fed GROUP BY n; CREATE UNIQUE INDEX ON counts (n)`);
  for (const text of [
    ...["int UNIQUE", "int CHECK (n > 0)", "int REFERENCES own", "plus"].flatMap((column) => [
      `CREATE TABLE t (id int PRIMARY KEY, n ${column}) WITH (KAFKA_TOPIC = 'fed')`,
      `CREATE STREAM s (n ${column})`,
    ]),
    "ALTER TABLE fed ADD CHECK (n < 9)",
    "CREATE UNIQUE INDEX ON fed (n)",
    "CREATE TABLE t (n int REFERENCES fed)",
  ])
    assert.throws(() => runStatements(service, text), /Other producers can write the topic/, text);
  assert.throws(() => runStatements(service, "CREATE UNIQUE INDEX ON counts (count)"), /Use CREATE INDEX/);
});

test("what is not enforced is refused by name", () => {
  const service = open("CREATE TABLE t (id int PRIMARY KEY, doc json); CREATE DOMAIN plus AS int CHECK (VALUE > 0)");
  for (const [text, reason] of [
    ["ALTER TABLE t ADD EXCLUDE USING gist (id WITH =)", /EXCLUDE is not supported/],
    ["ALTER TABLE t ADD FOREIGN KEY (id) REFERENCES t MATCH PARTIAL", /MATCH PARTIAL is not supported/],
    ["ALTER TABLE t ADD UNIQUE USING INDEX i", /USING INDEX is not supported/],
    ["ALTER TABLE t ALTER CONSTRAINT c DEFERRABLE", /ALTER CONSTRAINT is not supported/],
    ["SET CONSTRAINTS ALL DEFERRED", /SET CONSTRAINTS is not supported/],
    ["ALTER TABLE t ADD UNIQUE (doc)", /json cannot be compared/],
    ["ALTER TABLE t ADD address inet UNIQUE", /inet are passed through/],
    ["ALTER TABLE t ADD CHECK (rowtime > 0)", /rowtime does not exist/],
    ["CREATE UNIQUE INDEX ON t (id) WHERE random() > 0.5", /immutable/],
    ["ALTER TABLE t ADD many plus[]", /domain plus has constraints/],
  ] as const)
    assert.throws(() => runStatements(service, text), reason, text);
});

test("a table's printed definition declares its constraints again, with their names", () => {
  const parent =
    'CREATE TABLE "Pa" (a int, "Bb" text, CONSTRAINT own PRIMARY KEY (a), UNIQUE NULLS NOT DISTINCT ("Bb", a));';
  const service = open(`${parent} CREATE TABLE c (x int CHECK (x > 0 -- why
    ), y text, FOREIGN KEY (x, y) REFERENCES "Pa" (a, "Bb") MATCH FULL ON DELETE SET NULL (y) INITIALLY DEFERRED);
    ALTER TABLE c RENAME x TO "order"; ALTER TABLE c ADD CHECK (y <> '') NOT VALID`);
  const printed = ["Pa", "C"].map((name) => definitionOf(service, name));
  assert.match(
    printed.join(),
    /CONSTRAINT own PRIMARY KEY.*"Pa_Bb_a_key" UNIQUE.*c_x_check CHECK \("order" > 0.*c_x_y_fkey/s,
  );
  const again = open(printed.join(";"));
  assert.deepEqual(
    ["Pa", "C"].map((name) => definitionOf(again, name)),
    printed,
  );
});

test("a test without a broker enforces constraints and runs their actions", () => {
  const service = open(`CREATE TABLE p (id int PRIMARY KEY, n int UNIQUE); INSERT INTO p VALUES (1, 1);
    CREATE TABLE c (id int PRIMARY KEY, p int REFERENCES p ON DELETE CASCADE); INSERT INTO c VALUES (1, 1), (2, 1)`);
  assert.throws(() => runStatements(service, "INSERT INTO p VALUES (2, 1)"), /p_n_key/);
  assert.throws(() => runStatements(service, "INSERT INTO c VALUES (3, 2)"), /c_p_fkey/);
  assert.throws(() => runStatements(service, "CREATE UNIQUE INDEX ON c (p)"), /c_p_idx/);
  runStatements(service, "DELETE FROM p");
  assert.deepEqual(
    service.records("c").map(({ value }) => value === null),
    [false, false, true, true],
  );
});

test("the constraints in the log of 0.12 stay without effect, until they are declared again", () => {
  const service = open();
  const foreignKeys = [{ name: "c_p_fkey", columns: ["P"], referencedTable: "P" }];
  const log = [
    "CREATE TABLE p (id integer PRIMARY KEY, n integer) WITH (STORED = true)",
    "CREATE TABLE c (id integer PRIMARY KEY)",
    "ALTER TABLE c ADD p int REFERENCES p UNIQUE, ADD CHECK (p @@@ unknown(id))",
    "CREATE UNIQUE INDEX once ON p (n)",
  ];
  for (const [number, text] of log.entries()) {
    const [statement] = parseStatements(text, { dialect: "postgresql" }) as [CatalogueStatement];
    const options = {
      functions: service.context.functions,
      number,
      formats: {},
      properties: new Map(),
      version: 4,
    } as const;
    service.catalogue = applyStatement(statement, service.catalogue, {
      ...options,
      isReplayed: true,
      ...(number === 2 && { foreignKeys }),
    }).catalogue;
  }
  runStatements(service, "INSERT INTO p VALUES (1, 1), (2, 1); INSERT INTO c VALUES (1, 9), (2, 9)");
  assert.match(definitionOf(service, "C"), /REFERENCES p NOT ENFORCED/);
  const declarations = [
    "ALTER TABLE c ADD FOREIGN KEY (p) REFERENCES p",
    "CREATE UNIQUE INDEX IF NOT EXISTS once ON p (n)",
  ];
  for (const text of declarations) assert.throws(() => runStatements(service, text), /violates/);
  runStatements(service, `TRUNCATE p CASCADE; ALTER TABLE c DROP CONSTRAINT c_p_key; ${declarations.join(";")}`);
  assert.throws(() => runStatements(service, "INSERT INTO c VALUES (1, 9)"), /c_p_fkey/);
  assert.throws(() => runStatements(service, "INSERT INTO p VALUES (1, 1), (2, 1)"), /once/);
});

test("the log of 0.13 keeps its default names, and its statements without an effect", () => {
  const service = open();
  for (const [number, text] of [
    'CREATE TABLE "FAQ" (id int PRIMARY KEY, "A" int UNIQUE, n int CHECK (n > 0) NOT ENFORCED)',
    'CREATE INDEX ON "FAQ" (n)',
    'ALTER TABLE "FAQ" DROP CONSTRAINT faq_a_key, DROP CONSTRAINT faq_pkey, VALIDATE CONSTRAINT faq_n_check',
    "DROP INDEX faq_n_idx, missing",
  ].entries()) {
    const [statement] = parseStatements(text, { dialect: "postgresql" }) as [CatalogueStatement];
    const options = { functions: service.context.functions, number, formats: {}, properties: new Map() };
    const logged = { version: 6, isReplayed: true, foldsDefaultNames: true } as const;
    service.catalogue = applyStatement(statement, service.catalogue, { ...options, ...logged }).catalogue;
  }
  assert.doesNotMatch(definitionOf(service, "FAQ"), /UNIQUE/);
  assert.deepEqual(service.catalogue.sources.get("FAQ")?.stored?.indexes, []);
});

test("GRANT is skipped only while everybody has each permission", () => {
  const [grant] = parseStatements("GRANT SELECT ON t TO reader", { dialect: "postgresql" });
  assert(grant?.type === "without effect");
  requireNoEffect(grant, emptyCatalogue, undefined);
  const user = { principal: "User:ann" } as AuthenticatedUser;
  assert.throws(() => requireNoEffect(grant, emptyCatalogue, user), /samsa acls.*--no-privileges/);
});
