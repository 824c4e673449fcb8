/** The list of all checks. */
import { KafkaError } from "@samsa/client";
import { checkLastBackup } from "./checks/backup.ts";
import { checkBrokerHealthReports } from "./checks/brokers.ts";
import { checkClientState } from "./checks/client-state.ts";
import { checkCores } from "./checks/cores.ts";
import { checkCorruptLogs } from "./checks/corrupt-logs.ts";
import { checkDeadLetters } from "./checks/dead-letters.ts";
import { checkDisks } from "./checks/disks.ts";
import { checkWaitingElections } from "./checks/elections.ts";
import { checkEndedTransactions } from "./checks/ended-transactions.ts";
import { createFinding, type HealthFinding } from "./checks/finding.ts";
import { checkIneffectiveSettings } from "./checks/ineffective-settings.ts";
import { checkInternalTopics } from "./checks/internal-topics.ts";
import { checkLateRecords } from "./checks/late-records.ts";
import { checkLinks } from "./checks/links.ts";
import { checkNodesAndQuorum } from "./checks/nodes.ts";
import { checkPartitions } from "./checks/partitions.ts";
import { problemsOfQueue } from "./checks/queues.ts";
import { checkReassignments } from "./checks/reassignments.ts";
import { checkBrokerSettingsMatch } from "./checks/settings.ts";
import { checkSqlServices } from "./checks/sql-services.ts";
import { checkStandby } from "./checks/standby.ts";
import { checkTablesLocation } from "./checks/tables.ts";
import { checkTruncatedRecords } from "./checks/truncated-records.ts";
import {
  checkConnectorsQueriesAndTables,
  checkHangingTransactions,
  checkOpenTransactions,
  checkProblems,
  checkStoppedWriters,
  checkStreamsApplications,
} from "./checks/workloads.ts";
import { compareSeverities } from "./problems/problem.ts";
import type { ClusterState, FailedRequest, ServerWorkloads } from "./state/cluster-state.ts";

const checks: readonly ((state: ClusterState) => HealthFinding[])[] = [
  checkNodesAndQuorum,
  checkCores,
  checkLinks,
  checkDisks,
  checkCorruptLogs,
  checkPartitions,
  checkInternalTopics,
  checkWaitingElections,
  checkTruncatedRecords,
  checkBrokerHealthReports,
  checkBrokerSettingsMatch,
  checkIneffectiveSettings,
  checkTablesLocation,
  checkReassignments,
  checkClientState,
  checkHangingTransactions,
  checkOpenTransactions,
  checkEndedTransactions,
  checkStreamsApplications,
  checkStoppedWriters,
  checkSqlServices,
  checkDeadLetters,
  checkLateRecords,
  checkLastBackup,
  checkStandby,
];

/** Returns the findings, the most severe first; none for a healthy cluster. */
export function checkHealth(state: ClusterState, workloads: ServerWorkloads = {}): HealthFinding[] {
  const findings = [
    ...checks.flatMap((check) => check(state)),
    ...checkConnectorsQueriesAndTables(workloads),
    ...checkProblems({ problems: [workloads, ...(state.sqlServices ?? [])].flatMap(({ problems = [] }) => problems) }),
    ...checkProblems({ problems: state.queues?.flatMap(problemsOfQueue) ?? [] }),
    ...failedChecks(state, workloads),
    ...unsupportedChecks(state),
  ];
  return findings.toSorted(compareSeverities);
}

/** `error`: why `readClusterState` has rejected. */
export function unreachableClusterFinding(error: KafkaError): HealthFinding {
  return createFinding("cluster-unreachable", "critical", {
    cause: `No broker is available: ${error.message}`,
    advice:
      "Check the addresses and the login, and start the nodes that are down. A starting broker waits for a majority of the controllers.",
  });
}

function failedChecks({ quorum, failedRequests }: ClusterState, workloads: ServerWorkloads): HealthFinding[] {
  const ofQuorum: FailedRequest[] =
    KafkaError.is(quorum) && !quorum.retriable && quorum.code !== "UNSUPPORTED_VERSION"
      ? [{ subject: "the quorum", reason: quorum.message }]
      : [];
  return [...ofQuorum, ...failedRequests, ...(workloads.failedRequests ?? [])].map(({ subject, reason, isByDesign }) =>
    createFinding("check-failed", isByDesign === true ? "notice" : "warning", {
      cause: `Could not check ${subject}: ${reason}`,
      advice:
        isByDesign === true
          ? "Check again on the machine of that node."
          : "Check again when the other findings are resolved, as a user who may describe the cluster, its topics and their settings.",
    }),
  );
}

/** Older and hosted clusters lack APIs, which needs no action. */
function unsupportedChecks({ quorum, unsupportedSubjects = [] }: ClusterState): HealthFinding[] {
  const lacksQuorum = KafkaError.is(quorum) && quorum.code === "UNSUPPORTED_VERSION";
  const subjects = [...(lacksQuorum ? ["the quorum"] : []), ...unsupportedSubjects];
  if (subjects.length === 0) return [];
  return [
    createFinding("check-failed", "notice", {
      cause: `The cluster has no API to check ${subjects.join(", ")}.`,
      advice: "Use the monitoring of the cluster's provider for these.",
    }),
  ];
}
