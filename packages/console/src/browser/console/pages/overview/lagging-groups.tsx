/** The groups that are behind, or that nobody reads for, each in a sentence. */
import type { ReactNode } from "react";
import { Link } from "wouter";
import { formatCount, formatDuration } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";
import { countOfKnownParts, RecordCount } from "../../parts/count.tsx";
import { nameToPathSegment } from "../../parts/name-path.ts";
import { markersNote } from "../../parts/offsets-note.tsx";
import { formatLagForecast, groupPagePath } from "../groups/format-group.tsx";

type Groups = ApiResult<"findLateGroups">;
type Late = Groups["late"][number];

const shownMax = 6;

interface LaggingGroupsProps {
  readonly groups: Groups;
  /** The queues that have a finding already. */
  readonly warnedQueues: readonly string[];
}

export function LaggingGroupsSection({ groups, warnedQueues }: LaggingGroupsProps) {
  const { more } = groups;
  const late = groups.late.filter(({ name, isQueue }) => !isQueue || !warnedQueues.includes(name));
  const hidden = Math.max(0, late.length - shownMax) + more;
  if (late.length === 0) return null;
  return (
    <section className="late health warn" aria-label="Lagging groups">
      <ul>
        {late.slice(0, shownMax).map((group) => (
          <li key={group.name} title={markersNote}>
            {group.isQueue && "The queue "}
            <Link href={group.isQueue ? `/queues/${nameToPathSegment(group.name)}` : groupPagePath(group.name)}>
              {group.name}
            </Link>{" "}
            {reasonOf(group)}
          </li>
        ))}
        {hidden > 0 && (
          <li>
            … and <Link href="/groups?sort=lag">{formatCount(hidden)} more groups</Link>
          </li>
        )}
      </ul>
    </section>
  );
}

function reasonOf({ lag, trouble, hasMembers, waitingMs, outlook }: Late): ReactNode {
  const late = waitingMs === null ? "" : `, the oldest for ${formatDuration(waitingMs)}`;
  const forecast = outlook === null || !hasMembers ? "" : ` It ${formatLagForecast(outlook)}.`;
  return (
    <>
      {hasMembers ? "is behind" : "has no members"}:{" "}
      <RecordCount count={countOfKnownParts(lag, trouble ?? undefined)} /> {lag === 1 ? "waits" : "wait"}
      {late}.{forecast}
    </>
  );
}
