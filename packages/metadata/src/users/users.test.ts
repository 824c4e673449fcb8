/** SCRAM users: added, changed and removed by the controller, and described without their secrets. */
import assert from "node:assert/strict";
import { pbkdf2Sync } from "node:crypto";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import { type ControllerTestBed, committedImage, createControllerTestBed } from "../controller/controller-test-bed.ts";
import { describeUserScramCredentials } from "./describe-user-scram-credentials.ts";

const salt = Buffer.from("W22ZaJ0SNY7soEsUEjb6gQ==", "base64");
const saltedPassword = pbkdf2Sync("pencil", salt, 4096, 32, "sha256");
const pencil = { name: "user", mechanism: 1, iterations: 4096, salt, saltedPassword };

async function alter(
  bed: ControllerTestBed,
  request: { readonly deletions?: { name: string; mechanism: number }[]; readonly upsertions?: (typeof pencil)[] },
) {
  const response = bed.controller.requests.alterUserScramCredentials(
    { deletions: [], upsertions: [], ...request },
    { apiVersion: 0 },
  );
  bed.raft.commit();
  return (await response).results.map(({ user, errorCode: code, errorMessage }) => [user, code, errorMessage]);
}

test("the controller adds, describes, changes and deletes SCRAM credentials", async () => {
  const bed = createControllerTestBed();
  assert.deepEqual(await alter(bed, { upsertions: [pencil] }), [["user", errorCode.NONE, null]]);
  const { security } = committedImage(bed);
  // The example of RFC 7677, computed by another implementation.
  assert.equal(
    security.scramCredential(1, "user")?.storedKey.toString("base64"),
    "WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=",
  );
  assert.deepEqual(describeUserScramCredentials(security, { users: null }), [
    { user: "user", errorCode: 0, errorMessage: "", credentialInfos: [{ mechanism: 1, iterations: 4096 }] },
  ]);
  await alter(bed, { upsertions: [{ ...pencil, iterations: 8192 }] });
  assert.equal(committedImage(bed).security.scramCredential(1, "user")?.iterations, 8192);
  await alter(bed, { deletions: [{ name: "user", mechanism: 1 }] });
  assert.deepEqual(describeUserScramCredentials(committedImage(bed).security, { users: [] }), []);
});

test("invalid SCRAM credentials are rejected per user with Kafka's messages", async () => {
  const bed = createControllerTestBed();
  const upsertions = [
    { ...pencil, name: "" },
    { ...pencil, name: "a", mechanism: 3 },
    { ...pencil, name: "b", iterations: 4095 },
    { ...pencil, name: "c", iterations: 16_385 },
    { ...pencil, name: "d" },
    { ...pencil, name: "d", mechanism: 2 },
    { ...pencil, name: "e" },
  ];
  const twice = "A user credential cannot be altered twice in the same request";
  assert.deepEqual(await alter(bed, { deletions: [{ name: "f", mechanism: 1 }], upsertions }), [
    ["f", errorCode.RESOURCE_NOT_FOUND, "Attempt to delete a user credential that does not exist"],
    ["", errorCode.UNACCEPTABLE_CREDENTIAL, "Username must not be empty"],
    ["a", errorCode.UNSUPPORTED_SASL_MECHANISM, "Unknown SCRAM mechanism"],
    ["b", errorCode.UNACCEPTABLE_CREDENTIAL, "Too few iterations"],
    ["c", errorCode.UNACCEPTABLE_CREDENTIAL, "Too many iterations"],
    ["d", errorCode.DUPLICATE_RESOURCE, twice],
    ["e", errorCode.NONE, null],
  ]);
  const described = describeUserScramCredentials(committedImage(bed).security, {
    users: ["d", "e", "e"].map((name) => ({ name })),
  });
  assert.deepEqual(
    described.map(({ user, errorCode: code }) => [user, code]),
    [
      ["d", errorCode.RESOURCE_NOT_FOUND],
      ["e", errorCode.DUPLICATE_RESOURCE],
    ],
  );
});
