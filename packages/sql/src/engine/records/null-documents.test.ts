/** JSON's null as the whole value of a column, on its way from a database through views. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openImportService } from "../../testing/open-import-service.ts";

test("JSON's null differs from NULL in an imported table, in its view and in the next view", async (context) => {
  const shop = openImportService();
  context.after(() => shop.service.close());
  shop.define("public.docs", {});
  const documents = ["json", "jsonb"].map((sqlType) => ({ name: `the_${sqlType}`, type: "json", sqlType }));
  shop.alter("public.docs", { columns: [{ name: "id", type: "int32", sqlType: "integer" }, ...documents] });
  await shop.run(`IMPORT FOREIGN SCHEMA public FROM SERVER shop;
    CREATE MATERIALIZED VIEW one AS SELECT *, the_jsonb->'x' AS "Inner" FROM docs;
    CREATE MATERIALIZED VIEW two AS SELECT * FROM one`);
  shop.insert(
    "public.docs",
    { id: 1, the_json: " null", the_jsonb: "null" },
    { id: 2, the_json: null, the_jsonb: null },
    { id: 3, the_json: null, the_jsonb: '{"x": null}' },
  );
  for (const name of ["docs", "one", "two"])
    assert.equal(
      await shop.select(`SELECT the_json IS NULL, jsonb_typeof(the_jsonb) FROM ${name} ORDER BY id`),
      '[false,"null"] [true,null] [true,"object"]',
      name,
    );
  assert.equal(await shop.select('SELECT id FROM two WHERE "Inner" IS NOT NULL'), "[3]");
});
