/** Two users sign in to the page, and each can only see and do what the cluster's ACLs allow. */

import assert from "node:assert/strict";
import { before, test } from "node:test";
import type { Page } from "playwright-core";
import { checkAccessibility, tabTo } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";
import { allowFailedRequests, waitForText } from "./every-page.ts";

const passwords = { admin: "admin-secret", anna: "anna-secret", ben: "ben-secret" };
const users = Object.entries(passwords).map(([name, password]) => `user_${name}="${password}"`);
const module = "org.apache.kafka.common.security.plain.PlainLoginModule";

const { kafka, openPage } = await openConsole({
  login: { mechanism: "PLAIN", username: "admin", password: passwords.admin },
  properties: {
    // The listener keeps its name, but requires authentication.
    "listener.security.protocol.map": "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
    "inter.broker.listener.name": "PLAINTEXT",
    "sasl.enabled.mechanisms": "PLAIN",
    "sasl.mechanism.inter.broker.protocol": "PLAIN",
    "listener.name.plaintext.plain.sasl.jaas.config": `${module} required username="admin" password="${passwords.admin}" ${users.join(" ")};`,
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:admin;User:ANONYMOUS",
  },
});

before(async () => {
  const { topics, acls } = kafka.admin();
  await topics.create([{ name: "orders" }, { name: "salaries" }]);
  const allowed = { resourceName: "orders", operation: "READ", permissionType: "ALLOW" } as const;
  const outcomes = await acls.create([
    { ...allowed, resourceType: "TOPIC", patternType: "LITERAL", principal: "User:anna", host: "*" },
  ]);
  for (const { error } of outcomes) assert.equal(error, undefined);
  await kafka.producer().send("orders", { value: "an order" });
});

async function signIn(page: Page, name: string, password: string): Promise<void> {
  await page.getByLabel("Name").fill(name);
  await page.getByLabel("Password").fill(password);
  await page.getByRole("button", { name: "Sign in" }).click();
}

test("after signing in by keyboard, a user sees the requested view with only their own topics", async () => {
  const page = await openPage("/topics");
  await page.getByRole("heading", { name: "Sign in" }).waitFor();
  await checkAccessibility(page);
  await signIn(page, "anna", "guess");
  await page.getByText("The user name or the password is wrong.").waitFor();
  await checkAccessibility(page);
  await tabTo(page, "Name");
  await page.keyboard.type("anna");
  await tabTo(page, "Password");
  await page.keyboard.type(passwords.anna);
  await page.keyboard.press("Enter");
  await page.getByRole("link", { name: "orders" }).click();
  await page.getByText("an order").first().waitFor();
  await page.goBack();
  assert.equal(await page.getByText("salaries").count(), 0);
  await page.close();
});

test("a console view tells an unauthorized user what is hidden, and shows the data to an authorized user", async () => {
  const page = await openPage("/");
  await signIn(page, "ben", passwords.ben);
  await page.getByRole("button", { name: "Sign out" }).waitFor();
  for (const path of [
    "/",
    "/topics",
    "/topics/salaries",
    "/topics/salaries/settings",
    "/groups",
    "/cluster",
    "/cluster/1",
    "/users",
  ]) {
    await page.goto(new URL(path, page.url()).href, { waitUntil: "networkidle" });
    const text = await page.locator("main").innerText();
    assert.doesNotMatch(text, /AUTHORIZATION_FAILED|orders/, path);
    await checkAccessibility(page);
  }
  // The browser logs the failed request.
  page.removeAllListeners("console");
  await page.route("**/api/signOut", (route) => route.abort(), { times: 1 });
  await page.getByRole("button", { name: "Sign out" }).click();
  await page.getByText("The sign-out has failed. You are still signed in.").waitFor();
  await page.getByRole("button", { name: "Sign out" }).click();
  await page.getByRole("heading", { name: "Sign in" }).waitFor();
  await signIn(page, "admin", passwords.admin);
  await page.getByRole("link", { name: "Topics", exact: true }).click();
  await page.getByRole("link", { name: "salaries" }).waitFor();
  await page.close();
});

test("the console names the missing permission when a change is denied", async () => {
  const page = await openPage("/topics/orders/settings");
  await signIn(page, "anna", passwords.anna);
  await page.getByRole("button", { name: "Delete" }).click();
  await page.getByLabel("Type the topic's name").fill("orders");
  await page.getByRole("button", { name: "Delete the topic" }).click();
  await page.getByText("samsa acls add --allow User:anna --operation Delete --topic orders").waitFor();
  await checkAccessibility(page);
  await page.close();
});

test("when a sign-in ends, each open page asks for it, and then shows its view with the next user's data", async () => {
  const first = await openPage("/");
  await signIn(first, "admin", passwords.admin);
  await first.getByRole("button", { name: "Sign out" }).waitFor();
  const storageState = await first.context().storageState();
  // The first one sends requests, the second one has a feed, and the third one reads nothing.
  const [list, records, form] = (await Promise.all(
    ["/topics", "/topics/salaries", "/schemas/add"].map(async (path) =>
      allowFailedRequests(await openPage(path, { storageState })),
    ),
  )) as [Page, Page, Page];
  await waitForText(list, /salaries/);
  await waitForText(records, /No records yet/);
  await waitForText(form, /Register a schema/);
  await first.getByRole("button", { name: "Sign out" }).click();
  await waitForText(records, /sign-in has ended|Sign in/, /proxy/, "body");
  for (const page of [list, records, form]) await page.getByRole("heading", { name: "Sign in" }).waitFor();
  await signIn(list, "anna", passwords.anna);
  await waitForText(list, /orders/);
  assert.doesNotMatch(await list.locator("body").innerText(), /salaries|admin/);
  await signIn(records, "admin", passwords.admin);
  await kafka.producer().send("salaries", { value: "a raise" });
  await waitForText(records, /a raise/, /Outdated/);
  await Promise.all([first, list, records, form].map((page) => page.close()));
});
