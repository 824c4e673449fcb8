/** Creates what knows the columns of a source's tables, from its stored offsets. */
import type { TablesContext } from "../../../connector/rows/comparable.ts";
import { ColumnExclusions, type ColumnExclusionsOptions } from "../../debezium/exclusions/column-exclusions.ts";
import { parseMessageKeyColumns } from "../../debezium/table-names.ts";
import type { mysqlSettingDefinitions } from "../settings.ts";
import { ColumnHistory } from "./column-history.ts";
import { ColumnRenames } from "./column-renames.ts";

export interface TrackedColumns {
  readonly exclusions: ColumnExclusions;
  readonly history: ColumnHistory;
  readonly renames: ColumnRenames;
}

interface TrackingOptions extends Pick<ColumnExclusionsOptions, "prefix" | "raise" | "wasWritten"> {
  /** Whether the header of the records can have former names. */
  readonly writesFormerNames?: boolean;
  /** The caller only reads what the source has stored. */
  readonly isObserver?: true;
}

export function trackColumns(
  { config, offsetOf, clock }: TablesContext<typeof mysqlSettingDefinitions>,
  { writesFormerNames = false, isObserver, ...options }: TrackingOptions,
): TrackedColumns {
  const { prefix } = options;
  const exclusions = new ColumnExclusions({ ...options, config, offsetOf });
  const renames = new ColumnRenames({
    prefix,
    offsetOf,
    writesFormerNames,
    isIncluded: exclusions.isIncluded,
    keyColumnsOf: parseMessageKeyColumns(config["message.key.columns"]),
  });
  const history = new ColumnHistory({
    prefix,
    offsetOf,
    exclusions,
    nowMs: () => clock.nowMs(),
    isEnabled: isObserver || exclusions.hasLists || writesFormerNames || renames.hasFormerNames,
    readsStatements: config["snapshot.mode"] !== "initial_only",
  });
  return { exclusions, history, renames };
}
