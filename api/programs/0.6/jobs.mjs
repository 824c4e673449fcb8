// One job is retried, one is dead, one is delayed, and an operator lists the queues.
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, PermanentError } from "samsa/client";
import { spawnSync } from "node:child_process";

function samsa(args, input) {
  const command = [process.env.SAMSA, ...args, "--bootstrap-server", process.env.BROKERS];
  return spawnSync(process.execPath, command, { input, encoding: "utf8" });
}

const kafka = new Kafka({ brokers: process.env.BROKERS });
const mails = kafka.queue("mails");
for (const to of ["flaky", "nobody"]) await mails.add({ to });
await mails.add({ to: "later" }, { delayMs: 86_400_000 });
const calls = [];
const working = mails.work(({ value: { to }, attempt }, sender = "shop") => {
  calls.push(`${sender} ${to} ${attempt}`);
  if (to === "nobody") throw new PermanentError("no address");
  if (attempt === 1) throw new Error("down");
});
while (calls.length < 3 || (await mails.counts()).pending > 0) await sleep(20);
const counts = await mails.counts();
await kafka.close();
await working;
console.log(JSON.stringify({ calls: calls.sort(), counts, exitCode: samsa(["queues"]).status }));
