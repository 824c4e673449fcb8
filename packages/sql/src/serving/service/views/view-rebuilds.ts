/**
 * Runs REFRESH by itself for a view or stored table that is *in doubt* (may be wrong) only because of its own state.
 * Every two seconds, a server looks at the views and copies whose tasks it runs. Each is in one of these states:
 *
 *     sound      It has no doubt.
 *     waiting    A rebuild would not end its doubts yet, it is paused, or its next version is being built.
 *     due        A rebuild would end all its doubts. The server runs REFRESH in the name of its author.
 *     tried      That REFRESH was refused or has failed. The next try is five minutes later.
 *
 * Say that the view `totals` runs in the task of the stored table `orders`, and the copy of `orders` is in doubt. The
 * table is due, and gets a new copy. The view is waiting until that copy runs. The view is then due, and its next
 * version reads the new copy.
 *
 * REFRESH is refused unless the sources have all their records, because the old state may be all that is left of lost
 * records.
 */

import { type Clock, type Logger, messageOf, sleep } from "@samsa/env";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type { CatalogueStatement } from "../../../engine/catalogue/catalogue-statement.ts";
import { sharedTablesOf } from "../../../engine/catalogue/view-sharing.ts";
import { versionsOfView } from "../../../engine/catalogue/view-versions.ts";
import type { RunningQuery } from "../../../engine/running/running-query.ts";
import type { StoredTables } from "../../../engine/running/stored-tables.ts";
import { refreshStatementOf } from "../../../engine/status/remedies.ts";
import { dialectSetting } from "../../../language/settings/settings.ts";
import type { StatementAuthor } from "../../../language/sources/source.ts";
import { parseStatements } from "../../../language/statements/read-statements.ts";

interface ServiceState {
  readonly catalogue: Catalogue;
  readonly queries: ReadonlyMap<string, RunningQuery>;
  readonly tables: StoredTables;
}

interface RebuildOptions {
  readonly state: ServiceState;
  /** Runs the statement for the author of the query, unless `isDue` has become false at the end of the log. */
  readonly refresh: (
    statement: CatalogueStatement,
    properties: ReadonlyMap<string, string>,
    rebuild: Rebuild,
  ) => Promise<unknown>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

/** A REFRESH that the server runs by itself. */
export interface Rebuild {
  readonly running: RunningQuery;
  readonly isDue: () => boolean;
}

const checkIntervalMs = 2000;
/** After a refusal or a failed version. */
const retryMs = 5 * 60_000;
const dialect = "postgresql";

/** Runs until the signal aborts. */
export async function rebuildViews({ state, refresh, clock, logger, signal }: RebuildOptions): Promise<void> {
  const nextTryMs = new WeakMap<RunningQuery, number>();
  for (;;) {
    await sleep(clock, checkIntervalMs, { signal, background: true });
    for (const running of [...state.tables.copies.values(), ...state.queries.values()]) {
      if (signal.aborted) return;
      const isDue = (): boolean => needsRebuild(running, state);
      if (running.view?.task === undefined || !isDue() || clock.monotonicMs() < (nextTryMs.get(running) ?? 0)) continue;
      nextTryMs.set(running, clock.monotonicMs() + retryMs);
      const [statement] = parseStatements(refreshStatementOf(running.target), { dialect });
      await refresh(statement as CatalogueStatement, new Map([[dialectSetting, dialect]]), { running, isDue }).then(
        () => logger.info(`${running.query.id} is in doubt, and is computed again from its sources`),
        (error: unknown) =>
          signal.aborted || logger.warn(`${running.query.id} is not computed again: ${messageOf(error)}`),
      );
    }
    if (signal.aborted) return;
  }
}

const needsRebuild = (running: RunningQuery, state: ServiceState): boolean =>
  running.target.stored ? isCopyDue(running, state) : isViewDue(running, state);

function isCopyDue({ query, target, watch }: RunningQuery, { catalogue }: ServiceState): boolean {
  const isNewestCopy = catalogue.sources.get(target.name)?.stored?.id === query.id;
  // With a stated cleanup policy, REFRESH TABLE would not check that the topic still has all rows.
  return watch?.status.needsRebuild === true && isNewestCopy && !target.hasStatedCleanup;
}

function isViewDue({ query, target, watch }: RunningQuery, state: ServiceState): boolean {
  const { catalogue, queries, tables } = state;
  if (watch === undefined || query.isPaused || !queries.has(query.id)) return false;
  const doubtedTables = sharedTablesOf(query).filter(
    ({ stored }) => tables.copies.get(stored.id)?.watch?.status.problems.length,
  );
  const hasOwnDoubts = watch.status.problems.length > 0;
  if (hasOwnDoubts ? !watch.status.needsRebuild : doubtedTables.length === 0) return false;
  if (versionsOfView(target.name, catalogue).next !== undefined) return false;
  return doubtedTables.every(({ name, stored }) => hasSoundSuccessor(name, stored.id, state));
}

/** Whether the table's newest copy runs without problems, and so ends the doubts of the copy with this id. */
function hasSoundSuccessor(name: string, doubtedId: string, { catalogue, tables }: ServiceState): boolean {
  const table = catalogue.sources.get(name);
  const newest = table && tables.copyOf(table);
  return (
    tables.copies.get(doubtedId)?.watch?.status.needsRebuild === true &&
    newest?.query.id === table?.stored?.id &&
    newest?.viewProblems.length === 0
  );
}

/** The new versions keep their author, whose permissions the server goes on checking. A statement has only one. */
export function authorOfRebuild(
  { running }: Rebuild,
  before: Catalogue,
  after: Catalogue,
): StatementAuthor | undefined {
  const { author } = running.query;
  for (const { id, into } of after.queries.values())
    if (!before.queries.has(id) && versionsOfView(into, before).current?.author?.principal !== author?.principal)
      throw new Error(`It would also refresh ${into}, which has another author.`);
  return author;
}
