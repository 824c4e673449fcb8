/** All ACLs of the cluster. */
import { useQueryClient } from "@tanstack/react-query";
import { useMemo, useState } from "react";
import { type ApiResult, callApi } from "../../api.ts";
import { ChangeDialog, useMayChange } from "../../parts/change-dialog.tsx";
import { Find } from "../../parts/find.tsx";
import { sortedBy, useListView, wordFilter } from "../../parts/list-view.ts";
import { type Column, LongTable } from "../../parts/long-table.tsx";
import { Waiting } from "../../parts/notices.tsx";
import {
  formatAcl,
  formatResource,
  formatRule,
  operationArgument,
  type Rule,
  ruleCommand,
  userOf,
} from "./rule-words.ts";

const byUser = { by: "user", isDown: false };
const noRules: readonly Rule[] = [];

/** `data` is null without an authorizer, and undefined until it is read. */
export function Rules({ rules: data }: { readonly rules: ApiResult<"listRules"> | undefined }) {
  const view = useListView(byUser, []);
  const mayChange = useMayChange();
  const [removed, setRemoved] = useState<Rule>();
  const rules = data ?? noRules;
  const rows = useMemo(() => {
    const matches = wordFilter(view.find);
    const values = { user: ({ principal }: Rule) => userOf(principal), on: formatResource };
    const found = rules.filter((rule) => matches(`${rule.principal} ${formatRule(rule)}`));
    return sortedBy(found, values[view.sort.by as keyof typeof values] ?? values.user, view.sort.isDown);
  }, [rules, view.find, view.sort.by, view.sort.isDown]);
  const columns = useMemo(() => columnsWith(mayChange ? setRemoved : undefined), [mayChange]);
  return (
    <section aria-labelledby="rules">
      <h2 id="rules" className="section">
        ACLs
      </h2>
      {data === undefined && <Waiting what="the ACLs" />}
      {data === null && (
        <p className="notice quiet">
          The cluster has no authorizer, so all operations are allowed. Set authorizer.class.name in the broker
          configuration to enable ACLs.
        </p>
      )}
      {data?.length === 0 && <p className="quiet">There is no ACL yet.</p>}
      {rules.length > 0 && (
        <>
          <Find what="ACLs" view={view} found={rows.length} all={rules.length} />
          <LongTable
            label="ACLs"
            rows={rows}
            columns={columns}
            keyOf={(rule) => JSON.stringify(rule)}
            sort={view.sort}
            sortBy={view.sortBy}
          />
        </>
      )}
      {removed !== undefined && <RemoveRule rule={removed} close={() => setRemoved(undefined)} />}
    </section>
  );
}

function columnsWith(remove: ((rule: Rule) => void) | undefined): readonly Column<Rule>[] {
  return [
    { title: "User", width: "minmax(0, 1.5fr)", sortName: "user", cell: ({ principal }) => userOf(principal) },
    {
      title: "Operation",
      width: "minmax(0, 1.5fr)",
      cell: ({ permissionType, operation }) => (
        <>
          <span className={permissionType === "ALLOW" ? "mark good" : "mark bad"}>
            {permissionType === "ALLOW" ? "Allow" : "Deny"}
          </span>{" "}
          {operationArgument(operation)}
        </>
      ),
    },
    { title: "Resource", width: "minmax(0, 2fr)", sortName: "on", cell: formatResource },
    { title: "Host", width: "minmax(0, 1fr)", cell: ({ host }) => (host === "*" ? "any" : host) },
    ...(remove === undefined
      ? []
      : [
          {
            title: "Change",
            width: "6rem",
            cell: (rule: Rule) => (
              <button
                type="button"
                className="button small"
                aria-label={`Remove the ACL: ${formatRule(rule)}`}
                onClick={() => remove(rule)}
              >
                Remove
              </button>
            ),
          },
        ]),
  ];
}

function RemoveRule({ rule, close }: { readonly rule: Rule; readonly close: () => void }) {
  const queries = useQueryClient();
  const isAllowing = rule.permissionType === "ALLOW";
  return (
    <ChangeDialog
      title="Remove this ACL?"
      command={[...ruleCommand("remove", rule), "--force"]}
      action="Remove the ACL"
      isDangerous
      change={() => callApi("removeRule", { rule })}
      done={() => {
        void queries.invalidateQueries({ queryKey: ["rules"] });
        void queries.invalidateQueries({ queryKey: ["access"] });
        close();
      }}
      close={close}
    >
      <p className="rule">{formatAcl(rule)}</p>
      <p>
        {isAllowing
          ? "Applications that need it will be denied, unless another ACL allows the operation."
          : "Other ACLs will apply, and may allow the operation."}
      </p>
    </ChangeDialog>
  );
}
