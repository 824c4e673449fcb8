/**
 * Wraps the copy of a stored table as a persistent query, so that it runs, and has a status and problems, like any
 * other query. Its plan only scans the table, and it is a *keeper*: a query that stores rows but writes no topic.
 */

import { Twins } from "../../language/postgresql/relations/twins.ts";
import { postgresqlVersion } from "../../language/settings/statement-version.ts";
import type { StoredTable } from "../../language/sources/source.ts";
import { printSourceDefinition } from "../../language/statements/print-source.ts";
import { createPersistentQuery } from "../catalogue/new-query.ts";
import type { PersistentQuery, PlannedView } from "../catalogue/persistent-query.ts";

/** The query is not in the catalogue, so no statement can pause or terminate it, and it does not prevent DROP TABLE. */
export function queryOfCopy(source: StoredTable): PersistentQuery {
  const plan: PlannedView = {
    relation: { type: "scan", source, columns: [], keys: [[]], constraints: [], isAppendOnly: false, times: new Map() },
    fields: [],
    order: [],
    plainViews: [],
    database: undefined,
    timeZone: undefined,
    key: [],
    final: undefined,
    isAppendOnly: false,
    twins: new Twins(),
    sources: [source],
    eventTimes: new Map(),
    at: { start: 0, end: 0 },
  };
  return createPersistentQuery({
    id: source.stored.id,
    statement: printSourceDefinition(source),
    plan,
    into: source.name,
    properties: new Map(),
    offsetReset: "earliest",
    isKeeper: true,
    version: postgresqlVersion,
  });
}
