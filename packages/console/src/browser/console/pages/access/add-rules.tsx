/** The form for new ACLs. */
import { useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { callApi } from "../../api.ts";
import { ChangeDialog } from "../../parts/change-dialog.tsx";
import { Labelled } from "../../parts/labelled.tsx";
import { aclPresets, newRules, type RuleForm } from "./new-rules.ts";
import { formatRule, operationArgument, operations, resourceTypes } from "./rule-words.ts";

interface AddRulesProps {
  readonly form: RuleForm;
  readonly close: () => void;
}

export function AddRules({ form: first, close }: AddRulesProps) {
  const [form, setForm] = useState(first);
  const queries = useQueryClient();
  const { rules, command, problem } = newRules(form);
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
    <ChangeDialog
      title="Add ACLs"
      command={command}
      action={rules.length === 1 ? "Add the ACL" : `Add ${rules.length} ACLs`}
      isReady={problem === undefined}
      change={() => callApi("addRules", { rules: [...rules] })}
      done={() => {
        void queries.invalidateQueries({ queryKey: ["rules"] });
        void queries.invalidateQueries({ queryKey: ["access"] });
        close();
      }}
      close={close}
    >
      <Labelled title="User">
        <input {...field("user")} placeholder="alice" autoComplete="off" spellCheck={false} />
      </Labelled>
      <Labelled title="Permission for">
        <select {...field("task")}>{choices(aclPresets)}</select>
      </Labelled>
      {task === "other" && (
        <div className="side-by-side">
          <Labelled title="Permission">
            <select {...field("permissionType")}>{choices({ ALLOW: "Allow", DENY: "Deny" })}</select>
          </Labelled>
          <Labelled title="Operation">
            <select {...field("operation")}>
              {choices(Object.fromEntries(operations.map((each) => [each, operationArgument(each)])))}
            </select>
          </Labelled>
          <Labelled title="Resource type">
            <select {...field("resourceType")}>{choices(resourceTypes)}</select>
          </Labelled>
        </div>
      )}
      {!isCluster && (
        <Labelled title={task === "other" ? "Resource name" : "Topic"}>
          <input {...field("name")} placeholder="orders" autoComplete="off" spellCheck={false} />
        </Labelled>
      )}
      {task === "consume" && (
        <Labelled title="Group">
          <input {...field("group")} autoComplete="off" spellCheck={false} />
        </Labelled>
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
      <Labelled title="Host">
        <input {...field("host")} placeholder="any" autoComplete="off" spellCheck={false} />
      </Labelled>
      {problem === undefined ? (
        <ul className="rules-added">
          {rules.map((rule) => (
            <li key={formatRule(rule)}>{formatRule(rule)}</li>
          ))}
        </ul>
      ) : (
        <p className="quiet">{problem}</p>
      )}
    </ChangeDialog>
  );
}
