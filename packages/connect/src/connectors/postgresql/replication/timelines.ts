/**
 * The timelines of the write-ahead log. A promoted standby or a recovered backup begins a new one where its log ends.
 * From that fork on, the same position means different changes on the old and on the new server.
 */
import type { ISql } from "postgres";
import type { PostgresAddress } from "../connections/address.ts";
import { openReplicationConnection } from "../connections/replication-connection.ts";
import { parseLsn } from "../lsn.ts";
import type { PostgresOffset } from "../position.ts";

export interface Timeline {
  readonly id: number;
  /** Two promoted standbys can choose the same id, so this tells them apart. Undefined if the server does not tell. */
  readonly startLsn: bigint | undefined;
}

export interface TimelineHistory {
  readonly current: Timeline;
  /** The oldest first. Each ends at the fork of the next. Empty if the server does not tell. */
  readonly ancestors: readonly (Timeline & { readonly endLsn: bigint })[];
}

export async function readTimelineHistory(address: PostgresAddress, name: string): Promise<TimelineHistory> {
  const { sql, connection, timelineId } = await openReplicationConnection(address, name);
  try {
    return parseTimelineHistory(timelineId, timelineId === 1 ? "" : await readHistoryFile(connection, timelineId));
  } finally {
    await sql.end({ timeout: 0 });
  }
}

/** Returns undefined if the server refuses the command, or no longer has the file. */
async function readHistoryFile(connection: ISql, id: number): Promise<string | undefined> {
  try {
    // Old versions declare the content as bytea, but do not encode it.
    const [row] = await connection.unsafe(`TIMELINE_HISTORY ${id}`).raw();
    return row?.[1]?.toString();
  } catch (error) {
    if ((error as { readonly severity?: unknown }).severity === "ERROR") return undefined;
    throw error;
  }
}

/** The file has a line for each ancestor: its id, its end, and a reason. */
export function parseTimelineHistory(id: number, file: string | undefined): TimelineHistory {
  const ancestors: TimelineHistory["ancestors"][number][] = [];
  let startLsn = 0n;
  for (const [, ancestor, end = ""] of file?.matchAll(/^\s*(\d+)\t(\S+)/gm) ?? []) {
    const endLsn = parseLsn(end);
    ancestors.push({ id: Number(ancestor), startLsn, endLsn });
    startLsn = endLsn;
  }
  return { current: { id, startLsn: file === undefined ? undefined : startLsn }, ancestors };
}

export const timelineToSourceOffset = ({ id, startLsn }: Timeline): PostgresOffset => ({
  samsa_timeline: id,
  ...(startLsn !== undefined && { samsa_timeline_start: Number(startLsn) }),
});

/**
 * Returns up to where the server certainly has the log that the offset refers to; undefined if it has all of it.
 *
 * `confirmedLsn` is the position of the server's slot. It is always on the server's own history, since a standby does not
 * take over a position beyond its log.
 */
export function findSharedLogEnd(
  { samsa_timeline: id, samsa_timeline_start: start }: PostgresOffset,
  { current, ancestors }: TimelineHistory,
  confirmedLsn: bigint,
): bigint | undefined {
  // A position is confirmed right after it is stored, so it belongs to the timeline of the slot's position.
  if (id === undefined) return ancestors.find(({ endLsn }) => endLsn >= confirmedLsn)?.endLsn;
  const isStored = (timeline: Timeline): boolean =>
    timeline.id === id &&
    (start === undefined || timeline.startLsn === undefined || Number(timeline.startLsn) === start);
  return isStored(current) ? undefined : (ancestors.find(isStored)?.endLsn ?? confirmedLsn);
}
