/**
 * Decides whether a query that writes a stream stops at a record that does not fit its columns, or skips the record.
 */
import { messageOf } from "@samsa/env";
import { badRecordsSetting, skipsBadRecords } from "../../language/settings/settings.ts";
import { versionOf } from "../../language/settings/statement-version.ts";
import type { PersistentQuery } from "../catalogue/persistent-query.ts";
import { FailedRowError, type ProcessingLog } from "../records/graph-context.ts";

/** In PostgreSQL's dialect the query stops, because its topic could never show that the record is missing. */
export function stoppingAtUnreadableRecords(query: PersistentQuery, log: ProcessingLog): ProcessingLog {
  if ("relation" in query.plan || !versionOf(query).hasStandardStreamQueries || skipsBadRecords(query.properties))
    return log;
  const remedy = `To leave such records out, run SET ${badRecordsSetting} = skip, and then CREATE OR REPLACE STREAM.`;
  return (error) => {
    const { cause, topic } = error;
    if (cause === undefined || topic === undefined) return log(error);
    throw new FailedRowError(`${messageOf(cause).replace(/\.?$/, ".")} ${remedy}`, { cause });
  };
}
