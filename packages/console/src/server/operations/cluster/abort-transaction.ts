/** Aborts a hanging transaction. One that its coordinator still manages is refused, since it would be corrupted. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";

export const abortTransaction = defineApiOperation({
  access: "write",
  input: Type.Object({ topic: Type.String(), partition: Type.Integer(), startOffset: Type.Integer() }),
  needs: () => ({ cluster: ["Alter"] }),
  async handle({ admin }, { topic, partition, startOffset }): Promise<{ readonly message: string }[]> {
    const [found] = await admin.transactions.producers([{ topic, partition }], { onlyOpenTransactions: true });
    if (found?.error !== undefined) throw found.error;
    const open = found?.producers.find(({ transactionStartOffset }) => transactionStartOffset === startOffset);
    if (open === undefined)
      return [{ message: `No open transaction begins at offset ${startOffset} of ${topic} ${partition} any more.` }];
    const [hanging] = await admin.transactions.hanging([{ topic, partition, ...open }]);
    if (hanging === undefined)
      return [{ message: "The transaction was not aborted, because it is not hanging: its coordinator will end it." }];
    await admin.transactions.abort(hanging);
    return [];
  },
});
