/** A problem of a connector, query or table. Code and subject identify it within its owner. */
import { type ProblemCode, type ProblemSeverity, problemKinds, problemSeverities } from "./catalogue.ts";

export interface Problem {
  readonly code: ProblemCode;
  readonly severity: ProblemSeverity;
  /** The table, topic or group that it affects; empty for the whole owner. */
  readonly subject: string;
  /** What was observed, in whole sentences. They can quote records. */
  readonly details: readonly string[];
}

export type RaiseProblem = (problem: Problem) => void;

/** Selects the problems to acknowledge. A missing field matches all. */
export interface ProblemFilter {
  readonly code?: string | undefined;
  readonly subject?: string | undefined;
}

export const problemDetailsMax = 10;

/** What has retried or stood still for so long is a problem. */
export const stalledMsMin = 60_000;

export function createProblem(code: ProblemCode, subject: string, ...details: readonly string[]): Problem {
  return { code, severity: problemKinds[code].severity, subject, details };
}

/** Returns one problem with the details that are set, or none. */
export function problemIfAny(code: ProblemCode, subject: string, details: readonly (string | undefined)[]): Problem[] {
  const present = details.flatMap((detail) => detail || []).slice(0, problemDetailsMax);
  return present.length === 0 ? [] : [createProblem(code, subject, ...present)];
}

export const problemKey = ({ code, subject }: Pick<Problem, "code" | "subject">): string => `${code} ${subject}`;

export const compareSeverities = (a: Pick<Problem, "severity">, b: Pick<Problem, "severity">): number =>
  problemSeverities.indexOf(a.severity) - problemSeverities.indexOf(b.severity);

/** Returns one problem for each code and subject, the worst first. */
export function mergeProblems<Each extends Problem>(problems: Iterable<Each>): Each[] {
  const merged = new Map<string, Each>();
  for (const problem of problems) {
    const details = new Set([...(merged.get(problemKey(problem))?.details ?? []), ...problem.details]);
    merged.set(problemKey(problem), { ...problem, details: [...details].slice(0, problemDetailsMax) });
  }
  return [...merged.values()].sort(compareSeverities);
}

export function canAcknowledge(
  problem: Problem,
  { code = problem.code, subject = problem.subject }: ProblemFilter = {},
): boolean {
  return problemKinds[problem.code].ends !== "cause" && code === problem.code && subject === problem.subject;
}

export const silentSourceProblem = (connector: string): Problem =>
  createProblem("source-silent", connector, `The connector ${connector} publishes no progress.`);

/** Only a worker knows its connectors. Others notice a deletion by the missing progress topic. */
export const absentSourceProblem = (connector: string): Problem =>
  createProblem(
    "source-silent",
    connector,
    `The connector ${connector} was deleted, or its progress topic is not available.`,
  );
