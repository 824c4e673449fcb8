/** The program of `.ci/run`. */
import { execFileSync } from "node:child_process";
import { parseArgs } from "node:util";
import { installFor } from "../../tests/interop/src/suite-steps.ts";
import { withChecks } from "../check.ts";
import { report, runSteps, type Step, type StepResult } from "../steps.ts";
import { core, shareOf } from "./share.ts";
import { filesOfTier, root } from "./tiers.ts";
import { recordTimes, secondsOf } from "./times.ts";

/** On a slow machine, or after long installations, the share ends here. The core always runs to its end. */
const deadlineMs = 19 * 60_000;
/** The suites' timeouts and the size of the share assume this. */
const concurrency = 2;
const hashLength = 7;

const usage = `.ci/run                  npm test, the core of the other tiers, and this commit's share of the rest
.ci/run --share COMMIT   only the share of that commit, without retries or a deadline
.ci/run --list           prints the core and the share`;

/** A hash need not be in this clone. */
function hashOf(revision: string): string {
  if (/^[0-9a-f]{7,}$/.test(revision)) return revision;
  return execFileSync("git", ["rev-parse", "--verify", revision], { cwd: root, encoding: "utf8", stdio: "pipe" });
}

function argumentsOrExit(): { commit: string; isList: boolean; isShareOnly: boolean } {
  try {
    const { values } = parseArgs({
      options: { share: { type: "string" }, list: { type: "boolean" }, help: { type: "boolean", short: "h" } },
    });
    if (values.help) {
      console.log(usage);
      process.exit(0);
    }
    const commit = hashOf(values.share ?? "HEAD").slice(0, hashLength);
    return { commit, isList: values.list === true, isShareOnly: values.share !== undefined };
  } catch (error) {
    console.error(`${(error as Error).message.trim()}\n\n${usage}`);
    process.exit(2);
  }
}

const { commit, isList, isShareOnly } = argumentsOrExit();
const share = shareOf(commit);
const howToRepeat = `To repeat the share: .ci/run --share ${commit}`;

function list(title: string, steps: readonly Step[]): void {
  console.log(`── ${title}`);
  for (const step of steps) console.log(`${String(secondsOf(step)).padStart(5)} s  ${step.name}`);
}

function runShare(): Promise<StepResult[]> {
  installFor(share);
  return runSteps(share, { concurrency });
}

async function runEverything(): Promise<StepResult[]> {
  console.log("── npm test");
  const quick = await runSteps(withChecks(filesOfTier("quick")));
  console.log(
    `\n── after ${Math.round(process.uptime())} s: ${core.length} core steps, and a share of ${share.length}`,
  );
  console.log(howToRepeat);
  installFor([...core, ...share]);
  const limited = share.map((step) => ({ ...step, deadlineMs }));
  // The longest step of the share starts first, or the deadline would always stop it.
  const steps = [...limited.slice(0, 1), ...core, ...limited.slice(1)];
  // These tests use real time, and a neighbour that starts several JVMs can take both cores.
  const retried = steps.map((step) => ({ ...step, isRetried: true }));
  return [...quick, ...(await runSteps(retried, { concurrency }))];
}

if (isList) {
  list("core", core);
  list(`share of ${commit}`, share);
} else {
  const results = await (isShareOnly ? runShare() : runEverything());
  recordTimes(results);
  report(".ci/run", results);
  console.log(howToRepeat);
}
