/**
 * Returns the partition of an internal topic whose leader coordinates a group or transactional id: by Java's hash of
 * the text, as in Kafka.
 */
import { javaStringHashCode } from "@samsa/protocol";

export function coordinatorPartitionFor(key: string, partitionCount: number): number {
  const hash = javaStringHashCode(key);
  // Java's abs returns the lowest integer unchanged; Kafka uses 0 for it.
  return (hash === -(2 ** 31) ? 0 : Math.abs(hash)) % partitionCount;
}
