/**
 * `npm run bench -- sweep`: throughput and CPU for each kind of record, codec and batch size, beside Apache Kafka, the
 * floor and, on request, earlier releases. Weak cells then get long rounds. The results are written after each turn, so a failure or
 * an interruption loses only that turn.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { cpus } from "node:os";
import { dirname } from "node:path";
import { install } from "@samsa/interop-tests/install";
import { parseOrExit } from "../arguments.ts";
import { bundleSamsa } from "../beside-kafka.ts";
import { PageCacheBallast } from "../page-cache-ballast.ts";
import { prepareBatches } from "../prepared/batches.ts";
import { type Load, preparedLoad, requestBytesMax } from "../prepared/loads.ts";
import { drawSweep } from "./chart.ts";
import { parseSweepOptions, type Selection, type SweepOptions, sweepUsage } from "./options.ts";
import { formatFigures, formatSummary, formatTable, isWeak, type Sample, type Summary, summarize } from "./summary.ts";
import { SweptBroker } from "./swept-broker.ts";

/** One turn of a broker: a load for each size. */
interface Series extends Selection {
  readonly loads: readonly Load[];
}

/** The rounds of all cells, or the long ones of the weak cells. */
interface Pass {
  readonly allSeries: readonly Series[];
  readonly brokers: readonly SweptBroker[];
  readonly cellMs: number;
  /** Gets the figures. */
  readonly samples: Sample[];
}

interface Results {
  readonly samples: Sample[];
  /** Those of the weak cells' second pass. */
  readonly confirmations: Sample[];
  readonly failures: string[];
}

/** The brokers of the second pass. */
const confirming = ["samsa", "kafka"] as const;
/** Starts the worker threads that have ended during the turns of other brokers. */
const leadInMs = 500;

export async function runSweepBench(words: readonly string[]): Promise<void> {
  const [options, allSeries] = parseOrExit(() => plan(words), sweepUsage);
  const { cellMs, confirmMs } = options;
  mkdirSync(dirname(options.out), { recursive: true });
  if (options.brokers.includes("kafka")) install(["kafka"], console.error);
  bundleSamsa();
  using ballast = new PageCacheBallast();
  await using started = new AsyncDisposableStack();
  // One kind of record is enough for each codec.
  const warmUpLoads = allSeries
    .filter(({ kind, codec }) => kind === allSeries.find((series) => series.codec === codec)?.kind)
    .flatMap(({ loads }) => loads);
  const brokers = options.brokers.map((name) => started.use(new SweptBroker(name, warmUpLoads, ballast)));
  for (const broker of brokers) await broker.start();
  const results: Results = { samples: [], confirmations: [], failures: [] };
  await runPass({ allSeries, brokers, cellMs, samples: results.samples }, options, results);
  if (cellMs < confirmMs) {
    const weakCells = summarize(results.samples).cells.filter((cell) => isWeak(cell, "kafka"));
    const weak = weakCells.map(({ kind, codec, size }) => seriesOf({ kind, codec, sizes: [size] }));
    const both = brokers.filter(({ name }) => confirming.some((each) => each === name));
    await runPass(
      { allSeries: weak, brokers: both, cellMs: confirmMs, samples: results.confirmations },
      options,
      results,
    );
  }
  console.log(writeResults(options, results, 0));
  console.error(`Wrote ${options.out}.md, .json, -rate.svg and -cpu.svg`);
  const { missed } = summaryOf(options, results);
  for (const text of missed) console.error(`Missed: ${text}.`);
  if (results.failures.length > 0 || missed.length > 0) process.exitCode = 1;
}

function plan(words: readonly string[]): [SweepOptions, Series[]] {
  const options = parseSweepOptions(words);
  const possible = options.selections.map(seriesOf).filter(({ loads }) => loads.length > 0);
  if (possible.length === 0) throw new Error("no batch fits into a request");
  return [options, possible];
}

function seriesOf({ kind, codec, sizes }: Selection): Series {
  const series = { kind, codec, sizes: [] as number[], loads: [] as Load[] };
  for (const size of sizes) {
    const batches = prepareBatches(kind, codec, size);
    if (batches.every(({ length }) => length <= requestBytesMax)) {
      series.sizes.push(size);
      series.loads.push(preparedLoad(batches));
    } else {
      console.error(`${kind}, ${codec}: batches of ${size} are left out, because they exceed 1 MiB`);
    }
  }
  return series;
}

async function runPass(pass: Pass, options: SweepOptions, results: Results): Promise<void> {
  const [turns, startMs] = [options.rounds * pass.allSeries.length * pass.brokers.length, performance.now()];
  let done = 0;
  for (let round = 1; round <= options.rounds; round++)
    for (const series of pass.allSeries)
      for (const broker of round % 2 === 1 ? pass.brokers : pass.brokers.toReversed()) {
        const outcome = await takeTurn(broker, series, round, pass, results.failures);
        done++;
        writeResults(options, results, turns - done);
        const minutesLeft = Math.ceil((((performance.now() - startMs) / done) * (turns - done)) / 60_000);
        console.error(`[${done}/${turns}, ${minutesLeft} min left] ${outcome}`);
      }
}

/** Adds to `samples` or `failures`, and resolves with a line for the progress. */
async function takeTurn(
  broker: SweptBroker,
  { kind, codec, sizes, loads }: Series,
  round: number,
  { cellMs, samples }: Pass,
  failures: string[],
): Promise<string> {
  const name = `round ${round}: ${kind}, ${codec}, ${sizes.join()}: ${broker.name}`;
  try {
    if (codec !== "none") await broker.measure(loads.slice(-1), leadInMs);
    const measured = await broker.measure(loads, cellMs);
    for (const [index, figures] of measured.entries())
      samples.push({ kind, codec, size: sizes[index]!, broker: broker.name, round, ...figures });
    return `${name}: ${measured.map(formatFigures).join(" | ")}`;
  } catch (error) {
    failures.push(`${name}: ${String(error).split("\n")[0]}`);
    return `${name}: ${error}`;
  }
}

function summaryOf({ cellMs, confirmMs }: SweepOptions, { samples, confirmations }: Results): Summary {
  return summarize(samples, confirmMs > 0 && cellMs >= confirmMs ? samples : confirmations);
}

/** Returns the text for the standard output. */
function writeResults(options: SweepOptions, results: Results, turnsLeft: number): string {
  const { out, cellMs, confirmMs, isJson } = options;
  const summary = summaryOf(options, results);
  const machine = `${cpus().length} cores (${cpus()[0]?.model ?? "?"}), Node ${process.version}`;
  const title = turnsLeft === 0 ? "sweep" : `unfinished sweep (turns left: ${turnsLeft})`;
  const caption = `${title}, ${results.samples.at(-1)?.round ?? 0} × ${cellMs} ms for each cell, ${machine}`;
  const confirmations = [`The weak cells in rounds of ${confirmMs} ms:`, formatTable(confirming, summary.confirmed)];
  const parts = [
    formatSummary(summary, results.failures),
    caption,
    ...(results.confirmations.length > 0 ? confirmations : []),
  ];
  const markdown = parts.join("\n\n");
  const rounded = (_: string, value: unknown): unknown =>
    typeof value === "number" ? Number(value.toFixed(4)) : value;
  // The files are published, so they leave out the limits.
  const json = JSON.stringify({ caption, ...summary, ...results, missed: undefined }, rounded);
  writeFileSync(`${out}.json`, `${json}\n`);
  writeFileSync(`${out}.md`, `${markdown}\n`);
  for (const figure of ["rate", "cpu"] as const)
    writeFileSync(`${out}-${figure}.svg`, drawSweep(summary, figure, caption));
  return isJson ? json : markdown;
}
