/** The dialogs that confirm adding partitions to a topic, emptying it and deleting it. */
import { useState } from "react";
import { callApi } from "../../api.ts";
import { ConfirmChangeDialog } from "../../parts/change-dialog.tsx";
import { Dependents } from "../../parts/dependents.tsx";
import { LabelledField } from "../../parts/labelled.tsx";
import { TopicUsage } from "./topic-use.tsx";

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

export function EmptyTopicDialog({ topic, partitions, ...ends }: TopicDialogProps & { readonly partitions: number }) {
  return (
    <ConfirmChangeDialog
      title={`Empty ${topic}?`}
      command={["delete-records", ...Array.from({ length: partitions }, (_, partition) => `${topic}:${partition}:-1`)]}
      action="Delete all its records"
      losses={<TopicUsage topic={topic} />}
      confirmedBy={{ kind: "topic", name: topic }}
      change={() => callApi("emptyTopic", { topic })}
      {...ends}
    >
      <p>All records that the topic has now are deleted permanently. The topic and its settings stay.</p>
    </ConfirmChangeDialog>
  );
}

export function DeleteTopicDialog({ topic, ...ends }: TopicDialogProps) {
  return (
    <ConfirmChangeDialog
      title={`Delete ${topic}?`}
      command={["topics", "delete", topic]}
      action="Delete the topic"
      losses={
        <>
          <TopicUsage topic={topic} />
          <Dependents kind="topic" name={topic} />
        </>
      }
      confirmedBy={{ kind: "topic", name: topic }}
      change={() => callApi("deleteTopic", { topic })}
      {...ends}
    >
      <p>The topic is deleted permanently, with all its records and settings.</p>
    </ConfirmChangeDialog>
  );
}
