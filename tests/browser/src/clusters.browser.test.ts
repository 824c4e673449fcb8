/** Several clusters on one page, which are selected in the header. One that is down does not delay the others. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { startDaemon } from "@samsa/interop-tests/processes";
import { freePorts, samsaCommand } from "@samsa/interop-tests/targets";
import { checkAccessibility, tabTo } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";

const { bootstrap, browser, kafka } = await openConsole();
await kafka.admin().topics.create([{ name: "orders" }]);
const directory = mkdtempSync(join(tmpdir(), "samsa-clusters-"));
const [port = 0, closed = 0] = await freePorts(2);
writeFileSync(join(directory, "clusters"), "far\\ away=far\nshop=shop\n");
writeFileSync(join(directory, "shop"), `bootstrap.servers=${bootstrap}\n`);
// A port that nothing listens on.
writeFileSync(join(directory, "far"), `bootstrap.servers=127.0.0.1:${closed}\n`);
const server = startDaemon(
  ...samsaCommand(["console", "--port", String(port), "--clusters", join(directory, "clusters")]),
);
after(async () => {
  assert.equal(await server.end("SIGINT"), 0, server.output());
  rmSync(directory, { recursive: true });
});
await server.printed(/The console is at/);

test("while one cluster is down, a console user can switch by keyboard to another cluster and see its live records", async () => {
  const page = await browser.newPage();
  await page.goto(`http://127.0.0.1:${port}/topics`);
  assert.equal(new URL(page.url()).pathname, "/clusters/far%20away/topics");
  await page.getByText("far away", { exact: true }).first().waitFor();
  await page.locator("summary").focus();
  await page.keyboard.press("Enter");
  await checkAccessibility(page);
  await tabTo(page, "shop");
  await page.keyboard.press("Enter");
  await page.waitForURL(/\/clusters\/shop\/topics$/);
  await page.getByRole("link", { name: "orders" }).click();
  await page.getByText("no groups").waitFor();
  assert.equal(new URL(page.url()).pathname, "/clusters/shop/topics/orders");
  await page.close();
});
