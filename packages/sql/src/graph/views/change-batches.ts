/**
 * The records of a view's repartition topics. Each has many changes for one partition, as a row of `row-bytes.ts`: the
 * number of the receiving inlet, and then each weight with its row.
 */
import { murmur2PartitionForKey } from "@samsa/client/internals";
import { encodeRowBytes } from "../../formats/write-row.ts";
import type { Row, SqlValue } from "../../values/sql-value.ts";
import { estimateBytes } from "../../values/value-bytes.ts";
import type { RepartitionStep } from "../../views/dataflow/steps.ts";
import { bufferedInput } from "../../views/operators/buffered-input.ts";
import type { ChangeContext, ChangeOperator, Emit } from "../../views/operators/operator.ts";
import { ChangeSet } from "../../views/state/change-set.ts";
import { groupPrefix, keyBytes } from "../../views/state/operator-store.ts";

export interface ChangeBatch {
  readonly partition: number;
  readonly values: SqlValue[];
  bytes: number;
}

/** Just below the default limit of a record. */
export const rowBytesMax = 1_000_000;
/** As estimated. UTF-8 can need three times that. */
const batchBytesMax = 256 * 1024;

export function batchingOperator(
  { partitions, groupOf }: RepartitionStep,
  inlet: number,
  send: (batch: ChangeBatch) => void,
  context: ChangeContext,
): ChangeOperator {
  const changes = new ChangeSet();
  const batches = new Map<number, ChangeBatch>();

  function add(partition: number, row: Row, weight: number, bytes: number): void {
    let batch = batches.get(partition);
    if (batch === undefined || batch.bytes + bytes > batchBytesMax) {
      if (batch !== undefined) send(batch);
      batch = { partition, values: [inlet], bytes: 0 };
      batches.set(partition, batch);
    }
    batch.values.push(weight, row);
    batch.bytes += bytes;
  }

  return {
    inputs: [bufferedInput(changes, context)],
    *flush() {
      for (const { row, weight } of changes.take()) {
        const bytes = estimateBytes(row);
        const group = partitions === 1 ? undefined : groupOf(row);
        if (bytes > batchBytesMax && encodeRowBytes(row).length > rowBytesMax)
          context.report(
            "repartitioning a row",
            `The row is left out, because it has more than ${rowBytesMax} bytes.`,
            weight,
          );
        else if (group === undefined)
          for (let partition = 0; partition < partitions; partition++) add(partition, row, weight, bytes);
        // A lookup finds the task of a store's key by the same hash.
        else add(murmur2PartitionForKey(keyBytes(groupPrefix(group)), partitions), row, weight, bytes);
      }
      for (const batch of batches.values()) yield send(batch);
      batches.clear();
    },
  };
}

export function receiveBatch(values: Row, inlets: readonly Emit[]): void {
  const emit = inlets[values[0] as number] as Emit;
  for (let at = 1; at < values.length; at += 2) emit(values[at + 1] as Row, values[at] as number);
}
