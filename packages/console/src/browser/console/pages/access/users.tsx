/** The users with a SCRAM password: they are added, get another password, and are removed. */
import { useState } from "react";
import { formatCount } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";
import { useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { type TableColumn, VirtualizedTable } from "../../parts/long-table.tsx";
import { ReadingNotice } from "../../parts/notices.tsx";
import { useApi } from "../../reading.ts";
import type { Acl } from "./format-acl.ts";
import { AddUser, RemoveUser, SetPassword } from "./user-dialogs.tsx";

type User = ApiResult<"listUsers">[number];
type Change = { readonly kind: "add" | "password" | "remove"; readonly name: string };

const refreshMs = 10_000;

export function UsersSection({ rules }: { readonly rules: readonly Acl[] }) {
  const reading = useApi("listUsers", {}, { refreshMs });
  const { data } = reading;
  const mayChange = useCanModifyCluster();
  const [change, setChange] = useState<Change>();
  const close = () => setChange(undefined);
  const done = (): void => {
    void reading.refetch();
    close();
  };
  const rulesOf = (name: string) => rules.filter(({ principal }) => principal === `User:${name}`);
  const columns: readonly TableColumn<User>[] = [
    { title: "User", width: "minmax(0, 2fr)", cell: ({ name }) => name },
    { title: "SCRAM mechanisms", width: "minmax(0, 2fr)", cell: ({ mechanisms }) => mechanisms.join(", ") },
    { title: "ACLs", width: "5rem", isAmount: true, cell: ({ name }) => formatCount(rulesOf(name).length) },
    ...(mayChange
      ? [
          {
            title: "Change",
            width: "minmax(14rem, 1fr)",
            cell: ({ name }: User) => (
              <span className="actions">
                <button
                  type="button"
                  className="button small"
                  aria-label={`Set the password of ${name}`}
                  onClick={() => setChange({ kind: "password", name })}
                >
                  Set the password
                </button>
                <button
                  type="button"
                  className="button small"
                  aria-label={`Remove ${name}`}
                  onClick={() => setChange({ kind: "remove", name })}
                >
                  Remove
                </button>
              </span>
            ),
          },
        ]
      : []),
  ];
  return (
    <section aria-labelledby="users">
      <div className="section-line">
        <h2 id="users" className="section">
          Users
        </h2>
        {mayChange && (
          <button type="button" className="button" onClick={() => setChange({ kind: "add", name: "" })}>
            Add a user
          </button>
        )}
      </div>
      <ReadingNotice of={reading} what="the users" />
      {data !== undefined && data.length > 0 && (
        <VirtualizedTable label="Users" rows={data} columns={columns} keyOf={({ name }) => name} />
      )}
      {data !== undefined && (
        <p className="quiet small below">
          {data.length === 0 && "No user has a SCRAM password yet. "}
          Users of PLAIN, certificates and tokens are not listed, because the brokers keep no list of them.
        </p>
      )}
      {change?.kind === "add" && <AddUser users={data ?? []} rulesOf={rulesOf} done={done} close={close} />}
      {change?.kind === "password" && <SetPassword name={change.name} done={done} close={close} />}
      {change?.kind === "remove" && (
        <RemoveUser name={change.name} rules={rulesOf(change.name)} done={done} close={close} />
      )}
    </section>
  );
}
