/** The way of a database through the console: its connector, the import, a view, a table, and the connector's deletion. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { PostgresServer } from "@samsa/interop-tests/postgres-server";
import { checkAccessibility } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";
import { pasteCommand } from "./paste-command.ts";

const folder = mkdtempSync(join(tmpdir(), "samsa-console-database-"));
const ports = Object.fromEntries(["connect", "sql", "pg", "tables"].map((name) => [`samsa.${name}.port`, "0"]));
const { address, openPage } = await openConsole({ properties: { ...ports, "samsa.tables.location": folder } });
const postgres = await PostgresServer.start();
const database = postgres.connect("postgres");
after(async () => {
  await database.end();
  await postgres.close();
  rmSync(folder, { recursive: true });
});
await database.unsafe(`
  CREATE TABLE orders (id int PRIMARY KEY, city text); 
  CREATE TABLE notes (text text); ALTER TABLE notes REPLICA IDENTITY FULL;
  INSERT INTO orders SELECT id, 'city ' || id % 4 FROM generate_series(1, 40) id`);

const page = await openPage("/connectors");
const buttonOf = (name: string) => page.getByRole("button", { name, exact: true });

async function runSql(statements: string): Promise<void> {
  await page.getByRole("textbox", { name: "Statements" }).fill(statements);
  await buttonOf("Run").click();
}

test("a refused setting is shown at its field, and the new connector's page leads to the import", async () => {
  await page.getByRole("link", { name: "Create a connector" }).first().click();
  await page.getByLabel("Connector").selectOption("postgresql");
  await page.getByLabel("Name", { exact: true }).fill("shop");
  const url = page.getByLabel("url", { exact: true });
  await url.fill(postgres.url("missing"));
  await buttonOf("Create the connector").click();
  await url.and(page.locator(':focus[aria-invalid="true"]')).waitFor();
  const { y = -1 } =
    (await page
      .getByRole("alert")
      .getByText(/"missing" does not exist/)
      .boundingBox()) ?? {};
  assert(y > 0 && y < (page.viewportSize()?.height ?? 0), `the error is at ${y}`);
  await assert.rejects(pasteCommand(page.locator("form")), /SECRET_URL/);
  await url.fill(postgres.url("postgres"));
  await buttonOf("Create the connector").click();
  await page.getByRole("link", { name: "Import the tables into SQL" }).click();
  await buttonOf("Run").click();
  await page.getByText("Table public.notes skipped").waitFor();
});

test("the editor shows values as PostgreSQL does, and its refusals say what to do", async () => {
  await runSql("SELECT 'ab'::bytea AS b, 1e20::float8 AS f, 3::float8 AS g, 'a   b' AS t;");
  await page.getByText("1 row.").waitFor();
  assert.deepEqual(await page.locator(".sql-rows td").allInnerTexts(), ["1", "\\x6162", "1e+20", "3", "a   b"]);
  await runSql("INSERT INTO orders VALUES (99, 'Oslo');");
  await page
    .getByRole("alert")
    .getByText(/copied from a database\. Write to that database/)
    .waitFor();
  await runSql('CREATE MATERIALIZED VIEW "by city" AS SELECT city, count(*) FROM orders GROUP BY city;');
  await page
    .getByRole("alert")
    .getByText(/cannot have the name by city.*KAFKA_TOPIC/)
    .waitFor();
});

test("the table of a view has the view's rows, and not their history", async () => {
  await runSql("CREATE MATERIALIZED VIEW cities AS SELECT city, count(*) FROM orders GROUP BY city;");
  await page.getByRole("region", { name: "Results of the statements" }).waitFor();
  await page.goto(`${address}/topics/cities`);
  await page
    .getByRole("option")
    .getByText(/\b10\b/)
    .first()
    .waitFor();
  await database.unsafe("INSERT INTO orders SELECT id, 'city 1' FROM generate_series(41, 107) id");
  await page
    .getByRole("option")
    .getByText(/\b77\b/)
    .waitFor();
  await buttonOf("Make it a table …").click();
  await page.getByRole("radio", { name: /latest row of each key/, checked: true }).waitFor();
  await checkAccessibility(page);
  await buttonOf("Make it a table").click();
  await buttonOf("Table: 4 rows").waitFor();
});

test("deleting a PostgreSQL connector names its slot and what will stop", async (t) => {
  const slots = async () =>
    (await database.unsafe("SELECT slot_name FROM pg_replication_slots")).map((row) => row.slot_name);
  assert.deepEqual(await slots(), ["samsa_shop"]);
  await page.goto(`${address}/connectors/shop`);
  await page.getByRole("button", { name: /^Delete/ }).click();
  const losses = page.getByRole("region", { name: "What is lost" });
  await losses.getByText("Its replication slot samsa_shop and its publication are dropped").waitFor();
  await losses.getByRole("link", { name: "view cities" }).waitFor();
  await checkAccessibility(page);
  await pasteCommand(page.getByRole("dialog"));
  await t.waitFor(async () => assert.deepEqual(await slots(), []), { timeout: 30_000 });
});

test("a source that has lost its position has a button for its repair, and can be deleted without its slot", async (t) => {
  await page.goto(`${address}/connectors/add`);
  await page.getByLabel("Connector").selectOption("postgresql");
  await page.getByLabel("Name", { exact: true }).fill("shop");
  await page.getByLabel("url", { exact: true }).fill(postgres.url("postgres"));
  await buttonOf("Create the connector").click();
  await t.waitFor(async () => assert.equal((await database`SELECT FROM pg_stat_replication`).length, 1), {
    timeout: 30_000,
  });
  // Until the source has a position of its own, it would copy the tables again by itself.
  const [inserted] =
    await database`INSERT INTO orders VALUES (1000, 'Oslo') RETURNING pg_current_wal_insert_lsn()::text AS lsn`;
  const confirmed = () =>
    database`SELECT FROM pg_replication_slots WHERE confirmed_flush_lsn > ${inserted?.lsn}::pg_lsn`;
  await t.waitFor(async () => assert.equal((await confirmed()).length, 1), { timeout: 30_000 });
  await buttonOf("Stop shop").click();
  await buttonOf("Stop the connector").click();
  await t.waitFor(() => database`SELECT pg_drop_replication_slot('samsa_shop')`, { timeout: 30_000 });
  await database`DROP PUBLICATION samsa_shop`;
  await buttonOf("Resume shop").click();
  await buttonOf("Resume the connector").click();
  await buttonOf("Repair shop").click();
  await buttonOf("Repair the connector").click();
  await buttonOf("Repair shop").waitFor({ state: "detached" });
  await buttonOf("Delete shop").click();
  await page.getByLabel("Keep the replication slot").check();
  assert(await buttonOf("Delete the connector").isDisabled());
  await page.getByLabel("Type the slot's name").fill("samsa_shop");
  await buttonOf("Delete the connector").click();
  await page.getByText("SELECT pg_drop_replication_slot('samsa_shop')").waitFor();
  await checkAccessibility(page);
  await buttonOf("Done").click();
  await page.getByText("There is no such connector").waitFor();
});
