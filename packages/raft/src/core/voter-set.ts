/**
 * The voters. They come from the configuration (kraft.version 0: ids only, directories unknown) or from a voters record
 * of the log or a snapshot (kraft.version 1, KIP-853: each voter has an id and a directory id).
 *
 * Invariant: ids are unique within a set.
 */
import { zeroUuid } from "@samsa/protocol";
import type { Endpoint } from "../raft-client.ts";

/** A replica is a node and its metadata directory: a node with a new disk is a new voter. */
export interface ReplicaKey {
  readonly id: number;
  /** The zero UUID if unknown. */
  readonly directoryId: string;
}

export interface Voter {
  readonly key: ReplicaKey;
  readonly endpoints: readonly Endpoint[];
  /** The range of kraft.versions that the voter supports. */
  readonly kraftVersionMin: number;
  readonly kraftVersionMax: number;
}

export type VoterSet = readonly Voter[];

/** The kraft.versions that this implementation supports. */
export const kraftVersionMin = 0;
export const kraftVersionMax = 1;

/** Returns this node as a voter. */
export function localVoter(id: number, directoryId: string, endpoints: readonly Endpoint[]): Voter {
  return { key: { id, directoryId }, endpoints, kraftVersionMin, kraftVersionMax };
}

/** Returns a voter of `controller.quorum.voters`, whose directory and supported versions are unknown. */
export function staticVoter(id: number, endpoint: Endpoint): Voter {
  return {
    key: { id, directoryId: zeroUuid },
    endpoints: [endpoint],
    kraftVersionMin,
    kraftVersionMax: kraftVersionMin,
  };
}

/** Returns the endpoint with that listener name, or the first one if there is none. */
export function endpointForListener(endpoints: readonly Endpoint[], listenerName: string): Endpoint | undefined {
  return endpoints.find(({ name }) => name === listenerName) ?? endpoints[0];
}

export function isVoter(voters: VoterSet, key: ReplicaKey): boolean {
  return voters.some((voter) => isSameReplica(voter.key, key));
}

/** If the directory of `known` is unknown, only the ids are compared. */
export function isSameReplica(known: ReplicaKey, key: ReplicaKey): boolean {
  return known.id === key.id && (known.directoryId === zeroUuid || known.directoryId === key.directoryId);
}

/** Returns the set with the voter's entry replaced, or undefined if nothing changes. */
export function withUpdatedVoter(voters: VoterSet, updated: Voter): VoterSet | undefined {
  const current = voters.find((voter) => isSameReplica(voter.key, updated.key));
  if (current === undefined || sameVoter(current, updated)) return undefined;
  return voters.map((voter) => (voter === current ? updated : voter));
}

function sameVoter(left: Voter, right: Voter): boolean {
  return (
    left.key.id === right.key.id &&
    left.key.directoryId === right.key.directoryId &&
    left.kraftVersionMin === right.kraftVersionMin &&
    left.kraftVersionMax === right.kraftVersionMax &&
    sameEndpoints(left.endpoints, right.endpoints)
  );
}

function sameEndpoints(left: readonly Endpoint[], right: readonly Endpoint[]): boolean {
  return (
    left.length === right.length &&
    left.every((one) =>
      right.some((other) => other.name === one.name && other.host === one.host && other.port === one.port),
    )
  );
}

/** Returns the largest offset that a majority has reached. */
export function offsetReachedByMajority(endOffsets: readonly number[]): number {
  const descending = [...endOffsets].sort((left, right) => right - left);
  return descending[Math.floor(descending.length / 2)] ?? -1;
}
