/**
 * `setval`, ALTER SEQUENCE RESTART and TRUNCATE RESTART IDENTITY. A sequence exists only as the counter of a serial
 * column, so a restart is logged as an ALTER TABLE of that column. As in PostgreSQL, a rollback does not undo it.
 */
import { conditionError } from "../../../common/parser/sql-state.ts";
import { applyStatement } from "../../../engine/catalogue/apply-statement.ts";
import { findSource } from "../../../engine/catalogue/catalogue.ts";
import { restartStatementsOf, sequenceOf } from "../../../engine/catalogue/sequences.ts";
import { dialectSetting } from "../../../language/settings/settings.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { isUncommitted } from "../../../language/sources/uncommitted-tables.ts";
import type { AlterTable } from "../../../language/statements/postgresql/alter-table.ts";
import { isSerialNumber, type SequenceRestart } from "../../../language/statements/postgresql/sequences.ts";
import type { Session } from "../engine.ts";
import { type DeferredDefinition, requireWritableSession, stateOfSession } from "../sessions/session-state.ts";
import type { WriteContext } from "../sessions/with-lease.ts";
import { type CatalogueAndQueries, stateVisibleToUser } from "../visible-state.ts";

/** Throws if no serial column has the sequence, because a later one would not get the number. With IF EXISTS it returns false. */
export async function restartSequence(
  restart: SequenceRestart,
  { state, session }: { readonly state: CatalogueAndQueries; readonly session: Session },
): Promise<boolean> {
  if (!isSerialNumber(restart.restartNumber ?? 1))
    throw conditionError("numeric_value_out_of_range", "The next number of a sequence must be from 1 to 2^53.");
  const statements = restartStatementsOf(restart, state.catalogue);
  if (statements.length === 0 && !restart.isIfExists)
    throw conditionError(
      "undefined_table",
      `No serial column has the sequence ${restart.sequence}, and other sequences keep no number. Create its column first, or leave this statement out.`,
    );
  if (statements.length > 0) requireWritableSession(session);
  const { transaction } = stateOfSession(session);
  for (const statement of statements)
    if (transaction?.deferred && isUncommitted(findSource(statement.name, state.catalogue)))
      transaction.deferred = [
        ...transaction.deferred,
        deferredRestartOf(statement, state, new Map(session.properties)),
      ];
    else await state.change(statement, session.properties);
  return statements.length > 0;
}

/** For a table whose CREATE waits for COMMIT. */
function deferredRestartOf(
  statement: AlterTable,
  state: CatalogueAndQueries,
  properties: ReadonlyMap<string, string>,
): DeferredDefinition {
  return {
    apply: (catalogue) => applyStatement(statement, catalogue, state.applyOptions(properties)).catalogue,
    run: async () => (await state.change(statement, properties)).warnings ?? [],
    addsConstraints: false,
    unusable: [],
  };
}

/** The serial columns of the table begin again at their START. */
export async function restartSequencesOf(table: DataSource, { state, session, user }: WriteContext): Promise<void> {
  const visible = await stateVisibleToUser(state, user);
  const sources = new Map([...visible.catalogue.sources].filter(([name]) => name === table.name));
  // The session can have any dialect by its commit.
  const properties = new Map(session.properties).set(dialectSetting, "postgresql");
  for (const sequence of table.declaration?.columns.flatMap((column) => sequenceOf(table, column) ?? []) ?? [])
    for (const statement of restartStatementsOf(
      { sequence, restartNumber: undefined },
      { ...visible.catalogue, sources },
    ))
      await visible.change(statement, properties);
}
