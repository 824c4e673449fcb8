/** All ACLs of the cluster. */

import { useMemo, useState } from "react";
import { type ApiResult, callApi } from "../../api.ts";
import { ConfirmChangeDialog, useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { FilterInput } from "../../parts/find.tsx";
import { createWordFilter, sortRows, useListFilterAndSort } from "../../parts/list-view.ts";
import { type TableColumn, VirtualizedTable } from "../../parts/long-table.tsx";
import { LoadingNotice } from "../../parts/notices.tsx";
import { useRefresh } from "../../reading.ts";
import {
  type Acl,
  aclOperationArgument,
  buildAclCommand,
  formatAcl,
  formatAclAsSentence,
  formatAclResource,
  principalToUserName,
} from "./format-acl.ts";

const byUser = { by: "user", isDown: false };
const noRules: readonly Acl[] = [];

/** `data` is null without an authorizer, and undefined until it is read. */
export function AclsSection({ rules: data }: { readonly rules: ApiResult<"listRules"> | undefined }) {
  const view = useListFilterAndSort(byUser, []);
  const mayChange = useCanModifyCluster();
  const [removed, setRemoved] = useState<Acl>();
  const rules = data ?? noRules;
  const rows = useMemo(() => {
    const matches = createWordFilter(view.find);
    const values = { user: ({ principal }: Acl) => principalToUserName(principal), on: formatAclResource };
    const found = rules.filter((rule) => matches(`${rule.principal} ${formatAclAsSentence(rule)}`));
    return sortRows(found, values[view.sort.by as keyof typeof values] ?? values.user, view.sort.isDown);
  }, [rules, view.find, view.sort.by, view.sort.isDown]);
  const columns = useMemo(() => columnsWith(mayChange ? setRemoved : undefined), [mayChange]);
  return (
    <section aria-labelledby="rules">
      <h2 id="rules" className="section">
        ACLs
      </h2>
      {data === undefined && <LoadingNotice what="the ACLs" />}
      {data === null && (
        <p className="notice quiet">
          The cluster has no authorizer, so all operations are allowed. Set authorizer.class.name in the broker
          configuration to enable ACLs.
        </p>
      )}
      {data?.length === 0 && <p className="quiet">There is no ACL yet.</p>}
      {rules.length > 0 && (
        <>
          <FilterInput what="ACLs" view={view} found={rows.length} all={rules.length} />
          <VirtualizedTable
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

function columnsWith(remove: ((rule: Acl) => void) | undefined): readonly TableColumn<Acl>[] {
  return [
    {
      title: "User",
      width: "minmax(0, 1.5fr)",
      sortName: "user",
      cell: ({ principal }) => principalToUserName(principal),
    },
    {
      title: "Operation",
      width: "minmax(0, 1.5fr)",
      cell: ({ permissionType, operation }) => (
        <>
          <span className={permissionType === "ALLOW" ? "mark good" : "mark bad"}>
            {permissionType === "ALLOW" ? "Allow" : "Deny"}
          </span>{" "}
          {aclOperationArgument(operation)}
        </>
      ),
    },
    { title: "Resource", width: "minmax(0, 2fr)", sortName: "on", cell: formatAclResource },
    { title: "Host", width: "minmax(0, 1fr)", cell: ({ host }) => (host === "*" ? "any" : host) },
    ...(remove === undefined
      ? []
      : [
          {
            title: "Change",
            width: "6rem",
            cell: (rule: Acl) => (
              <button
                type="button"
                className="button small"
                aria-label={`Remove the ACL: ${formatAclAsSentence(rule)}`}
                onClick={() => remove(rule)}
              >
                Remove
              </button>
            ),
          },
        ]),
  ];
}

function RemoveRule({ rule, close }: { readonly rule: Acl; readonly close: () => void }) {
  const refresh = useRefresh();
  const isAllowing = rule.permissionType === "ALLOW";
  return (
    <ConfirmChangeDialog
      title="Remove this ACL?"
      command={[...buildAclCommand("remove", rule), "--force"]}
      action="Remove the ACL"
      losses={
        <p>
          {isAllowing
            ? "Applications that need it will be denied, unless another ACL allows the operation."
            : "Other ACLs will apply, and may allow the operation."}
        </p>
      }
      change={() => callApi("removeRule", { rule })}
      done={() => {
        void refresh("listRules", "explainAccess");
        close();
      }}
      close={close}
    >
      <p className="rule">{formatAcl(rule)}</p>
    </ConfirmChangeDialog>
  );
}
