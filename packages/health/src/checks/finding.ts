/** The result of a check: one cause, how bad it is, and what to do. */

import { type ProblemSeverity, problemCodes } from "../problems/catalogue.ts";
import type { OwnedProblem } from "../problems/problem-source.ts";

/** Scripts and alerts use the codes, so a code never changes its meaning. */
const clusterFindingCodes = [
  "cluster-unreachable",
  "no-quorum",
  "node-down",
  "voter-lagging",
  "voter-replaced",
  "partitions-offline",
  "replicas-out-of-sync",
  "single-replicas",
  "no-spare-replica",
  "min-insync-replicas-1",
  "log-directory-offline",
  "disk-low",
  "disk-full",
  "disk-slow",
  "certificate-expiring",
  "certificate-expired",
  "settings-differ",
  "tables-not-shared",
  "reassignment-stalled",
  "throttle-forgotten",
  "transaction-hanging",
  "server-failed",
  "remote-storage-lagging",
  "journal-stalled",
  "backup-old",
  "restore-unfinished",
  "standby-following",
  "standby-behind",
  "standby-stopped",
  "standby-source-written",
  "check-failed",
] as const;

export const findingCodes = [...clusterFindingCodes, ...problemCodes] as const;

export type FindingCode = (typeof findingCodes)[number];

/**
 * `critical`: clients or administrators get errors now. `warning`: they will, or will after one more failure. `notice`:
 * a risk that may be intended.
 */
export type FindingSeverity = ProblemSeverity;

export interface HealthFinding {
  readonly code: FindingCode;
  readonly severity: FindingSeverity;
  /** What is wrong and what follows from it, in whole sentences. */
  readonly cause: string;
  /** What to do, in whole sentences. The last one introduces the command, and reports if it deletes data. */
  readonly advice: string;
  /**
   * A command line that begins with `samsa`, without the options for the connection. Null if the fix is outside the
   * cluster, such as a new certificate.
   */
  readonly command: string | null;
  /** The ids of the nodes that cause it. */
  readonly nodes: readonly number[];
  /** The topics that it affects. */
  readonly topics: readonly string[];
  /** Set if it summarizes the problems with one code of a connector, query or table. */
  readonly problems?: readonly OwnedProblem[];
}

export function isActionableFinding({ severity }: HealthFinding): boolean {
  return severity !== "notice";
}

export function createFinding(
  code: FindingCode,
  severity: FindingSeverity,
  fields: Pick<HealthFinding, "cause" | "advice"> & Partial<Pick<HealthFinding, "command" | "nodes" | "topics">>,
): HealthFinding {
  const { cause, advice, command = null, nodes = [], topics = [] } = fields;
  return { code, severity, cause, advice, command, nodes, topics };
}
