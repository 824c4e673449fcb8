/** Transaction records are compared with bytes that Apache Kafka 4.3.1 wrote. */
import assert from "node:assert";
import { test } from "node:test";
import { toPartitionSet } from "./partition-set.ts";
import { newTransaction, prepareCommitOrAbort, withAddedPartitions, withNewProducerEpoch } from "./transaction.ts";
import { transactionFromRecord, transactionRecordSerde, transactionToRecord } from "./transaction-record.ts";

const producer = { producerId: 0, producerEpoch: 4, lastProducerEpoch: -1, timeoutMs: 60_000 };
const empty = withNewProducerEpoch(newTransaction("a", 0), producer, 1_797_758_621_195);
const partitions = toPartitionSet([{ name: "t", partitions: [0] }]);
const open = withAddedPartitions(empty, partitions, { version: 2, nowMs: 1_797_758_625_052 });

function bytesOf(transaction: typeof open, transactionVersion: number): string | undefined {
  return transactionRecordSerde(() => transactionVersion)
    .encode(transactionToRecord(transaction))
    .value?.toString("hex");
}

test("with transaction.version 2, an empty and an open transaction are encoded byte for byte in value version 1", () => {
  const head = "0001000000000000000000040000ea60";
  assert.equal(bytesOf(empty, 2), `${head}0000000001a292c3960bffffffffffffffff0100080000000000000000`);
  const times = "000001a292c3a51c000001a292c3a51c";
  assert.equal(bytesOf(open, 2), `${head}01020274020000000000${times}020008000000000000000002020002`);
});

test("transaction.version 0 writes the old transaction log format, and the old and new formats are both read", () => {
  const decided = prepareCommitOrAbort(open, {
    isCommit: true,
    version: 0,
    nextProducerId: -1,
    nowMs: 1_797_758_625_052,
  });
  const value = bytesOf(decided, 0);
  assert.equal(value?.slice(0, 4), "0000");
  const serde = transactionRecordSerde(() => 2);
  const { key } = serde.encode(transactionToRecord(decided));
  const record = serde.decode(key, Buffer.from(value ?? "", "hex"));
  assert(record?.value);
  // Fields that the old version lacks have their defaults.
  assert.deepEqual(transactionFromRecord("a", record.value), { ...decided, previousProducerId: -1 });
});
