/** The console of a cluster from `samsa security init`: its commands, and its dialogs for users. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { firstPortOfCluster } from "@samsa/env/free-ports";
import { run, startDaemon } from "@samsa/interop-tests/processes";
import { samsaCommand } from "@samsa/interop-tests/targets";
import type { Page } from "playwright-core";
import { launchBrowser } from "./browser.ts";
import { pasteCommand } from "./paste-command.ts";

const cwd = mkdtempSync(join(tmpdir(), "samsa-console-secured-"));
const port = await firstPortOfCluster();
const [passwordPort, consolePort] = [port + 2, port + 3];
const samsa = (words: string, input = "") =>
  run(
    ...samsaCommand([
      ...words.split(" "),
      "--bootstrap-server",
      `127.0.0.1:${port}`,
      "--command-config",
      "secure/client.properties",
    ]),
    { cwd, input },
  );
await run(...samsaCommand(["security", "init", "--port", String(port)]), { cwd });
const node = startDaemon(
  ...samsaCommand(["start", "secure/server.properties", "--override", `samsa.console.port=${consolePort}`]),
  { cwd },
);
const browser = await launchBrowser();
after(async () => {
  await browser.close();
  await node.end("SIGTERM");
  rmSync(cwd, { recursive: true });
});
await node.printed(/Samsa is ready/);
await samsa("users add admin", "admin-secret");
await samsa("users add shop", "shop-secret");
await samsa("acls add --allow User:shop --owner shop.");
const address = `http://127.0.0.1:${consolePort}`;
// In a clone the first request builds the page.
await fetch(address);

const buttonOf = (page: Page, name: string) => page.getByRole("button", { name, exact: true });

async function signIn(name: string, path: string): Promise<Page> {
  const page = await browser.newPage();
  await page.goto(address + path);
  await page.getByLabel("Name").fill(name);
  await page.getByLabel("Password").fill(`${name}-secret`);
  await buttonOf(page, "Sign in").click();
  return page;
}

test("a dialog's command works for the administrator, and for a user with the file of the manual", async () => {
  writeFileSync(
    join(cwd, "shop.properties"),
    `security.protocol=SASL_SSL
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="shop" password="shop-secret";
ssl.truststore.type=PEM
ssl.truststore.location=secure/ca.pem`,
  );
  for (const [user, listener] of [
    ["admin", port],
    ["shop", passwordPort],
  ] as const) {
    const page = await signIn(user, "/topics");
    await buttonOf(page, "Create a topic").first().click();
    await page.getByLabel("Name").fill(`${user}.orders`);
    await page.getByText(`--bootstrap-server 127.0.0.1:${listener}`).waitFor();
    assert.match(await pasteCommand(page.getByRole("dialog"), { cwd }), /Created topic/);
    await page.close();
  }
});

test("adding a user neither replaces a password nor creates a super user without a question", async () => {
  const page = await signIn("admin", "/users");
  // The list must not learn of the new user.
  await page.getByRole("row", { name: /shop/ }).first().waitFor();
  await page.route("**/api/listUsers", () => {});
  await samsa("users add anna", "anna-secret");
  await buttonOf(page, "Add a user").click();
  await page.getByLabel("Name", { exact: true }).fill("anna");
  await page.getByLabel("Password", { exact: true }).fill("other");
  await buttonOf(page, "Add the user").click();
  await page.getByText("The user anna already exists, so its password was not changed.").waitFor();
  await page.getByLabel("Name", { exact: true }).fill("node");
  await buttonOf(page, "Add the user").click();
  await page.getByText("node is a super user").waitFor();
  assert.doesNotMatch((await samsa("users")).stdout.toString(), /node/);
  await page.getByLabel("Add node as a super user").check();
  await buttonOf(page, "Add the user").click();
  await page.getByRole("dialog").waitFor({ state: "detached" });
  await page.close();
});

test("a removed user gets no further record, and cannot sign in again", async () => {
  await samsa("produce shop.orders", "before");
  const reader = await signIn("shop", "/topics/shop.orders");
  await reader.getByText("before", { exact: true }).waitFor();
  const page = await signIn("admin", "/users");
  await buttonOf(page, "Remove shop").click();
  await buttonOf(page, "Remove the user").click();
  await page.getByRole("dialog").waitFor({ state: "detached" });
  // The brokers would keep the user's connections for 30 seconds.
  const response = await reader.request.post(`${address}/api/listTopics`, { data: {}, headers: { origin: address } });
  assert.equal(response.status(), 401);
  await reader.getByRole("heading", { name: "Sign in" }).waitFor();
  const again = await signIn("shop", "/topics");
  await again.getByText("The user name or the password is wrong.").waitFor();
});
