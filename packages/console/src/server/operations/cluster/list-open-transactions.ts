/** The open transactions, with their start times and partitions. */
import { Type } from "typebox";
import { errorMessageOf } from "../../failure.ts";
import { defineApiOperation } from "../../operation.ts";

/** Each one takes a request of its own. */
const describedMax = 200;
const openStates = ["Ongoing", "PrepareCommit", "PrepareAbort"];

export const listOpenTransactions = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  async handle({ admin, clock }) {
    const missing: string[] = [];
    const listed = await admin.transactions.list({
      states: openStates,
      onMissing: (error) => void missing.push(errorMessageOf(error)),
    });
    const described = await admin.transactions.describe(
      listed.slice(0, describedMax).map(({ transactionalId }) => transactionalId),
    );
    const nowMs = clock.nowMs();
    const transactions = described.flatMap((transaction) =>
      transaction.error === undefined && transaction.startTimestamp >= 0 && openStates.includes(transaction.state)
        ? [{ ...transaction, openForMs: Math.max(0, nowMs - transaction.startTimestamp) }]
        : [],
    );
    return {
      /** The number of open transactions, of which at most 200 are described. */
      open: listed.length,
      transactions: transactions.toSorted((a, b) => b.openForMs - a.openForMs),
      missing,
    };
  },
});
