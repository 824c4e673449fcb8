/** Several nodes take turns at orders with lz4, in batches of three sizes. */
import { bundleSamsa, inTurns, printComparison } from "../beside-kafka.ts";
import type { Measurements } from "../broker-turn.ts";
import { PageCacheBallast } from "../page-cache-ballast.ts";
import { type Baseline, geometricMean } from "../report.ts";
import type { BenchmarkRow } from "../rows.ts";
import type { LoadedBroker } from "../steady/loaded-broker.ts";
import { warmUp } from "../warm-up.ts";
import { prepareBatches } from "./batches.ts";
import { preparedLoad } from "./loads.ts";

/** The records in a batch. */
export const sizes: readonly number[] = [1, 10, 100];
/** For each size. The JVM's compilers need longer than V8's. */
const warmUpStepMs = { samsa: 700, "apache-kafka": 3000 };

/** The figures `rate SIZE` and `cpu SIZE`, by the key of their node. */
export type Round = Map<string, Measurements>;

export interface Comparison {
  readonly heading: string;
  /** The key of Samsa's node. */
  readonly own: string;
  readonly rival: Baseline;
  /** The limits of the rate, by the records in a batch. */
  readonly limits: Readonly<Record<number, BenchmarkRow["ratio"]>>;
}

export async function measureLz4Rounds(
  starts: readonly (readonly [key: string, start: () => Promise<LoadedBroker>])[],
  { roundCount, roundMs }: { readonly roundCount: number; readonly roundMs: number },
): Promise<Round[]> {
  bundleSamsa();
  const loads = sizes.map((size) => preparedLoad(prepareBatches("orders", "lz4", size)));
  using ballast = new PageCacheBallast();
  await using started = new AsyncDisposableStack();
  const nodes: [string, LoadedBroker][] = [];
  for (const [key, start] of starts) {
    const node = started.use(await start());
    const stepMs = warmUpStepMs[node.broker.kind];
    await warmUp(key, async () =>
      geometricMean((await node.measureAtFullSpeed(loads, stepMs, ballast)).map(({ cpu }) => cpu)),
    );
    nodes.push([key, node]);
  }
  const rounds = Array.from({ length: roundCount }, (): Round => new Map());
  for (const [round, [key, node]] of inTurns(nodes, roundCount)) {
    const figures: Measurements = new Map();
    for (const [index, { rate, cpu }] of (await node.measureAtFullSpeed(loads, roundMs, ballast)).entries())
      figures.set(`rate ${sizes[index]}`, rate * 1000).set(`cpu ${sizes[index]}`, cpu);
    rounds[round]?.set(key, figures);
    console.log(`round ${round + 1}: ${key}: ${[...figures].map(([name, value]) => `${name}: ${value.toFixed(2)}`)}`);
  }
  return rounds;
}

/** Returns the figures as Markdown. */
export function printLz4Comparisons(
  name: string,
  rounds: readonly Round[],
  comparisons: readonly Comparison[],
): string {
  const sections = comparisons.map(({ heading, own, rival, limits }) => {
    const compared = rounds.map((round) => new Map(round).set("samsa", round.get(own) as Measurements));
    return `## ${heading}\n\n${printComparison(name, compared, rowsOf(limits), rival).markdown}`;
  });
  return sections.join("\n");
}

function rowsOf(limits: Comparison["limits"]): Record<string, BenchmarkRow> {
  const rows = sizes.flatMap((size): [string, BenchmarkRow][] => {
    const [work, ratio] = [`batches of ${size}`, limits[size]];
    return [
      [`rate ${size}`, { work, unit: "thousand records/s", higherIsBetter: true, ...(ratio && { ratio }) }],
      [`cpu ${size}`, { work, unit: "CPU-µs/record" }],
    ];
  });
  return Object.fromEntries(rows);
}
