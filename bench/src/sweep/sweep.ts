/**
 * `npm run bench -- sweep`: throughput and CPU for each kind of record, codec and batch size, beside Apache Kafka and
 * earlier releases. The results are written after each turn, so a failure or an interruption loses only that turn.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { cpus } from "node:os";
import { dirname } from "node:path";
import { install } from "@samsa/interop-tests/install";
import { bundleSamsa } from "../beside-kafka.ts";
import { PageCacheBallast } from "../page-cache-ballast.ts";
import { type CodecName, prepareBatches, type RecordKind } from "../prepared/batches.ts";
import { type Load, preparedLoad, requestBytesMax } from "../prepared/loads.ts";
import { drawSweep } from "./chart.ts";
import { parseSweepOptions, type SweepOptions, sweepUsage } from "./options.ts";
import { formatFigures, formatSummary, type Sample, summarize } from "./summary.ts";
import { SweptBroker } from "./swept-broker.ts";

/** One turn of a broker: a load for each size. */
interface Series {
  readonly kind: RecordKind;
  readonly codec: CodecName;
  readonly sizes: number[];
  readonly loads: Load[];
}

interface Results {
  readonly samples: Sample[];
  readonly failures: string[];
}

/** Starts the worker threads that have ended during the turns of other brokers. */
const leadInMs = 500;

export async function runSweepBench(words: readonly string[]): Promise<void> {
  const [options, allSeries] = planOrExit(words);
  mkdirSync(dirname(options.out), { recursive: true });
  if (options.brokers.includes("kafka")) install(["kafka"], console.error);
  bundleSamsa();
  using ballast = new PageCacheBallast();
  await using started = new AsyncDisposableStack();
  const warmUpLoads = allSeries.filter(({ kind }) => kind === allSeries[0]?.kind).flatMap(({ loads }) => loads);
  const brokers = options.brokers.map((name) => started.use(new SweptBroker(name, warmUpLoads, ballast)));
  for (const broker of brokers) await broker.start();
  const results: Results = { samples: [], failures: [] };
  const [turns, startMs] = [options.rounds * allSeries.length * brokers.length, performance.now()];
  let done = 0;
  for (let round = 1; round <= options.rounds; round++)
    for (const series of allSeries)
      for (const broker of round % 2 === 1 ? brokers : brokers.toReversed()) {
        const outcome = await takeTurn(broker, series, round, options.cellMs, results);
        done++;
        writeResults(options, results, turns - done);
        const minutesLeft = Math.ceil((((performance.now() - startMs) / done) * (turns - done)) / 60_000);
        console.error(`[${done}/${turns}, ${minutesLeft} min left] ${outcome}`);
      }
  console.log(writeResults(options, results, 0));
  console.error(`Wrote ${options.out}.md, .json, -rate.svg and -cpu.svg`);
  const { missed } = summarize(results.samples);
  for (const text of missed) console.error(`Missed: ${text}.`);
  if (results.failures.length > 0 || missed.length > 0) process.exitCode = 1;
}

function planOrExit(words: readonly string[]): [SweepOptions, Series[]] {
  try {
    const options = parseSweepOptions(words);
    const all = options.kinds.flatMap((kind) => options.codecs.map((codec) => seriesOf(kind, codec, options.sizes)));
    const possible = all.filter(({ loads }) => loads.length > 0);
    if (possible.length === 0) throw new Error("no batch fits into a request");
    return [options, possible];
  } catch (error) {
    console.error(`${(error as Error).message}\n${sweepUsage}`);
    process.exit(2);
  }
}

function seriesOf(kind: RecordKind, codec: CodecName, sizes: readonly number[]): Series {
  const series: Series = { kind, codec, sizes: [], loads: [] };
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

/** Adds to `results`, and resolves with a line for the progress. */
async function takeTurn(
  broker: SweptBroker,
  { kind, codec, sizes, loads }: Series,
  round: number,
  cellMs: number,
  results: Results,
): Promise<string> {
  const name = `round ${round}: ${kind}, ${codec}: ${broker.name}`;
  try {
    if (codec !== "none") await broker.measure(loads.slice(-1), leadInMs);
    const measured = await broker.measure(loads, cellMs);
    for (const [index, figures] of measured.entries())
      results.samples.push({ kind, codec, size: sizes[index]!, broker: broker.name, round, ...figures });
    return `${name}: ${measured.map(formatFigures).join(" | ")}`;
  } catch (error) {
    results.failures.push(`${name}: ${String(error).split("\n")[0]}`);
    return `${name}: ${error}`;
  }
}

/** Returns the text for the standard output. */
function writeResults({ out, cellMs, isJson }: SweepOptions, results: Results, turnsLeft: number): string {
  const summary = summarize(results.samples);
  const machine = `${cpus().length} cores (${cpus()[0]?.model ?? "?"}), Node ${process.version}`;
  const title = turnsLeft === 0 ? "sweep" : `unfinished sweep (turns left: ${turnsLeft})`;
  const caption = `${title}, ${results.samples.at(-1)?.round ?? 0} × ${cellMs} ms for each cell, ${machine}`;
  const markdown = `${formatSummary(summary, results.failures)}\n\n${caption}`;
  const rounded = (_: string, value: unknown): unknown =>
    typeof value === "number" ? Number(value.toFixed(4)) : value;
  const json = JSON.stringify({ caption, ...summary, ...results }, rounded);
  writeFileSync(`${out}.json`, `${json}\n`);
  writeFileSync(`${out}.md`, `${markdown}\n`);
  for (const figure of ["rate", "cpu"] as const)
    writeFileSync(`${out}-${figure}.svg`, drawSweep(summary, figure, caption));
  return isJson ? json : markdown;
}
