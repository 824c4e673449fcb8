/**
 * Refreshes a view or stored table by itself if it is *in doubt* (may be wrong) only because of its own state. The
 * owner checks every two seconds, and runs REFRESH in the name of the view's author. The sources must have all their
 * records, because the old state may be all that is left of lost ones. The statement checks that, as it does for a
 * user.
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

interface RebuildOptions {
  readonly state: {
    readonly catalogue: Catalogue;
    readonly queries: ReadonlyMap<string, RunningQuery>;
    readonly tables: StoredTables;
  };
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

function needsRebuild(running: RunningQuery, { catalogue, queries, tables }: RebuildOptions["state"]): boolean {
  const { query, target, watch } = running;
  if (target.stored)
    // REFRESH TABLE lets the rows of such a table expire without a check.
    return (
      watch?.status.needsRebuild === true &&
      !target.hasStatedCleanup &&
      catalogue.sources.get(target.name)?.stored?.id === query.id
    );
  const doubted = sharedTablesOf(query).filter(
    ({ stored }) => tables.copies.get(stored.id)?.watch?.status.problems.length,
  );
  if (watch === undefined || (doubted.length === 0 && watch.status.problems.length === 0)) return false;
  if (query.isPaused || !queries.has(query.id) || versionsOfView(target.name, catalogue).next !== undefined)
    return false;
  // A view that shares a doubted copy moves to the table's next one.
  const isReplaced = ({ name, stored }: (typeof doubted)[number]): boolean => {
    const table = catalogue.sources.get(name);
    const copy = table && tables.copyOf(table);
    return (
      tables.copies.get(stored.id)?.watch?.status.needsRebuild === true &&
      copy?.query.id === table?.stored?.id &&
      copy?.viewProblems.length === 0
    );
  };
  return doubted.every(isReplaced) && (watch.status.problems.length === 0 || watch.status.needsRebuild);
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
