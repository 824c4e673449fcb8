/** ACLs are created and deleted as in Kafka, row by row, and are part of snapshots. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import {
  aclAllOperationsCode,
  aclAnyCode,
  aclOperation,
  aclPatternType,
  aclPermissionType,
  aclResourceType,
} from "@samsa/protocol/acl-codes";
import { standardAuthorizerClassName } from "../configuration/authorizer-settings.ts";
import {
  bootstrapRecordsAtLevel,
  type ControllerTestBed,
  committedImage,
  createControllerTestBed,
  trackAppendedRecords,
} from "../controller/controller-test-bed.ts";
import { MetadataDelta } from "../image/metadata-delta.ts";
import { emptyMetadataImage, imageToRecords } from "../image/metadata-image.ts";
import type { AclFilter } from "./acl-filter.ts";

const context = { apiVersion: 3 };
const withAuthorizer = { staticProperties: new Map([["authorizer.class.name", standardAuthorizerClassName]]) };

const readOrders = {
  resourceType: aclResourceType.TOPIC as number,
  resourceName: "orders",
  resourcePatternType: aclPatternType.LITERAL as number,
  principal: "User:shop",
  host: "*",
  operation: aclOperation.READ as number,
  permissionType: aclPermissionType.ALLOW as number,
};
type Creation = typeof readOrders;

const everything: AclFilter = {
  resourceTypeFilter: aclAnyCode,
  resourceNameFilter: null,
  patternTypeFilter: aclAnyCode,
  principalFilter: null,
  hostFilter: null,
  operation: aclAnyCode,
  permissionType: aclAnyCode,
};

async function create(bed: ControllerTestBed, ...changes: readonly Partial<Creation>[]) {
  const creations = changes.map((each) => ({ ...readOrders, ...each }));
  const response = bed.controller.requests.createAcls({ creations }, context);
  bed.raft.commit();
  return (await response).results.map(({ errorCode: code, errorMessage }) => [code, errorMessage]);
}

async function remove(bed: ControllerTestBed, ...changes: readonly Partial<AclFilter>[]) {
  const filters = changes.map((each) => ({ ...everything, ...each }));
  const response = bed.controller.requests.deleteAcls({ filters }, context);
  bed.raft.commit();
  return (await response).filterResults.map(({ errorMessage, matchingAcls }) =>
    errorMessage === null ? matchingAcls.map(({ resourceName }) => resourceName).toSorted() : errorMessage,
  );
}

const created = [errorCode.NONE, ""];

test("CreateAcls records a repeated ACL once, and a snapshot restores the ACL", async () => {
  const bed = createControllerTestBed(withAuthorizer);
  const records = trackAppendedRecords(bed);
  assert.deepEqual(await create(bed, {}, {}, { host: "::1" }), [created, created, created]);
  assert.deepEqual(await create(bed, {}, { host: "0:0:0:0:0:0:0:1" }), [created, created]);
  assert.equal(records().length, 2);
  const image = committedImage(bed);
  const delta = new MetadataDelta(emptyMetadataImage);
  for (const record of imageToRecords(image)) delta.replay(record);
  const again = delta.apply(image.provenance);
  assert.deepEqual([...again.security.accessControlEntries], [...image.security.accessControlEntries]);
});

test("CreateAcls rejects an invalid ACL with Kafka's message and creates the request's other ACLs", async () => {
  const bed = createControllerTestBed(withAuthorizer);
  const problems: readonly (readonly [Partial<Creation>, string])[] = [
    [{ resourceType: aclResourceType.CLUSTER }, "The only valid name for the CLUSTER resource is kafka-cluster"],
    [{ resourceName: "" }, "Invalid empty resource name"],
    [{ resourceType: aclAnyCode }, "Invalid resourceType ANY"],
    [{ resourceType: 99 }, "Invalid resourceType UNKNOWN"],
    [{ resourcePatternType: aclPatternType.MATCH }, "Invalid patternType MATCH"],
    [{ operation: aclAnyCode }, "Invalid operation ANY"],
    [{ permissionType: 9 }, "Invalid permissionType UNKNOWN"],
    [
      { principal: "shop" },
      "Could not parse principal from `shop` (no colon is present separating the principal type from the principal name)",
    ],
  ];
  const responses = await create(bed, ...problems.map(([change]) => change), { operation: aclAllOperationsCode });
  assert.deepEqual(responses, [...problems.map(([, message]) => [errorCode.INVALID_REQUEST, message]), created]);
  assert.equal(committedImage(bed).security.accessControlEntries.size, 1);
});

test("DeleteAcls filters select ACLs by name and pattern type, and MATCH also selects wildcard and prefixed ACLs", async () => {
  const bed = createControllerTestBed(withAuthorizer);
  const { LITERAL: literal, PREFIXED: prefixed, MATCH: match } = aclPatternType;
  const fill = () =>
    create(
      bed,
      {},
      { resourceName: "*" },
      { resourceName: "or", resourcePatternType: prefixed },
      { resourceName: "x" },
    );
  const meant: readonly (readonly [Partial<AclFilter>, readonly string[] | string])[] = [
    [{ resourceNameFilter: "orders" }, ["orders"]],
    [{ resourceNameFilter: "orders", patternTypeFilter: match }, ["*", "or", "orders"]],
    [{ patternTypeFilter: prefixed }, ["or"]],
    [{ patternTypeFilter: literal }, ["*", "orders", "x"]],
    [{ principalFilter: "User:other" }, []],
    [{ resourceTypeFilter: aclResourceType.GROUP }, []],
    [{ permissionType: aclPermissionType.DENY }, []],
    [{ operation: aclOperation.WRITE }, []],
    [{ hostFilter: "10.0.0.1" }, []],
    [{}, ["*", "or", "orders", "x"]],
    [{ patternTypeFilter: 0 }, "Unknown patternFilter."],
    [{ operation: 99 }, "Unknown entryFilter."],
  ];
  for (const [filter, names] of meant) {
    await fill();
    assert.deepEqual(await remove(bed, filter), [names], JSON.stringify(filter));
    const isRefused = typeof names === "string";
    assert.equal(committedImage(bed).security.accessControlEntries.size, 4 - (isRefused ? 0 : names.length));
  }
  assert.deepEqual(await remove(bed, {}, { resourceNameFilter: "x" }), [["*", "or", "orders", "x"], ["x"]]);
});

test("CreateAcls and DeleteAcls fail with SECURITY_DISABLED without an authorizer", async () => {
  const bed = createControllerTestBed();
  const disabled = "No Authorizer is configured.";
  assert.deepEqual(await create(bed, {}, {}), Array(2).fill([errorCode.SECURITY_DISABLED, disabled]));
  assert.deepEqual(await remove(bed, {}), [disabled]);
});

test("an ACL's host may be a CIDR range from metadata.version 4.4-IV1 on", async () => {
  const range = { host: "10.0.0.0/8" };
  const [[old] = []] = await create(createControllerTestBed(withAuthorizer), range);
  assert.equal(old, errorCode.UNSUPPORTED_VERSION);
  const bed = createControllerTestBed({
    ...withAuthorizer,
    bootstrapRecords: bootstrapRecordsAtLevel("metadata.version", 32),
  });
  const [good, [bad] = []] = await create(bed, range, { host: "10.0.0.0/99" });
  assert.deepEqual([good, bad], [created, errorCode.INVALID_REQUEST]);
});
