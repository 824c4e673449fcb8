/** The dialogs that confirm deleting a group, deleting its offsets for a topic, and removing a member. */

import { useState } from "react";
import { formatCount } from "../../../look/format.ts";
import { callApi } from "../../api.ts";
import { ConfirmChangeDialog } from "../../parts/change-dialog.tsx";
import { countOfKnownParts, RecordCount } from "../../parts/count.tsx";
import { LabelledField } from "../../parts/labelled.tsx";
import { type GroupProgress, groupCommandName } from "./format-group.tsx";
import { useDoubleCounting } from "./use-double-counting.tsx";

interface DialogProps {
  readonly name: string;
  readonly close: () => void;
}

interface GroupDialogProps extends DialogProps {
  readonly state: GroupProgress;
}

const membersOf = ({ group }: GroupProgress): number => group?.members.length ?? 0;

export function DeleteGroupDialog({ name, state, done, close }: GroupDialogProps & { readonly done: () => void }) {
  const members = membersOf(state);
  return (
    <ConfirmChangeDialog
      title={`Delete group ${name}?`}
      command={[groupCommandName(state), "delete", name]}
      action="Delete the group"
      losses={<DeletedOffsets partitions={state.partitions} />}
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
    </ConfirmChangeDialog>
  );
}

/** Shows which offsets are deleted, and how many records the group has not read. */
function DeletedOffsets({ partitions }: Pick<GroupProgress, "partitions">) {
  const known = partitions.filter(({ offset }) => offset !== null);
  const topics = [...new Set(known.map(({ topic }) => topic))];
  const unread = known.reduce((sum, { lag }) => sum + (lag ?? 0), 0);
  const isLagKnown = known.every(({ lag }) => lag !== null);
  const count = countOfKnownParts(unread, isLagKnown ? undefined : "The end of some partitions is unknown.");
  if (known.length === 0) return <p>The group has no offsets.</p>;
  return (
    <p>
      This deletes the group's offsets for {formatNames(topics)}.{" "}
      {isLagKnown && unread === 0 ? (
        "It has no lag there."
      ) : (
        <>
          It has not read <RecordCount count={count} /> there.
        </>
      )}{" "}
      The records stay. If the group consumes these topics again, auto.offset.reset decides where it starts.
    </p>
  );
}

const namesMax = 5;

function formatNames(names: readonly string[]): string {
  const more = names.length - namesMax;
  return `${names.slice(0, namesMax).join(", ")}${more > 0 ? ` and ${formatCount(more)} more topics` : ""}`;
}

export function DeleteOffsetsDialog({
  name,
  topics,
  state,
  close,
}: GroupDialogProps & { readonly topics: readonly string[] }) {
  const [topic, setTopic] = useState(topics[0] ?? "");
  const deleted = state.partitions.filter((each) => each.topic === topic && each.offset !== null);
  const targets = deleted.map(({ partition }) => ({ topic, partition }));
  const { acceptDoubleCounting, flags, checkbox, isRefused } = useDoubleCounting();
  const change = async () => {
    const errors = await callApi("deleteGroupOffsets", { group: name, partitions: targets, acceptDoubleCounting });
    isRefused(errors);
    return errors;
  };
  const reads = state.group?.members.some(({ partitions }) => partitions.some((each) => each.topic === topic)) ?? false;
  return (
    <ConfirmChangeDialog
      title="Delete the offsets for a topic"
      command={[groupCommandName(state), "delete-offsets", name, "--topic", topic, ...flags]}
      action="Delete the offsets"
      losses={<DeletedOffsets partitions={deleted} />}
      isReady={targets.length > 0}
      change={change}
      done={close}
      close={close}
    >
      <LabelledField title="Topic">
        <select className="field" value={topic} onChange={({ target }) => setTopic(target.value)}>
          {topics.map((each) => (
            <option key={each}>{each}</option>
          ))}
        </select>
      </LabelledField>
      {checkbox}
      {reads && (
        <p className="notice warning">Members are subscribed to this topic. Stop them before deleting its offsets.</p>
      )}
    </ConfirmChangeDialog>
  );
}

type Member = GroupProgress["group"]["members"][number];

export function RemoveMemberDialog({ name, member, close }: DialogProps & { readonly member: Member }) {
  const { memberId, partitions } = member;
  return (
    <ConfirmChangeDialog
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
    </ConfirmChangeDialog>
  );
}
