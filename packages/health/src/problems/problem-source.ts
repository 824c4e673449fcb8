/** What the servers of connectors, queries and tables offer to `samsa health`, the console and the metrics. */
import type { Problem, ProblemFilter } from "./problem.ts";

/** The owners whose problems are on a server, where users can acknowledge them. */
export const problemOwnerKinds = ["connector", "query", "table"] as const;

export interface ProblemOwner {
  readonly kind: (typeof problemOwnerKinds)[number] | "queue" | "topic";
  readonly name: string;
}

export interface OwnedProblem extends Problem {
  readonly owner: ProblemOwner;
  /** What users call the owner, such as `view cities`, if its name is the id of a query. */
  readonly ownerTitle?: string;
  /** The id of its SQL service, if a server outside the nodes has reported it. */
  readonly service?: string;
}

/** Its functions have the permissions of one user. */
export interface ProblemSource {
  list(): Promise<readonly OwnedProblem[]>;
  /** Returns the problems of this owner that have ended. */
  acknowledge(name: string, filter: ProblemFilter): Promise<readonly Problem[]>;
}

/** Each of the servers answers `GET` here, and `DELETE` below it with an owner's name and the filter as the query. */
export const problemsPath = "/samsa/problems";

export const ownedBy = (owner: ProblemOwner, problems: readonly Problem[]): OwnedProblem[] =>
  problems.map((problem) => ({ owner, ...problem }));

/** For example `connector shop`, or `view cities`. */
export const titleOfOwner = ({ owner, ownerTitle }: OwnedProblem): string =>
  ownerTitle ?? `${owner.kind} ${owner.name}`;

/** The sentences that name the transactions for which the connector waits. */
export function blockedSourceDetails(problems: readonly OwnedProblem[], connector: string): string[] {
  return problems.flatMap(({ owner, code, details }) =>
    owner.name === connector && code === "source-blocked" ? details : [],
  );
}
