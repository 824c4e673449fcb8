/** A topic becomes a table on its page, which then shows its columns and how other programs read it. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { freePorts } from "@samsa/interop-tests/targets";
import { checkAccessibility } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";

const folder = mkdtempSync(join(tmpdir(), "samsa-console-tables-"));
after(() => rmSync(folder, { recursive: true }));
const [port = 0] = await freePorts(1);
const { bootstrap, kafka, openPage } = await openConsole({
  properties: { "samsa.tables.location": folder, "samsa.tables.port": String(port) },
});

test("the topic page can enable an Iceberg table for the topic", async () => {
  const producer = kafka.producer();
  await kafka.admin().topics.create([{ name: "orders", partitions: 1 }]);
  for (const cents of [5, 7, '"many"']) await producer.send("orders", { value: `{"<b>city":"Oslo","cents":${cents}}` });
  const page = await openPage("/topics/orders");
  await page.getByRole("button", { name: "Make it a table …" }).click();
  await page.getByText(`samsa topics alter orders --table --bootstrap-server ${bootstrap}`).waitFor();
  await checkAccessibility(page);
  await page.getByRole("button", { name: "Make it a table", exact: true }).click();
  await page.getByRole("button", { name: "Table: 3 rows" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByRole("listitem").filter({ hasText: "cents long" }).waitFor();
  await dialog.getByRole("listitem").filter({ hasText: "<b>city string" }).waitFor();
  assert.match(await dialog.locator("dl").innerText(), /Rows that did not fit\s+1/);
  const duckdb = dialog.getByRole("region", { name: "DuckDB" });
  assert.match(await duckdb.innerText(), new RegExp(`ENDPOINT 'http://127\\.0\\.0\\.1:${port}'`));
  await checkAccessibility(page);
  await page.setViewportSize({ width: 390, height: 800 });
  const hidden = await dialog.evaluate((element: { scrollWidth: number; clientWidth: number }) => {
    return element.scrollWidth - element.clientWidth;
  });
  assert.equal(hidden, 0, "nothing is cut on a phone");
  await page.close();
});
