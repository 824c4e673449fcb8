// Leaves a finished, a dead, a pending and a delayed job.
import { Kafka, PermanentError } from "@samsa/client";

await using kafka = new Kafka({ brokers: process.env.BROKERS });
const [mails, worker] = [kafka.queue("mails"), kafka.queue("mails")];
for (const job of ["done", "dead"]) await mails.add(job);
void worker.work(({ value }) => {
  if (value === "dead") throw new PermanentError("no address");
});
while ((await mails.counts()).pending > 0);
await worker.close();
await mails.add("pending");
await mails.add("delayed", { delayMs: 10_000 });
