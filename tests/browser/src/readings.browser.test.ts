/** Old is not current: each page while its responses are slow or fail, a topic that is created again, and a restart. */
import assert from "node:assert/strict";
import { before, test } from "node:test";
import { checkAccessibility } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";
import { allowFailedRequests, createSubjects, everyPage, navigate, openTab, waitForText } from "./every-page.ts";

const { address, kafka, openPage, whileBrokerIsDown } = await openConsole({
  properties: {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:ANONYMOUS;User:root",
  },
});
const admin = kafka.admin();

before(() => createSubjects(kafka, [[1], [1]]));

test("each page marks its data as outdated while the responses are slow, and recovers", async (t) => {
  const page = await openPage("/topics");
  let held: PromiseWithResolvers<void> | undefined;
  await page.route("**/api/*", async (route) => {
    await held?.promise;
    await route.continue().catch(() => {});
  });
  await page.routeWebSocket("**/live", (socket) =>
    socket.connectToServer().onMessage(async (message) => {
      await held?.promise;
      socket.send(message);
    }),
  );
  await page.clock.install();
  const outdated = page.getByRole("alert").filter({ hasText: /^Outdated: .* no response for over 10 seconds/ });
  for (const [path, text] of Object.entries({ ...everyPage, "/users": "No user has a SCRAM password" })) {
    await page.goto(address + path);
    const content = page.getByRole("main").getByText(text).first();
    await content.waitFor();
    assert.equal(await outdated.count(), 0, path);
    held = Promise.withResolvers();
    const isMarked = async (): Promise<void> => {
      await page.clock.fastForward(16_000);
      assert((await outdated.count()) > 0, path);
    };
    await t.waitFor(isMarked, { timeout: 30_000 });
    assert(await content.isVisible(), `${path} keeps its data`);
    if (path === "/cluster") await checkAccessibility(page);
    held.resolve();
    held = undefined;
    await outdated.first().waitFor({ state: "detached" });
  }
  await page.close();
});

test("an open topic follows when it is emptied and when it is created again", async () => {
  await admin.topics.create([{ name: "reused", partitions: 1 }]);
  const producer = kafka.producer();
  await producer.send("reused", { value: "first life" });
  const page = allowFailedRequests(await openPage("/topics/reused"));
  const details = page.getByRole("button", { name: /Edit and resend/ });
  await page.getByText("first life").click();
  await details.waitFor();

  await admin.topics.delete(["reused"]);
  await page.getByText("first life").first().waitFor({ state: "detached" });
  await admin.topics.create([{ name: "reused", partitions: 1 }]);
  await producer.send("reused", { value: "second life" });
  await page.getByText("second life").first().waitFor();
  await page.reload();
  await details.waitFor();

  // This time the page need not see the gap.
  await admin.topics.delete(["reused"]);
  await admin.topics.create([{ name: "reused", partitions: 1 }]);
  await producer.send("reused", { value: "third life" });
  await page.getByText("third life").first().click();
  await details.click();
  assert.equal(await page.getByRole("dialog").getByLabel("Value", { exact: true }).inputValue(), "third life");
  assert.equal(await page.getByText("second life").count(), 0);
  await page.getByRole("dialog").getByRole("button", { name: "Close" }).click();

  await admin.records.delete([{ topic: "reused", partition: 0, offset: -1 }]);
  await page.getByText("third life").first().waitFor({ state: "detached" });
  await page.getByText("There is no record with offset 0").waitFor();
  await page.getByRole("button", { name: "All records" }).click();
  await producer.send("reused", { value: "after the emptying" });
  await page.mouse.move(0, 0);
  await page.getByText("after the emptying").waitFor();
  await page.getByText("1 record in 1 partition").waitFor();
  await page.close();
});

test("the check of permissions gives the broker's answer, and never the previous one under a new name", async () => {
  const rule = { resourceType: "TOPIC", resourceName: "orders", patternType: "LITERAL", operation: "READ" } as const;
  await admin.acls.create([
    { ...rule, permissionType: "ALLOW", principal: "User:team:anna", host: "*" },
    { ...rule, permissionType: "ALLOW", principal: "User:bob", host: "localhost" },
  ]);
  const page = await openPage("/users?name=orders&user=root");
  const decision = page.locator(".decision");
  await decision.getByText(/root may read topic orders. The user is in the brokers' super.users/).waitFor();
  await page.getByLabel("User name").fill("team:anna");
  await decision.getByText(/^Yes: team:anna may read/).waitFor();
  const held = Promise.withResolvers<void>();
  await page.route("**/api/explainAccess", (route) => held.promise.then(() => route.continue()));
  await page.getByLabel("User name").fill("bob");
  await page.getByText("Reading the answer").waitFor();
  assert.equal(await decision.count(), 0);
  held.resolve();
  await decision.getByText(/^No: bob may not read/).waitFor();
  assert.doesNotMatch(await decision.innerText(), /localhost, bob may|super/);
  await page.close();
});

test("searches and pages that begin while the node is down go on once it is back, and Enter searches again", async () => {
  await admin.topics.create([{ name: "notes", partitions: 1 }]);
  const producer = kafka.producer();
  await Promise.all(Array.from({ length: 600 }, (_, total) => producer.send("notes", { value: `{"total":${total}}` })));
  const errors: Error[] = [];
  const fresh = allowFailedRequests(await openPage("/topics/notes", { reducedMotion: "reduce" }));
  const paused = await openTab(fresh, "/topics/notes?find=total", errors);
  const unloaded = await openTab(fresh, "/none", errors);
  await waitForText(fresh, /total/);
  await waitForText(paused, /500 found/);
  await waitForText(unloaded, /Page not found/);
  await whileBrokerIsDown(async () => {
    await fresh.getByRole("searchbox").fill("total > 598");
    await fresh.keyboard.press("Enter");
    await paused.getByRole("button", { name: "Continue" }).click();
    await navigate(unloaded, "/queues");
    await waitForText(fresh, /Nothing has been searched yet/, /found/);
    await waitForText(paused, /100 are left.*does not respond/);
    await waitForText(unloaded, /does not respond/);
  });
  await waitForText(fresh, /1 found in 600 records/, /does not respond/);
  await waitForText(paused, /600 found in 600 records/, /does not respond/);
  await waitForText(unloaded, /There is no queue yet/, /does not respond/);
  await producer.send("notes", { value: '{"total":600}' });
  await fresh.getByRole("searchbox").press("Enter");
  await waitForText(fresh, /2 found in 601 records/, /not searched/);
  assert.deepEqual(errors, []);
  await fresh.context().close();
});
