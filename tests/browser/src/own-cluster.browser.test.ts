/**
 * What the introduction offers for the reader's own cluster: the end of the last chapter, and the commands in the
 * conclusion of each chapter.
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { startDaemon } from "@samsa/interop-tests/processes";
import { samsaCommand } from "@samsa/interop-tests/targets";
import type { Page } from "playwright-core";
import { checkAccessibility } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";

const { address, bootstrap, kafka, openPage } = await openConsole();

async function write(page: Page, word: string, offset: number): Promise<void> {
  await page.getByRole("textbox", { name: "Your first word" }).fill(word);
  await page.getByRole("button", { name: "Write it" }).click();
  await page.getByText(`Your record has offset ${offset} in partition 0.`).waitFor();
}

/** Runs the command that the page shows, until it has read the word, and ends it as Ctrl+C does. */
async function readInTerminal(page: Page, word: string): Promise<void> {
  const shown = (await page.locator(".written code").textContent()) ?? "";
  const [npx, samsa, ...options] = shown.split(" ");
  assert.deepEqual([npx, samsa], ["npx", "samsa"]);
  const command = startDaemon(...samsaCommand(options));
  await command.printed(new RegExp(word));
  await command.end("SIGINT");
}

test("following the introduction, a user produces a record, consumes it in a group, and sees the lag in the console", async () => {
  const page = await openPage("/introduction#tables");
  await page.locator("section:not([hidden]) summary", { hasText: "In Kafka’s words" }).click();
  await write(page, "Grüße", 0);
  await checkAccessibility(page);
  await readInTerminal(page, "Grüße");
  await write(page, "upon", 1);
  await write(page, "a", 2);
  const links = await page
    .locator(".written a")
    .evaluateAll((found: unknown[]) => found.map((link) => (link as { href: string }).href));
  const [record = "", group = ""] = links.map((link) => link.slice(address.length));

  const recordPage = await openPage(record);
  await recordPage.getByText("Grüße").first().waitFor();
  const groupPage = await openPage(group);
  await groupPage.getByText("words").first().waitFor();
  await groupPage.locator("main", { hasText: /\b2\b/ }).waitFor();

  await readInTerminal(page, "upon");
  await Promise.all([page.close(), recordPage.close(), groupPage.close()]);
});

test("the commands at the end of each chapter of the introduction work", async () => {
  const page = await openPage("/introduction");
  const code = await page.locator(".words pre code").allTextContents();
  await page.close();
  const commands = code.filter((text) => text.startsWith("samsa ")).map((text) => text.split(" ").slice(1));
  assert(commands.length > 5);
  await kafka.admin().topics.create(["commands", "chat", "diary", "orders"].map((name) => ({ name, partitions: 1 })));
  await using producer = kafka.producer();
  for (let count = 0; count < 8; count++) await producer.send("commands", { value: "+1" });
  await kafka.admin().groups.alterOffsets("kitchen", [{ topic: "orders", partition: 0, offset: 0 }]);
  for (const command of commands) {
    // The test has one broker only.
    const options = command.map((option, at) => (command[at - 1] === "--replication-factor" ? "1" : option));
    const ending = command[0] === "consume" ? ["--max-messages", "1"] : [];
    execFileSync(...samsaCommand([...options, ...ending, "--bootstrap-server", bootstrap]), { stdio: "inherit" });
  }
});
