/** Missing information about a user never gives more access, and takes none away that no ACL could deny. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { unknownGroups, unknownHost } from "@samsa/protocol/acl-codes";
import { AclIndex } from "../image/acl-index.ts";
import { type AclRequest, decideByAcls, isAllowedOnAnyResource } from "./acl-decision.ts";
import { aclFromNames } from "./named-acl.ts";

type Rule = readonly [permissionType: "ALLOW" | "DENY", principal: string, host?: string];

/** Whether User:mia may read the topic that the rules are for. */
function mayRead(requester: Partial<AclRequest>, ...rules: readonly Rule[]): boolean | undefined {
  const topic = { resourceType: "TOPIC", resourceName: "pay", patternType: "LITERAL", operation: "READ" } as const;
  const added = rules.map(([permissionType, principal, host = "*"]) =>
    aclFromNames({ ...topic, permissionType, principal, host }),
  );
  const index = AclIndex.empty.withChanges({ added });
  const query = { ...topic, principal: "User:mia", host: "10.0.0.1", ...requester };
  const { isAllowed } = decideByAcls(index, query, "pay");
  assert.equal(isAllowedOnAnyResource(index, query), isAllowed);
  return isAllowed;
}

const everybody: Rule = ["ALLOW", "User:*"];

test("a DENY for any group applies to a user whose groups are unknown, and no ALLOW for a group does", () => {
  const user = { groups: new Set([unknownGroups]) };
  assert.equal(mayRead(user, everybody, ["DENY", "Group:guests"]), false);
  assert.equal(mayRead(user, ["ALLOW", "Group:staff"]), false);
});

test("a user whose groups are unknown keeps the access that no group is denied", () => {
  const user = { groups: new Set([unknownGroups]) };
  assert.equal(mayRead(user, ["ALLOW", "User:mia"], ["ALLOW", "Group:staff"]), true);
  assert.equal(mayRead(user, everybody, ["DENY", "User:ben"], ["DENY", "Group:guests", "10.0.0.2"]), true);
});

test("a DENY for a group applies neither to users with a password nor to those of other groups", () => {
  for (const groups of [undefined, new Set<string>(), new Set(["Group:staff", "Group:unknown"])])
    assert.equal(mayRead({ groups }, everybody, ["DENY", "Group:guests"]), true);
});

test("a DENY for any host applies to an unknown address, and no ALLOW for a host does", () => {
  for (const host of ["10.0.0.1", "10.0.0.0/8", "0.0.0.0/0", "2001:db8::/32", unknownHost]) {
    assert.equal(mayRead({ host: unknownHost }, everybody, ["DENY", "User:mia", host]), false, host);
    assert.equal(mayRead({ host: unknownHost }, ["ALLOW", "User:mia", host]), false, host);
  }
});

test("a user with an unknown address keeps the access that is the same from all hosts", () => {
  assert.equal(mayRead({ host: unknownHost }, everybody, ["DENY", "User:ben", "10.0.0.1"]), true);
});
