/**
 * Small objects that running brokers renew, so that nobody recovers the topics of a cluster that still writes to the
 * store.
 */
import { type ObjectStore, objectContentFromBytes } from "@samsa/env";
import { JsonFieldReader } from "../layout/json-fields.ts";
import { readObjectIfExists } from "./topic-manifest.ts";

/** How often a broker renews its lease. */
export const leaseRenewalMs = 60_000;
/** A cluster without a newer lease is no longer running. */
export const leaseDurationMs = 3 * leaseRenewalMs;

function folderOf(prefix: string, clusterId: string): string {
  return `${prefix}samsa-brokers/${clusterId}/`;
}

export interface BrokerIdentity {
  readonly clusterId: string;
  readonly brokerId: number;
}

function leaseKey(prefix: string, { clusterId, brokerId }: BrokerIdentity): string {
  return `${folderOf(prefix, clusterId)}${brokerId}.json`;
}

/** Rejects with `ObjectStoreError`. */
export function renewBrokerLease(
  store: ObjectStore,
  prefix: string,
  broker: BrokerIdentity,
  nowMs: number,
): Promise<void> {
  const content = Buffer.from(`${JSON.stringify({ version: 1, renewedMs: nowMs })}\n`);
  return store.put(leaseKey(prefix, broker), objectContentFromBytes(content));
}

/** The broker stops. Rejects with `ObjectStoreError`. */
export function removeBrokerLease(store: ObjectStore, prefix: string, broker: BrokerIdentity): Promise<void> {
  return store.delete([leaseKey(prefix, broker)]);
}

/**
 * Resolves to the time of the cluster's newest lease; undefined if none of its brokers left one. Rejects with
 * `ObjectStoreError` or `ProtocolError`.
 */
export async function readNewestLeaseTimeMs(
  store: ObjectStore,
  prefix: string,
  clusterId: string,
): Promise<number | undefined> {
  let newest: number | undefined;
  for await (const { key } of store.list(folderOf(prefix, clusterId))) {
    const content = await readObjectIfExists(store, key);
    if (content === undefined) continue;
    newest = Math.max(newest ?? 0, JsonFieldReader.parse("sign", content).wholeNumber("renewedMs"));
  }
  return newest;
}
