/** Runs rounds of the same work on Samsa and on Apache Kafka, which take turns at going first. */
import { execFileSync } from "node:child_process";
import { existsSync, statSync, writeFileSync } from "node:fs";
import { cpus, loadavg } from "node:os";
import { join } from "node:path";
import type { BrokerKind } from "@samsa/interop-tests/targets";
import { type BrokerName, titleOf } from "./broker-names.ts";
import type { Measurements } from "./broker-turn.ts";
import { type Baseline, compareWithLimits, formatFigures, formatMarkdownReport, type Rounds } from "./report.ts";

const root = join(import.meta.dirname, "..", "..");

/** Returns the figures as Markdown. The exit code is 1 if a limit is missed. */
export async function compareWithKafka(
  run: { readonly name: string; readonly rounds: number; readonly rows: Parameters<typeof compareWithLimits>[1] },
  measure: (kind: BrokerKind) => Promise<Measurements>,
): Promise<string> {
  bundleSamsa();
  const rounds: Map<BrokerKind, Measurements>[] = [];
  for (let round = 1; round <= run.rounds; round++) {
    const figures = new Map<BrokerKind, Measurements>();
    const kinds: readonly BrokerKind[] = ["samsa", "apache-kafka"];
    for (const kind of round % 2 === 1 ? kinds : kinds.toReversed()) {
      const measured = await measure(kind);
      figures.set(kind, measured);
      const summary = Array.from(measured, ([key, value]) => `${key} ${value.toFixed(2)}`);
      console.log(`round ${round}: ${kind}: ${summary.join(", ")}; load of the machine ${loadavg()[0]?.toFixed(1)}`);
    }
    rounds.push(figures);
  }
  return printComparison(run.name, rounds, run.rows).markdown;
}

/** Yields each participant with each round, counted from 0. Every second round has the reverse order. */
export function* inTurns<Participant>(
  participants: readonly Participant[],
  rounds: number,
): Generator<[round: number, participant: Participant]> {
  for (let round = 0; round < rounds; round++)
    for (const participant of round % 2 === 0 ? participants : participants.toReversed()) yield [round, participant];
}

/** It takes half a minute, so it is skipped if no source has changed. Each other build removes the stamp. */
export function bundleSamsa(): void {
  const list = ["ls-files", "-z", "--cached", "--others", "--exclude-standard", "packages", "package-lock.json"];
  const changedMs = execFileSync("git", list, { cwd: root, encoding: "utf8" })
    .split("\0")
    .slice(0, -1)
    .reduce((latest, path) => Math.max(latest, statSync(join(root, path), { throwIfNoEntry: false })?.ctimeMs ?? 0), 0);
  const stamp = join(root, "dist", `.bench-${changedMs}`);
  if (existsSync(stamp)) return;
  execFileSync(process.execPath, [join(root, "packages/samsa/tools/bundle.ts")], {
    stdio: ["ignore", process.stderr, "inherit"],
  });
  writeFileSync(stamp, "");
}

/** Returns the figures without their limits, as Markdown. The exit code is 1 if a limit is missed. */
export function printComparison(
  name: string,
  rounds: Rounds,
  rows: Parameters<typeof compareWithLimits>[1],
  rival?: Baseline,
): { markdown: string; caption: string } {
  const results = compareWithLimits(rounds, rows, rival);
  const machine = `${cpus().length} cores (${cpus()[0]?.model ?? "?"}), Node ${process.version}`;
  const caption = `${name} run, ${rounds.length === 1 ? "one round" : `${rounds.length} rounds`}, ${machine}`;
  console.log(`\n${formatMarkdownReport(results, rival)}\n\n${caption}`);
  if (results.some(({ verdict }) => verdict === "missed")) process.exitCode = 1;
  return { markdown: `${formatFigures(results, rival)}\n\n${caption}\n`, caption };
}

/** Does that for each of the brokers beside Samsa. */
export function printComparisons(
  name: string,
  rounds: Rounds,
  brokers: readonly BrokerName[],
  rowsBeside: (peer: BrokerName) => Parameters<typeof compareWithLimits>[1],
): { markdown: string; caption: string } {
  const peers = brokers.filter((broker) => broker !== "samsa");
  const tables = (peers.length > 0 ? peers : (["kafka"] as const)).map((key) =>
    printComparison(name, rounds, rowsBeside(key), { key, title: titleOf(key) }),
  );
  return { markdown: tables.map(({ markdown }) => markdown).join("\n"), caption: tables[0]!.caption };
}
