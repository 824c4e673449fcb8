/** The problems that the servers report to `samsa health`. All pages of a login share one request for each server. */
import type { ProblemSource } from "@samsa/health/problems";
import type { ConsoleContext } from "../context.ts";
import { errorMessageOf } from "../failure.ts";
import { cacheRecentResult } from "../platform/shared-reading.ts";
import type { KnownProblems } from "./status.ts";

function problemsOf(sourceOf: (context: ConsoleContext) => ProblemSource | undefined) {
  const list = cacheRecentResult(async (context) => (await sourceOf(context)?.list()) ?? []);
  return (context: ConsoleContext): Promise<KnownProblems> =>
    list(context).then(
      (problems) => {
        const byOwner = Map.groupBy(problems, ({ owner }) => (owner.kind === "topic" ? "" : owner.name));
        return { of: (owner) => byOwner.get(owner) ?? [] };
      },
      (error: unknown) => ({ failure: errorMessageOf(error) }),
    );
}

export const readConnectorProblems = problemsOf(({ connect }) => connect?.problems);
export const readQueryProblems = problemsOf(({ sql }) => sql?.problems);
export const readTableProblems = problemsOf(({ tables }) => tables?.problems);
