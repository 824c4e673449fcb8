/** Gives the SELECTs of a REPEATABLE READ transaction their snapshot. The first one that reads a source takes it. */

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
import type { SessionTransaction } from "./session-state.ts";
import { stateOfSession } from "./session-state.ts";

/** Sets `transaction.snapshot`. Returns the faults of a fresh read. */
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
    // The snapshot would hold the former copy, which lacks them.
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
