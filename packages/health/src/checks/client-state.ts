/** Producer entries, transactional ids and groups that near their share of a broker's heap. */

import type { ClientStateKind, ClientStateUsage } from "@samsa/client/connections";
import { readableSize } from "@samsa/env";
import { nodeOfBroker } from "@samsa/metadata/node-brokers";
import type { ClusterState } from "../state/cluster-state.ts";
import { createFinding, type HealthFinding } from "./finding.ts";

const warningShare = 0.8;

const texts: Readonly<Record<ClientStateKind, { name: string; atLimit: string; remedy: string }>> = {
  producers: {
    name: "producer entries",
    atLimit: "Near the limit idle producers are evicted, and at the limit new ones are refused.",
    remedy: "Let the client reuse its producers, or lower producer.id.expiration.ms.",
  },
  "transactional-ids": {
    name: "transactional ids",
    atLimit: "At the limit new ones are refused.",
    remedy: "Let the client reuse its transactional ids, and lower transactional.id.expiration.ms.",
  },
  groups: {
    name: "groups",
    atLimit: "At the limit new ones are refused.",
    remedy: "Let the client reuse its group, and delete the unused groups or lower offsets.retention.minutes.",
  },
};

export function checkClientState({ brokers }: ClusterState): HealthFinding[] {
  return brokers.flatMap(({ id, health }) => (health?.clientState ?? []).flatMap((usage) => check(id, usage)));
}

function check(
  id: number,
  { kind, entries, heapBytes, limitBytes, isRefusing, topClient }: ClientStateUsage,
): HealthFinding[] {
  // A later release may have further kinds.
  if (!(kind in texts) || limitBytes === null || heapBytes < limitBytes * warningShare) return [];
  const { name, atLimit, remedy } = texts[kind];
  const sentences = [
    `Node ${nodeOfBroker(id)} has ${entries} ${name}, which take ${percent(heapBytes / limitBytes)} of their limit of ${readableSize(limitBytes)}.`,
    isRefusing ? "It refuses new ones." : atLimit,
  ];
  if (topClient !== null) {
    const { clientId, address, share } = topClient;
    sentences.push(
      `The client ${JSON.stringify(clientId)} at ${address} has created ${percent(share)} of the recent ones.`,
    );
  }
  const fields = {
    cause: sentences.join(" "),
    advice: `${remedy} The limit grows with the node's heap (NODE_OPTIONS=--max-old-space-size=MB).`,
    nodes: [id],
  };
  return [
    isRefusing
      ? createFinding("client-state-full", "critical", fields)
      : createFinding("client-state-high", "warning", fields),
  ];
}

function percent(share: number): string {
  return `${Math.round(share * 100)} %`;
}
