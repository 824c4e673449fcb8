/** Which tables keep the scales of their numbers, and how these are read from records. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { postgresqlVersion } from "../../language/settings/statement-version.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { CreateSource } from "../../language/statements/create-source.ts";
import { printStatement } from "../../language/statements/print-statement.ts";
import { openImportService } from "../../testing/open-import-service.ts";
import { observeScales } from "./record-scales.ts";
import { SourceChangeDecoder } from "./source-changes.ts";

function openShop() {
  const shop = openImportService();
  for (const [table, type] of Object.entries({ "public.items": "numeric", "public.fees": "decimal(10,2)" })) {
    shop.define(table, {});
    const id = { name: "id", type: "int32", sqlType: "integer" };
    shop.alter(table, { columns: [id, { name: "price", type, sqlType: type.replace("decimal", "numeric") }] });
  }
  return {
    ...shop,
    importWith: (options: string) =>
      shop.run(`IMPORT FOREIGN SCHEMA public FROM SERVER shop OPTIONS (stored 'true'${options})`),
    tableOf: (name: string) => shop.service.catalogue.sources.get(name) as DataSource,
  };
}

test("a new import keeps the scales of a numeric without a precision, and an earlier table keeps its copy", async () => {
  const { importWith, tableOf, planFile, run } = openShop();
  await importWith("");
  assert.deepEqual([tableOf("ITEMS").keepsScales, tableOf("FEES").keepsScales], [true, undefined]);
  assert.deepEqual(await planFile("IMPORT FOREIGN SCHEMA public FROM SERVER shop"), []);
  const declaration = tableOf("ITEMS").declaration as CreateSource;
  const properties = declaration.properties.filter(({ name }) => name.name !== "KEEP_SCALES");
  await run(printStatement({ ...declaration, isReplacing: true, properties }));
  const earlier = tableOf("ITEMS").stored;
  await importWith("");
  assert.deepEqual([tableOf("ITEMS").keepsScales, tableOf("ITEMS").stored?.id], [undefined, earlier?.id]);
  await importWith(", keep_schemas 'true'");
  assert.equal(tableOf("ITEMS").keepsScales, true);
  assert.notEqual(tableOf("ITEMS").stored?.id, earlier?.id);
});

test("a table with its own topic writes the zeros, unless 0.12 has created it", async () => {
  const { service, run, tableOf } = openShop();
  const create = (name: string): string => `CREATE OR REPLACE TABLE ${name} (id numeric PRIMARY KEY, price numeric)`;
  service.version = 4;
  await run(`${create("earlier")} WITH (STORED = true)`);
  const copy = tableOf("EARLIER").stored?.id;
  service.version = postgresqlVersion;
  await run(`${create("earlier")}; ALTER TABLE earlier ALTER price SET DEFAULT 1; ${create("later")}`);
  assert.equal(tableOf("EARLIER").stored?.id, copy);
  await run("INSERT INTO earlier VALUES (1.0, 1.50); INSERT INTO later VALUES (1.0, 1.50)");
  const written = ["earlier", "later"].flatMap((topic) => service.records(topic));
  assert.deepEqual(
    written.map(({ key, value }) => `${key} ${value}`),
    ['1 {"id":1,"price":1.5}', '1 {"id":1.0,"price":1.50}'],
  );
});

test("a scale is read from a text and from a VariableScaleDecimal, up to the places that a value has", async () => {
  const { importWith, tableOf } = openShop();
  await importWith(", keep_schemas 'true'");
  const { source, scales } = observeScales(tableOf("ITEMS"));
  const decoder = new SourceChangeDecoder({ source }, () => {});
  const scaleOf = (price: unknown): unknown => {
    const value = Buffer.from(JSON.stringify({ op: "c", source: {}, after: { id: 1, price } }));
    decoder.changeOf({ key: Buffer.from('{"id":1}'), value, timestamp: 0, headers: [] }, undefined);
    return scales[0];
  };
  const prices = ["1.50", "100", "-0.000", "NaN", null, { scale: 3, value: "Bdw=" }, `1.${"0".repeat(50)}`];
  assert.deepEqual(prices.map(scaleOf), [2, null, 3, null, null, 3, 40]);
});

test("a view keeps scales unless 0.12 has created it, and the distinct rows of a stream still only accumulate", async () => {
  const { service, run, tableOf } = openShop();
  await run("CREATE STREAM paid (fee numeric) WITH (KAFKA_TOPIC = 'paid')");
  service.version = 4;
  await run("CREATE MATERIALIZED VIEW earlier AS SELECT fee FROM paid");
  service.version = postgresqlVersion;
  await run(`CREATE MATERIALIZED VIEW later AS SELECT fee FROM paid;
    CREATE MATERIALIZED VIEW kinds AS SELECT DISTINCT fee FROM paid;
    CREATE MATERIALIZED VIEW groups AS SELECT fee FROM paid GROUP BY fee;
    INSERT INTO paid VALUES (1.50), (1.500)`);
  const valuesOf = (topic: string): string =>
    service
      .records(topic)
      .map(({ value }) => value)
      .join(" ");
  assert.deepEqual(["earlier", "later", "kinds", "groups"].map(valuesOf), [
    '{"fee":1.5} {"fee":1.5}',
    '{"fee":1.50} {"fee":1.500}',
    '{"fee":1.5}',
    '{"fee":1.5}',
  ]);
  assert.deepEqual([tableOf("KINDS").view?.isAppendOnly, tableOf("GROUPS").view?.isAppendOnly], [true, true]);
});
