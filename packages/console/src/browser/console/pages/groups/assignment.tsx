/**
 * The assignment of a group as a picture: a box for each partition, filled according to its lag. Partitions with
 * committed offsets but without a member have a row of their own.
 */
import { useState } from "react";
import { formatCount, formatRecordCount } from "../../../look/format.ts";
import { useCanModifyCluster } from "../../parts/change-dialog.tsx";
import type { GroupProgress } from "./format-group.tsx";
import { RemoveMemberDialog } from "./group-changes.tsx";

type Group = GroupProgress["group"];
type Progress = GroupProgress["partitions"][number];
type Member = Group["members"][number];

/** More boxes or rows than this are unreadable. The table below has all of them. */
const boxesMax = 120;
const membersMax = 100;

interface LogPosition {
  readonly topic: string;
  readonly partition: number;
}

const nameOf = ({ topic, partition }: LogPosition): string => `${topic}-${partition}`;

export function GroupAssignmentView({ name, state }: { readonly name: string; readonly state: GroupProgress }) {
  const [leaving, setLeaving] = useState<Member>();
  const mayChange = useCanModifyCluster();
  const members = state.group?.members ?? [];
  const isClassic = state.group?.type === "classic";
  const lags = new Map(state.partitions.map((each) => [nameOf(each), each]));
  const read = new Set(members.flatMap(({ partitions }) => partitions.map(nameOf)));
  const idle = state.partitions.filter((each) => !read.has(nameOf(each)));
  const most = Math.max(1, ...state.partitions.map(({ lag }) => lag ?? 0));
  return (
    <section aria-labelledby="members">
      <h2 id="members" className="section">
        Members
      </h2>
      <ul className="members panel">
        {members.slice(0, membersMax).map((member) => (
          <li key={member.memberId}>
            <div className="member">
              <strong>{member.instanceId ?? member.clientId}</strong>{" "}
              <span className="quiet">{member.host.replace(/^\//, "")}</span>
              {mayChange && (isClassic || member.isClassic) && (
                <button type="button" className="button" onClick={() => setLeaving(member)}>
                  Remove
                </button>
              )}
              <code className="quiet">{member.memberId}</code>
              <Copies member={member} />
            </div>
            <Boxes positions={member.partitions} lags={lags} most={most} />
          </li>
        ))}
        {members.length > membersMax && <li>… and {formatCount(members.length - membersMax)} more members.</li>}
        {(idle.length > 0 || members.length === 0) && (
          <li>
            <div className="member">
              <strong>Nobody</strong>
              <span className="quiet">
                {members.length === 0 ? "The group has no members." : "Not assigned to any member."}
              </span>
            </div>
            <Boxes positions={idle} lags={lags} most={most} />
          </li>
        )}
      </ul>
      {leaving !== undefined && <RemoveMemberDialog name={name} member={leaving} close={() => setLeaving(undefined)} />}
    </section>
  );
}

/** A streams application has standby tasks, which replicate the state of other members. */
function Copies({ member: { tasks } }: { readonly member: Member }) {
  const copies = tasks.filter(({ role }) => role !== "active");
  if (copies.length === 0) return null;
  const names = copies.map(({ subtopologyId, partition }) => `${subtopologyId}_${partition}`);
  return <span className="quiet">has standby tasks for {names.join(", ")}</span>;
}

interface BoxesProps {
  readonly positions: readonly LogPosition[];
  readonly lags: ReadonlyMap<string, Progress>;
  readonly most: number;
}

function Boxes({ positions, lags, most }: BoxesProps) {
  const shown = Map.groupBy(positions.slice(0, boxesMax), ({ topic }) => topic);
  return (
    <div className="topics-of-member">
      {Array.from(shown, ([topic, partitions]) => (
        <div key={topic}>
          <span className="quiet">{topic}</span>
          <ul className="boxes" aria-label={`Partitions of ${topic}`}>
            {partitions
              .toSorted((a, b) => a.partition - b.partition)
              .map((position) => (
                <Box
                  key={position.partition}
                  partition={position.partition}
                  progress={lags.get(nameOf(position))}
                  most={most}
                />
              ))}
          </ul>
        </div>
      ))}
      {positions.length > boxesMax && <p className="quiet">… and {formatCount(positions.length - boxesMax)} more.</p>}
    </div>
  );
}

function Box({
  partition,
  progress,
  most,
}: {
  readonly partition: number;
  readonly progress: Progress | undefined;
  readonly most: number;
}) {
  const { offset = null, lag = null } = progress ?? {};
  const withoutLag = offset === null ? "nothing committed" : "lag unknown";
  const words = lag === null ? withoutLag : `${formatRecordCount(lag)} behind`;
  return (
    <li className="box" title={`Partition ${partition}: ${words}`}>
      <span className="fill" style={{ blockSize: `${((lag ?? 0) / most) * 100}%` }} />
      <span className="label">{partition}</span>
      <span className="hidden-text">, {words}</span>
    </li>
  );
}
