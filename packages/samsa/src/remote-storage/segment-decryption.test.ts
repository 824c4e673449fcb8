/** A bucket that Apache Kafka has encrypted, with the key that was made for it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readTieredFixtureFiles } from "@samsa/tiered/testing";
import { createSegmentDecryption } from "./segment-decryption.ts";

test("remote segment chunks that Apache Kafka has encrypted are decrypted with the private key", () => {
  const files = readTieredFixtureFiles();
  const key = files.get("test-key.pem")?.toString() ?? "";
  const name = [...files.keys()].find((each) => each.includes("/sealed-") && each.endsWith("manifest")) ?? "";
  const { encryption, segmentIndexes } = JSON.parse(files.get(name)?.toString() ?? "") as {
    encryption: { dataKey: string; aad: string };
    segmentIndexes: { leaderEpoch: { position: number; size: number } };
  };
  const indexes = files.get(name.replace("rsm-manifest", "indexes")) ?? Buffer.alloc(0);
  const { position, size } = segmentIndexes.leaderEpoch;
  const decrypt = createSegmentDecryption(new Map([["key1", key]]))(encryption);
  assert.equal(decrypt(indexes.subarray(position, position + size)).toString(), "0\n1\n0 0\n");
  assert.throws(() => decrypt(indexes.subarray(0, 60 - 1)));
  assert.throws(() => createSegmentDecryption(new Map())(encryption), /no key pair key1/);
});
