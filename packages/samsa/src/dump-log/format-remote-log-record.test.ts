/** The expected texts are the output of Apache Kafka's DumpLogSegments. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { encodeRemoteLogRecord } from "@samsa/tiered";
import { readFixtureMetadataRecords } from "@samsa/tiered/testing";
import { formatRemoteLogRecord } from "./format-remote-log-record.ts";

const textOf = (value: Buffer | null) => formatRemoteLogRecord({ offset: 5, key: Buffer.from("k"), value }).value;
const recorded = (index: number) => Buffer.from(readFixtureMetadataRecords()[index]?.hex ?? "", "hex");

test("dump-log prints remote log metadata records like Java's toString", () => {
  assert.equal(
    textOf(recorded(4)),
    "RemoteLogSegmentMetadata{remoteLogSegmentId=RemoteLogSegmentId{topicIdPartition=MQWZmL1MSp2a6oudZdj2jg:orders-1, id=Xgt_AcsoQe2cLpM3EEHTQw}, startOffset=303, endOffset=422, brokerId=1, maxTimestampMs=1767226019000, eventTimestampMs=1797896169203, segmentLeaderEpochs={0=303, 2=363}, segmentSizeInBytes=3582, customMetadata=Optional.empty, state=COPY_SEGMENT_STARTED, txnIdxEmpty=true}",
  );
  assert.equal(
    textOf(recorded(61)),
    "RemoteLogSegmentMetadataUpdate{remoteLogSegmentId=RemoteLogSegmentId{topicIdPartition=hVpZfLmKS4qOpdZxV9iDiA:gone-0, id=NVE1kpiMTkCElGW8zkWytA}, customMetadata=Optional[CustomMetadata{5 bytes}], state=COPY_SEGMENT_FINISHED, eventTimestampMs=1797897946639, brokerId=1}",
  );
  const topicIdPartition = { name: 'a b"c', id: "MQWZmL1MSp2a6oudZdj2jg", partition: 3 };
  const message = { topicIdPartition, brokerId: 7, eventTimestampMs: 5, remotePartitionDeleteState: 1 };
  assert.equal(
    textOf(encodeRemoteLogRecord({ type: "partition", message })),
    'RemotePartitionDeleteMetadata{topicPartition=MQWZmL1MSp2a6oudZdj2jg:a b"c-3, state=DELETE_PARTITION_STARTED, eventTimestampMs=5, brokerId=7}',
  );
});

test("dump-log skips records that are not valid remote log metadata", () => {
  assert.equal(textOf(null), "Error at offset 5, skipping. The record has no value.");
  assert.match(textOf(Buffer.from("hello")) ?? "", /^Error at offset 5, skipping\. .*unknown frame version 104$/);
  assert.match(textOf(recorded(4).subarray(0, 50)) ?? "", /^Error at offset 5, skipping\. /);
});
