/**
 * `npm run bench -- client`: the CPU of a program per record of 100 bytes that it sends (acks=all) or reads, by client,
 * all with the same Apache Kafka.
 */
import { cpus } from "node:os";
import { join } from "node:path";
import { install, paths } from "@samsa/interop-tests/install";
import { run } from "@samsa/interop-tests/processes";
import { createBenchTopic, measureOnOneBroker } from "./broker-turn.ts";
import { median } from "./report.ts";

const clientNames = ["samsa", "librdkafka", "@platformatic/kafka", "kafkajs", "@samsa/kafkajs"] as const;
type ClientName = (typeof clientNames)[number];
const verbs = ["produce", "consume"] as const;
type Verb = (typeof verbs)[number] | "idle";

const sizes = {
  full: { rounds: 3, records: 2_000_000, idleSeconds: 20 },
  quick: { rounds: 1, records: 1_000_000, idleSeconds: 10 },
} as const;
/** The required fraction of @platformatic/kafka's result. */
const neededShare = 1 / 3;
/** The required fractions of kafkajs's results for `@samsa/kafkajs`. */
const adapterShares = { records: 0.6, idle: 0.2 };
const runMsMax = 600_000;

export async function runClientBench(name: keyof typeof sizes): Promise<void> {
  const { rounds, records, idleSeconds } = sizes[name];
  install(["kafka", "python"]);
  const measured = new Map<string, number[]>();
  await measureOnOneBroker("apache-kafka", async (broker) => {
    const { bootstrap } = broker.setup;
    for (let round = 1; round <= rounds; round++) {
      for (const client of round % 2 === 1 ? clientNames : clientNames.toReversed()) {
        const records100 = `records-${round}-${clientNames.indexOf(client)}`;
        await createBenchTopic(broker, records100);
        for (const verb of verbs) {
          const cpuSeconds = await cpuOf(client, verb, [bootstrap, records100, String(records)]);
          const each = (cpuSeconds * 1e6) / records;
          const key = `${client} ${verb}`;
          measured.set(key, [...(measured.get(key) ?? []), each]);
          console.log(`round ${round}: ${client} ${verb}: ${each.toFixed(2)} CPU-µs a record`);
        }
        if (!client.endsWith("kafkajs")) continue;
        const idle = ((await cpuOf(client, "idle", [bootstrap, records100, String(idleSeconds)])) * 1e6) / idleSeconds;
        measured.set(`${client} idle`, [...(measured.get(`${client} idle`) ?? []), idle]);
        console.log(`round ${round}: ${client} idle: ${idle.toFixed(0)} CPU-µs a second`);
      }
    }
  });
  report(measured);
  console.log(
    `\n${name} run, ${rounds} rounds of ${records} records, ${cpus()[0]?.model ?? "?"}, Node ${process.version}`,
  );
}

async function cpuOf(client: ClientName, verb: Verb, where: readonly string[]): Promise<number> {
  const [command, args] =
    client === "librdkafka"
      ? [paths.python, [join(import.meta.dirname, "..", "clients", "records.py"), verb, ...where]]
      : [process.execPath, [join(import.meta.dirname, "client-work.ts"), client, verb, ...where]];
  const { stdout } = await run(command, args, { timeoutMs: runMsMax });
  return JSON.parse(stdout.toString()).cpuSeconds;
}

function report(measured: ReadonlyMap<string, readonly number[]>): void {
  const of = (client: ClientName, verb: Verb): number => median(measured.get(`${client} ${verb}`) ?? []);
  console.log("\n| CPU-µs a record | produced | consumed |\n|---|---|---|");
  for (const client of clientNames) {
    console.log(`| ${client} | ${of(client, "produce").toFixed(2)} | ${of(client, "consume").toFixed(2)} |`);
  }
  for (const verb of verbs)
    verify(verb, of("samsa", verb) / of("@platformatic/kafka", verb), "@platformatic/kafka", neededShare);
  const both = (client: ClientName): number => of(client, "produce") + of(client, "consume");
  verify(
    "@samsa/kafkajs, send and eachMessage",
    both("@samsa/kafkajs") / both("kafkajs"),
    "kafkajs",
    adapterShares.records,
  );
  verify("@samsa/kafkajs, idle", of("@samsa/kafkajs", "idle") / of("kafkajs", "idle"), "kafkajs", adapterShares.idle);
}

function verify(what: string, share: number, other: ClientName, needed: number): void {
  const isReached = share <= needed;
  if (!isReached) process.exitCode = 1;
  console.log(
    `${what}: ${share.toFixed(2)} × ${other}'s (needed ${needed.toFixed(2)}): ${isReached ? "reached" : "missed"}`,
  );
}
