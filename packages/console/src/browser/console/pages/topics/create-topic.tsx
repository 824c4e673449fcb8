/** The form for a new topic. Empty fields use the brokers' defaults. */
import { useState } from "react";
import { useLocation } from "wouter";
import { formatDuration } from "../../../look/format.ts";
import { callApi } from "../../api.ts";
import { ConfirmChangeDialog } from "../../parts/change-dialog.tsx";
import { LabelledField } from "../../parts/labelled.tsx";
import { parseNewTopicForm } from "./new-topic.ts";

export function CreateTopicDialog({ done, close }: { readonly done: () => void; readonly close: () => void }) {
  const [form, setForm] = useState({ name: "", partitions: "", replicas: "", keeps: "", settings: "" });
  const [, go] = useLocation();
  const topic = parseNewTopicForm(form);
  const retentionMs = Number(topic.input.configs["retention.ms"]);
  const field = (name: keyof typeof form) => ({
    className: "field",
    value: form[name],
    onChange: ({ target }: { readonly target: { readonly value: string } }) =>
      setForm((before) => ({ ...before, [name]: target.value })),
  });
  return (
    <ConfirmChangeDialog
      title="Create a topic"
      command={topic.command}
      action="Create"
      isReady={topic.problem === undefined}
      change={() => callApi("createTopic", topic.input)}
      done={() => {
        done();
        go(`/topics/${encodeURIComponent(form.name)}`);
      }}
      close={close}
    >
      <LabelledField title="Name">
        {/* biome-ignore lint/a11y/noAutofocus: the dialog begins with it */}
        <input {...field("name")} autoFocus maxLength={249} autoComplete="off" spellCheck={false} />
      </LabelledField>
      <div className="side-by-side">
        <LabelledField title="Partitions">
          <input {...field("partitions")} inputMode="numeric" placeholder="default" />
        </LabelledField>
        <LabelledField title="Replicas">
          <input {...field("replicas")} inputMode="numeric" placeholder="default" />
        </LabelledField>
        <LabelledField title="Retention">
          <input {...field("keeps")} placeholder="default, or 3 days" />
        </LabelledField>
      </div>
      <LabelledField title="Other settings, one on each line">
        <textarea {...field("settings")} rows={3} placeholder="segment.bytes=1 GB" spellCheck={false} />
      </LabelledField>
      {topic.problem === undefined && retentionMs >= 0 && (
        <p className="quiet">The topic keeps records for {formatDuration(retentionMs)}.</p>
      )}
      {topic.problem !== undefined && form.name !== "" && <p className="quiet">{topic.problem}</p>}
    </ConfirmChangeDialog>
  );
}
