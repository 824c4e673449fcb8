/**
 * The content of a `.checkpoint` file: a header batch (snapshot header; with kraft.version 1 also kraft.version and
 * voters), data batches, and a footer batch. Offsets start at 0, and every batch has the snapshot's epoch as leader
 * epoch.
 *
 * Invariant: a file that does not end with a footer is not a valid snapshot.
 */
import { ProtocolError } from "@samsa/protocol";
import {
  buildControlBatch,
  buildDataBatch,
  decodeBatch,
  decodeControlRecords,
  iterateBatchBytePositions,
} from "./batches.ts";
import type { ControlRecord } from "./control-records.ts";
import type { VoterSet } from "./core/voter-set.ts";
import type { RecordSerde } from "./serde.ts";

/** The approximate size of a data batch. Kafka's are up to 8 MiB; smaller ones keep the event loop responsive. */
const snapshotBatchBytes = 1024 * 1024;

export interface SnapshotHeader {
  readonly epoch: number;
  readonly lastContainedLogTimestampMs: number;
  /** With 0, neither kraft.version nor voters are written. */
  readonly kraftVersion: number;
  readonly voters: VoterSet | undefined;
}

/** Yields the file's batches in order. `now` returns the timestamp for each. */
export function* encodeSnapshot<T>(
  head: SnapshotHeader,
  batches: Iterable<readonly T[]>,
  serde: RecordSerde<T>,
  now: () => number,
): Generator<Buffer> {
  let baseOffset = 0;
  const position = () => ({ baseOffset, epoch: head.epoch, timestampMs: now() });
  const headRecords = recordsOfHead(head);
  yield buildControlBatch(position(), headRecords);
  baseOffset += headRecords.length;
  for (const values of gathered(batches, serde)) {
    yield buildDataBatch(position(), values);
    baseOffset += values.length;
  }
  yield buildControlBatch(position(), [{ type: "snapshotFooter" }]);
}

function recordsOfHead(head: SnapshotHeader): ControlRecord[] {
  const { lastContainedLogTimestampMs, kraftVersion, voters } = head;
  const records: ControlRecord[] = [{ type: "snapshotHeader", lastContainedLogTimestampMs }];
  if (kraftVersion > 0) {
    records.push({ type: "kraftVersion", kraftVersion });
    if (voters !== undefined) records.push({ type: "voters", voters });
  }
  return records;
}

function* gathered<T>(batches: Iterable<readonly T[]>, serde: RecordSerde<T>): Generator<readonly Buffer[]> {
  let values: Buffer[] = [];
  let bytes = 0;
  for (const batch of batches) {
    for (const record of batch) {
      const value = serde.encode(record);
      values.push(value);
      bytes += value.length;
      if (bytes < snapshotBatchBytes) continue;
      yield values;
      values = [];
      bytes = 0;
    }
  }
  if (values.length > 0) yield values;
}

export interface DecodedSnapshot<T> {
  readonly lastContainedLogTimestampMs: number;
  /** kraft.version and voters, if the snapshot contains them. */
  readonly controlRecords: readonly ControlRecord[];
  readonly batches: readonly (readonly T[])[];
}

/** Throws `ProtocolError` if the file is corrupt, truncated, or continues after the footer. */
export function decodeSnapshot<T>(bytes: Buffer, serde: RecordSerde<T>): DecodedSnapshot<T> {
  let lastContainedLogTimestampMs: number | undefined;
  let finished = false;
  const controlRecords: ControlRecord[] = [];
  const batches: (readonly T[])[] = [];
  for (const at of iterateBatchBytePositions(bytes)) {
    if (finished) throw invalid(`continues after its footer, at position ${at}`);
    const batch = decodeBatch(bytes, at, serde);
    if (lastContainedLogTimestampMs === undefined)
      lastContainedLogTimestampMs = timestampOfHeader(batch.controlRecords);
    if (batch.records.length > 0) batches.push(batch.records);
    for (const record of batch.controlRecords) {
      if (record.type === "snapshotFooter") finished = true;
      else if (record.type !== "snapshotHeader") controlRecords.push(record);
    }
  }
  if (!finished || lastContainedLogTimestampMs === undefined) throw invalid("ends without a footer");
  return { lastContainedLogTimestampMs, controlRecords, batches };
}

/** Returns the header's timestamp. `head` must contain at least the snapshot's first batch. Throws `ProtocolError`. */
export function decodeSnapshotTimestamp(head: Buffer): number {
  for (const at of iterateBatchBytePositions(head)) return timestampOfHeader(decodeControlRecords(head, at));
  throw invalid("is empty");
}

function timestampOfHeader([first]: readonly ControlRecord[]): number {
  if (first?.type !== "snapshotHeader") throw invalid("does not start with a header");
  return first.lastContainedLogTimestampMs;
}

function invalid(what: string): ProtocolError {
  return new ProtocolError("snapshot", `the snapshot ${what}`);
}
