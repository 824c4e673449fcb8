/** The counts of a queue, its dead jobs with their errors, and their redrive. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { PermanentError } from "@samsa/client";
import { checkAccessibility } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";

const { kafka, openPage } = await openConsole();

test("a queue's page shows its dead jobs with their errors, and redrives them", async () => {
  const mails = kafka.queue("mails");
  await mails.add({ to: "ann@example.com", subject: "Your order" });
  await mails.add({ to: "bob@example.com" }, { delayMs: 86_400_000 });
  await mails.work(() => {
    void mails.close();
    throw new PermanentError("550 <b>no such mailbox</b>");
  });
  const page = await openPage("/queues");
  await page.getByRole("row", { name: "mails No workers 0 1 1 0" }).getByRole("link").click();
  await page.getByRole("cell", { name: "550 <b>no such mailbox</b>" }).waitFor();
  await checkAccessibility(page);
  await page.setViewportSize({ width: 1280, height: 800 });
  const header = await page.getByRole("banner").boundingBox();
  assert(header !== null && header.height < 60, "the header has one line");
  await page.getByRole("button", { name: "Redrive …" }).click();
  await page.getByRole("button", { name: "Redrive the jobs" }).click();
  await page.getByRole("row", { name: "mails No workers 1 1 0 0" }).waitFor();
  assert.deepEqual(await mails.counts(), { pending: 1, delayed: 1, dead: 0 });
  await page.close();
});

test("a queue is one warning of the overview, one box of the data flow, and one fold among the topics", async () => {
  await using reports = kafka.queue<string>("reports");
  await reports.add("first");
  await reports.work(() => {
    void reports.close();
    throw new PermanentError("failed");
  });
  await using again = kafka.queue<string>("reports");
  await again.add("second");
  const page = await openPage("/");
  await page.getByText(/The queue reports: .*Dead jobs: 1.*no worker/s).waitFor();
  assert.equal(
    await page
      .getByRole("listitem")
      .filter({ hasText: /queue reports|^reports/ })
      .count(),
    1,
  );
  await page.getByRole("link", { name: "Data flow" }).click();
  await page.getByRole("link", { name: "Queue No workers reports" }).waitFor();
  assert.deepEqual((await page.locator(".flow-name").allTextContents()).sort(), ["mails", "reports"]);
  await page.getByRole("link", { name: "Topics", exact: true }).click();
  const fold = page.getByRole("row", { name: "2 internal topics of the queue reports" }).getByRole("button");
  await fold.waitFor();
  assert.equal(await page.getByRole("link", { name: "reports.dead" }).count(), 0);
  await fold.click();
  await page.getByRole("link", { name: "reports.dead" }).waitFor();
  await checkAccessibility(page);
  await page.close();
});

test("a queue's page shows a job's stack, retries and discards single jobs, and empties the queue", async () => {
  const exports = kafka.queue<string>("exports");
  for (const value of ["first", "second", "third"]) await exports.add(value);
  await exports.work(({ value }) => {
    if (value === "third") void exports.close();
    throw new PermanentError(`${value} failed`, { cause: new Error(`no route for ${value}`) });
  });
  const page = await openPage("/queues/exports");
  await page.getByRole("row", { name: "second failed" }).getByText("Stack", { exact: true }).click();
  await page.getByText("Caused by: Error: no route for second").waitFor();
  for (const [value, action] of [
    ["second", "Retry"],
    ["third", "Discard"],
  ]) {
    const row = page.getByRole("row", { name: `${value} failed` });
    await row.getByRole("button", { name: `${action} …` }).click();
    await page.getByRole("button", { name: `${action} the job` }).click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
    await row.waitFor({ state: "detached" });
  }
  assert.deepEqual(await exports.counts(), { pending: 1, delayed: 0, dead: 1 });
  await page.getByRole("button", { name: "Empty …" }).click();
  await page.getByRole("button", { name: "Delete all jobs" }).click();
  await page.getByRole("row", { name: "exports Healthy 0 0 0 0" }).waitFor();
  await page.close();
});

test("a queue's page lists its pending and delayed jobs in pages, with their attempts and last errors", async () => {
  await using invoices = kafka.queue<string>("invoices");
  const worker = kafka.queue<string>("invoices");
  await invoices.add("failing");
  const fail = (): never => {
    void worker.close();
    throw new Error("503 <b>try later</b>");
  };
  await worker.work(fail, { backoffMs: 600_000 });
  await invoices.add("due now");
  await Promise.all(
    Array.from({ length: 55 }, (_, index) => invoices.add(`reminder ${index}`, { delayMs: 86_400_000 })),
  );
  const page = await openPage("/queues/invoices");
  const pending = page.getByRole("region", { name: "Pending jobs", exact: true });
  await pending.getByText("Page 1: 1 of 1.").waitFor();
  assert.deepEqual(await pending.locator("code").allTextContents(), ['"due now"']);
  const delayed = page.getByRole("region", { name: "Delayed jobs", exact: true });
  await delayed.getByRole("row", { name: '1 503 <b>try later</b> "failing"' }).waitFor();
  await checkAccessibility(page);
  const values: string[] = [];
  for (const last of [23, 48, 54]) {
    await delayed.getByText(`"reminder ${last}"`).waitFor();
    values.push(...(await delayed.locator("code").allTextContents()));
    if (last < 54) await delayed.getByRole("button", { name: "Next page" }).click();
  }
  assert.deepEqual([values.length, new Set(values).size], [56, 56]);
  assert(await delayed.getByRole("button", { name: "Next page" }).isDisabled());
  await delayed.getByRole("button", { name: "Previous page" }).click();
  await delayed.getByText("Page 2: 25 of 56.").waitFor();
  await page.close();
});

test("a queue's page lists a slow job as pending, but not the jobs that have ended behind it", async (t) => {
  await using videos = kafka.queue<string>("videos");
  const ending = Promise.withResolvers<void>();
  using _ = { [Symbol.dispose]: ending.resolve };
  await Promise.all(
    ["slow", ...Array.from({ length: 600 }, () => "quick"), "slow too"].map((value) => videos.add(value)),
  );
  void videos.work(({ value }) => value !== "quick" && ending.promise, { concurrency: 200 });
  await t.waitFor(async () => assert.equal((await videos.counts()).pending, 2), { timeout: 60_000 });
  const page = await openPage("/queues/videos");
  await page.getByText("Page 1: 2 of 2.").waitFor();
  assert.deepEqual(await page.locator(".jobs code").allTextContents(), ['"slow"', '"slow too"']);
  await page.close();
});

test("a queue's page shows its recurring jobs with their next due times", async () => {
  const reminders = kafka.queue("reminders");
  const recurring = { tick: { cron: "* * * * * *" }, yearly: { cron: "30 2 1 1 *", timeZone: "Europe/Oslo" } };
  await reminders.work(() => void reminders.close(), { recurring });
  const page = await openPage("/queues/reminders", { timezoneId: "UTC" });
  await page.getByRole("row", { name: /^yearly 30 2 1 1 \* Europe\/Oslo 01\/01\/\d{4}, 01:30:00$/ }).waitFor();
  await checkAccessibility(page);
  await page.close();
});

test("a queue's page adds, finds and cancels jobs with ids, shows their groups, and pauses the queue", async () => {
  await using hooks = kafka.queue<string>("hooks");
  await hooks.add("tomorrow", { id: "later", group: "<b>acme</b>", delayMs: 86_400_000 });
  const page = await openPage("/queues/hooks");
  await page.getByRole("button", { name: "Add a job …" }).click();
  for (const [label, text] of Object.entries({ Id: "first", Group: "<b>acme</b>", Priority: "-2" }))
    await page.getByLabel(label, { exact: true }).fill(text);
  await page.getByLabel("Value, as JSON").fill('"now"');
  await checkAccessibility(page);
  await page.getByRole("button", { name: "Add the job" }).click();
  await page.getByRole("row", { name: 'first waiting <b>acme</b> -2 0 "now"' }).waitFor();
  await page.getByRole("row", { name: "<b>acme</b> 1 0 1", exact: true }).waitFor();
  await checkAccessibility(page);
  await page.getByRole("row", { name: "later delayed until" }).getByRole("button", { name: "Cancel …" }).click();
  await page.getByRole("button", { name: "Cancel the job" }).click();
  await page.getByRole("row", { name: "hooks No workers 1 0 0 0" }).waitFor();
  assert.equal((await hooks.get("later"))?.state, "cancelled");
  assert.equal(await page.getByRole("region", { name: "Pending jobs", exact: true }).count(), 0);

  await page.getByRole("button", { name: "Pause …" }).click();
  await page.getByRole("button", { name: "Pause the queue" }).click();
  await page.getByRole("row", { name: "hooks Paused 1 0 0 0" }).waitFor();
  void hooks.work(({ value }) => `sent ${value}`);
  await page.getByRole("button", { name: "Details" }).click();
  await page.getByRole("button", { name: "Resume …" }).click();
  await page.getByRole("button", { name: "Resume the queue" }).click();
  await page.getByRole("row", { name: /^completed .* 1 "sent now"$/ }).waitFor();
  await page.getByRole("row", { name: "hooks Healthy 0 0 0 1" }).waitFor();

  await page.getByRole("link", { name: "Data flow" }).click();
  await page.locator(".flow-name", { hasText: "hooks" }).first().waitFor();
  assert.deepEqual(await page.locator(".flow-name", { hasText: "hooks" }).allTextContents(), ["hooks"]);
  await page.getByRole("link", { name: "Topics", exact: true }).click();
  await page.getByRole("row", { name: "4 internal topics of the queue hooks" }).waitFor();
  await page.close();
});

test("the search of dead jobs covers causes and whole values, and is in the URL with its page", async () => {
  const scans = kafka.queue<string>("scans");
  await Promise.all(Array.from({ length: 30 }, (_, index) => scans.add(`${"x".repeat(3000)} tail-${index}.`)));
  let failed = 0;
  await scans.work(({ value }) => {
    if (++failed === 30) void scans.close();
    throw new PermanentError("failed", { cause: new Error(`cause of ${value.slice(3001)}`.replace("tail", "job")) });
  });
  const page = await openPage("/queues/scans");
  const dead = page.getByRole("region", { name: "Dead jobs", exact: true });
  for (const text of ["TAIL-7.", "cause of job-12."]) {
    await page.getByLabel("Find dead jobs").fill("");
    await dead.getByText("Page 1: 25 of 30").waitFor();
    await page.getByLabel("Find dead jobs").fill(text);
    await dead.getByText("Page 1: 1 of 30").waitFor();
  }
  await page.getByLabel("Find dead jobs").fill("cause of");
  await dead.getByRole("button", { name: "Next page" }).click();
  await page.reload();
  await dead.getByText("Page 2: 5 of 30").waitFor();
  assert.equal(await page.getByLabel("Find dead jobs").inputValue(), "cause of");
  await page.getByRole("button", { name: "Redrive …" }).click();
  await page.getByText("The queue has 30 dead jobs now.").waitFor();
  await page.close();
});
