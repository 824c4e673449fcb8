/** The expected texts are the output of Apache Kafka's DumpLogSegments. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Encodable, encodeMessage, type MessageCodec } from "@samsa/protocol";
import { groupRecords, transactionRecords } from "@samsa/protocol/coordinator-records";
import { consumerGroupMemberMetadataKey } from "@samsa/protocol/messages/consumer-group-member-metadata-key";
import { consumerGroupMemberMetadataValue } from "@samsa/protocol/messages/consumer-group-member-metadata-value";
import { consumerProtocolSubscription } from "@samsa/protocol/messages/consumer-protocol-subscription";
import { groupMetadataKey } from "@samsa/protocol/messages/group-metadata-key";
import { groupMetadataValue } from "@samsa/protocol/messages/group-metadata-value";
import { createCoordinatorRecordFormatter } from "./coordinator-record-formatter.ts";
import { DumpError } from "./dump-options.ts";

const decode = createCoordinatorRecordFormatter(groupRecords);

function numbered<T>(number: number, codec: MessageCodec<T>, version: number, message: Encodable<T>): Buffer {
  return Buffer.concat([Buffer.from([0, number]), encodeMessage(codec, version, message)]);
}

const groupKey = numbered(2, groupMetadataKey, 0, { group: "g" });
const groupKeyText = '{"type":"2","data":{"group":"g"}}';

test("dump-log prints classic group member metadata as JSON, or as base64 if the protocol is not consumer", () => {
  const subscription = numbered(1, consumerProtocolSubscription, 1, { topics: ["t"] });
  const member = { groupInstanceId: null, clientHost: "", rebalanceTimeout: 2, sessionTimeout: 1 };
  const members = [
    { ...member, memberId: "m", clientId: '"assignment":"AAA="', subscription, assignment: Buffer.alloc(0) },
  ];
  const text = (protocolType: string) =>
    decode({
      offset: 0,
      key: groupKey,
      value: numbered(3, groupMetadataValue, 3, { protocolType, generation: 1, members }),
    });
  const metadata = '{"topics":["t"],"userData":null,"ownedPartitions":[]}';
  const rest =
    '"memberId":"m","groupInstanceId":null,"clientId":"\\"assignment\\":\\"AAA=\\"","clientHost":"","rebalanceTimeout":2,"sessionTimeout":1,';
  const head = '"generation":1,"protocol":"","leader":"","currentStateTimestamp":-1,"members":[{';
  assert.deepEqual(text("consumer"), {
    key: groupKeyText,
    value: `{"version":"3","data":{"protocolType":"consumer",${head}${rest}"subscription":${metadata},"assignment":""}]}}`,
  });
  const base64 = subscription.toString("base64");
  assert.deepEqual(text("connect"), {
    key: groupKeyText,
    value: `{"version":"3","data":{"protocolType":"connect",${head}${rest}"subscription":"${base64}","assignment":""}]}}`,
  });
});

test("dump-log prints classicMemberMetadata if it is null, and omits it if it is empty", () => {
  const key = numbered(5, consumerGroupMemberMetadataKey, 0, { groupId: "g", memberId: "m" });
  const value = (classicMemberMetadata: null | { sessionTimeoutMs: number; supportedProtocols: [] }) =>
    decode({ offset: 0, key, value: numbered(0, consumerGroupMemberMetadataValue, 0, { classicMemberMetadata }) })
      .value;
  assert.match(value(null) ?? "", /"serverAssignor":"","classicMemberMetadata":null\}\}$/);
  assert.match(value({ sessionTimeoutMs: 0, supportedProtocols: [] }) ?? "", /"serverAssignor":""\}\}$/);
});

test("dump-log reports tombstones, unknown types and unreadable records, and stops at a record without a key", () => {
  const contents = (key: Buffer | null, value: Buffer | null) => decode({ offset: 7, key, value });
  assert.deepEqual(contents(groupKey, null), { key: groupKeyText, value: "<DELETE>" });
  const unknown = contents(Buffer.from([0, 99]), null);
  assert.deepEqual(unknown, { key: "Unknown record type 99 at offset 7, skipping.", value: undefined });
  for (const [key, value] of [
    [Buffer.from([0]), null],
    [Buffer.from([0, 2, 0]), null],
    [groupKey, Buffer.from([0, 99])],
  ] as const)
    assert.match(contents(key, value).key ?? "", /^Error at offset 7, skipping\. /);
  assert.throws(() => contents(null, groupKey), DumpError);
  const another = createCoordinatorRecordFormatter(transactionRecords)({ offset: 1, key: groupKey, value: null });
  assert.equal(another.key, "Unknown record type 2 at offset 1, skipping.");
});
