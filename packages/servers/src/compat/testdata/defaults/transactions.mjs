// Commits a transaction with a group's offset, aborts a second one, and leaves a third one open.
import { Kafka } from "@samsa/client";

const kafka = new Kafka({ brokers: process.env.BROKERS });
await kafka.admin().topics.create([{ name: "ledger" }]);
const producer = kafka.producer({ transactionalId: "bookkeeper" });
for await (const record of kafka.consumer({ group: "bookkeeping", topics: "invoices", from: "earliest" })) {
  await producer.transaction(async (transaction) => {
    await transaction.send("ledger", { value: "committed" });
    await transaction.commit(record);
  });
  break;
}
const aborted = producer.transaction(async (transaction) => {
  await transaction.send("ledger", { value: "aborted" });
  throw new Error("The transaction is aborted.");
});
await aborted.catch(() => {});
await producer.transaction(async (transaction) => {
  await transaction.send("ledger", { value: "open" });
  process.exit();
});
