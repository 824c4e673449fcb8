/** The page of a database source, with its tables and their copies. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { PostgresServer } from "@samsa/interop-tests/postgres-server";
import { run, startDaemon } from "@samsa/interop-tests/processes";
import { freePorts, samsaCommand } from "@samsa/interop-tests/targets";
import { checkAccessibility } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";

const [port] = await freePorts(1);
const url = `http://127.0.0.1:${port}`;
const { bootstrap, openPage } = await openConsole({ options: ["--connect", url] });
const postgres = await PostgresServer.start();
const [source, copy] = [postgres.connect("postgres"), postgres.connect("copy")];
const worker = startDaemon(
  ...samsaCommand(["connect", "worker", "--port", String(port), "--bootstrap-server", bootstrap]),
);
after(async () => {
  await Promise.all([worker.end("SIGKILL"), source.end(), copy.end()]);
  await postgres.close();
});

test("the page of a source lists its tables and copies, and a verification puts a damaged copy first", async () => {
  await source.unsafe("CREATE DATABASE copy");
  for (const table of ["customers", "orders"])
    await source.unsafe(
      `CREATE TABLE ${table} (id int PRIMARY KEY, total int); INSERT INTO ${table} VALUES (1, 1), (2, 2)`,
    );
  await worker.printed(/The Connect worker is ready/);
  await run(
    ...samsaCommand(["connect", "copy", "shop", postgres.url("postgres"), "--to", postgres.url("copy"), "--url", url]),
  );
  const page = await openPage("/connectors/shop");
  await page.getByRole("row", { name: /public.orders shop-postgresql/ }).waitFor();
  await page.getByRole("button", { name: "Verify the copies" }).click();
  await page.getByText("Copies: 2 equal.").waitFor();
  await copy.unsafe("UPDATE orders SET total = 0 WHERE id = 1; DELETE FROM orders WHERE id = 2");
  await page.getByRole("button", { name: "Verify the copies" }).click();
  await page.getByText(`samsa connect verify shop --repair --url ${url}`).waitFor();
  assert.match(
    await page.getByRole("row").nth(1).innerText(),
    /orders.*Different.*1 changed row: 1.*1 missing row: 2.*total/s,
  );
  await checkAccessibility(page);
});
