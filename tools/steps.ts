/** Runs checks and tests as processes, several at a time. Prints a line for each name, the failures, and the totals. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { availableParallelism } from "node:os";
import { basename, join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { isRepeatable } from "./tests/repetition.ts";
import { runScheduled, type Schedule } from "./tests/schedule.ts";

export interface Step {
  /** Steps with the same name share a line. */
  readonly name: string;
  /** Arguments for the Node that runs this file. */
  readonly node: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** The process is killed after this time. A test's own timeout cannot end an endless loop. */
  readonly timeoutMs?: number;
  /** After a failed start or a timeout, the step runs once more at the end, alone. Both runs are printed. */
  readonly mayRepeat?: boolean;
}

export interface StepResult {
  readonly step: Step;
  readonly status: "ok" | "FAILED" | "HANGS" | "repeated";
  readonly seconds: number;
  readonly output: string;
}

interface RunOptions extends Partial<Schedule<Step>> {
  /** Prints the output of each step while it runs. */
  readonly isVerbose?: boolean;
}

const root = join(import.meta.dirname, "..");
const defaultTimeoutMs = 15 * 60_000;
/** A process that has left its group can keep the pipes open. */
const drainMsMax = 5000;
const failureLinesMax = 150;
const hasProcessGroups = process.platform !== "win32";
const running = new Set<ChildProcess>();

/** Continues after a failure. The longest steps should come first. */
export async function runSteps(steps: readonly Step[], options: RunOptions = {}): Promise<StepResult[]> {
  const { isVerbose = false, ...schedule } = options;
  const results: StepResult[] = [];
  const run = async (step: Step): Promise<void> => {
    results.push(await runStep(step, isVerbose));
    const finished = results.filter((result) => result.step.name === step.name);
    if (finished.length === steps.filter(({ name }) => name === step.name).length) printLine(step.name, finished);
  };
  await runScheduled(steps, run, { concurrency: availableParallelism(), ...schedule });
  for (const [index, first] of results.entries()) {
    if (first.status !== "FAILED" || first.step.mayRepeat !== true || !isRepeatable(first.output)) continue;
    printFailure(first);
    const second = await runStep(first.step, isVerbose);
    results[index] = second.status === "ok" ? { ...second, status: "repeated" } : second;
    printLine(`${first.step.name}, second run`, [second]);
  }
  return results;
}

/** Prints the failures and the totals, sets the exit code, and returns whether all steps have passed. */
export function report(title: string, results: readonly StepResult[]): boolean {
  const failed = results.filter(({ status }) => status !== "ok" && status !== "repeated");
  for (const result of failed) printFailure(result);
  console.log();
  for (const result of results) if (result.status !== "ok") printLine(result.step.name, [result]);
  for (const name of ["tests", "suites", "pass", "fail", "cancelled", "skipped", "todo"])
    console.log(`ℹ ${name} ${total(name, results)}`);
  console.log(`ℹ duration_ms ${Math.round(performance.now())}`);
  console.log(`${title} ${failed.length > 0 ? "FAILED" : "passed"}`);
  if (failed.length > 0) process.exitCode = 1;
  return failed.length === 0;
}

async function runStep(step: Step, isVerbose: boolean): Promise<StepResult> {
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.off(signal, interrupt).on(signal, interrupt);
  const { timeoutMs = defaultTimeoutMs } = step;
  const startedMs = performance.now();
  const child = spawn(process.execPath, step.node, {
    cwd: root,
    env: { ...process.env, ...step.environment },
    stdio: ["ignore", "pipe", "pipe"],
    detached: hasProcessGroups,
  });
  running.add(child);
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding("utf8").on("data", (text: string) => {
      output += text;
      if (isVerbose) process.stdout.write(text);
    });
    child.once("exit", () => setTimeout(() => stream.destroy(), drainMsMax).unref());
  }
  let failure: StepResult["status"] = "FAILED";
  const timer = setTimeout(() => {
    failure = "HANGS";
    output += `\nkilled after ${timeoutMs / 1000} s`;
    kill(child, "SIGKILL");
  }, timeoutMs);
  const [code] = await once(child, "close");
  clearTimeout(timer);
  // A failed test can leave servers running.
  kill(child, "SIGKILL");
  running.delete(child);
  const seconds = (performance.now() - startedMs) / 1000;
  output = stripVTControlCharacters(output);
  if (code === 0 && hasRunNoTest(step, output)) return { step, status: "FAILED", seconds, output: "No test has run." };
  return { step, status: code === 0 ? "ok" : failure, seconds, output };
}

/** Node's runner then reports the file itself as a passed test. */
function hasRunNoTest({ node }: Step, output: string): boolean {
  const file = basename(node.at(-1) ?? "");
  const isOfFile = (line: string): boolean => line.startsWith("✔ ") && line.includes(`${file} (`);
  return file.endsWith(".test.ts") && output.split("\n").some(isOfFile);
}

function kill(child: ChildProcess, signal: NodeJS.Signals): void {
  try {
    if (hasProcessGroups && child.pid !== undefined) process.kill(-child.pid, signal);
    else child.kill(signal);
  } catch {
    // The group has no processes left.
  }
}

/** The terminal's signals do not reach other process groups. */
function interrupt(): void {
  for (const child of running) kill(child, "SIGTERM");
  process.exit(1);
}

/** Adds up a line of the summaries of Node's test runner. */
function total(name: string, results: readonly StepResult[]): number {
  const pattern = new RegExp(`(?<=^ℹ ${name} )\\d+`, "gm");
  return results.reduce((sum, { output }) => sum + Number(output.match(pattern)?.at(-1) ?? 0), 0);
}

function printLine(name: string, results: readonly StepResult[]): void {
  const status = results.find((result) => result.status !== "ok")?.status ?? "ok";
  const seconds = results.reduce((sum, result) => sum + result.seconds, 0);
  const tests = total("tests", results);
  const count = tests === 0 ? "" : ` (${tests} ${tests === 1 ? "test" : "tests"})`;
  console.log(`${status.padEnd(8)} ${seconds.toFixed(1).padStart(6)} s  ${name}${count}`);
}

/** The cause of a crash is not in the runner's list of failures but before it, so only passed tests are left out. */
function printFailure({ step, output }: StepResult): void {
  const [log = "", failures = ""] = output.split("✖ failing tests:");
  const lines = log.split("\n").filter((line) => !/^\s*[✔▶]|^ℹ \w+ [\d.]+$|^$/.test(line));
  const shown = [...lines.slice(-failureLinesMax), ...failures.split("\n", failureLinesMax)];
  console.log(`\n── ${step.name} failed\n${shown.join("\n")}`);
}
