/** Users and rules with a real node: they are added, queried and removed. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { addRules } from "../operations/access/add-rules.ts";
import { explainAccess } from "../operations/access/explain-access.ts";
import { listRules } from "../operations/access/list-rules.ts";
import { listUsers } from "../operations/access/list-users.ts";
import { removeRule } from "../operations/access/remove-rule.ts";
import { removeUser } from "../operations/access/remove-user.ts";
import { addUser, setPassword } from "../operations/access/set-password.ts";
import { type ConsoleTestNode, startConsoleTestNode } from "../testing/console-node.ts";

let running: ConsoleTestNode;

before(async () => {
  running = await startConsoleTestNode({
    topics: { orders: 1 },
    properties: {
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:ANONYMOUS",
    },
  });
});

after(() => running?.[Symbol.asyncDispose]());

const orders = { resourceType: "TOPIC", resourceName: "orders" } as const;
const allowed = { ...orders, patternType: "LITERAL", host: "*", operation: "READ", permissionType: "ALLOW" } as const;

test("the console's server adds, lists and removes a SCRAM user", async () => {
  const { context } = running;
  const login = { name: "alice", password: "secret" };
  assert.deepEqual(await addUser.handle(context, { ...login, allowsSuperUser: false }), []);
  assert.deepEqual(await setPassword.handle(context, login), []);
  const [alice, ...others] = await listUsers.handle(context, {});
  assert.deepEqual([alice, others], [{ name: "alice", mechanisms: ["SCRAM-SHA-256", "SCRAM-SHA-512"] }, []]);
  assert.deepEqual(await removeUser.handle(context, { name: "alice" }), []);
  assert.match((await setPassword.handle(context, login))[0]?.message ?? "", /alice no longer exists/);
  assert.deepEqual(await listUsers.handle(context, {}), []);
  assert.equal((await removeUser.handle(context, { name: "alice" })).length, 1);
});

test("the console's permission check names the ACL that allows or denies the operation", async () => {
  const { context } = running;
  const explain = (principal: string) => explainAccess.handle(context, { ...orders, operation: "READ", principal });
  const known = { rule: null, elsewhere: [], mayBeSuperUser: false };
  assert.deepEqual(await explain("User:alice"), { ...known, isAllowed: false, because: "no-rule" });
  assert.deepEqual(await explain("User:ANONYMOUS"), { ...known, isAllowed: true, because: "super-user" });
  const rule = { ...allowed, principal: "User:alice" };
  assert.deepEqual(await addRules.handle(context, { rules: [rule] }), []);
  assert.deepEqual(await listRules.handle(context, {}), [rule]);
  assert.deepEqual(await explain("User:alice"), { ...known, isAllowed: true, because: "rule", rule });
  assert.equal((await explain("User:ben")).because, "no-rule-allows");
  const denied = { ...rule, host: "10.0.0.1", permissionType: "DENY" } as const;
  const neverMatching = { ...denied, host: "localhost" };
  const [refusal] = await addRules.handle(context, { rules: [denied, neverMatching] });
  assert.match(refusal?.message ?? "", /localhost is not an IP address/);
  assert.deepEqual(await listRules.handle(context, {}), [rule]);
  await context.admin.acls.create([denied, neverMatching]);
  assert.deepEqual((await explain("User:alice")).elsewhere, [{ host: "10.0.0.1", isAllowed: false, rule: denied }]);
  for (const each of [rule, denied, neverMatching])
    assert.deepEqual(await removeRule.handle(context, { rule: each }), []);
  assert.deepEqual(await listRules.handle(context, {}), []);
});

test("without an authorizer, the permission check allows everything", async () => {
  await using open = await startConsoleTestNode();
  const query = { ...orders, operation: "READ", principal: "User:alice" } as const;
  assert.equal((await explainAccess.handle(open.context, query)).because, "no-authorizer");
  assert.equal(await listRules.handle(open.context, {}), null);
});

test("several ACLs for an address range are refused with one error, which has the remedy", async () => {
  const rule = { ...allowed, principal: "User:ann", host: "10.0.0.0/8" };
  const errors = await addRules.handle(running.context, { rules: [rule, { ...rule, operation: "DESCRIBE" }] });
  assert.equal(errors.length, 1);
  assert.match(errors[0]?.message ?? "", /each address.*samsa features upgrade --metadata 4\.4/);
});
