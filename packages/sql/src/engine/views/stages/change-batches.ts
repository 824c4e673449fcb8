/**
 * Writes and reads the records of the repartition topics between the stages of a view. A record has many changes for
 * one partition. A change is a row with a weight: 1 inserts the row, and -1 retracts it.
 *
 *     version byte, inlet, weight, row, weight, row, …
 *
 * The values have the binary format of `row-bytes.ts`. The *inlet* is the number of the receiving stage's input, such
 * as the side of a join.
 */
import { murmur2PartitionForKey } from "@samsa/client/internals";
import type { Row } from "../../../common/values/sql-value.ts";
import { ByteWriter } from "../../../storage/formats/byte-writer.ts";
import { ValueReader } from "../../../storage/formats/read-row.ts";
import { rowBytesVersion } from "../../../storage/formats/row-bytes-form.ts";
import { writeValue } from "../../../storage/formats/write-row.ts";
import { ChangeSet } from "../../../storage/stores/change-set.ts";
import { groupLengthMax, groupPrefix } from "../../../storage/stores/operator-store.ts";
import type { RepartitionNode } from "../../dataflow/nodes.ts";
import type { ChangeContext, ChangeOperator, Emit } from "../../dataflow/operators/operator.ts";

export interface ChangeBatch {
  readonly partition: number;
  readonly bytes: Buffer;
}

export interface BatchingOptions {
  readonly inlet: number;
  /** Set if there are no retractions. No changes cancel out then, so rows are encoded at once. */
  readonly isAppendOnly: boolean;
  readonly send: (batch: ChangeBatch) => void;
}

/** Just below the default limit of a record. */
export const rowBytesMax = 1_000_000;
/** A batch ends with the row that reaches this size. With the largest row, it still fits a record. */
const batchBytes = 32 * 1024;

const hashed = Buffer.alloc(1 + groupLengthMax);
const hashedByLength = Array.from({ length: hashed.length + 1 }, (_, length) => hashed.subarray(0, length));

export function batchingOperator(
  { partitions, groupOf }: RepartitionNode,
  { inlet, isAppendOnly, send }: BatchingOptions,
  context: ChangeContext,
): ChangeOperator {
  const changes = new ChangeSet();
  const open = new Map<number, ByteWriter>();
  const full: ChangeBatch[] = [];

  function addTo(partition: number, row: Row, weight: number): void {
    const out = open.getOrInsertComputed(partition, () => new ByteWriter(1024));
    const before = out.length;
    if (before === 0) {
      out.byte(rowBytesVersion);
      writeValue(out, inlet);
    }
    writeValue(out, weight);
    writeValue(out, row);
    if (out.length - before > rowBytesMax) {
      out.truncate(before);
      const reason = `The row is left out, because it has more than ${rowBytesMax} bytes.`;
      context.report("repartitioning a row", reason, weight);
    }
    context.buffer(out.length - before);
    if (out.length < batchBytes) return;
    full.push({ partition, bytes: out.take() });
    out.reserve(1.125 * batchBytes);
  }

  function add(row: Row, weight: number): void {
    const group = partitions === 1 ? undefined : groupOf(row);
    if (group !== undefined) addTo(partitionOf(group, partitions), row, weight);
    else for (let partition = 0; partition < partitions; partition++) addTo(partition, row, weight);
  }

  return {
    inputs: [isAppendOnly ? add : changes.input(context)],
    *flush() {
      for (const { row, weight } of changes.take()) add(row, weight);
      for (const [partition, out] of open) if (out.length > 0) full.push({ partition, bytes: out.take() });
      open.clear();
      for (const batch of full.splice(0)) yield send(batch);
    },
  };
}

/** A lookup finds the task of a store's key by the same hash. */
function partitionOf(group: string, partitions: number): number {
  const prefix = groupPrefix(group);
  for (let at = 0; at < prefix.length; at++) hashed[at] = prefix.charCodeAt(at);
  return murmur2PartitionForKey(hashedByLength[prefix.length] as Buffer, partitions);
}

export function receiveBatch(bytes: Buffer, inlets: readonly Emit[]): void {
  const reader = new ValueReader(bytes);
  const emit = inlets[reader.value() as number] as Emit;
  while (!reader.isAtEnd) {
    const weight = reader.value() as number;
    emit(reader.value() as Row, weight);
  }
}
