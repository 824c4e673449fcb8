// Dead jobs keep their causes. One is retried, one is discarded, and the queue is emptied.
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, PermanentError } from "samsa/client";

const kafka = new Kafka({ brokers: process.env.BROKERS });
const mails = kafka.queue("mails");
for (const to of ["anna", "ben", "carl"]) await mails.add(to);
const sent = [];
let isDown = true;
const working = mails.work(({ value }) => {
  if (isDown) throw new PermanentError("not sent", { cause: new Error("mailbox full") });
  sent.push(value);
});
while ((await mails.counts()).dead < 3) await sleep(20);
const dead = await mails.deadJobs();
const idOf = (to) => dead.find(({ value }) => JSON.parse(value) === to).id;
isDown = false;
const changed = [await mails.retry(idOf("anna")), await mails.discard([idOf("ben")])];
while (sent.length === 0 || (await mails.counts()).pending > 0) await sleep(20);
const left = (await mails.deadJobs()).map(({ value }) => JSON.parse(value));
await mails.empty({ only: "dead" });
const counts = await mails.counts();
await kafka.close();
await working;
const hasCauses = dead.every(({ stack }) => stack.includes("mailbox full"));
console.log(JSON.stringify({ hasCauses, changed, sent, left, counts }));
