/**
 * The log's voter sets and kraft.versions by offset, from the latest snapshot to the end of the log. Elections use
 * uncommitted entries at once (KIP-853); a snapshot needs the values at its own, older offset.
 *
 * Invariant: entries are ordered by offset. A snapshot's entries have the offset before the snapshot's end (-1 in
 * `0-0`).
 */
import assert from "node:assert";
import type { VoterSet } from "./voter-set.ts";

interface Entry<V> {
  readonly offset: number;
  readonly value: V;
}

export interface ControlRecordHistory {
  /** From the configuration; used until the log contains a voter set. */
  readonly staticVoters: VoterSet;
  readonly voters: readonly Entry<VoterSet>[];
  readonly kraftVersions: readonly Entry<number>[];
}

export function emptyControlRecordHistory(staticVoters: VoterSet): ControlRecordHistory {
  return { staticVoters, voters: [], kraftVersions: [] };
}

export function historyWithVoters(
  history: ControlRecordHistory,
  offset: number,
  voters: VoterSet,
): ControlRecordHistory {
  return { ...history, voters: added(history.voters, offset, voters) };
}

export function historyWithKraftVersion(
  history: ControlRecordHistory,
  offset: number,
  kraftVersion: number,
): ControlRecordHistory {
  return { ...history, kraftVersions: added(history.kraftVersions, offset, kraftVersion) };
}

function added<V>(entries: readonly Entry<V>[], offset: number, value: V): readonly Entry<V>[] {
  const last = entries.at(-1);
  assert(last === undefined || last.offset < offset, "control records must be in offset order");
  return [...entries, { offset, value }];
}

export function latestVoterSet(history: ControlRecordHistory): VoterSet {
  return history.voters.at(-1)?.value ?? history.staticVoters;
}

/** Returns undefined if the voters come from the configuration. */
export function latestVoterSetOffset(history: ControlRecordHistory): number | undefined {
  return history.voters.at(-1)?.offset;
}

export function latestKraftVersion(history: ControlRecordHistory): number {
  return history.kraftVersions.at(-1)?.value ?? 0;
}

/**
 * Returns the values that a snapshot up to `endOffset` must contain. `voters` is undefined if the log contains no voter
 * set.
 */
export function votersAndKraftVersionAt(
  history: ControlRecordHistory,
  endOffset: number,
): { kraftVersion: number; voters: VoterSet | undefined } {
  return {
    kraftVersion: lastBefore(history.kraftVersions, endOffset)?.value ?? 0,
    voters: lastBefore(history.voters, endOffset)?.value,
  };
}

function lastBefore<V>(entries: readonly Entry<V>[], endOffset: number): Entry<V> | undefined {
  return entries.findLast((entry) => entry.offset < endOffset);
}

/** Drops the entries that only snapshots older than the one at `endOffset` need. */
export function trimHistoryBefore(history: ControlRecordHistory, endOffset: number): ControlRecordHistory {
  return {
    ...history,
    voters: trimmed(history.voters, endOffset),
    kraftVersions: trimmed(history.kraftVersions, endOffset),
  };
}

function trimmed<V>(entries: readonly Entry<V>[], endOffset: number): readonly Entry<V>[] {
  const newest = lastBefore(entries, endOffset);
  return newest === undefined ? entries : entries.slice(entries.indexOf(newest));
}

/** Drops the entries from `offset` on, because the log was truncated there. */
export function truncateHistoryFrom(history: ControlRecordHistory, offset: number): ControlRecordHistory {
  return {
    ...history,
    voters: history.voters.filter((entry) => entry.offset < offset),
    kraftVersions: history.kraftVersions.filter((entry) => entry.offset < offset),
  };
}
