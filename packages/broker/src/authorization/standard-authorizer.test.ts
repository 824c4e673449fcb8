/** Recorded decisions of Apache Kafka's authorizer are reproduced, and they cover likely bugs. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import type { Acl } from "@samsa/metadata/image";
import { emptyMetadataImage } from "@samsa/metadata/image";
import {
  type AclOperation,
  aclOperation,
  aclPatternType,
  aclPermissionType,
  aclResourceType,
} from "@samsa/protocol/acl-codes";
import { formatAuthorizerDecisions, type RecordedAclDecisions } from "./recorded-decisions.ts";
import { StandardAuthorizer } from "./standard-authorizer.ts";

const recorded = readFileSync(new URL("./testdata/decisions.jsonl", import.meta.url), "utf8")
  .trimEnd()
  .split("\n")
  .map((line) => JSON.parse(line) as RecordedAclDecisions);

test("the authorizer reproduces the recorded decisions of Apache Kafka", () => {
  for (const permissions of recorded)
    assert.equal(formatAuthorizerDecisions(permissions), permissions.answers, JSON.stringify(permissions.acls));
});

const implying: ReadonlySet<number> = new Set([
  aclOperation.READ,
  aclOperation.WRITE,
  aclOperation.DELETE,
  aclOperation.ALTER,
]);

/** Simulated bugs: what a faulty authorizer would take an ACL for, given the requested operation. */
const bugs: Readonly<Record<string, (acl: Acl, requested: AclOperation) => Acl | undefined>> = {
  "a denial is ignored": (acl) => (acl.permissionType === aclPermissionType.DENY ? undefined : acl),
  "a prefix is taken literally": (acl) => ({ ...acl, patternType: aclPatternType.LITERAL }),
  "DESCRIBE is not implied": (acl, requested) =>
    requested === "DESCRIBE" && implying.has(acl.operation)
      ? { ...acl, operation: aclOperation.TWO_PHASE_COMMIT }
      : acl,
};

for (const [bug, taken] of Object.entries(bugs)) {
  test(`the comparison with Kafka's recorded ACL decisions fails for an authorizer in which ${bug}`, () => {
    const isShown = recorded.some(({ settings, acls, questions, answers: decisions = "" }) =>
      questions.some((query, at) => {
        const changed = acls.flatMap((acl) => taken(acl, query[3]) ?? []);
        return formatAuthorizerDecisions({ settings, acls: changed, questions: [query] }) !== decisions[at];
      }),
    );
    assert(isShown);
  });
}

test("only super users are authorized until the ACLs are loaded", () => {
  const settings = { superUsers: new Set(["User:root"]), allowsWithoutAcl: true };
  const authorizer = new StandardAuthorizer(settings);
  const mayRead = (name: string) =>
    authorizer.allows({ principal: { type: "User", name }, remoteAddress: "10.0.0.1" }, "READ", {
      type: "TOPIC",
      name,
    });
  assert.deepEqual([mayRead("root"), mayRead("shop")], [true, false]);
  authorizer.metadataChanged(emptyMetadataImage);
  assert.deepEqual([mayRead("root"), mayRead("shop")], [true, true]);
});

test("a literal `*` ACL matches every name, and a prefixed `*` only names that begin with an asterisk", () => {
  const acl = (patternType: number) => ({
    resourceType: aclResourceType.GROUP,
    resourceName: "*",
    patternType,
    principal: "User:shop",
    host: "*",
    operation: aclOperation.READ,
    permissionType: aclPermissionType.ALLOW,
  });
  const questions = ["*", "*a", "a", "!a"].map((name) => ["User", "shop", "10.0.0.1", "READ", "GROUP", name] as const);
  assert.equal(formatAuthorizerDecisions({ settings: {}, acls: [acl(aclPatternType.LITERAL)], questions }), "1111");
  assert.equal(formatAuthorizerDecisions({ settings: {}, acls: [acl(aclPatternType.PREFIXED)], questions }), "1100");
});
