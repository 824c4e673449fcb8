/** The dialogs that confirm deleting a group, deleting its offsets for a topic, and removing a member. */
import { useState } from "react";
import { formatCount } from "../../../look/format.ts";
import { callApi } from "../../api.ts";
import { ChangeDialog } from "../../parts/change-dialog.tsx";
import { Labelled } from "../../parts/labelled.tsx";
import { type GroupProgress, groupCommand, records } from "./group-words.tsx";

interface DialogProps {
  readonly name: string;
  readonly close: () => void;
}

interface GroupDialogProps extends DialogProps {
  readonly state: GroupProgress;
}

const membersOf = ({ group }: GroupProgress): number => group?.members.length ?? 0;

export function DeleteGroup({ name, state, done, close }: GroupDialogProps & { readonly done: () => void }) {
  const members = membersOf(state);
  return (
    <ChangeDialog
      title={`Delete group ${name}?`}
      command={[groupCommand(state), "delete", name]}
      action="Delete the group"
      isDangerous
      isReady={members === 0}
      change={() => callApi("deleteGroup", { group: name })}
      done={done}
      close={close}
    >
      {members > 0 && (
        <p className="notice warning">
          {formatCount(members)} {members === 1 ? "member is" : "members are"} active in this group, so it cannot be
          deleted. Stop its applications first.
        </p>
      )}
      <DeletedOffsets partitions={state.partitions} />
    </ChangeDialog>
  );
}

/** Says which offsets are deleted, and how many records the group has not read. */
function DeletedOffsets({ partitions }: Pick<GroupProgress, "partitions">) {
  const known = partitions.filter(({ offset }) => offset !== null);
  const topics = [...new Set(known.map(({ topic }) => topic))];
  const unread = known.reduce((sum, { lag }) => sum + (lag ?? 0), 0);
  if (known.length === 0) return <p>The group has no offsets.</p>;
  return (
    <p>
      This deletes the group's offsets for {formatNames(topics)}.{" "}
      {unread === 0 ? "It has no lag there." : `${records(unread)} there ${unread === 1 ? "is" : "are"} unread.`} The
      records stay. If the group consumes these topics again, auto.offset.reset decides where it starts.
    </p>
  );
}

const namesMax = 5;

function formatNames(names: readonly string[]): string {
  const more = names.length - namesMax;
  return `${names.slice(0, namesMax).join(", ")}${more > 0 ? ` and ${formatCount(more)} more topics` : ""}`;
}

export function DeleteOffsets({
  name,
  topics,
  state,
  close,
}: GroupDialogProps & { readonly topics: readonly string[] }) {
  const [topic, setTopic] = useState(topics[0] ?? "");
  const deleted = state.partitions.filter((each) => each.topic === topic && each.offset !== null);
  const places = deleted.map(({ partition }) => ({ topic, partition }));
  const reads = state.group?.members.some(({ partitions }) => partitions.some((each) => each.topic === topic)) ?? false;
  return (
    <ChangeDialog
      title="Delete the offsets for a topic"
      command={[groupCommand(state), "delete-offsets", name, "--topic", topic]}
      action="Delete the offsets"
      isDangerous
      isReady={places.length > 0}
      change={() => callApi("deleteGroupOffsets", { group: name, partitions: places })}
      done={close}
      close={close}
    >
      <Labelled title="Topic">
        <select className="field" value={topic} onChange={({ target }) => setTopic(target.value)}>
          {topics.map((each) => (
            <option key={each}>{each}</option>
          ))}
        </select>
      </Labelled>
      {reads && (
        <p className="notice warning">Members are subscribed to this topic. Stop them before deleting its offsets.</p>
      )}
      <DeletedOffsets partitions={deleted} />
    </ChangeDialog>
  );
}

type Member = NonNullable<GroupProgress["group"]>["members"][number];

export function RemoveMember({ name, member, close }: DialogProps & { readonly member: Member }) {
  const { memberId, partitions } = member;
  return (
    <ChangeDialog
      title={`Remove ${member.instanceId ?? member.clientId} from the group?`}
      command={["groups", "remove-member", name, "--member", memberId]}
      action="Remove the member"
      change={() => callApi("removeGroupMember", { group: name, memberId })}
      done={close}
      close={close}
    >
      <p>
        Its {partitions.length === 1 ? "partition goes" : `${partitions.length} partitions go`} to the other members. A
        member that is still running rejoins automatically.
      </p>
    </ChangeDialog>
  );
}
