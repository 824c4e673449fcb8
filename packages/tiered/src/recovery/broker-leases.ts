/**
 * Small objects that running brokers renew, so that nobody recovers the topics of a cluster that still writes to the
 * store.
 */
import { type ObjectStore, objectContentFromBytes } from "@samsa/env";
import { JsonFields } from "../layout/json-fields.ts";
import { readIfExists } from "./topic-manifest.ts";

/** How often a broker renews its lease. */
export const leaseRenewalMs = 60_000;
/** A cluster without a newer lease is no longer running. */
export const leaseDurationMs = 3 * leaseRenewalMs;

function folderOf(prefix: string, clusterId: string): string {
  return `${prefix}samsa-brokers/${clusterId}/`;
}

export interface BrokerName {
  readonly clusterId: string;
  readonly brokerId: number;
}

function leaseKey(prefix: string, { clusterId, brokerId }: BrokerName): string {
  return `${folderOf(prefix, clusterId)}${brokerId}.json`;
}

/** Rejects with `ObjectStoreError`. */
export function renewLease(store: ObjectStore, prefix: string, broker: BrokerName, nowMs: number): Promise<void> {
  const content = Buffer.from(`${JSON.stringify({ version: 1, renewedMs: nowMs })}\n`);
  return store.put(leaseKey(prefix, broker), objectContentFromBytes(content));
}

/** The broker stops. Rejects with `ObjectStoreError`. */
export function removeLease(store: ObjectStore, prefix: string, broker: BrokerName): Promise<void> {
  return store.delete([leaseKey(prefix, broker)]);
}

/**
 * Resolves to the time of the cluster's newest lease; undefined if none of its brokers left one. Rejects with
 * `ObjectStoreError` or `ProtocolError`.
 */
export async function newestLeaseMs(
  store: ObjectStore,
  prefix: string,
  clusterId: string,
): Promise<number | undefined> {
  let newest: number | undefined;
  for await (const { key } of store.list(folderOf(prefix, clusterId))) {
    const content = await readIfExists(store, key);
    if (content === undefined) continue;
    newest = Math.max(newest ?? 0, JsonFields.parse("sign", content).wholeNumber("renewedMs"));
  }
  return newest;
}
