/**
 * Records the outcome of the steps of every run.
 *
 * Invariant: a recorded pass means that the whole step has passed with the files of that commit.
 */
import { spawnSync } from "node:child_process";
import type { Step } from "../steps.ts";
import { appendFailure, appendPass, recordsOfRuns } from "./passes.ts";
import { root } from "./tiers.ts";

/** Any other variable of Samsa may shorten a test, as `SAMSA_SEED` and `SAMSA_PAGE` do. */
const harmlessVariable = /^SAMSA_((FIRST_SEED|RECORD_TIMES|INTEROP_CACHE|CHROMIUM)=|INTEROP_BROKER=samsa$)/;
/** Options of Node can select tests, and its runner starts no file from within another test. */
const selectingVariable = /^(SAMSA_|NODE_OPTIONS=.*--test-|NODE_TEST_CONTEXT=)/;

const loggedReasons = new Set<string>();

/** Call this before the steps start, and its result when each of them ends. */
export function startRecording(steps: readonly Step[]): (step: Step, isPass: boolean) => void {
  const commit = steps.some(({ isRecorded }) => isRecorded) ? readUnchangedCommit() : undefined;
  return (step, isPass) => {
    if (!step.isRecorded) return;
    const variable = selectingVariableOf(step);
    if (variable !== undefined) logOnce(`${variable} is set`);
    else if (commit === undefined) logOnce("the files are not those of a commit");
    else if (commit !== readUnchangedCommit()) logOnce("the files have changed during the run");
    else if (isPass) appendPass(step.name, commit);
    else appendFailure(step.name);
  };
}

/** Returns undefined if there are uncommitted changes, or if there is no git or no repository. */
function readUnchangedCommit(): string | undefined {
  // Without the first option, a git command of the developer could find the index locked.
  const status = ["--no-optional-locks", "status", "--porcelain=v2", "--branch", "--untracked-files=normal"];
  const paths = recordsOfRuns.map((file) => `:!${file}`);
  const result = spawnSync("git", [...status, "--", ...paths], { cwd: root, encoding: "utf8" });
  if (result.status !== 0 || /^[^#]/m.test(result.stdout)) return undefined;
  return /^# branch\.oid ([\da-f]{9})/m.exec(result.stdout)?.[1];
}

/** A variable that the step sets itself is part of the step. */
function selectingVariableOf({ environment = {} }: Step): string | undefined {
  return Object.keys(process.env).find((name) => {
    const assignment = `${name}=${process.env[name]}`;
    return !(name in environment) && selectingVariable.test(assignment) && !harmlessVariable.test(assignment);
  });
}

function logOnce(reason: string): void {
  if (!loggedReasons.has(reason)) console.log(`Passes are not recorded, because ${reason}.`);
  loggedReasons.add(reason);
}
