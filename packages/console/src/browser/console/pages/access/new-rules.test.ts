/** The form for ACLs, as rules and as a command. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { buildAclCommand, formatAclAsSentence } from "./format-acl.ts";
import { buildAclsFromForm, emptyAclForm } from "./new-rules.ts";

const alice = { ...emptyAclForm, user: "alice", name: "orders", group: "*" };
const inWords = (form: typeof emptyAclForm) => buildAclsFromForm(form).rules.map(formatAclAsSentence);

test("the console's consume and produce presets create the same ACLs as samsa acls add", () => {
  assert.deepEqual(inWords(alice), [
    "alice may read topic orders",
    "alice may describe topic orders",
    "alice may read every group",
  ]);
  assert.equal(
    buildAclsFromForm(alice).command.join(" "),
    "acls add --allow User:alice --consumer --topic orders --group *",
  );
  const writer = { ...alice, task: "produce", host: "10.0.0.1" } as const;
  assert.equal(inWords(writer)[0], "alice may write topic orders from 10.0.0.1");
  assert.equal(
    buildAclsFromForm(writer).command.join(" "),
    "acls add --allow User:alice --producer --topic orders --allow-host 10.0.0.1",
  );
});

test("the console's ACL form creates a DENY ACL for a topic prefix, and an ACL for the cluster", () => {
  const other = { ...alice, task: "other" } as const;
  const denied = { ...other, permissionType: "DENY", operation: "DELETE", isPrefix: true } as const;
  assert.deepEqual(inWords(denied), ["alice may not delete every topic that begins with orders"]);
  assert.equal(
    buildAclsFromForm(denied).command.join(" "),
    "acls add --deny User:alice --operation Delete --topic orders --resource-pattern-type prefixed",
  );
  const { rules } = buildAclsFromForm({ ...other, resourceType: "CLUSTER", operation: "DESCRIBE_CONFIGS", name: "" });
  const [rule] = rules;
  assert(rule !== undefined);
  assert.equal(formatAclAsSentence(rule), "alice may describe the configs of the cluster");
  assert.equal(
    buildAclCommand("remove", rule).join(" "),
    "acls remove --allow User:alice --operation DescribeConfigs --cluster",
  );
});

test("the ACL form reports missing fields", () => {
  assert.match(buildAclsFromForm({ ...alice, user: " " }).problem ?? "", /a user/);
  assert.match(buildAclsFromForm({ ...alice, name: "" }).problem ?? "", /a name/);
  assert.match(buildAclsFromForm({ ...alice, group: emptyAclForm.group }).problem ?? "", /a group/);
  assert.match(buildAclsFromForm({ ...alice, isPrefix: true }).problem ?? "", /first characters/);
  assert.equal(buildAclsFromForm(alice).problem, undefined);
});
