/**
 * Users and ACLs on the page: changes made there are visible to Kafka's own tools, and the page names the ACL that
 * decides.
 */
import assert from "node:assert/strict";
import { before, test } from "node:test";
import { kafkaTool } from "@samsa/interop-tests/targets";
import { checkAccessibility, tabTo } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";

const { bootstrap, kafka, openPage } = await openConsole({
  properties: {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:ANONYMOUS",
  },
});

before(() => kafka.admin().topics.create([{ name: "orders" }]));

async function reported(mainClass: string, ...words: string[]): Promise<string> {
  return (await kafkaTool(mainClass, ["--bootstrap-server", bootstrap, ...words])).stdout.toString();
}

test("the console adds and removes a user, and never shows the password", async () => {
  const page = await openPage("/users");
  await page.getByText("No user has a SCRAM password yet.").waitFor();
  await checkAccessibility(page);
  await page.getByRole("button", { name: "Add a user" }).click();
  await page.getByLabel("Name", { exact: true }).fill("alice");
  await page.getByLabel("Password").fill("wonderland");
  await checkAccessibility(page);
  assert(!(await page.content()).includes("wonderland"));
  await page.getByRole("button", { name: "Add the user" }).click();
  await page.getByRole("row", { name: /alice/ }).getByText("SCRAM-SHA-512").waitFor();
  const configs = "kafka.admin.ConfigCommand";
  assert.match(await reported(configs, "--describe", "--entity-type", "users"), /alice.*SCRAM-SHA-512/);
  await checkAccessibility(page);
  await page.getByRole("button", { name: "Remove alice" }).click();
  await page.getByRole("button", { name: "Remove the user" }).click();
  await page.getByText("No user has a SCRAM password yet.").waitFor();
  await page.close();
});

test("the console's permission check denies access until an ACL is added by keyboard, and then names that ACL", async () => {
  const page = await openPage("/users");
  await tabTo(page, "User name");
  await page.keyboard.type("alice");
  await tabTo(page, "Resource name");
  await page.keyboard.type("orders");
  await page.getByText("alice may not read topic orders.").waitFor();
  await checkAccessibility(page);
  await tabTo(page, "Allow it");
  await page.keyboard.press("Enter");
  await page.getByText("Enter a group, or * for all.").waitFor();
  assert(await page.getByRole("button", { name: "Add 3 ACLs" }).isDisabled());
  await page.getByRole("dialog").getByLabel("Group", { exact: true }).fill("billing");
  await page.getByText("alice may read group billing").waitFor();
  await checkAccessibility(page);
  await page.getByRole("button", { name: "Add 3 ACLs" }).click();
  await page.getByText("alice may read topic orders. This ACL decides:").waitFor();
  const rules = await reported("org.apache.kafka.tools.AclCommand", "--list", "--topic", "orders");
  assert.match(rules, /User:alice.*operation=READ.*ALLOW/);
  await page.getByRole("button", { name: "Remove the ACL: alice may read topic orders" }).click();
  await page.getByRole("button", { name: "Remove the ACL", exact: true }).click();
  await page.getByText("alice may not read topic orders.").waitFor();
  await page.close();
});

test("the console sets a password only for the chosen user, and adding an existing user does not replace the password", async () => {
  const { users } = kafka.admin();
  await users.alter([{ name: "bob ", mechanism: "SCRAM-SHA-256", password: "old" }]);
  await users.alter([{ name: "carol", mechanism: "SCRAM-SHA-256", password: "old" }]);
  const page = await openPage("/users");
  await page.getByRole("button", { name: "Set the password of bob" }).click();
  await page.getByLabel("Password", { exact: true }).fill("new");
  await page.getByRole("dialog").getByRole("button", { name: "Set the password" }).click();
  await page.getByRole("row", { name: /bob/ }).getByText("SCRAM-SHA-512").waitFor();
  assert.deepEqual((await users.describe()).map(({ name }) => name).toSorted(), ["bob ", "carol"]);
  await page.getByRole("button", { name: "Add a user" }).click();
  await page.getByLabel("Name", { exact: true }).fill("carol");
  await page.getByLabel("Password", { exact: true }).fill("new");
  assert(await page.getByRole("button", { name: "Add the user" }).isDisabled());
  await page.close();
});

test("after a denied permission check, the console adds an ACL for exactly the principal that was checked", async () => {
  for (const principal of ["User:*", "User:arn:aws:iam::1:role/shop"]) {
    const page = await openPage(`/users?${new URLSearchParams({ user: principal, name: "orders", does: "ALTER" })}`);
    await page.getByRole("button", { name: "Allow it" }).click();
    await page.getByRole("button", { name: "Add the ACL" }).click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
    const removed = await kafka.admin().acls.delete([{ resourceName: "orders", operation: "ALTER" }]);
    assert.deepEqual(JSON.stringify(removed).match(/(?<="principal":")[^"]+/g), [principal]);
    await page.close();
  }
});
