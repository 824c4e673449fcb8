/** `setval` and ALTER SEQUENCE RESTART. As in PostgreSQL, a rollback does not undo them. */
import { restartStatementsOf, sequenceOf } from "../../../engine/catalogue/sequences.ts";
import { dialectSetting } from "../../../language/settings/settings.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { SequenceRestart } from "../../../language/statements/postgresql/sequences.ts";
import type { Session } from "../engine.ts";
import { requireWritableSession } from "../sessions/session-state.ts";
import type { WriteContext } from "../sessions/write-owner.ts";
import { type CatalogueAndQueries, stateVisibleToUser } from "../visible-state.ts";

/** Returns false if no serial column has the sequence, or can have the number. */
export async function restartSequence(
  restart: SequenceRestart,
  { state, session }: { readonly state: CatalogueAndQueries; readonly session: Session },
): Promise<boolean> {
  const statements = restartStatementsOf(restart, state.catalogue);
  if (statements.length > 0) requireWritableSession(session);
  for (const statement of statements) await state.change(statement, session.properties);
  return statements.length > 0;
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
