/**
 * A transaction can change a column's type, and then write values that only the new type has. If that ALTER TABLE waits
 * for COMMIT, it runs after the rows are written. Readers would meanwhile take 0.5 for an integer, and read 0. So
 * COMMIT widens such columns before it writes the rows. That loses nothing if the commit then fails.
 */

import { messageOf } from "@samsa/env";
import { printIdentifier } from "../../../common/parser/names.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { printPostgresqlType } from "../../../common/values/postgresql-types.ts";
import { applyStatement } from "../../../engine/catalogue/apply-statement.ts";
import type { CatalogueStatement } from "../../../engine/catalogue/catalogue-statement.ts";
import { type RetypedColumn, retypedColumnsOf } from "../../../engine/records/retyped-columns.ts";
import { hasRecords } from "../../../engine/topics/topic-records.ts";
import { dialectSetting } from "../../../language/settings/settings.ts";
import { enumOf } from "../../../language/sources/constraints.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { parseStatements } from "../../../language/statements/read-statements.ts";
import type { PendingWrites } from "../../writes/pending-writes.ts";
import { applyDeferred, committedSourceOf } from "./planned-catalogue.ts";
import type { DeferredDefinition } from "./session-state.ts";
import type { WriteContext } from "./with-lease.ts";

/** Returns the warnings. */
export async function widenWrittenColumns(
  { records, loads }: PendingWrites,
  deferred: readonly DeferredDefinition[],
  { state, session, user, kafka }: WriteContext,
): Promise<string[]> {
  const properties = new Map(session.properties).set(dialectSetting, "postgresql");
  const warnings: string[] = [];
  for (const planned of new Set([...records, ...loads].map(({ source }) => source))) {
    const table = state.catalogue.sources.get(planned.name);
    const widening = table && planned !== committedSourceOf(planned) ? wideningOf(table, planned) : undefined;
    if (widening === undefined) continue;
    const options = state.applyOptions(properties);
    try {
      const { emptyTopic } = applyStatement(widening, state.catalogue, options);
      // Such a table has no views either, and its records need no migration.
      if (emptyTopic !== undefined && !(await hasRecords(kafka, emptyTopic))) continue;
      applyDeferred(applyStatement(widening, state.catalogue, { ...options, hasRecords: true }).catalogue, deferred);
    } catch (cause) {
      if (!(cause instanceof StatementError)) throw cause;
      const reason = `The transaction has written a column whose type cannot change first: ${messageOf(cause)}`;
      throw conditionError("feature_not_supported", `${reason} Put a COMMIT after the ALTER TABLE.`, { cause });
    }
    warnings.push(...((await state.change(widening, properties, user)).warnings ?? []));
  }
  return warnings;
}

function wideningOf(table: DataSource, planned: DataSource): CatalogueStatement | undefined {
  const changes = retypedColumnsOf(table, planned)
    .filter(hasFurtherValues)
    .map(({ column, type }) => `ALTER COLUMN ${printIdentifier(column)} TYPE ${printPostgresqlType(type)}`);
  if (!table.ownsTopic || changes.length === 0) return undefined;
  const text = `ALTER TABLE ${printIdentifier(table)} ${changes.join(", ")}`;
  return parseStatements(text, { dialect: "postgresql" })[0] as CatalogueStatement;
}

/** The earlier type of an enum reads any label, and the change to an enum must wait for its check of the rows. */
const hasFurtherValues = ({ column, type }: RetypedColumn): boolean =>
  enumOf(type) === undefined && (type.kind !== "TIMESTAMP" || type.modifier !== column.type.modifier);
