/** The form for ACLs, as rules and as a command. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { emptyForm, newRules } from "./new-rules.ts";
import { formatRule, ruleCommand } from "./rule-words.ts";

const alice = { ...emptyForm, user: "alice", name: "orders" };
const inWords = (form: typeof emptyForm) => newRules(form).rules.map(formatRule);

test("the console's consume and produce presets create the same ACLs as samsa acls add", () => {
  assert.deepEqual(inWords(alice), [
    "alice may read topic orders",
    "alice may describe topic orders",
    "alice may read every group",
  ]);
  assert.equal(newRules(alice).command.join(" "), "acls add --allow User:alice --consumer --topic orders --group *");
  const writer = { ...alice, task: "produce", host: "10.0.0.1" } as const;
  assert.equal(inWords(writer)[0], "alice may write topic orders from 10.0.0.1");
  assert.equal(
    newRules(writer).command.join(" "),
    "acls add --allow User:alice --producer --topic orders --allow-host 10.0.0.1",
  );
});

test("the console's ACL form creates a single ACL that can deny, and can apply to the cluster or to a prefix", () => {
  const other = { ...alice, task: "other" } as const;
  const denied = { ...other, permissionType: "DENY", operation: "DELETE", isPrefix: true } as const;
  assert.deepEqual(inWords(denied), ["alice may not delete every topic that begins with orders"]);
  assert.equal(
    newRules(denied).command.join(" "),
    "acls add --deny User:alice --operation Delete --topic orders --resource-pattern-type prefixed",
  );
  const { rules } = newRules({ ...other, resourceType: "CLUSTER", operation: "DESCRIBE_CONFIGS", name: "" });
  const [rule] = rules;
  assert(rule !== undefined);
  assert.equal(formatRule(rule), "alice may describe the configs of the cluster");
  assert.equal(
    ruleCommand("remove", rule).join(" "),
    "acls remove --allow User:alice --operation DescribeConfigs --cluster",
  );
});

test("the ACL form reports missing fields", () => {
  assert.match(newRules({ ...alice, user: " " }).problem ?? "", /a user/);
  assert.match(newRules({ ...alice, name: "" }).problem ?? "", /a name/);
  assert.match(newRules({ ...alice, isPrefix: true }).problem ?? "", /first characters/);
  assert.equal(newRules(alice).problem, undefined);
});
