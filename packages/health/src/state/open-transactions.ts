/** Finds the transactions that their coordinators have had open for long. */
import type { Admin } from "@samsa/client";
import type { OpenTransactionState } from "./cluster-state.ts";

/** After this time a view behind the transaction is stale. */
const openMsMin = 15_000;
const transactionsMax = 100;

type OpenPartition = OpenTransactionState["partitions"][number] & { readonly producerId: number };

/** Covers the transactional ids that the user may describe. That permission is optional, so others are no failed check. */
export async function readOpenTransactions(
  { transactions }: Admin,
  open: readonly OpenPartition[],
  { nowMs, timeoutMs }: { readonly nowMs: number; readonly timeoutMs: number },
): Promise<OpenTransactionState[]> {
  if (open.length === 0) return [];
  const byProducer = Map.groupBy(open, ({ producerId }) => producerId);
  const filter = { states: ["Ongoing"], producerIds: [...byProducer.keys()], durationMs: openMsMin };
  const listed = await transactions.list({ ...filter, timeoutMs, onMissing() {} });
  const ids = listed.slice(0, transactionsMax).map(({ transactionalId }) => transactionalId);
  const described = ids.length === 0 ? [] : await transactions.describe(ids, { timeoutMs });
  return described.flatMap((each) => {
    if (each.error !== undefined || each.state !== "Ongoing" || nowMs - each.startTimestamp < openMsMin) return [];
    const { transactionalId, startTimestamp, producerId } = each;
    return { transactionalId, startTimestamp, timeoutMs: each.timeoutMs, partitions: byProducer.get(producerId) ?? [] };
  });
}
