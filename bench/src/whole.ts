/**
 * `npm run bench -- whole`: a broker's whole job beside Apache Kafka. Producers write, consumers follow them or read a
 * backlog, and both use TLS or plain text.
 */
import { parseArgs } from "node:util";
import { install } from "@samsa/interop-tests/install";
import { parseCount, parseOrExit } from "./arguments.ts";
import { bundleSamsa, printComparison } from "./beside-kafka.ts";
import { withSyncs } from "./brokers.ts";
import { PageCacheBallast } from "./page-cache-ballast.ts";
import { findLeaders, waitForLeaders } from "./peers/leaders.ts";
import { asSamsa, type Cost, measureInTurns, type Participant, rowsOf } from "./peers/turns.ts";
import { prepareBatches } from "./prepared/batches.ts";
import { backlogLoad, preparedLoad } from "./prepared/loads.ts";
import { geometricMean, type Rounds } from "./report.ts";
import { writeResults } from "./results.ts";
import type { BenchmarkRow } from "./rows.ts";
import { LoadedBroker } from "./steady/loaded-broker.ts";

const partitions = 48;
const consumers = 3;
const batchesPerTurn = 12;
/** The backlog is written for this long. It stays in the page cache. */
const backlogMs = 700;

const kinds = ["write", "write and read", "read a backlog"] as const;
const works = kinds.flatMap((kind) =>
  (["plain text", "TLS"] as const).flatMap((security) =>
    [1, 10, 100].map((size) => ({ kind, security, size, title: `${kind}, ${security}, batches of ${size}` })),
  ),
);
type Work = (typeof works)[number];

/** On a slow machine, a broker can miss the default session of nine seconds, and would be fenced. */
const longSession = { "broker.session.timeout.ms": "120000" };
const allCores = { "samsa.cores": "auto" };
const isRead = ({ kind }: Work): boolean => kind === "write and read";
const any = (): boolean => true;

/** The JVM's compilers need longer steps than V8's. */
const nodes = [
  { key: "apache-kafka", kind: "apache-kafka", settings: {}, warmUpShare: 0.4, does: any },
  { key: "unsynced", kind: "samsa", settings: allCores, warmUpShare: 0.1, does: any },
  { key: "synced", kind: "samsa", settings: { ...allCores, ...withSyncs }, warmUpShare: 0.2, does: isRead },
] as const;

interface Mean {
  readonly title: string;
  readonly has: (work: Work) => boolean;
  readonly limits?: BenchmarkRow["ratio"];
}

const backlog = (security: Work["security"], limits: Mean["limits"]): Mean => ({
  title: `mean of the backlogs, ${security}`,
  has: (work) => work.kind === "read a backlog" && work.security === security,
  limits,
});
const withReaders: Mean = { title: "mean of writing and reading", has: isRead };

const tables: readonly { readonly key: string; readonly heading: string; readonly means: readonly Mean[] }[] = [
  {
    key: "unsynced",
    heading: "Both without syncs",
    means: [
      { title: "mean of live traffic", has: ({ kind }) => kind !== "read a backlog", limits: { needed: 2, aim: 2.5 } },
      withReaders,
      backlog("plain text", { needed: 0.9, aim: 1.2 }),
      backlog("TLS", { needed: 1.4, aim: 2 }),
    ],
  },
  {
    key: "synced",
    heading: "Samsa with its syncs, Apache Kafka without",
    means: [{ ...withReaders, limits: { needed: 1.4, aim: 2 } }],
  },
];

export async function runWholeBench(words: readonly string[]): Promise<void> {
  const { roundMs, chosen, isShort } = parseOrExit(
    () => parseOptions(words),
    "npm run bench -- whole [--seconds 3] [--works PATTERN] [--short]",
  );
  install(["kafka"]);
  bundleSamsa();
  using ballast = isShort ? undefined : new PageCacheBallast();
  // The first filling takes up to a minute, in which a broker could lose its session.
  ballast?.fill();
  await using started = new AsyncDisposableStack();
  const participants: Participant[] = [];
  for (const { key, kind, settings, warmUpShare, does } of nodes.filter(({ does }) => chosen.some(does))) {
    const node = started.use(await LoadedBroker.start(kind, { ...longSession, ...settings }));
    const takeTurn = async (share: number): Promise<Map<string, Cost>> => {
      const costs = new Map<string, Cost>();
      for (const work of chosen.filter(does))
        costs.set(work.title, await measure(node, work, roundMs * share, ballast));
      return costs;
    };
    participants.push({ key, warmUpShare, takeTurn });
  }
  const page = printTables(await measureInTurns(participants, isShort));
  if (!isShort && chosen.length === works.length) writeResults(["whole", ...words].join(" "), "The whole job", page);
}

function parseOptions(words: readonly string[]): { roundMs: number; chosen: Work[]; isShort: boolean } {
  const text = (value: string) => ({ type: "string", default: value }) as const;
  const options = { seconds: text("3"), works: text(""), short: { type: "boolean" } } as const;
  const { values } = parseArgs({ args: [...words], options });
  const chosen = works.filter(({ title }) => new RegExp(values.works).test(title));
  if (chosen.length === 0) throw new Error(`--works matches no work, such as "${works[0]!.title}"`);
  return { roundMs: 1000 * parseCount("seconds", values.seconds, 1), chosen, isShort: values.short === true };
}

/** The amount is in thousand records. */
async function measure(
  node: LoadedBroker,
  { kind, security, size }: Work,
  durationMs: number,
  ballast: PageCacheBallast | undefined,
): Promise<Cost> {
  const topic = await node.createTopic(partitions);
  const leaders = await findLeaders(node.listeners[security], topic);
  await waitForLeaders(topic, leaders);
  ballast?.fill();
  const options = { batchesPerTurn, consumers: kind === "write and read" ? consumers : 0 };
  const write = preparedLoad(prepareBatches("orders", "lz4", size), options);
  if (kind === "read a backlog") {
    await write(topic, leaders, Math.min(backlogMs, durationMs));
    await node.sync();
  }
  const load = kind === "read a backlog" ? backlogLoad(consumers) : write;
  const [{ records, seconds }, cpuSeconds] = await node.broker.cpuOf(() => load(topic, leaders, durationMs));
  await (ballast?.fillDuring(node.removeTopics()) ?? node.removeTopics());
  return { amount: records / 1000, seconds, cpuSeconds };
}

/** Returns the figures as Markdown. A mean is left out unless all its works have run. */
function printTables(rounds: Rounds): string {
  const rows = rowsOf(rounds, { rate: "thousand records/s", cpu: "broker's CPU-ns/record" });
  const withMeans = rounds.map(
    (round) => new Map(Array.from(round, ([key, figures]) => [key, new Map([...figures, ...meansOf(figures)])])),
  );
  const sections = tables.flatMap(({ key, heading, means }) => {
    if (!rounds[0]!.has(key)) return [];
    console.log(`\n${heading}`);
    const meanRows = means.map(({ title, limits }): [string, BenchmarkRow] => [
      title,
      { work: title, unit: "thousand records/s", higherIsBetter: true, ...(limits && { ratio: limits }) },
    ]);
    const { markdown } = printComparison("whole", asSamsa(withMeans, key), {
      ...Object.fromEntries(meanRows),
      ...rows,
    });
    return `## ${heading}\n\n${markdown}`;
  });
  return sections.join("\n");
}

function meansOf(figures: ReadonlyMap<string, number>): [string, number][] {
  const rateOf = ({ title }: Work): number => figures.get(`rate ${title}`) ?? Number.NaN;
  return tables.flatMap(({ means }) =>
    means.map(({ title, has }): [string, number] => [title, geometricMean(works.filter(has).map(rateOf))]),
  );
}
