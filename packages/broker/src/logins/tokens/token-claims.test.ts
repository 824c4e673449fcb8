/** The groups of a token, in the forms of the common providers. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { unknownGroups } from "@samsa/protocol/acl-codes";
import { validateJwtClaims } from "./token-claims.ts";

function groupsOf(claims: object, name?: string, isOptional = false): string[] | undefined {
  const groupsClaim = name === undefined ? undefined : { name, isOptional };
  const rules = { clockSkewMs: 0, subjectClaim: "sub", scopeClaim: "scope", groupsClaim };
  const { groups } = validateJwtClaims(JSON.stringify({ sub: "mia", exp: 1, ...claims }), rules, 0);
  return groups && [...groups];
}

test("groups are read from a list, a string, a nested claim, and a claim with dots in its name", () => {
  assert.deepEqual(groupsOf({ groups: ["pay", "Domain Users"] }, "groups"), ["Group:pay", "Group:Domain Users"]);
  assert.deepEqual(groupsOf({ "cognito:groups": "pay" }, "cognito:groups"), ["Group:pay"]);
  assert.deepEqual(groupsOf({ realm_access: { roles: ["pay"] } }, "realm_access.roles"), ["Group:pay"]);
  assert.deepEqual(groupsOf({ "https://a.example/groups": ["pay"] }, "https://a.example/groups"), ["Group:pay"]);
});

test("the groups of a token without the claim are unknown, unless the claim is optional", () => {
  for (const claims of [{}, { access: null }, { access: {} }, { access: { roles: null } }]) {
    assert.deepEqual(groupsOf(claims, "access.roles"), [unknownGroups]);
    assert.deepEqual(groupsOf(claims, "access.roles", true), []);
  }
});

test("an optional claim is unknown if it is inside a value of the wrong type, or if the token has groups elsewhere", () => {
  for (const claims of [
    { access: 7 },
    { access: '{"roles":["pay"]}' },
    { access: [{ roles: ["pay"] }] },
    { hasgroups: true },
    { _claim_names: { access: "src1" } },
  ])
    assert.deepEqual(groupsOf(claims, "access.roles", true), [unknownGroups], JSON.stringify(claims));
});

test("a list of groups is incomplete if the token also has a link to it", () => {
  const claims = { groups: ["pay"], _claim_names: { groups: "src1" } };
  assert.deepEqual(groupsOf(claims, "groups"), ["Group:pay", unknownGroups]);
});

test("an empty list has no groups, and without the setting the claim is not read", () => {
  assert.deepEqual(groupsOf({ groups: [] }, "groups"), []);
  assert.equal(groupsOf({}), undefined);
  assert.equal(groupsOf({ groups: [7] }), undefined);
});

test("a token whose groups are malformed, too large or only linked is refused", () => {
  assert.throws(() => groupsOf({ groups: [{ name: "pay" }] }, "groups"), /neither a string nor a list/);
  assert.throws(() => groupsOf({ groups: Array(4000).fill("123456789") }, "groups"), /more than 32768 bytes/);
  assert.throws(() => groupsOf({ _claim_names: { groups: "src1" } }, "groups"), /too many groups/);
});
