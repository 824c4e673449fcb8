/** The users with a SCRAM password: they are added, get another password, and are removed. */

import { useRef, useState } from "react";
import { formatCount } from "../../../look/format.ts";
import { type ApiResult, callApi } from "../../api.ts";
import { ConfirmChangeDialog, useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { useConsoleInfo } from "../../parts/cluster-command.tsx";
import { LabelledField } from "../../parts/labelled.tsx";
import { type TableColumn, VirtualizedTable } from "../../parts/long-table.tsx";
import { ReadingNotice } from "../../parts/notices.tsx";
import { useApi } from "../../reading.ts";
import { type Acl, formatAclAsSentence } from "./format-acl.ts";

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
      {(change?.kind === "add" || change?.kind === "password") && (
        <SetPassword name={change.name} users={data ?? []} done={done} close={close} />
      )}
      {change?.kind === "remove" && (
        <RemoveUser name={change.name} rules={rulesOf(change.name)} done={done} close={close} />
      )}
    </section>
  );
}

interface UserDialogProps {
  readonly name: string;
  readonly done: () => void;
  readonly close: () => void;
}

/** Without a name, a user is added. */
function SetPassword({ name: known, users, done, close }: UserDialogProps & { readonly users: readonly User[] }) {
  const [typed, setTyped] = useState("");
  const name = known || typed.trim();
  const isTaken = known === "" && users.some((user) => user.name === name);
  // React writes the value of a controlled field into the page's HTML, so only the field itself has the password.
  const field = useRef<HTMLInputElement>(null);
  const [hasPassword, setHasPassword] = useState(false);
  return (
    <ConfirmChangeDialog
      title={known === "" ? "Add a user" : `Set the password of ${known}`}
      command={["users", "add", name || "NAME"]}
      action={known === "" ? "Add the user" : "Set the password"}
      isReady={name !== "" && !isTaken && hasPassword}
      change={() => callApi("setPassword", { name, password: field.current?.value ?? "" })}
      done={done}
      close={close}
    >
      {known === "" && (
        <LabelledField title="Name">
          <input
            className="field"
            value={typed}
            autoComplete="off"
            spellCheck={false}
            onChange={({ target }) => setTyped(target.value)}
          />
        </LabelledField>
      )}
      {isTaken && <p className="notice warning">The user {name} already exists.</p>}
      <LabelledField title="Password">
        <input
          ref={field}
          className="field"
          type="password"
          autoComplete="new-password"
          onChange={({ target }) => setHasPassword(target.value !== "")}
        />
      </LabelledField>
      <p className="quiet">
        {known === ""
          ? "The user can log in with SCRAM-SHA-256 and SCRAM-SHA-512. The command asks for the password."
          : "Applications need the new password from their next connection on."}
      </p>
    </ConfirmChangeDialog>
  );
}

const rulesShownMax = 5;

function RemoveUser({ name, rules, done, close }: UserDialogProps & { readonly rules: readonly Acl[] }) {
  const isOneself = useConsoleInfo().data?.userName === name;
  return (
    <ConfirmChangeDialog
      title={`Remove ${name}?`}
      command={["users", "remove", name]}
      action="Remove the user"
      isDangerous
      change={() => callApi("removeUser", { name })}
      done={done}
      close={close}
    >
      {isOneself && <p className="notice warning">You are signed in as this user, and will be signed out.</p>}
      <p>
        Nobody can log in as {name} any more. Samsa also ends the connections, delegation tokens and SQL queries; Apache
        Kafka keeps connections and tokens. ACLs remain.
      </p>
      {rules.length > 0 && (
        <>
          <p>
            {rules.length === 1 ? "An ACL stays" : `${formatCount(rules.length)} ACLs stay`}, and would apply to a new
            user of this name:
          </p>
          <ul className="rules-added">
            {rules.slice(0, rulesShownMax).map((rule) => (
              <li key={formatAclAsSentence(rule)}>{formatAclAsSentence(rule)}</li>
            ))}
            {rules.length > rulesShownMax && <li>… and {formatCount(rules.length - rulesShownMax)} more</li>}
          </ul>
        </>
      )}
    </ConfirmChangeDialog>
  );
}
