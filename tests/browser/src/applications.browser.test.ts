/** The page of a streams application: from the data flow to a row of its store, and a rebuild. */
import assert from "node:assert/strict";
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger as logger, text } from "@samsa/client";
import { type Application, Builder, run, tumbling } from "@samsa/streams";
import { checkAccessibility } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";

const { address, kafka, bootstrap: brokers, openPage } = await openConsole();
const admin = kafka.admin();

test("an application's page shows its steps and a store's windows, and rebuilds it once it has stopped", async () => {
  await admin.topics.create(["scans", "depots", "hourly", "dead"].map((name) => ({ name, partitions: 1 })));
  const [producer, nowMs] = [kafka.producer(), Date.now()];
  await producer.send("depots", { key: "d1", value: "<b>Oslo", timestamp: nowMs - 9_000_000 });
  for (const ageMs of [0, 0, 8_000_000])
    await producer.send("scans", { key: "d1", value: "x", timestamp: nowMs - ageMs });
  const builder = new Builder({ key: text, value: text });
  builder
    .stream("scans")
    .join(builder.table("depots", { store: "depots" }), (_, city) => city)
    .groupBy((city) => city)
    .window(tumbling({ sizeMs: 3_600_000, graceMs: 0 }))
    .count({ store: "per-city" })
    .toStream()
    .to("hourly");
  await using state = await mkdtempDisposable(join(tmpdir(), "samsa-application-"));
  const start = async (): Promise<Application> => {
    const options = { brokers, logger, stateDirectory: state.path, onBadRecord: { deadLetterTopic: "dead" } };
    const application = await run(builder, { applicationId: "parcels", ...options });
    await application.running();
    await admin.groups.caughtUp("parcels", { timeoutMs: 60_000 });
    return application;
  };
  await using first = await start();
  const page = await openPage("/topics/hourly");
  await page
    .getByText(/^<b>Oslo @ .* – /)
    .first()
    .waitFor();
  await page.getByRole("link", { name: "Data flow", exact: true }).click();
  await page.getByTitle(/^parcels\nTo topic hourly.*\nTo topic dead/).click();
  await page.getByRole("link", { name: /count store per-city/ }).click();
  const row = page.getByRole("row", { name: /^<b>Oslo .*:00 2 / });
  await row.waitFor();
  assert.match(await page.locator(".figures").innerText(), /Late records\s+1$/);
  await checkAccessibility(page);

  await page.getByRole("button", { name: "Rebuild" }).click();
  await page.getByRole("dialog").getByText("hourly").waitFor();
  const confirm = page.getByRole("button", { name: "Delete the state and reset" });
  assert.equal(await confirm.isDisabled(), true);
  await first.close();
  await confirm.click();
  await page.getByText("The store has no rows.").waitFor();
  await using second = await start();
  await second.close();
  await page.getByLabel("Key").fill("<b>Oslo");
  await page.getByRole("button", { name: "Look up" }).click();
  await row.waitFor();

  await admin.records.delete([{ topic: "scans", partition: 0, offset: 1 }]);
  await page.getByRole("button", { name: "Rebuild" }).click();
  await page.getByLabel("Rebuild anyway").check();
  await page.getByText("samsa streams rebuild parcels --accept-lost-records").waitFor();
  await confirm.click();
  await page.getByText("The application is reset.").waitFor();
  await (await start()).close();
  await page.goto(`${address}/groups/parcels/reset`);
  const reset = page.getByRole("button", { name: /^Reset \d+ partition/ });
  await reset.click();
  await page.getByRole("alert").getByText("would count twice").waitFor();
  await page.getByLabel("Keep the stores").check();
  await page.getByText("--accept-double-counting").waitFor();
  await reset.click();
  await page.getByText("Done: the group resumes").waitFor();
  await page.goto(`${address}/applications/parcels`);
  await page.locator(".figures").waitFor();
  await page.setViewportSize({ width: 390, height: 800 });
  await page.waitForFunction("document.documentElement.scrollWidth <= 390");
  await page.close();
});
