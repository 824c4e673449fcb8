/** The result of a check: one cause, how bad it is, and what to do. */

import type { Release } from "@samsa/env";
import {
  isProblemCode,
  type ProblemCode,
  type ProblemSeverity,
  problemCodes,
  problemKinds,
} from "../problems/catalogue.ts";
import type { OwnedProblem } from "../problems/problem-source.ts";

/** The codes, each with the release that introduced it. Scripts and alerts use them, so none changes its meaning. */
const clusterFindingReleases = {
  "cluster-unreachable": "0.5",
  "no-quorum": "0.5",
  "node-down": "0.5",
  "link-failed": "0.8",
  "voter-lagging": "0.5",
  "voter-replaced": "0.5",
  "partitions-offline": "0.5",
  "election-waiting": "0.11",
  "replicas-out-of-sync": "0.5",
  "records-truncated": "0.11",
  "single-replicas": "0.5",
  "no-spare-replica": "0.5",
  "min-insync-replicas-1": "0.5",
  "log-directory-offline": "0.5",
  "disk-low": "0.5",
  "disk-full": "0.5",
  "disk-slow": "0.7",
  "client-state-high": "0.8",
  "client-state-full": "0.8",
  "certificate-expiring": "0.5",
  "certificate-expired": "0.5",
  "settings-differ": "0.5",
  "setting-without-effect": "0.12",
  "tables-not-shared": "0.7",
  "reassignment-stalled": "0.5",
  "throttle-forgotten": "0.5",
  "transaction-hanging": "0.5",
  "transaction-ended": "0.11",
  "transaction-open": "0.12",
  "application-stalled": "0.8",
  "dead-letters": "0.9",
  "late-records": "0.9",
  "sql-service-stopped": "0.10",
  "server-failed": "0.5",
  "remote-storage-lagging": "0.5",
  "journal-stalled": "0.5",
  "backup-old": "0.5",
  "restore-unfinished": "0.5",
  "standby-following": "0.6",
  "standby-behind": "0.6",
  "standby-stopped": "0.6",
  "standby-source-written": "0.7",
  "check-failed": "0.5",
} as const satisfies Readonly<Record<string, Release>>;

export type FindingCode = keyof typeof clusterFindingReleases | ProblemCode;

export const findingCodes = [...Object.keys(clusterFindingReleases), ...problemCodes] as readonly FindingCode[];

/** Returns the release that introduced the code. */
export function releaseOfFinding(code: FindingCode): Release {
  return isProblemCode(code) ? problemKinds[code].since : clusterFindingReleases[code];
}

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
