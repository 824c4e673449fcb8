/** `samsa acls` with a node that has an authorizer: the options of Kafka's tool, and which ACL decides. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Kafka } from "@samsa/client";
import { type RunningNode, startNode } from "samsa";
import { callCommand } from "../testing/call-command.ts";

let node: RunningNode;

before(async () => {
  node = await startNode({
    properties: {
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:ANONYMOUS",
    },
  });
});

after(() => node?.stop());

async function acls(...args: string[]) {
  const ended = await callCommand({ brokers: node.bootstrapServers }, ["acls", ...args]);
  return { ...ended, output: ended.output.toString() };
}

async function assertOutput(line: string, ...parts: readonly (string | RegExp)[]) {
  const { output, stderr } = await acls(...line.split(" "));
  for (const part of parts)
    assert(typeof part === "string" ? (output + stderr).includes(part) : part.test(output + stderr), output + stderr);
}

async function rules(...args: string[]): Promise<string[]> {
  const listed = JSON.parse((await acls("list", "--json", ...args)).output) as Record<string, string>[];
  return listed
    .map(({ permissionType, principal, operation, resourceType, resourceName }) =>
      [permissionType, principal, operation, resourceType, resourceName].join(" "),
    )
    .toSorted();
}

test("samsa acls add and remove with --producer and --consumer change the same ACLs as kafka-acls.sh", async () => {
  const roles = "--producer --consumer --topic orders --group billing --allow-principal User:shop".split(" ");
  assert.equal((await acls("--add", ...roles)).code, 0);
  const given = [
    "ALLOW User:shop CREATE TOPIC orders",
    "ALLOW User:shop DESCRIBE TOPIC orders",
    "ALLOW User:shop READ GROUP billing",
    "ALLOW User:shop READ TOPIC orders",
    "ALLOW User:shop WRITE TOPIC orders",
  ];
  assert.deepEqual(await rules(), given);
  assert.equal(
    (await acls("remove", ...roles)).stderr.split("\n").at(-1),
    "Nothing was removed; --force removes ACLs without confirmation.",
  );
  assert.deepEqual(
    await rules("--topic", "orders"),
    given.filter((rule) => rule.includes("TOPIC")),
  );
  assert.equal((await acls("--remove", "--force", ...roles)).output, "Removed 5 rules.\n");
  assert.deepEqual(await rules(), []);
});

test("samsa acls explain shows the deciding ACL: DENY overrides ALLOW, and ACLs for single hosts are listed", async () => {
  await acls(
    "add",
    "--allow",
    "User:shop",
    "--operation",
    "Write",
    "--topic",
    "ord",
    "--resource-pattern-type",
    "prefixed",
  );
  await acls("add", "--deny", "User:*", "--deny-host", "10.0.0.9", "--topic", "orders");
  await assertOutput(
    "explain User:shop DESCRIBE topic:orders",
    "User:shop is allowed to DESCRIBE TOPIC orders by this ACL",
    /ALLOW .* WRITE .* ord…/,
  );
  await assertOutput(
    "explain User:shop DESCRIBE topic:orders",
    "From 10.0.0.9 User:shop is not allowed to",
    /DENY .* ALL .* orders/,
  );
  await assertOutput(
    "explain User:shop WRITE topic:orders --host ::ffff:10.0.0.9",
    "From 10.0.0.9 User:shop is not allowed to",
  );
  await assertOutput(
    "explain User:shop READ topic:orders",
    "User:shop is not allowed to READ TOPIC orders: no ACL allows it.",
  );
  await assertOutput("explain User:shop CREATE topic:new", "User:shop is not allowed to CREATE TOPIC new");
  await acls("add", "--allow", "User:shop", "--operation", "Create", "--cluster");
  await assertOutput(
    "explain User:shop CREATE topic:new",
    "User:shop is allowed to CREATE TOPIC new by this ACL",
    /ALLOW .* CREATE .* CLUSTER/,
  );
  await acls("remove", "--force", "--cluster");
  await assertOutput("explain User:shop READ group:g", "the resource has no ACLs", "super.users");
  await assertOutput("explain User:ANONYMOUS READ group:g", "is allowed to READ GROUP g: it is a super user");
  const { output } = await acls("explain", "User:shop", "WRITE", "topic:orders", "--json");
  const { isAllowed, rule } = JSON.parse(output) as { isAllowed: boolean; rule: { resourceName: string } };
  assert.deepEqual([isAllowed, rule.resourceName], [true, "ord"]);
  await acls("remove", "--force", "--topic", "orders", "--resource-pattern-type", "match");
  assert.deepEqual(await rules(), []);
});

test("samsa acls rejects invalid arguments with a one-line error", async () => {
  for (const [line, sentence] of [
    ["add --allow shop --topic t", "shop is not a principal: expected User:shop"],
    ["add --topic t", "Specify a principal: --allow User:name or --deny User:name."],
    ["add --allow User:a", "Specify a resource:"],
    ["add --allow User:a --topic t --operation Raed", "Unknown operation Raed; did you mean READ?"],
    ["add --allow User:a --group g --operation Write", "GROUP does not support the operation WRITE"],
    ["add --allow User:a --topic t --resource-pattern-type match", "a new ACL is literal or prefixed"],
    ["add --consumer --allow User:a --topic t", "--consumer requires --group."],
    ["remove --topic t --operation Read", "Specify a principal:"],
    ["remove --topic t", "No ACL matches"],
    ["explain User:shop READ", "Usage: samsa acls explain PRINCIPAL OPERATION RESOURCE"],
    ["explain User:shop READ topc:t", "did you mean TOPIC?"],
    ["explain User:shop WRITE group:t", "GROUP does not support the operation WRITE"],
  ] as const) {
    const { code, stderr } = await acls(...line.split(" "));
    assert.equal(code, 1, line);
    assert(stderr.includes(sentence), `${line}: ${stderr}`);
  }
});

test("samsa acls add and remove with --owner change four prefixed ACLs", async () => {
  const owner = ["--allow", "User:team", "--owner", "team."];
  assert.equal((await acls("add", ...owner)).code, 0);
  assert.deepEqual(await rules("--principal", "User:team", "--resource-pattern-type", "prefixed"), [
    "ALLOW User:team ALL GROUP team.",
    "ALLOW User:team ALL TOPIC team.",
    "ALLOW User:team ALL TRANSACTIONAL_ID team.",
    "ALLOW User:team ALTER TOPIC _samsa-owner.team.",
  ]);
  assert.equal((await acls("remove", "--force", ...owner)).output, "Removed 4 rules.\n");
});

test("--owner refuses wildcards, other resources and a missing user", async () => {
  await assertOutput("add --allow User:team --owner team.*", "needs the start of topic names");
  await assertOutput("add --allow User:team --owner team. --topic other", "implies the resources");
  await assertOutput("remove --force --owner team.", "requires --allow");
});

test("samsa acls add warns of a principal that is no user", async () => {
  await assertOutput("add --dry-run --allow Group:team --topic a", "Group:team matches nobody");
  await assertOutput("add --dry-run --allow Role:team --topic a", "Role:team matches nobody");
});

test("samsa acls explain shows what a group's ACL means for its members, but only if the brokers have groups", async () => {
  const properties = {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:ANONYMOUS",
    "samsa.oauthbearer.groups.claim": "groups",
  };
  await using withGroups = await startNode({ properties });
  const outputAt = async ({ bootstrapServers: brokers }: RunningNode): Promise<string> => {
    const call = (line: string) => callCommand({ brokers }, ["acls", ...line.split(" ")]);
    const added = await call("add --allow Group:pay --deny Group:guests --operation Read --topic salaries");
    return added.stderr + (await call("explain User:mia READ topic:salaries")).output.toString();
  };
  const output = await outputAt(withGroups);
  assert.match(output, /^User:mia is not allowed to READ TOPIC salaries: no ACL allows it/);
  assert.match(output, /User:mia as a member of Group:pay is allowed to READ/);
  assert.match(output, /User:mia as a member of Group:guests is not allowed to READ .*\n.*\nDENY +Group:guests/);
  assert.doesNotMatch(await outputAt(node), /as a member/);
});

test("samsa acls add refuses an ACL that could never apply, and remove still deletes one", async () => {
  const before = await rules();
  for (const [line, reason] of [
    ["--deny User:a --deny-host localhost --topic a", /localhost is not an IP address/],
    ["--deny user:a --topic a", /Write User:a\./],
    ["--deny User:a --topic secret*", /is no wildcard/],
    ["--deny User:a --group * --resource-pattern-type prefixed", /is no wildcard/],
  ] as const) {
    const { code, stderr } = await acls("add", ...line.split(" "));
    assert.equal(code, 1, line);
    assert.match(stderr, reason);
  }
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  const resource = { resourceType: "TOPIC", resourceName: "a", patternType: "LITERAL" } as const;
  const entry = { principal: "User:a", host: "localhost", operation: "ALL", permissionType: "DENY" } as const;
  await kafka.admin().acls.create([{ ...resource, ...entry }]);
  await assertOutput("remove --force --deny User:a --deny-host localhost --topic a", "Removed 1 rule");
  assert.deepEqual(await rules(), before);
});
