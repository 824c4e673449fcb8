/** The data of members that use other clients is read correctly. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ProtocolError } from "@samsa/protocol";
import { decodeMemberSubscription, encodeSubscription } from "./consumer-protocol.ts";

/** The version, one topic, and empty user data: this is all that kafkajs writes. */
function ofVersion0(version: number): Buffer {
  const topic = Buffer.from("orders");
  const bytes = Buffer.alloc(2 + 4 + 2 + topic.length + 4);
  bytes.writeInt16BE(version, 0);
  bytes.writeInt32BE(1, 2);
  bytes.writeInt16BE(topic.length, 6);
  topic.copy(bytes, 8);
  return bytes;
}

for (const version of [0, 1, 3, 7]) {
  test(`a consumer protocol subscription with only the fields of version 0 is decoded when it claims version ${version}`, () => {
    const member = { id: "m", instanceId: null, topics: ["orders"], owned: [], generation: -1 };
    assert.deepEqual(decodeMemberSubscription("m", null, ofVersion0(version)), member);
  });
}

test("all fields of a consumer protocol subscription are unchanged after encoding and decoding", () => {
  const owned = [{ topic: "orders", partition: 2 }];
  const written = encodeSubscription({ topics: ["orders"], owned, generation: 5, rack: "a", isCooperative: false });
  assert.deepEqual(decodeMemberSubscription("m", "i", written), {
    id: "m",
    instanceId: "i",
    topics: ["orders"],
    owned,
    generation: 5,
  });
  assert.throws(() => decodeMemberSubscription("m", null, written.subarray(0, 7)), ProtocolError);
});
