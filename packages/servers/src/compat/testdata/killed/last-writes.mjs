// A part of record.sh: leaves jobs, an open window and entries in the journals. Then it kills the node and itself.
import { Kafka, PermanentError } from "@samsa/client";
import { Builder, run, text, tumbling } from "@samsa/streams";

const { BROKERS: brokers, FOLDER: folder } = process.env;
const startMs = Number(process.env.START_MS);
const kafka = new Kafka({ brokers });
const producer = kafka.producer();
const topics = ["visits", "visits-per-minute"].map((name) => ({ name, partitions: 1 }));
await kafka.admin().topics.create([...topics, { name: "ledger", partitions: 2 }]);

// killed-node.slow.test.ts has the same topology.
const builder = new Builder({ key: text, value: text });
builder
  .stream("visits")
  .groupByKey()
  .window(tumbling({ sizeMs: 60_000, graceMs: 5000 }))
  .count({ store: "per-minute" })
  .toStream()
  .map((count, { key }) => [key, `${count}`])
  .to("visits-per-minute");
for (const second of [10, 20]) await producer.send("visits", { key: "home", value: "", timestamp: startMs + 1000 * second });
await run(builder, { applicationId: "visits", brokers, stateDirectory: `${folder}/samsa-streams` });
for await (const { value } of kafka.consumer({ topics: "visits-per-minute", from: "earliest" })) if (`${value}` === "2") break;

// The recurring job is first due after the kill, and then once a year.
const due = new Date(startMs + 20 * 60_000);
const cron = `${due.getUTCMinutes()} ${due.getUTCHours()} ${due.getUTCDate()} ${due.getUTCMonth() + 1} *`;
const [reports, worker] = [kafka.queue("reports"), kafka.queue("reports")];
for (const job of ["done", "dead"]) await reports.add(job);
const handle = ({ value }) => {
  if (value === "dead") throw new PermanentError("no address");
};
void worker.work(handle, { recurring: { yearly: { cron } } });
while ((await reports.counts()).pending > 0);
await worker.close();
await reports.add("pending");
await reports.add("delayed", { delayMs: 10_000 });

// The first sync of a log flushes its segment, and the later ones go to the journal.
for (const value of ["flushed", "journaled", "last"])
  for (const partition of [0, 1]) await producer.send("ledger", { partition, value });
for (const pid of [Number(process.env.NODE_PID), process.pid]) process.kill(pid, "SIGKILL");
