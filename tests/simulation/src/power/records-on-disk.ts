/** Reads what a power failure has left of a topic's logs, without the recovery of a node. */
import type { Simulation } from "@samsa/env/simulated";
import { iterateStoredBatches, readRecords, recordBatch } from "@samsa/protocol/records";

type Disk = ReturnType<Simulation["files"]>;

/** Returns `partition@offset` → value, for each log up to its first missing or damaged batch. */
export function recordsOnDisk(disk: Disk, topic: string, partitions: number): Map<string, string> {
  const records = new Map<string, string>();
  for (let partition = 0; partition < partitions; partition++) {
    for (const batch of intactBatches(disk, `/data/${topic}-${partition}`))
      for (const { offset, value } of readRecords(batch, 0, { decompressedBytesMax: 1_048_576 }))
        records.set(`${partition}@${offset}`, String(value));
  }
  return records;
}

function* intactBatches(disk: Disk, directory: string): Generator<Buffer> {
  let nextOffset = 0;
  for (const name of disk.list(directory).filter((each) => each.endsWith(".log"))) {
    for (const { bytes, lastOffset } of iterateStoredBatches(disk.content(`${directory}/${name}`) ?? Buffer.alloc(0))) {
      const isIntact = recordBatch.crc(bytes, 0) === recordBatch.computeCrc(bytes, 0);
      if (!isIntact || recordBatch.baseOffset(bytes, 0) !== nextOffset) return;
      yield bytes;
      nextOffset = lastOffset + 1;
    }
  }
}
