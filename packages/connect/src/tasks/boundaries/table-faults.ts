/** Turns what a source knows of its tables into the faults that readers get. */
import type { TableFault } from "@samsa/client/internals";
import type { Problem, ProblemCode } from "@samsa/health/problems";
import type { BoundarySource, SourceTables } from "../../connector/rows/boundaries.ts";
import type { TopicRoutes } from "./topic-routes.ts";

/** With these, a topic may have other rows than its table. */
const differenceCodes: ReadonlySet<ProblemCode> = new Set([
  "changes-missing",
  "keys-changed",
  "partition-rewritten",
  "rows-not-deleted",
  "rows-outdated",
  "rows-refused",
  "table-dropped",
]);

export const isDifference = ({ code }: Problem): boolean => differenceCodes.has(code);

export interface FaultEvidence {
  readonly connector: string;
  readonly source: Pick<BoundarySource<unknown>, "topicPrefix" | "topicOf" | "affectsAllTables">;
  readonly routes: Pick<TopicRoutes, "targetsOf">;
  readonly tables: SourceTables;
  /** The topics of all tables that the source has read at some time, after transforms. */
  readonly everRead: ReadonlySet<string>;
  readonly problems: readonly Problem[];
  /** Whether the source ends the problem by itself. */
  readonly repairs?: (problem: Problem) => boolean;
}

/** By topic, after transforms. A later assignment is the worse fault. */
export function findTableFaults(evidence: FaultEvidence): ReadonlyMap<string, TableFault> {
  const { connector, source, routes, tables, everRead, problems, repairs } = evidence;
  const { topicPrefix } = source;
  const read = routes.targetsOf(tables.topics);
  const faults = new Map<string, TableFault>();
  for (const problem of problems) {
    const { code, subject } = problem;
    const isOfAll = source.affectsAllTables?.(problem) === true;
    if (!isOfAll && !isDifference(problem)) continue;
    const topic = source.topicOf(subject);
    // The subject is a table, a topic, or empty for all.
    const affected =
      isOfAll || subject === "" ? read : [subject, ...routes.targetsOf(tables.topics.includes(topic) ? [topic] : [])];
    const remedy = repairs?.(problem)
      ? "It reads the table again by itself, and samsa connect shows the progress."
      : "Read the table again with samsa connect snapshot.";
    const reason = `The connector ${connector} reports ${code}${subject && ` for ${subject}`}, which samsa health explains. ${remedy} If the problem stays, samsa health acknowledge connector ${connector} ends it.`;
    for (const each of affected) if (read.has(each)) faults.set(each, { kind: "differs", reason });
  }
  for (const topic of everRead) {
    if (read.has(topic)) continue;
    const table = topic.startsWith(`${topicPrefix}.`) ? topic.slice(topicPrefix.length + 1) : `of ${topic}`;
    const reason = `The connector ${connector} no longer reads the table ${table}, which was dropped, renamed or excluded. Bring it back, or import again and replace the views that read it.`;
    faults.set(topic, { kind: "removed", reason });
  }
  for (const [original, { kind, reason }] of tables.faults)
    for (const topic of routes.targetsOf([original]))
      faults.set(topic, { kind, reason: `The connector ${connector} does not get all changes. ${reason}` });
  return faults;
}
