/**
 * The status of a connector, a query, a view, a table or a queue. The server decides it from what `samsa health` reads,
 * so that a list, a detail page and the data flow cannot disagree.
 */
import { type Problem, type ProblemCode, problemKinds } from "@samsa/health/problems";

/** The worst first. `pending`: nothing is wrong, but it does not work yet. */
const severities = ["failure", "warning", "pending", "ok"] as const;

export interface Status {
  readonly severity: (typeof severities)[number];
  /** One or two words, such as "Failed". */
  readonly label: string;
  /** Whole sentences, the most important first. A connector's can be stack traces. */
  readonly reasons: readonly string[];
}

/** The problems of all owners of one server, or why they could not be read. */
export type KnownProblems = { of(owner: string): readonly Problem[] } | { readonly failure: string };

/** Three heartbeats of a database source. */
export const currentMsMax = 15_000;

export const statusOf = (severity: Status["severity"], label: string, ...reasons: readonly string[]): Status => ({
  severity,
  label,
  reasons,
});

export const notCurrent = "Not current";

/** These mean more, or something more specific, than their severity says. */
const labels: Partial<Record<ProblemCode, readonly [Status["severity"], string]>> = {
  "view-stopped": ["failure", "Stopped"],
  "query-failed": ["failure", "Failed"],
  "rows-failed": ["failure", "Reads fail"],
  "view-in-doubt": ["failure", "Reads fail"],
  "source-differs": ["failure", "Source differs"],
  "column-unreadable": ["warning", "Column fails"],
  "source-silent": ["warning", notCurrent],
  "view-stale": ["warning", notCurrent],
  "connector-stalled": ["warning", "Stalled"],
  "query-stalled": ["warning", "Stalled"],
  "queue-without-workers": ["warning", "No workers"],
  "queue-without-scheduler": ["warning", "No scheduler"],
  "queue-paused": ["warning", "Paused"],
  "pause-ignored": ["warning", "Pause ignored"],
  "jobs-expiring": ["warning", "Jobs will expire"],
  "jobs-dead": ["warning", "Dead jobs"],
};

/** A notice changes no label, but stays among the reasons. */
export function statusOfProblem({ code, severity, details }: Problem): Status {
  const reason = [problemKinds[code].text, ...details].join(" ");
  const bySeverity = { critical: ["failure", "Problem"], warning: ["warning", "Warning"], notice: ["ok", ""] } as const;
  const [own, label] = labels[code] ?? bySeverity[severity];
  return statusOf(own, label, reason);
}

/** Without its problems, nothing counts as healthy. */
export function statusesOfOwner(problems: KnownProblems, owner: string): Status[] {
  if ("failure" in problems) return [statusOf("warning", "Unknown", `Its problems are unknown: ${problems.failure}`)];
  return problems.of(owner).map(statusOfProblem);
}

const severityRank = ({ severity }: Status): number => severities.indexOf(severity);

/** Returns the label of the worst status with the reasons of all. Among equal ones, the earlier wins. */
export function worstStatus(first: Status, ...others: readonly Status[]): Status {
  const all = [first, ...others].toSorted((a, b) => severityRank(a) - severityRank(b));
  return { ...(all[0] ?? first), reasons: [...new Set(all.flatMap(({ reasons }) => reasons))] };
}
