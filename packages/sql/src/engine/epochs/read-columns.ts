/**
 * Finds the columns of a database's tables that a view reads. The view continues while a connector reloads other
 * columns.
 */

import { relationOfSource } from "../../language/planning/read-source.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { columnNamesOf } from "../dataflow/lookup-plan.ts";
import { allScans, type DataflowNode, type ScanNode } from "../dataflow/nodes.ts";
import { timeColumnsOf } from "../records/source-changes.ts";

/** Columns match in any case, and Avro and Protobuf replace some characters. So similar names count as equal. */
const comparableName = (name: string): string => name.toUpperCase().replaceAll(/[^A-Z0-9]/g, "");

/** Returns a test of whether the dataflow reads one of these columns of a topic. */
export function createColumnTest(root: DataflowNode): (topic: string, columns: readonly string[]) => boolean {
  const scans = allScans(root).map((scan) => ({ topic: scan.source.topic, names: namesReadBy(scan) }));
  return (topic, columns) =>
    scans.some(
      ({ topic: own, names }) =>
        own === topic && (names === "all" || columns.some((name) => names.has(comparableName(name)))),
    );
}

export interface ReadColumn {
  readonly source: DataSource;
  readonly name: string;
}

/** Whether the column belongs to the table in `topic` and is one of `names`, ignoring case. */
export const isAmong = ({ source, name }: ReadColumn, topic: string, names: readonly string[]): boolean =>
  source.topic === topic && names.some((each) => each.toUpperCase() === name.toUpperCase());

/** Returns the columns that the dataflow reads from the tables of databases, without key columns. */
export function listReadColumns(root: DataflowNode): ReadColumn[] {
  return allScans(root).flatMap((scan) => {
    const { source } = scan;
    if (source.envelope !== "DEBEZIUM" || source.kind !== "TABLE") return [];
    const read = columnNamesOf(scan);
    return source.columns.flatMap(({ name, role }) =>
      role === "value" && read.includes(name) ? { source, name } : [],
    );
  });
}

function namesReadBy({ source, columns, key = [] }: ScanNode): ReadonlySet<string> | "all" {
  // Without the envelope, one column has the whole row. A computed column can depend on any other.
  if (source.envelope !== "DEBEZIUM" || source.columns.some(({ role }) => role === "computed")) return "all";
  const indexes = [...columns, ...key, ...timeColumnsOf(source)];
  const read = relationOfSource(source, source.name).columns.filter((_, index) => indexes.includes(index));
  const names = read.map(({ name }) => name);
  const former = [...(source.formerColumns ?? [])].flatMap(([name, now]) => (now && names.includes(now) ? name : []));
  return new Set([...names, ...former].map(comparableName));
}
