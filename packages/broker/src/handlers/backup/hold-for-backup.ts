/**
 * HoldForBackup (key 1011, Samsa's own): starts, renews or ends what a backup holds back on this broker. Version 0.
 *
 * With `pauseCommits`, the response waits until every commit of this broker's coordinators has all its markers.
 */
import { compileTransactionFilter, listTransactions } from "@samsa/coordinator";
import { sleep } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { holdForBackupRequest } from "@samsa/protocol/messages/hold-for-backup-request";
import { holdForBackupResponse } from "@samsa/protocol/messages/hold-for-backup-response";
import { clusterResource } from "../../authorization/authorizer.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";

const pollMs = 2;
const committing = {
  stateFilters: ["PrepareCommit"],
  producerIdFilters: [],
  durationFilter: -1,
  transactionalIdPattern: null,
};

export const holdForBackupHandler = defineHandler({
  name: "HOLD_FOR_BACKUP",
  request: holdForBackupRequest,
  response: holdForBackupResponse,
  versions: { lowest: 0, highest: 0 },
  authorize: () => [{ operation: "CLUSTER_ACTION", resource: clusterResource }],
  refuse: (_, refusal) => refusal,
  async handle(exchange, { backupHolds, transactions, partitions, world }) {
    const { backupId, topics, pauseCommits } = exchange.request;
    const { isHeld: wasHeld, isPaused: wasPaused } = backupHolds.stateOf(backupId);
    if (!backupHolds.hold(backupId, topics)) {
      exchange.respond({
        errorCode: errorCode.POLICY_VIOLATION,
        errorMessage: "Too many backups are running. Retry when one has ended.",
      });
      return;
    }
    const isPausing = pauseCommits && topics?.length !== 0;
    if (isPausing) backupHolds.pauseCommits(backupId);
    else backupHolds.resumeCommits(backupId);
    const filter = isPausing ? await compileTransactionFilter(committing) : undefined;
    while (filter !== undefined) {
      if (!backupHolds.hasRunningCommits) {
        const lists = await transactions.runAll(listTransactions, filter, coordinatorRequestContext(exchange));
        if (lists.every((list) => list.errorCode === errorCode.NONE && list.transactionStates.length === 0)) break;
      }
      if (!backupHolds.stateOf(backupId).isPaused) {
        const errorMessage = "A transaction's commit does not finish; samsa transactions list shows it.";
        exchange.respond({ errorCode: errorCode.REQUEST_TIMED_OUT, errorMessage });
        return;
      }
      await sleep(world.clock, pollMs);
    }
    exchange.respond({ wasHeld, wasPaused, metadataOffset: partitions.visible.provenance.lastContainedOffset });
  },
});
