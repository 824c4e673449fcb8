/**
 * The console on `examples/shop`: why the cache is stale, a new field in a schema, and a query with its saved result,
 * each by pointer and by keyboard. It needs PostgreSQL and Redis, as the shop does.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { Kafka } from "@samsa/client";
import { run, startDaemon } from "@samsa/interop-tests/processes";
import { brokerUnderTest, freePorts } from "@samsa/interop-tests/targets";
import { Registry } from "@samsa/registry";
import type { Locator, Page } from "playwright-core";
import { launchBrowser } from "./browser.ts";
import { checkAccessibility } from "./check-access.ts";
import { openCheckedPage } from "./console-under-test.ts";

/** How a user activates a control. */
const inputs = {
  pointer: (_: Page, control: Locator) => control.click(),
  async keyboard(page: Page, control: Locator) {
    await control.waitFor();
    for (let presses = 0; (await control.and(page.locator(":focus")).count()) === 0; presses++) {
      assert(presses < 80, `the Tab key does not reach ${control}`);
      await page.keyboard.press("Tab");
    }
    if (await control.evaluate((element) => element.getAttribute("role") !== "textbox"))
      await page.keyboard.press("Enter");
  },
};

const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const link = (page: Page, name: string) => page.getByRole("link", { name, exact: true });

async function openShop() {
  const open = new AsyncDisposableStack();
  after(() => open.disposeAsync());
  const servers = ["console", "registry", "connect", "sql", "tables", "web"];
  const [port, controllerPort, ...ports] = await freePorts(2 + servers.length);
  const overrides = [
    `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    `controller.quorum.bootstrap.servers=127.0.0.1:${controllerPort}`,
    ...servers.map((name, index) => `samsa.${name}.port=${ports[index]}`),
  ].flatMap((setting) => ["--override", setting]);
  const program = join(import.meta.dirname, "../../../packages/samsa/tools/run-shop.mjs");
  const shop = startDaemon(process.execPath, [program, ...overrides], { env: { SHOP_CHANGES: "0" } });
  open.defer(async () => void (await shop.end("SIGINT")));
  await shop.printed(/redis-cli -u/, 150_000);
  const urlOf = (scheme: string) => new RegExp(`${scheme}://\\S+`).exec(shop.output())?.[0] ?? assert.fail(scheme);
  const address = `http://127.0.0.1:${ports[0]}`;
  // In a clone the first request builds the page.
  await fetch(address);
  const errors: string[] = [];
  open.defer(() => assert.deepEqual(errors, []));
  const browser = await launchBrowser();
  open.defer(() => browser.close());
  return {
    kafka: open.use(new Kafka({ brokers: `127.0.0.1:${port}` })),
    registryUrl: `http://127.0.0.1:${ports[1]}`,
    sqlUrl: `http://127.0.0.1:${ports[3]}`,
    openPage: (path: string) => openCheckedPage(browser, address + path, errors),
    psql: (statement: string) => run("psql", ["--no-psqlrc", "--dbname", urlOf("postgres"), "--command", statement]),
    stopRedis: () => run("redis-cli", ["-u", urlOf("redis"), "shutdown", "nosave"]),
  };
}

if (brokerUnderTest !== "samsa")
  test("the console shows and manages the shop example", { skip: "it starts its own node" }, () => {});
else {
  const { kafka, registryUrl, sqlUrl, openPage, psql, stopRedis } = await openShop();

  test("the data flow graph shows the shop example's path from PostgreSQL to Redis, and the overview lists its servers", async () => {
    const page = await openPage("/flow");
    const picture = page.getByRole("region", { name: "The data flow" });
    await picture.getByRole("link", { name: "Table shop.public.orders" }).waitFor();
    const arrows = await picture
      .getByRole("link")
      .evaluateAll((links) => links.map((each) => each.getAttribute("title")));
    assert.deepEqual(arrows.map((text) => text?.replaceAll(/,.*/g, "").split("\n").sort().join(" / ")).sort(), [
      "To connector cache / totals",
      "To query VIEW_TOTALS_1 / To table shop.public.orders / shop.public.orders",
      "To topic shop.public.orders / shop",
      "To topic totals / VIEW_TOTALS_1",
      "cache",
      "shop.public.orders",
    ]);
    await checkAccessibility(page);
    await picture.getByRole("link", { name: "Topic shop.public.orders" }).click();
    await page.getByText(/^3 records in 1 partition/).waitFor();
    await link(page, "Overview").click();
    await page.getByRole("row", { name: /SQL server.*Running/ }).waitFor();
    await page.close();
  });

  for (const [input, activate] of Object.entries(inputs)) {
    test(`the SQL editor completes a push query, shows new rows live, stops the query and saves exact results, by ${input}`, async () => {
      const page = await openPage("/topics/shop.public.orders");
      await activate(page, link(page, "Query this topic"));
      const editor = page.getByLabel("Statements", { exact: true });
      assert.equal(await editor.innerText(), "SELECT * FROM ORDERS EMIT CHANGES;");
      const highlighted = await editor.locator(".cm-line > span").allTextContents();
      assert.deepEqual(highlighted, ["SELECT", "FROM", "EMIT", "CHANGES"]);
      assert.equal(await editor.getByText("FROM").evaluate((word) => getComputedStyle(word).fontWeight), "600");
      await activate(page, editor);
      await page.keyboard.press("ControlOrMeta+a");
      await page.keyboard.type("SELECT id, city, pric");
      const option = page.getByRole("option", { name: "PRICE" });
      await option.waitFor();
      await (input === "pointer" ? option.click() : page.keyboard.press("Tab"));
      await page.keyboard.type(`\nFROM orders WHERE citty LIKE '%${input}' EMIT CHANGES;`);
      const runIt = () => (input === "pointer" ? button(page, "Run").click() : page.keyboard.press("Control+Enter"));
      await runIt();
      await page.getByRole("alert").getByText("Line 2, column 19").waitFor();
      assert.equal(await page.locator(".editor mark").textContent(), "citty");
      await editor.fill((await editor.innerText()).replace("citty", "city"));
      await runIt();
      await page.getByText("Running: 0 rows").waitFor();
      const id = input === "pointer" ? "9007199254740993" : "9007199254740995";
      await psql(`INSERT INTO orders (id, city, price) OVERRIDING SYSTEM VALUE VALUES (${id}, '=<b>${input}', 12.30)`);
      await page.getByRole("row", { name: `1 ${id} =<b>${input} 12.30` }).waitFor();
      await activate(page, button(page, "Stop"));
      await page.getByText("Stopped after 1 row.").waitFor();
      const saved = async (format: string) => {
        const [download] = await Promise.all([
          page.waitForEvent("download"),
          activate(page, button(page, `Save as ${format}`)),
        ]);
        return readFileSync(await download.path(), "utf8");
      };
      assert.equal(await saved("CSV"), `"id","city","price"\r\n${id},"'=<b>${input}",12.30\r\n`);
      assert.equal(await saved("JSON Lines"), `{"id":${id},"city":"=<b>${input}","price":12.30}\n`);
      if (input === "pointer") await checkAccessibility(page);
      await page.close();
    });

    test(`the schema editor refuses a new field until the field has a default, by ${input}`, async () => {
      const subject = `reviews-${input}-value`;
      await kafka.admin().topics.create([{ name: `reviews-${input}` }]);
      const schema = { type: "record", name: "Review", fields: [{ name: "stars", type: "int" }] };
      await new Registry({ url: registryUrl }).avro(subject, schema);
      const page = await openPage("/schemas");
      await activate(page, link(page, subject));
      await link(page, `reviews-${input}`).waitFor();
      await activate(page, link(page, "New version"));
      await activate(page, page.getByLabel("Schema", { exact: true }));
      for (const key of ["Control+End", "ArrowUp", "ArrowUp", "End"]) await page.keyboard.press(key);
      await page.keyboard.type(',\n{"name": "text", "type": "strin"}');
      await page.getByText(/Line 6, column 30: .*"strin" is not defined/).waitFor();
      for (const key of ["ArrowLeft", "ArrowLeft", "g", "ArrowRight"]) await page.keyboard.press(key);
      await page.getByText(/the field text has no default/).waitFor();
      assert(await button(page, "Register …").isDisabled());
      if (input === "pointer") await checkAccessibility(page);
      await page.keyboard.type(', "default": ""');
      await page.getByText("The registry accepts this schema.").waitFor();
      await activate(page, button(page, "Register …"));
      await activate(page, button(page, "Register"));
      await page.getByRole("heading", { name: subject, exact: true }).waitFor();
      assert.match(await page.locator("ins").innerText(), /^\+ +{ "name": "text", "type": "string", "default": "" }/);
      assert.deepEqual(await (await fetch(`${registryUrl}/subjects/${subject}/versions`)).json(), [1, 2]);
      if (input === "pointer") await checkAccessibility(page);
      await page.close();
    });
  }

  test("the console shows the rows that a persistent query drops, and ends a push query when its browser tab closes", async () => {
    const page = await openPage("/sql");
    await page.getByLabel("Statements", { exact: true }).fill(`
      CREATE STREAM wrong (total BOOLEAN) WITH (KAFKA_TOPIC = 'totals', VALUE_FORMAT = 'JSON');
      CREATE STREAM nothing AS SELECT * FROM wrong;
      SELECT * FROM totals EMIT CHANGES`);
    await button(page, "Run").click();
    await page.getByRole("cell", { name: "Prague" }).waitFor();
    await page.getByRole("row", { name: /CSAS_NOTHING.*with row errors.*is BOOLEAN/ }).waitFor();
    const hasPushQuery = async () => {
      const request = {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: '{"ksql":"SHOW QUERIES;"}',
      };
      return (await (await fetch(`${sqlUrl}/ksql`, request)).text()).includes('"PUSH"');
    };
    assert(await hasPushQuery());
    await page.close();
    while (await hasPushQuery());
  });

  test("the SQL editor follows a query with WITH over a view, with its spelling and its deletions", async () => {
    const page = await openPage("/sql");
    await page
      .getByLabel("Statements", { exact: true })
      .fill(
        "WITH large AS (SELECT * FROM totals WHERE total > 500) SELECT city, total AS inEuros FROM large EMIT CHANGES",
      );
    await page.getByLabel("Dialect").selectOption("ksqlDB");
    await button(page, "Run").click();
    await page.getByText("inEuros", { exact: true }).and(page.locator("th")).waitFor();
    await psql("INSERT INTO orders (city, price) VALUES ('Lund', 600)");
    await page.getByRole("row", { name: "1 Lund 600.00" }).waitFor();
    await psql("DELETE FROM orders WHERE city = 'Lund'");
    await page.getByRole("row", { name: "2 Lund deleted" }).waitFor();
    await page.close();
  });

  test("the SQL editor runs an INSERT only once after a double click on Run, and while Ctrl+Enter is held", async () => {
    const page = await openPage("/sql");
    const editor = page.getByLabel("Statements", { exact: true });
    const idle = () => button(page, "Stop").and(page.locator(":disabled")).waitFor();
    await editor.fill(`
      CREATE STREAM IF NOT EXISTS clicks (n INT) WITH (KAFKA_TOPIC = 'clicks', PARTITIONS = 1, VALUE_FORMAT = 'JSON');
      INSERT INTO clicks VALUES (1);`);
    // A quick statement has ended before the second click, or before the key repeats.
    await button(page, "Run").hover();
    for (const clickCount of [1, 2]) {
      await page.mouse.down({ clickCount });
      await page.mouse.up({ clickCount });
      await idle();
    }
    await editor.fill("INSERT INTO clicks VALUES (2);");
    for (const key of ["Control", "Enter", "Enter"]) {
      await page.keyboard.down(key);
      await idle();
    }
    for (const key of ["Enter", "Control"]) await page.keyboard.up(key);
    await editor.fill("INSERT INTO clicks VALUES (3);");
    await button(page, "Run").focus();
    for (const key of ["Enter", "Enter"]) {
      await page.keyboard.down(key);
      await idle();
    }
    await page.keyboard.up("Enter");
    await editor.fill("SELECT n FROM clicks;");
    await button(page, "Run").click();
    assert.equal(await page.getByText(/^\d+ rows\.$/).textContent(), "3 rows.");
    await page.close();
  });

  test("the console's table page can rebuild an Iceberg table and stop writing it", async () => {
    const page = await openPage("/tables");
    await page.getByRole("rowheader").getByRole("link", { name: "shop.public.orders" }).click();
    await button(page, "Rebuild …").waitFor();
    await checkAccessibility(page);
    await button(page, "Rebuild …").click();
    await button(page, "Rebuild the table").click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
    await page
      .locator("dl")
      .filter({ hasText: /^Rows5Files/ })
      .waitFor();
    await button(page, "End …").click();
    await button(page, "End the table").click();
    await page.getByRole("heading", { name: /^(There is no table yet|No catalog of tables is running)$/ }).waitFor();
    await page.close();
  });

  test("while Redis is down, the data flow graph links to the error of the Redis sink", async (context) => {
    await stopRedis();
    await psql("INSERT INTO orders (city, price) VALUES ('Oslo', 1)");
    for (const [input, activate] of Object.entries(inputs))
      await context.test(`the data flow graph leads to the error of the retrying Redis sink, by ${input}`, async () => {
        const page = await openPage("/topics");
        await activate(page, link(page, "Data flow"));
        await activate(page, page.getByRole("link", { name: "Redis Retrying cache" }));
        await page.getByRole("region", { name: "State" }).getByText("Redis cannot be reached").waitFor();
        await activate(page, link(page, "topic totals"));
        await page.getByRole("navigation", { name: "Neighbours" }).getByText("Retrying").waitFor();
        await page.close();
      });
  });
}
