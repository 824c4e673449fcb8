/** The result of a check: one cause, how bad it is, and what to do. */

import { nodeOfBroker } from "@samsa/metadata/node-brokers";
import { type ProblemCode, type ProblemSeverity, problemCodes } from "../problems/catalogue.ts";
import type { OwnedProblem } from "../problems/problem-source.ts";

/** Scripts and alerts use the codes, so none changes its meaning. */
const clusterFindingCodes = [
  "cluster-unreachable",
  "no-quorum",
  "node-down",
  "core-down",
  "core-unreachable",
  "cores-unused",
  "link-failed",
  "voter-lagging",
  "voter-replaced",
  "partitions-offline",
  "internal-topic-missing",
  "election-waiting",
  "replicas-out-of-sync",
  "records-truncated",
  "records-corrupt",
  "single-replicas",
  "replicas-on-one-node",
  "no-spare-replica",
  "min-insync-replicas-1",
  "log-directory-offline",
  "disk-low",
  "disk-full",
  "disk-slow",
  "client-state-high",
  "client-state-full",
  "certificate-expiring",
  "certificate-expired",
  "settings-differ",
  "setting-without-effect",
  "tables-not-shared",
  "reassignment-stalled",
  "throttle-forgotten",
  "transaction-hanging",
  "transaction-ended",
  "transaction-open",
  "application-stalled",
  "writer-stopped",
  "dead-letters",
  "late-records",
  "sql-service-stopped",
  "server-failed",
  "remote-storage-lagging",
  "journal-stalled",
  "backup-old",
  "backup-failed",
  "restore-unfinished",
  "standby-following",
  "standby-behind",
  "standby-stopped",
  "standby-source-written",
  "check-failed",
] as const;

export type FindingCode = (typeof clusterFindingCodes)[number] | ProblemCode;

export const findingCodes: readonly FindingCode[] = [...clusterFindingCodes, ...problemCodes];

/**
 * `critical`: clients or administrators get errors now. `warning`: they will, or will after one more failure, or data
 * is lost. `notice`: a risk that may be intended.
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
  return { code, severity, cause, advice, command, nodes: [...new Set(nodes.map(nodeOfBroker))], topics };
}
