/** Inherited tables, reserved names, and the warnings about what an import leaves out. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openImportService } from "../../../testing/open-import-service.ts";

const importing = (options = ""): string =>
  `IMPORT FOREIGN SCHEMA public FROM SERVER shop${options && ` OPTIONS (${options})`}`;
const inheriting = importing();

function openPayments() {
  const shop = openImportService();
  const columns = { id: "integer", Cents: "integer", card: "text" };
  const inherit = (parent: string, ...tables: string[]): void =>
    shop.alter(parent, { inherited_by: tables.map((table) => ({ table, topic: `shop.${table}` })) });
  shop.define("public.payments", columns);
  shop.define("public.recent", { note: "text", ...columns });
  shop.define("public.today", { ...columns, note: "text" });
  inherit("public.payments", "public.recent", "public.today");
  inherit("public.recent", "public.today");
  shop.insert("public.payments", { id: 1, Cents: 1 });
  shop.insert("public.recent", { id: 1, Cents: 10 });
  shop.insert("public.today", { id: 2, Cents: 100 });
  return { ...shop, columns, inherit, sumOf: (from: string) => shop.select(`SELECT sum("Cents")::int FROM ${from}`) };
}

test("a parent has the rows of its descendants once each, and with ONLY its own", async () => {
  const { run, sumOf, select, columnsOf } = openPayments();
  assert.equal(await run(inheriting), "");
  const sums = { payments: 111, "payments * p": 111, recent: 110, "ONLY payments p": 1, "ONLY (public.recent)": 10 };
  for (const [from, sum] of Object.entries(sums)) assert.equal(await sumOf(from), `[${sum}]`, from);
  assert.equal(await columnsOf("payments"), "id integer, Cents integer, card text");
  // The parent's key is not unique among its descendants.
  assert.equal(await select("SELECT DISTINCT payments.id FROM payments ORDER BY 1"), "[1] [2]");
  assert.equal(await sumOf("(SELECT 1 AS id) one LEFT JOIN payments USING (id)"), "[11]");
});

test("a parent has only its own rows if the import says so", async () => {
  const { run, sumOf } = openPayments();
  assert.equal(await run(importing("inheritance 'false'")), "");
  assert.equal(await sumOf("payments"), "[1]");
  await run(importing());
  assert.equal(await sumOf("payments"), "[111]");
});

test("a parent whose child is not imported can only be read with ONLY", async () => {
  const { run, sumOf } = openPayments();
  assert.match(
    await run(inheriting.replace("FROM", "EXCEPT (today) FROM")),
    /payments needs ONLY until .*: public.today/,
  );
  await assert.rejects(sumOf("payments"), /has the rows of shop.public.today by inheritance/);
  assert.equal(await sumOf("ONLY payments"), "[1]");
});

test("a new child reaches plain views with the next import, which names the materialized ones", async () => {
  const { run, sumOf, define, insert, inherit, columns } = openPayments();
  const kept = "CREATE MATERIALIZED VIEW kept AS SELECT * FROM payments";
  await run(`${inheriting}; CREATE VIEW plain AS SELECT * FROM payments; ${kept}`);
  assert.equal(await sumOf("kept"), "[111]");
  define("public.later", columns);
  insert("public.later", { id: 3, Cents: 1000 });
  inherit("public.payments", "public.later", "public.recent", "public.today");
  assert.match(await run(inheriting), /until REFRESH MATERIALIZED VIEW: kept\.$/);
  assert.equal(await sumOf("plain"), "[1111]");
});

test("a column that a parent omits is left out of its descendants too", async () => {
  const { run, columnsOf } = openPayments();
  await run(importing("inheritance 'true', omit_columns 'payments.card'"));
  assert.equal(await columnsOf("today"), "id integer, Cents integer, note text");
});

test("columns with the names of pseudocolumns are imported, also as a key", async () => {
  const { run, define, insert, select, columnsOf, service } = openImportService();
  const row = { rowoffset: 5, rowtime: "noon", rowpartition: "a", windowstart: "b", windowend: "c" };
  const types = { rowoffset: "integer", rowtime: "text", rowpartition: "text", windowstart: "text", windowend: "text" };
  define("public.t", types, ["rowoffset"]);
  insert("public.t", row);
  assert.equal(await run(importing()), "");
  assert.equal(
    await columnsOf("t"),
    Object.entries(types)
      .map((each) => each.join(" "))
      .join(", "),
  );
  assert.equal(await select("SELECT * FROM t WHERE rowoffset = 5"), JSON.stringify(Object.values(row)));
  assert.equal(await select('SELECT t.rowtime, "rowtime", RowTime FROM t ORDER BY rowtime'), '["noon","noon","noon"]');
  assert.equal(await select("SELECT rowtime FROM (SELECT rowtime FROM t JOIN t u USING (rowtime)) x"), '["noon"]');
  const { catalogue } = service;
  await run(importing());
  assert.equal(service.catalogue, catalogue);
  await run("CREATE MATERIALIZED VIEW v AS SELECT rowtime AS at FROM t");
  assert.equal(await select("SELECT at FROM v"), '["noon"]');
});

test("an import names the views, and the statement that gives a table a key", async () => {
  const { run, define, alter, otherRelations } = openImportService();
  define("public.notes", { id: "integer" });
  define("public.pairs", { a: "integer" }, []);
  alter("public.pairs", { row_security: true, key_statement: "ALTER TABLE pairs REPLICA IDENTITY USING INDEX i" });
  otherRelations.push({ name: "public.mine", kind: "view" }, { name: "auth.other", kind: "view" });
  const notices = await run(importing());
  assert.match(notices, /Run ALTER TABLE pairs REPLICA IDENTITY USING INDEX i in the database/);
  assert.match(notices, /^Not imported: public.mine\. .* CREATE VIEW/m);
  await assert.rejects(run(importing().replace("FROM", "LIMIT TO (mine) FROM")), /no changes of a view/);
  await assert.rejects(run(importing().replace("FROM", "EXCEPT (note) FROM")), /no table note, so EXCEPT/);
  assert.doesNotMatch(await run(importing().replace("FROM", "EXCEPT (mine) FROM")), /mine/);
  assert.doesNotMatch(await run(`CREATE VIEW mine AS SELECT 1; ${importing()}`), /mine/);
});

test("a table with row-level security is left out until an import accepts that its policies do not apply", async () => {
  const { service, run, define, alter } = openImportService();
  const names = (): string => [...service.catalogue.sources.keys()].sort().join();
  for (const table of ["notes", "mails", "plain"]) define(`public.${table}`, { id: "integer" });
  for (const table of ["notes", "mails"]) alter(`public.${table}`, { row_security: true });
  assert.match(await run(importing()), /^public.notes is not imported. .* \(ignore_row_security 'public.notes'\)/m);
  assert.equal(names(), "PLAIN");
  await assert.rejects(run(importing().replace("FROM", "LIMIT TO (notes) FROM")), /has row-level security/);
  await assert.rejects(run(importing("ignore_row_security 'note'")), /reads no table note\./);
  assert.doesNotMatch(await run(importing("ignore_row_security 'notes'")), /notes/);
  assert.doesNotMatch(await run(importing()), /notes/);
  assert.equal(names(), "NOTES,PLAIN");
  const create = "CREATE STREAM sent WITH (KAFKA_TOPIC = 'shop.public.mails')";
  await assert.rejects(run(create), /add IGNORE_ROW_SECURITY = true/);
  await run(create.replace(")", ", IGNORE_ROW_SECURITY = true)"));
  alter("public.plain", { row_security: true });
  assert.match(await run(importing()), /^Failed: public.plain has row-level security.* Otherwise DROP plain/m);
  assert.equal(await run(importing("ignore_row_security 'true'")), "");
  assert.equal(names(), "MAILS,NOTES,PLAIN,SENT");
  assert.match(await run(importing("ignore_row_security 'notes, plain'")), /^Failed: .* Otherwise DROP mails/m);
});

test("a table with row-level security that 0.12 has imported counts as accepted, also after a migration", async () => {
  const { service, run, define, alter, columnsOf } = openImportService();
  define("public.notes", { id: "integer" });
  const { version } = service;
  service.version = 4;
  await run(importing());
  service.version = version;
  for (const column of ["a", "b"]) {
    define("public.notes", { id: "integer", a: "text", [column]: "text" });
    alter("public.notes", { row_security: true });
    assert.equal(await run(importing()), "");
  }
  assert.equal(await columnsOf("notes"), "id integer, a text, b text");
});
