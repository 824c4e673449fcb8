/** The dialogs that confirm adding partitions to a topic, emptying it and deleting it. */
import { useState } from "react";
import { callApi } from "../../api.ts";
import { ConfirmChangeDialog } from "../../parts/change-dialog.tsx";
import { LabelledField } from "../../parts/labelled.tsx";
import { TopicUsage } from "./topic-use.tsx";
import "./topics.css";

interface TopicDialogProps {
  readonly topic: string;
  readonly done: () => void;
  readonly close: () => void;
}

export function AddPartitionsDialog({ topic, now, done, close }: TopicDialogProps & { readonly now: number }) {
  const [requested, setRequested] = useState(String(now + 1));
  const [isRefused, setRefused] = useState(false);
  const [moveKeys, setMoveKeys] = useState(false);
  const partitions = Number(requested);
  const change = async () => {
    const errors = await callApi("addPartitions", { topic, partitions, moveKeys });
    if (errors.some(({ code }) => code === "KEYS_WOULD_MOVE")) setRefused(true);
    return errors;
  };
  return (
    <ConfirmChangeDialog
      title={`More partitions for ${topic}`}
      command={["topics", "alter", topic, "--partitions", requested, ...(moveKeys ? ["--move-keys"] : [])]}
      action="Add partitions"
      isReady={Number.isInteger(partitions) && partitions > now}
      change={change}
      done={done}
      close={close}
    >
      <p>
        New records with the same key may then go to another partition than the old ones, and their order is lost. The
        number of partitions cannot be reduced later.
      </p>
      <LabelledField title={`Partitions, now ${now}`}>
        <input
          className="field"
          inputMode="numeric"
          value={requested}
          onChange={({ target }) => setRequested(target.value)}
        />
      </LabelledField>
      {isRefused && (
        <label>
          <input type="checkbox" checked={moveKeys} onChange={({ target }) => setMoveKeys(target.checked)} /> Move keys
          anyway, although old and deleted rows can come back
        </label>
      )}
    </ConfirmChangeDialog>
  );
}

/** A longer list would push the rest out of the dialog. */
const argsMax = 50;

export function EmptyTopicDialog({
  topic,
  partitions,
  done,
  close,
}: TopicDialogProps & { readonly partitions: number }) {
  const args = Array.from({ length: Math.min(partitions, argsMax) }, (_, partition) => `${topic}:${partition}:-1`);
  return (
    <NamedDialog
      topic={topic}
      title={`Empty ${topic}?`}
      command={["delete-records", ...args]}
      action="Delete all its records"
      change={() => callApi("emptyTopic", { topic })}
      done={done}
      close={close}
    >
      All records that the topic has now are deleted permanently. The topic and its settings stay.
      {partitions > argsMax && ` The command shows the first ${argsMax} partitions.`}
    </NamedDialog>
  );
}

export function DeleteTopicDialog({ topic, done, close }: TopicDialogProps) {
  return (
    <NamedDialog
      topic={topic}
      title={`Delete ${topic}?`}
      command={["topics", "delete", topic]}
      action="Delete the topic"
      change={() => callApi("deleteTopic", { topic })}
      done={done}
      close={close}
    >
      The topic is deleted permanently, with all its records and settings.
    </NamedDialog>
  );
}

type ChangeProps = Parameters<typeof ConfirmChangeDialog>[0];

/** Deleting takes more than a click: the user types the topic's name. */
function NamedDialog({ topic, children, ...props }: ChangeProps & { readonly topic: string }) {
  const [typed, setTyped] = useState("");
  return (
    <ConfirmChangeDialog {...props} isDangerous isReady={typed === topic}>
      <p>{children}</p>
      <TopicUsage topic={topic} />
      <LabelledField title="Type the topic's name">
        <input
          className="field"
          value={typed}
          autoComplete="off"
          spellCheck={false}
          onChange={({ target }) => setTyped(target.value)}
        />
      </LabelledField>
    </ConfirmChangeDialog>
  );
}
