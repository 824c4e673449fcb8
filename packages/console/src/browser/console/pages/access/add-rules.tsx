/** The form for new ACLs. */

import { useState } from "react";
import { callApi } from "../../api.ts";
import { ConfirmChangeDialog } from "../../parts/change-dialog.tsx";
import { LabelledField } from "../../parts/labelled.tsx";
import { ShortList } from "../../parts/short-list.tsx";
import { useRefresh } from "../../reading.ts";
import { aclOperationArgument, aclOperations, formatAclAsSentence, resourceTypeLabels } from "./format-acl.ts";
import { type AclForm, aclPresets, buildAclsFromForm } from "./new-rules.ts";

interface AddRulesProps {
  readonly form: AclForm;
  readonly close: () => void;
}

export function AddAclsForm({ form: first, close }: AddRulesProps) {
  const [form, setForm] = useState(first);
  const refresh = useRefresh();
  const { rules, command, problem } = buildAclsFromForm(form);
  const { task } = form;
  const field = (
    name: "user" | "task" | "name" | "group" | "host" | "operation" | "resourceType" | "permissionType",
  ) => ({
    className: "field",
    value: form[name],
    onChange: ({ target }: { readonly target: { readonly value: string } }) =>
      setForm((before) => ({ ...before, [name]: target.value })),
  });
  const choices = (words: Readonly<Record<string, string>>) =>
    Object.entries(words).map(([each, text]) => (
      <option key={each} value={each}>
        {text}
      </option>
    ));
  const isCluster = task === "other" && form.resourceType === "CLUSTER";
  return (
    <ConfirmChangeDialog
      title="Add ACLs"
      command={command}
      action={rules.length === 1 ? "Add the ACL" : `Add ${rules.length} ACLs`}
      isReady={problem === undefined}
      change={() => callApi("addRules", { rules: [...rules] })}
      done={() => {
        void refresh("listRules", "explainAccess");
        close();
      }}
      close={close}
    >
      <LabelledField title="User">
        <input {...field("user")} placeholder="alice" autoComplete="off" spellCheck={false} />
      </LabelledField>
      <LabelledField title="Permission for">
        <select {...field("task")}>{choices(aclPresets)}</select>
      </LabelledField>
      {task === "other" && (
        <div className="side-by-side">
          <LabelledField title="Permission">
            <select {...field("permissionType")}>{choices({ ALLOW: "Allow", DENY: "Deny" })}</select>
          </LabelledField>
          <LabelledField title="Operation">
            <select {...field("operation")}>
              {choices(Object.fromEntries(aclOperations.map((each) => [each, aclOperationArgument(each)])))}
            </select>
          </LabelledField>
          <LabelledField title="Resource type">
            <select {...field("resourceType")}>{choices(resourceTypeLabels)}</select>
          </LabelledField>
        </div>
      )}
      {!isCluster && (
        <LabelledField title={task === "other" ? "Resource name" : "Topic"}>
          <input {...field("name")} placeholder="orders" autoComplete="off" spellCheck={false} />
        </LabelledField>
      )}
      {task === "consume" && (
        <LabelledField title="Group">
          <input {...field("group")} placeholder="billing" autoComplete="off" spellCheck={false} />
        </LabelledField>
      )}
      {!isCluster && (
        <label>
          <input
            type="checkbox"
            checked={form.isPrefix}
            onChange={({ target }) => setForm((before) => ({ ...before, isPrefix: target.checked }))}
          />{" "}
          Match names with this prefix
        </label>
      )}
      <LabelledField title="Host">
        <input {...field("host")} placeholder="any" autoComplete="off" spellCheck={false} />
      </LabelledField>
      {problem === undefined ? (
        <ShortList items={rules.map(formatAclAsSentence)} />
      ) : (
        <p className="quiet">{problem}</p>
      )}
    </ConfirmChangeDialog>
  );
}
