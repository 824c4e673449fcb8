/** The part of the heap that is left for clients' state. Node derives the heap from the machine's or container's memory. */
import { getHeapStatistics } from "node:v8";

const mebibyte = 1024 * 1024;
/** V8's limit includes the young generation, which has this size on large machines and less on small ones. */
const youngGenerationBytesMax = 96 * mebibyte;
/** The node's code, connections and partitions. */
const ownBytes = 64 * mebibyte;

export function heapBytesMaxForNode(): number {
  const limit = getHeapStatistics().heap_size_limit;
  return Math.max(limit - youngGenerationBytesMax - ownBytes, limit / 4);
}
