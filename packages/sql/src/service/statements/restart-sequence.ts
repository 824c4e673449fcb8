/** `setval` and ALTER SEQUENCE RESTART. As in PostgreSQL, a rollback does not undo them. */
import { restartStatementsOf } from "../../catalogue/sequences.ts";
import type { SequenceRestart } from "../../statements/postgresql/sequences.ts";
import type { CatalogueAndQueries } from "../../users/visible-state.ts";
import type { Session } from "../engine.ts";
import { requireWritableSession } from "../sessions/session-state.ts";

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
