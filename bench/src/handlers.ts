/**
 * `npm run bench -- handlers COMMIT`: the throughput of each kind of consumer with an empty handler, beside the client
 * of another commit. Both read the same backlog from one node.
 */
import { dirname, join } from "node:path";
import { Kafka } from "@samsa/client";
import { run } from "@samsa/interop-tests/processes";
import { buildCommit } from "./against/earlier-build.ts";
import { bundleSamsa } from "./beside-kafka.ts";
import { measureOnOneBroker } from "./broker-turn.ts";
import type { HandlerCost, HandlerKind } from "./handlers-work.ts";
import { median } from "./report.ts";

const records = 2_000_000;
/** The number of records that each kind reads. */
const counts: Readonly<Record<HandlerKind, number>> = {
  loop: records,
  batches: records,
  run: records / 2,
  table: records,
  "share-loop": records / 4,
  "share-run": records / 4,
  queue: records / 50,
};
const keys = 10_000;
const sendsAtOnce = 20_000;
const neededRatio = 0.95;

export async function runHandlersBench([commit, ...words]: readonly string[]): Promise<void> {
  if (commit === undefined || !words.every((word) => word === "quick")) {
    console.error("handlers takes: COMMIT [quick]");
    process.exit(2);
  }
  const rounds = words.includes("quick") ? 1 : 7;
  bundleSamsa();
  const clients = [join(import.meta.dirname, "../../dist/client.js"), join(dirname(buildCommit(commit)), "client.js")];
  await measureOnOneBroker("samsa", async ({ setup: { bootstrap } }) => {
    await fill(bootstrap);
    console.log(
      `| consumer | records/s | ${commit} | ratio | CPU-µs a record | ${commit} |\n|---|--:|--:|--:|--:|--:|`,
    );
    for (const [kind, count] of Object.entries(counts)) {
      const costs: HandlerCost[][] = [[], []];
      for (let round = 0; round < rounds; round++)
        for (const index of round % 2 === 0 ? [0, 1] : [1, 0]) {
          const program = [join(import.meta.dirname, "handlers-work.ts"), clients[index]!, bootstrap, kind, `${count}`];
          const { stdout } = await run(process.execPath, program, { timeoutMs: 300_000 });
          costs[index]!.push(JSON.parse(stdout.toString()));
        }
      report(kind, costs[0]!, costs[1]!);
    }
    console.log(`\nMedians of ${rounds} rounds. Needed: a ratio of ${neededRatio}`);
  });
}

async function fill(brokers: string): Promise<void> {
  await using kafka = new Kafka({ brokers });
  await kafka.admin().topics.create([{ name: "backlog", partitions: 3, configs: { "retention.ms": "-1" } }]);
  const producer = kafka.producer();
  const value = "v".repeat(100);
  for (let sent = 1; sent <= records; sent++) {
    void producer.send("backlog", { key: `key-${sent % keys}`, value });
    if (sent % sendsAtOnce === 0) await producer.flush();
  }
}

function report(kind: string, own: readonly HandlerCost[], other: readonly HandlerCost[]): void {
  const ratio = median(own.map(({ perSecond }, round) => perSecond / other[round]!.perSecond));
  if (ratio < neededRatio) process.exitCode = 1;
  const both = (figure: keyof HandlerCost, digits: number): string =>
    [own, other].map((costs) => median(costs.map((cost) => cost[figure])).toFixed(digits)).join(" | ");
  console.log(`| ${kind} | ${both("perSecond", 0)} | ${ratio.toFixed(2)} | ${both("cpuUs", 2)} |`);
}
