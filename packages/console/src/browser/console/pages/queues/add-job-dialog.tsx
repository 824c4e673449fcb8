/** The form for a new job of a queue. */
import { useState } from "react";
import { callApi } from "../../api.ts";
import { ConfirmChangeDialog } from "../../parts/change-dialog.tsx";
import { LabelledField } from "../../parts/labelled.tsx";
import { useRefresh } from "../../reading.ts";

export function AddJobDialog({ name, close }: { readonly name: string; readonly close: () => void }) {
  const refresh = useRefresh();
  const [form, setForm] = useState({ value: "", id: "", group: "", priority: "" });
  const field = (key: keyof typeof form) => ({
    className: "field",
    value: form[key],
    autoComplete: "off",
    spellCheck: false,
    onChange: ({ target }: { readonly target: { readonly value: string } }) =>
      setForm((before) => ({ ...before, [key]: target.value })),
  });
  const [value, id, group, priority] = [form.value.trim(), form.id.trim(), form.group.trim(), form.priority.trim()];
  const options = { ...(id && { id }), ...(group && { group }), ...(priority && { priority: Number(priority) }) };
  const isPriorityValid = /^(-?\d+)?$/.test(priority);
  return (
    <ConfirmChangeDialog
      title={`Add a job to ${name}`}
      command={["queues", "add", name, value, ...Object.entries(options).map(([key, given]) => `--${key}=${given}`)]}
      action="Add the job"
      isReady={value !== "" && isPriorityValid}
      change={() => callApi("addJob", { name, value, ...options })}
      done={() => {
        close();
        void refresh("listQueues", "listWaitingJobs", "listScheduledJobs");
      }}
      close={close}
    >
      <LabelledField title="Value, as JSON">
        <textarea {...field("value")} rows={3} placeholder='{"to":"anna"}' />
      </LabelledField>
      <div className="side-by-side">
        <LabelledField title="Id">
          <input {...field("id")} placeholder="random" />
        </LabelledField>
        <LabelledField title="Group">
          <input {...field("group")} placeholder="none" />
        </LabelledField>
        <LabelledField title="Priority">
          <input {...field("priority")} placeholder="0" />
        </LabelledField>
      </div>
      {id !== "" && <p className="quiet">If a job with this id is waiting, nothing changes.</p>}
      {!isPriorityValid && <p className="quiet">A priority is a whole number. Jobs with a lower one start first.</p>}
    </ConfirmChangeDialog>
  );
}
