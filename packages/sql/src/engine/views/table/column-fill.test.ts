/** A change event omits the large values that it leaves unchanged. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openImportService } from "../../../testing/open-import-service.ts";
import { withUnchangedValues } from "./column-fill.ts";

test("an unchanged value that was bad stays bad, and a replaced one does not", async () => {
  const { define, run, service } = openImportService();
  define("public.notes", { id: "integer", body: "text", title: "text" });
  await run("IMPORT FOREIGN SCHEMA public FROM SERVER shop");
  const table = service.catalogue.sources.get("NOTES") ?? assert.fail();
  const merge = (bad: number[]) => withUnchangedValues(table, [7, null, "new", 1, null], [1], [7, null, null, 0, bad]);
  assert.deepEqual(merge([1, 2]), [7, null, "new", 1, [1]]);
  assert.deepEqual(merge([2]), [7, null, "new", 1, null]);
});
