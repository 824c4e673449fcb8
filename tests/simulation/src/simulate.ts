/**
 * `npm run simulate`: runs any number of seeds, on all cores.
 *   npm run simulate -- 300               the clusters of seeds 1 to 300
 *   npm run simulate -- 100 --from 301    the next hundred
 *   npm run simulate -- --seed 17         one seed again, with the nodes' log lines
 *   npm run simulate -- 50 --of node      another scenario: cluster, node, copying, client, jobs, connect, streams,
 *                                         tables, combinations, refused-clients, refused-groups, refused-streams
 *   npm run simulate -- 300 --json        a line of JSON for each seed
 */
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { isMainThread, parentPort, Worker } from "node:worker_threads";
import type { Logger } from "@samsa/env";
import { singleSeedLogger } from "./chosen-seeds.ts";

type Scenario = (seed: number, options?: { readonly logger?: Logger }) => Promise<object>;

const scenarios: Readonly<Record<string, () => Promise<Scenario>>> = {
  cluster: async () => (await import("./cluster/cluster-scenario.ts")).runClusterScenario,
  year: async () => (await import("./year/year-scenario.ts")).runYearScenario,
  node: async () => (await import("./scenario.ts")).runScenario,
  copying: async () => (await import("./copying/copy-scenario.ts")).runCopyScenario,
  client: async () => (await import("./client/client-scenario.ts")).runClientScenario,
  jobs: async () => (await import("./jobs/jobs-scenario.ts")).runJobsScenario,
  connect: async () => (await import("./connect/connect-scenario.ts")).runConnectScenario,
  streams: async () => (await import("./streams/streams-scenario.ts")).runStreamsScenario,
  tables: async () => (await import("./tables/tables-scenario.ts")).runTablesScenario,
  combinations: async () => (await import("./combinations/combinations-scenario.ts")).runCombinationsScenario,
  "refused-clients": async () => (await import("./refusals/clients-scenario.ts")).runRefusedClients,
  "refused-groups": async () => (await import("./refusals/groups-scenario.ts")).runRefusedGroups,
  "refused-streams": async () => (await import("./refusals/streams-scenario.ts")).runRefusedStreams,
};

interface Task {
  readonly of: string;
  readonly seed: number;
}

interface Outcome {
  readonly seed: number;
  readonly ms: number;
  readonly result?: object;
  readonly error?: string;
}

async function run({ of, seed }: Task, options: { readonly logger?: Logger } = {}): Promise<Outcome> {
  const scenario = await scenarios[of]?.();
  const startedMs = performance.now();
  const ms = (): number => Math.round(performance.now() - startedMs);
  try {
    return { seed, result: (await scenario?.(seed, options)) ?? {}, ms: ms() };
  } catch (error) {
    return { seed, error: error instanceof Error ? (error.stack ?? error.message) : String(error), ms: ms() };
  }
}

function runMany(of: string, seeds: readonly number[], onOutcome: (outcome: Outcome) => void): Promise<unknown> {
  const left = [...seeds];
  const work = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const worker = new Worker(new URL(import.meta.url));
      const next = (): void => {
        const seed = left.shift();
        if (seed !== undefined) worker.postMessage({ of, seed } satisfies Task);
        else void worker.terminate().then(() => resolve());
      };
      worker.on("message", (outcome: Outcome) => {
        onOutcome(outcome);
        next();
      });
      worker.on("error", reject);
      next();
    });
  return Promise.all(Array.from({ length: Math.min(availableParallelism(), seeds.length) }, work));
}

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      from: { type: "string", default: "1" },
      seed: { type: "string" },
      of: { type: "string", default: "cluster" },
      json: { type: "boolean", default: false },
    },
  });
  const { of, seed: one, json } = values;
  const numbers = [one ?? positionals[0] ?? "10", values.from].map(Number);
  const [count = 0, from = 0] = numbers;
  if (scenarios[of] === undefined || !numbers.every(Number.isSafeInteger)) {
    console.error(
      `usage: npm run simulate -- COUNT [--from SEED] [--seed SEED] [--of ${Object.keys(scenarios).join("|")}] [--json]`,
    );
    process.exit(2);
  }
  let failed = 0;
  const print = (outcome: Outcome): void => {
    if (outcome.error !== undefined) failed++;
    if (json) console.log(JSON.stringify(outcome));
    else if (outcome.error === undefined)
      console.log(`ok      seed ${outcome.seed}  ${outcome.ms} ms  ${JSON.stringify(outcome.result)}`);
    else
      console.log(
        `FAILED  seed ${outcome.seed}  ${outcome.error}\n        replay: npm run simulate -- --of ${of} --seed ${outcome.seed}`,
      );
  };
  if (one !== undefined) print(await run({ of, seed: count }, { logger: singleSeedLogger }));
  else
    await runMany(
      of,
      Array.from({ length: count }, (_, index) => from + index),
      print,
    );
  if (!json) console.log(failed === 0 ? "all seeds passed" : `${failed} failed`);
  process.exit(failed === 0 ? 0 : 1);
}

if (isMainThread) await main();
else parentPort?.on("message", async (task: Task) => parentPort?.postMessage(await run(task)));
