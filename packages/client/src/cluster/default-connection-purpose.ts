/**
 * Assigns requests to connections. A broker responds in order, so a slow request delays all later ones on its
 * connection.
 */
import { apiKey } from "@samsa/protocol";
import type { ConnectionPurpose } from "../connections/connections.ts";

const purposes: ReadonlyMap<number, ConnectionPurpose> = new Map<number, ConnectionPurpose>([
  [apiKey.API_VERSIONS, "requests"],
  [apiKey.METADATA, "requests"],
  [apiKey.FIND_COORDINATOR, "requests"],
  [apiKey.LIST_OFFSETS, "requests"],
  [apiKey.OFFSET_FOR_LEADER_EPOCH, "requests"],
  [apiKey.OFFSET_FETCH, "requests"],
  // Monitoring sends these regularly, and without a quorum they get no response.
  [apiKey.DESCRIBE_QUORUM, "quorum"],
  [apiKey.LIST_PARTITION_REASSIGNMENTS, "quorum"],
  [apiKey.OFFSET_COMMIT, "commits"],
  [apiKey.INIT_PRODUCER_ID, "transactions"],
  [apiKey.ADD_PARTITIONS_TO_TXN, "transactions"],
  [apiKey.ADD_OFFSETS_TO_TXN, "transactions"],
  [apiKey.TXN_OFFSET_COMMIT, "transactions"],
  [apiKey.END_TXN, "transactions"],
]);

/** Returns the connection for a request whose sender has not chosen one. */
export function defaultConnectionPurpose({ apiKey: key }: { readonly apiKey: number }): ConnectionPurpose {
  return purposes.get(key) ?? "administration";
}
