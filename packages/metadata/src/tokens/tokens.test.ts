/** Delegation tokens at the controller: creation, expiry, renewal and removal. */
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import {
  type ControllerTestBed,
  committedImage,
  createControllerTestBed,
  testControllerConfig,
} from "../controller/controller-test-bed.ts";

const hourMs = 3_600_000;
const secretKey = "the key of the tests";
const requestedBy = (name: string) => ({
  apiVersion: 3,
  client: { principal: { type: "User", name }, remoteAddress: "10.0.0.1" },
});
const [mia, joe, zoe] = [requestedBy("mia"), requestedBy("joe"), requestedBy("zoe")];
type Context = typeof mia;

function bedWith(
  settings: Readonly<Record<string, string>> = { "delegation.token.secret.key": secretKey },
): ControllerTestBed {
  return createControllerTestBed({
    staticProperties: new Map([...testControllerConfig.staticProperties, ...Object.entries(settings)]),
  });
}

function create(bed: ControllerTestBed, context: Context, changes: object = {}) {
  const request = { ownerPrincipalType: null, ownerPrincipalName: null, renewers: [], maxLifetimeMs: -1, ...changes };
  return bed.committed(bed.controller.requests.createDelegationToken(request, context));
}

const renew = (bed: ControllerTestBed, context: Context, hmac: Buffer, renewPeriodMs = -1) =>
  bed.committed(bed.controller.requests.renewDelegationToken({ hmac, renewPeriodMs }, context));
const expire = (bed: ControllerTestBed, context: Context, hmac: Buffer, expiryTimePeriodMs = -1) =>
  bed.committed(bed.controller.requests.expireDelegationToken({ hmac, expiryTimePeriodMs }, context));
const tokens = (bed: ControllerTestBed) => [...committedImage(bed).security.delegationTokens.values()];

test("a delegation token has an owner, a requester and an expiry time, and its HMAC is not in the metadata log", async () => {
  const bed = bedWith();
  const nowMs = bed.clock.nowMs();
  const renewers = [{ principalType: "User", principalName: "joe" }];
  const owner = { ownerPrincipalType: "User", ownerPrincipalName: "zoe" };
  const { tokenId, hmac, ...response } = await create(bed, mia, { ...owner, renewers, maxLifetimeMs: hourMs });
  assert.deepEqual(hmac, createHmac("sha512", secretKey).update(tokenId).digest());
  assert.deepEqual(response, {
    errorCode: errorCode.NONE,
    principalType: "User",
    principalName: "zoe",
    tokenRequesterPrincipalType: "User",
    tokenRequesterPrincipalName: "mia",
    issueTimestampMs: nowMs,
    expiryTimestampMs: nowMs + hourMs,
    maxTimestampMs: nowMs + hourMs,
    throttleTimeMs: 0,
  });
  const record = {
    owner: "User:zoe",
    requester: "User:mia",
    renewers: ["User:joe"],
    issueTimestamp: nowMs,
    maxTimestamp: nowMs + hourMs,
    expirationTimestamp: nowMs + hourMs,
    tokenId,
  };
  assert.deepEqual(tokens(bed), [record]);
});

test("only the owner and the renewers can renew or expire a delegation token", async () => {
  const bed = bedWith();
  const startMs = bed.clock.nowMs();
  const { hmac } = await create(bed, mia, { renewers: [{ principalType: "User", principalName: "joe" }] });
  assert.equal(tokens(bed)[0]?.expirationTimestamp, startMs + 24 * hourMs);
  bed.clock.advance(hourMs);
  assert.deepEqual(await renew(bed, joe, hmac), {
    errorCode: errorCode.NONE,
    expiryTimestampMs: startMs + 25 * hourMs,
    throttleTimeMs: 0,
  });
  assert.equal((await renew(bed, mia, hmac, 1000)).expiryTimestampMs, startMs + hourMs + 1000);
  assert.equal((await renew(bed, zoe, hmac)).errorCode, errorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
  assert.equal((await expire(bed, zoe, hmac)).errorCode, errorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
  assert.equal((await renew(bed, mia, Buffer.from("guess"))).errorCode, errorCode.DELEGATION_TOKEN_NOT_FOUND);
  assert.equal((await expire(bed, mia, hmac, 500)).expiryTimestampMs, startMs + hourMs + 500);
  bed.clock.advance(501);
  assert.equal((await renew(bed, mia, hmac)).errorCode, errorCode.DELEGATION_TOKEN_EXPIRED);
  assert.equal((await expire(bed, mia, hmac, 500)).errorCode, errorCode.DELEGATION_TOKEN_EXPIRED);
  assert.equal((await expire(bed, mia, hmac)).errorCode, errorCode.NONE);
  assert.deepEqual(tokens(bed), []);
});

test("a delegation token cannot be renewed past its maximum lifetime, and is removed when it expires", async () => {
  const bed = bedWith({
    "delegation.token.secret.key": secretKey,
    "delegation.token.max.lifetime.ms": String(3 * hourMs),
    "delegation.token.expiry.time.ms": String(2 * hourMs),
    "delegation.token.expiry.check.interval.ms": String(hourMs),
  });
  const startMs = bed.clock.nowMs();
  const { hmac } = await create(bed, mia);
  bed.clock.advance(1.5 * hourMs);
  assert.equal((await renew(bed, mia, hmac)).expiryTimestampMs, startMs + 3 * hourMs);
  await create(bed, joe);
  bed.clock.advance(2 * hourMs);
  assert.equal(tokens(bed).length, 2);
  bed.clock.advance(hourMs);
  bed.raft.commit();
  assert.deepEqual(tokens(bed), []);
});

test("delegation tokens are disabled without delegation.token.secret.key", async () => {
  const bed = bedWith({});
  const { errorCode: code, principalName, tokenId, hmac } = await create(bed, mia);
  assert.deepEqual([code, principalName, tokenId], [errorCode.DELEGATION_TOKEN_AUTH_DISABLED, "mia", ""]);
  for (const change of [renew, expire])
    assert.equal((await change(bed, mia, hmac)).errorCode, errorCode.DELEGATION_TOKEN_AUTH_DISABLED);
});
