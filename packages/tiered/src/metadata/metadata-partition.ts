/** Which partition of `__remote_log_metadata` has the records of a tiered partition, as Apache Kafka chooses it. */
import { murmur2PartitionForKey, uuidToBytes } from "@samsa/protocol";

export function remoteLogMetadataPartitionFor(topicId: string, partition: number, partitionCount: number): number {
  const id = uuidToBytes(topicId);
  const hashOfHalf = (at: number): number => id.readInt32BE(at) ^ id.readInt32BE(at + 4);
  // Java's `Objects.hash` of the low half of the id, the high half and the partition.
  const hash = [hashOfHalf(8), hashOfHalf(0), partition].reduce((sum, next) => (Math.imul(31, sum) + next) | 0, 1);
  const bytes = Buffer.allocUnsafe(4);
  bytes.writeInt32BE(hash);
  return murmur2PartitionForKey(bytes, partitionCount);
}
