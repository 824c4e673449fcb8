/** What Samsa's brokers report about themselves: certificates, remote storage and the processes of their servers. */

import { readableDuration, readableSize } from "@samsa/env";
import { coreOfBroker, describeBroker, nodeOfBroker } from "@samsa/metadata/node-brokers";
import type { BrokerState, ClusterState } from "../state/cluster-state.ts";
import { createFinding, type HealthFinding } from "./finding.ts";
import { formatNameList } from "./formatting.ts";

/** The same as for the warning in the node's log. */
const certificateWarningMs = 14 * 86_400_000;

export function checkBrokerHealthReports({ brokers, nowMs }: ClusterState): HealthFinding[] {
  return brokers.flatMap((broker) => [
    // The brokers of a node have the same certificates.
    ...(coreOfBroker(broker.id) === 1 ? certificates(broker, nowMs) : []),
    ...remoteStorage(broker),
    ...journal(broker),
    ...servers(broker),
  ]);
}

function certificates({ id, health }: BrokerState, nowMs: number): HealthFinding[] {
  const expiring = (health?.certificates ?? []).filter(({ expiresMs }) => expiresMs - nowMs <= certificateWarningMs);
  return Array.from(
    Map.groupBy(expiring, ({ expiresMs }) => expiresMs),
    ([expiresMs, same]) => {
      const subject = `The certificate of ${same.map(({ listener }) => listener).join(" and ")} on node ${id}`;
      const advice = `Replace the certificate file; the node needs no restart. If "samsa security init" created it, run this in the same directory:`;
      const fields = { advice, command: "samsa security certificate node", nodes: [id] };
      const leftMs = expiresMs - nowMs;
      return leftMs > 0
        ? createFinding("certificate-expiring", "warning", {
            cause: `${subject} expires in ${readableDuration(leftMs)}.`,
            ...fields,
          })
        : createFinding("certificate-expired", "critical", {
            cause: `${subject} expired ${readableDuration(-leftMs)} ago, so new connections fail.`,
            ...fields,
          });
    },
  );
}

function remoteStorage({ id, health }: BrokerState): HealthFinding[] {
  const { problem = null, lagBytes = 0, laggingTopics = [] } = health?.remoteStorage ?? {};
  if (problem === null || laggingTopics.length === 0) return [];
  return [
    createFinding("remote-storage-lagging", "warning", {
      cause: `Node ${nodeOfBroker(id)} cannot copy ${readableSize(lagBytes)} of ${formatNameList(laggingTopics)} to remote storage, so they stay on its disk: ${problem}`,
      advice: "Repair the store or the node's access to it. The node retries by itself.",
      nodes: [id],
      topics: laggingTopics,
    }),
  ];
}

function journal({ id, health }: BrokerState): HealthFinding[] {
  if (health?.journalProblem === undefined) return [];
  return [
    createFinding("journal-stalled", "critical", {
      cause: `Node ${id} is diskless and refuses records: ${health.journalProblem}`,
      advice: "Repair the store or the node's access to it. The node retries by itself.",
      nodes: [id],
    }),
  ];
}

function servers({ id, servers: all = [] }: BrokerState): HealthFinding[] {
  // The console is optional: a second node on a machine finds its default port in use.
  return all
    .filter(({ name }) => name !== "console")
    .filter(({ state }) => state === "failed" || state === "restarting")
    .map(({ name, state }) =>
      createFinding("server-failed", state === "failed" ? "critical" : "warning", {
        cause: `The server ${name} of ${describeBroker(id)} ${state === "failed" ? "has failed" : "has crashed and is restarting"}.`,
        advice: `The log of node ${nodeOfBroker(id)} has the reason.${state === "failed" ? " Fix the cause, and restart the node." : ""}`,
        nodes: [id],
      }),
    );
}
