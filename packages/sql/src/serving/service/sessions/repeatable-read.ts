/**
 * Gives the SELECTs of a REPEATABLE READ transaction one snapshot, which holds the tables and views at fixed steps. The
 * first SELECT that reads a source takes the snapshot. Before that it waits for the session's own commits, and in a
 * *fresh* read for everything that was committed before the statement.
 */

import { fetchHighWatermarks, type SourceFault } from "@samsa/client/internals";
import { isFreshRead } from "../../../language/settings/settings.ts";
import type { PlannedStandardSelect } from "../../reads/select/plan-select.ts";
import { awaitColumnsOf } from "../../reads/select/scan-rows.ts";
import { waitDeadlineOf } from "../../reads/views/common-epoch.ts";
import { awaitFresh, awaitStable } from "../../reads/views/fresh-reads.ts";
import { advancingViews, TransactionSnapshot } from "../../reads/views/transaction-snapshot.ts";
import type { PreparedSelectContext } from "../selects/prepared-select.ts";
import type { SelectOptions } from "../selects/start-select.ts";
import { awaitOwnWrites } from "./own-writes.ts";
import { type SessionTransaction, stateOfSession } from "./session-state.ts";

/** Sets `transaction.snapshot`. Returns the problems of the sources that the wait of a fresh read has found. */
export async function admitRepeatableRead(
  transaction: SessionTransaction,
  select: PlannedStandardSelect,
  context: PreparedSelectContext,
  options: SelectOptions,
): Promise<SourceFault[] | undefined> {
  const { state, session, memory } = context;
  const { kafka } = state.epochs;
  const { sources } = select;
  let faults: SourceFault[] | undefined;
  if (transaction.snapshot === undefined) {
    // After ADD COLUMN, the snapshot would hold the table's former copy, which lacks the new columns.
    await awaitColumnsOf(select, options);
    const deadline = waitDeadlineOf(options);
    // Later statements cannot wait, so these waits are also for the sources that they may read.
    await awaitOwnWrites(sources, context, options);
    const { written } = stateOfSession(session);
    const topics = [...state.catalogue.sources.values()].map(({ topic }) => topic).filter((each) => written.has(each));
    if (topics.length > 0)
      await awaitStable(await fetchHighWatermarks(kafka.cluster, topics, deadline), kafka, deadline, "The query");
    if (isFreshRead(session.properties)) {
      faults = await awaitFresh(sources, { ...options, deadline });
      const topics = advancingViews(state.epochs).flatMap(({ allSourceTopics }) => allSourceTopics);
      await state.epochs.boundaries.fresh([...new Set(topics)], deadline, () => true);
    }
    const snapshot = new TransactionSnapshot(state.catalogue, memory.openAccount());
    try {
      await snapshot.take(sources, options);
      options.signal.throwIfAborted();
    } catch (error) {
      snapshot.close();
      throw error;
    }
    transaction.snapshot = snapshot;
  }
  transaction.snapshot.admit(sources, state.catalogue);
  return faults;
}
