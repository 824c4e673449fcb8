/** The current rows for the scans of a pull query: by their keys if conditions name these, and otherwise all. */
import { printIdentifier, printTextLiteral } from "../../parser/names.ts";
import { relationOfSource } from "../../planning/read-source.ts";
import type { ReadStep } from "../../planning/steps.ts";
import { allSteps, type ScanStep } from "../../postgresql/dataflow/steps.ts";
import { StatementError } from "../../statement-error.ts";
import { formatSqlValue } from "../../values/value-text.ts";
import { recordPositionColumns } from "../pull/forward-query.ts";
import { combineLookupKeys, type LookupKey, tableScanRefusal } from "../pull/key-lookup.ts";
import { readSourceRows, type SourceRowsOptions } from "../pull/source-rows.ts";
import { withEventLoopYields } from "../pull/time-slices.ts";
import type { PlannedStandardSelect } from "./plan-select.ts";
import type { ScanReader } from "./pull.ts";

export function createScanReader(options: SourceRowsOptions): ScanReader {
  return (scans) => {
    const [{ source }] = scans;
    const { columns } = relationOfSource(source, source.name);
    const needsPosition = scans.some((scan) =>
      scan.columns.some((index) => recordPositionColumns.has(columns[index]?.name ?? "")),
    );
    // Such a view has each key once, so its rows need not be collected.
    const step: ReadStep = {
      type: "read",
      source: source.view?.isStored === false ? { ...source, kind: "STREAM" } : source,
    };
    const rows = readSourceRows(
      step,
      { keys: scans.length === 1 ? lookupKeysOf(scans[0]) : undefined, needsPosition },
      options,
    );
    return withEventLoopYields(rows, options.kafka.cluster.world.clock);
  };
}

/** Throws StatementError if the query reads all rows of a table. */
export function requireKeyLookups(plan: PlannedStandardSelect): void {
  const scans = allSteps(plan.root).filter((step) => step.type === "scan");
  for (const [source, [scan, second]] of Map.groupBy(scans, (each) => each.source))
    if (source.kind === "TABLE" && (second !== undefined || lookupKeysOf(scan as ScanStep) === undefined))
      throw new StatementError(plan, tableScanRefusal(source.name));
}

function lookupKeysOf({ source, restrictions }: ScanStep): readonly LookupKey[] | undefined {
  const keys = [...relationOfSource(source, source.name).columns.entries()].filter(([, { isKey }]) => isKey);
  return combineLookupKeys(
    keys.map(([index, { name, type }]) =>
      restrictions.get(index)?.map((value) => {
        const text = formatSqlValue(value, type);
        const isBare = ["INT", "BIGINT", "DECIMAL", "BOOLEAN"].includes(type.kind);
        return {
          values: [value],
          condition: `${printIdentifier({ name })} = ${isBare ? text : printTextLiteral(text)}`,
        };
      }),
    ),
  );
}
