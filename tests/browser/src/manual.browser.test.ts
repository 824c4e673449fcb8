/** The manual in the console, and as a static site in a folder. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { run } from "@samsa/interop-tests/processes";
import { samsaCommand } from "@samsa/interop-tests/targets";
import type { Page } from "playwright-core";
import { checkAccessibility } from "./check-access.ts";
import { openCheckedPage, openConsole } from "./console-under-test.ts";

const { address, browser, kafka, openPage } = await openConsole();
const site = `${address}/manual/`;
// In a clone the first request builds the manual.
await fetch(site);

const targetsOf = (page: Page, selector: string): Promise<string[]> =>
  page.locator(selector).evaluateAll((links) => links.map((link) => (link as HTMLAnchorElement).href));

async function search(page: Page, query: string): Promise<string[]> {
  await page.getByRole("searchbox").fill(query);
  await page.getByRole("status").getByText(`“${query}”`).waitFor();
  return targetsOf(page, "#_results a");
}

test("a result inside a long table opens at its row", async () => {
  const page = await openPage("/manual");
  await search(page, "samsa.console.oidc.client.id");
  await page.keyboard.press("Enter");
  const row = page.locator("tr:target", { hasText: "samsa.console.oidc.client.id" });
  await row.waitFor();
  const { y = -1 } = (await row.boundingBox()) ?? {};
  assert(y > 0 && y < (page.viewportSize()?.height ?? 0), `The row is at ${y}.`);
  for (const query of ["<b>(xqzw", "[*"]) assert.deepEqual(await search(page, query), []);
});

test("Enter opens the first result, also on the current page, and the back button returns to the results", async () => {
  const page = await openPage("/manual/operate/troubleshooting.html");
  await page.keyboard.press("/");
  await page.keyboard.type("connection refused");
  await page.getByRole("status").getByText("“connection refused”").waitFor();
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "Connection refused" }).waitFor();
  await page.goBack();
  await page.getByRole("status").getByText("“connection refused”").waitFor();
  await page.getByRole("navigation").getByRole("link", { name: "Disks", exact: true }).click();
  await page.getByRole("heading", { name: "Disks" }).waitFor();
});

test("no link of the manual is dead, no page is wider than a phone, and no request leaves the node", async () => {
  const page = await openPage("/manual/", { viewport: { width: 390, height: 800 } });
  const foreign: string[] = [];
  page.on("request", (request) => request.url().startsWith(address) || foreign.push(request.url()));
  const files = new Set([`${site}index.html`]);
  const links = new Set<string>();
  const anchors = new Set<string>();
  for (const file of files) {
    assert.equal(file.endsWith(".html") ? (await page.goto(file))?.status() : (await fetch(file)).status, 200, file);
    if (!file.endsWith(".html")) continue;
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390, file);
    for (const id of await page.locator("[id]").evaluateAll((all) => all.map(({ id }) => id)))
      anchors.add(`${file}#${id}`);
    for (const link of (await targetsOf(page, "a[href]")).filter((url) => url.startsWith(address))) {
      files.add(link.replace(/#.*/, ""));
      if (link.includes("#")) links.add(decodeURI(link));
    }
  }
  assert(files.size > 100);
  assert.deepEqual(
    [...links].filter((link) => !anchors.has(link)),
    [],
  );
  assert.deepEqual(foreign, []);
});

test("a laptop's window shows a wide diagram whole", async () => {
  const page = await openPage("/manual/start/running.html", { viewport: { width: 1280, height: 800 } });
  assert.equal(await page.locator(".diagram").evaluate((each) => each.scrollWidth - each.clientWidth), 0);
});

test("axe-core finds nothing in the index, guides, the reference and the search results", async () => {
  const page = await openPage("/manual/");
  const paths = ["index", "start/running", "develop/frameworks", "reference/findings", "reference/api/connect"];
  for (const path of paths) {
    await page.goto(`${site}${path}.html`);
    await checkAccessibility(page);
  }
  await search(page, "retention");
  await checkAccessibility(page);
});

test("each page of the console and each finding links to its section", async () => {
  await kafka.queue("mails").add("a job without a worker");
  const page = await openPage("/");
  await page.getByRole("link", { name: "Overview" }).waitFor();
  const help = new Set<string>();
  for (const link of await page.getByRole("navigation", { name: "Console" }).getByRole("link").all()) {
    if ((await link.textContent()) === "Introduction") continue;
    await link.click();
    await link.and(page.locator("[aria-current]")).waitFor();
    help.add(await page.getByRole("link", { name: "Help" }).evaluate((each: HTMLAnchorElement) => each.href));
  }
  assert(help.size > 10);
  for (const url of help) {
    const html = await (await fetch(url)).text();
    assert(html.includes(`id="${new URL(url).hash.slice(1) || "_contents"}"`), url);
  }
  await page.getByRole("link", { name: "Overview" }).click();
  await page.getByRole("list", { name: "Findings" }).locator("details:not([open]) summary").first().click();
  const opened = page.waitForEvent("popup");
  await page
    .getByRole("link", { name: /in the manual/ })
    .first()
    .click();
  await (await opened).locator("tr:has(:target)").waitFor();
});

test("samsa console --manual writes the same pages, and their search works without a server", async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "samsa-manual-"));
  context.after(() => rmSync(folder, { recursive: true }));
  await run(...samsaCommand(["console", "--manual", folder]));
  const errors: string[] = [];
  const page = await openCheckedPage(browser, pathToFileURL(join(folder, "start/running.html")).href, errors);
  const served = await openPage("/manual/start/running.html");
  assert.equal(await page.locator("main").innerHTML(), await served.locator("main").innerHTML());
  await search(page, "connection refused");
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "Connection refused" }).waitFor();
  assert.deepEqual(errors, []);
});
