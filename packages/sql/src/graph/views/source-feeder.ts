/** Decodes each record of a source once, and passes it to all scans of that source. */

import { messageOf } from "@samsa/env";
import type { DataSource } from "../../sources/source.ts";
import type { Row, SqlValue } from "../../values/sql-value.ts";
import type { Circuit } from "../../views/dataflow/circuit.ts";
import type { ScanStep } from "../../views/dataflow/steps.ts";
import type { TableRecord } from "../../views/operators/latest-rows.ts";
import { type Emit, pickColumns } from "../../views/operators/operator.ts";
import type { ProcessingLog } from "../graph-context.ts";
import { serializedKeyType } from "../row-reader.ts";
import { SourceChangeDecoder, type SourceRecord } from "../source-changes.ts";

export interface FedRecord extends Omit<SourceRecord, "key"> {
  readonly key: Buffer | null;
}

export type SourceFeeder = (record: FedRecord, origin: { readonly partition: number; readonly offset: number }) => void;

export type ScanInlet = readonly [step: ScanStep, emit: Emit];

/** Stands for a large value that a database's update has not sent. The task with the previous row fills it in. */
const unchanged: SqlValue = [];

export function scansBySource({ inlets }: Circuit): Map<DataSource, ScanInlet[]> {
  const scans = [...inlets].filter((inlet): inlet is [ScanStep, Emit] => inlet[0].type === "scan");
  return Map.groupBy(scans, ([{ source }]) => source);
}

export function createSourceFeeder(source: DataSource, scans: readonly ScanInlet[], log: ProcessingLog): SourceFeeder {
  // Keys are compared by their values, so only a table's need the checks that come with normalizing.
  const decoder = new SourceChangeDecoder({ source }, log, source.kind === "STREAM" || source.view !== undefined);
  const windowedKeys = source.window && serializedKeyType(source.window);
  const previous = source.kind === "TABLE" ? (): Row => source.columns.map(() => unchanged) : undefined;
  return (given, origin) => {
    let record: SourceRecord = given;
    try {
      if (windowedKeys !== undefined && given.key !== null) record = { ...given, key: windowedKeys.decode(given.key) };
    } catch (error) {
      log({ code: "records-skipped", doing: `reading a record of ${source.topic}`, reason: messageOf(error) });
      return;
    }
    const change = decoder.changeOf(record, origin, previous);
    if (change === undefined) return;
    const { partition } = origin;
    for (const [{ columns, key }, emit] of scans) {
      const row = change === "truncate" ? null : change.row && pickColumns(change.row, columns);
      if (key === undefined) {
        if (row !== null) emit(row, 1);
      } else if (change === "truncate") emit([null, partition, record.timestamp, null, []] satisfies TableRecord, 1);
      else if (change.key !== null) {
        const kept = row?.includes(unchanged) ? [...row.keys()].filter((index) => row[index] === unchanged) : [];
        emit([pickColumns(decoder.lastRow, key), partition, record.timestamp, row, kept] satisfies TableRecord, 1);
      }
    }
  };
}
