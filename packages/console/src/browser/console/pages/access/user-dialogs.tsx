/** The dialogs that add a user, replace a password, and remove a user. */
import { type ReactNode, useRef, useState } from "react";
import { formatCount } from "../../../look/format.ts";
import { callApi } from "../../api.ts";
import { ConfirmChangeDialog } from "../../parts/change-dialog.tsx";
import { useConsoleInfo } from "../../parts/cluster-command.tsx";
import { LabelledField } from "../../parts/labelled.tsx";
import { ShortList } from "../../parts/short-list.tsx";
import { type Acl, formatAclAsSentence } from "./format-acl.ts";

interface DialogProps {
  readonly done: () => void;
  readonly close: () => void;
}

interface UserDialogProps extends DialogProps {
  readonly name: string;
}

interface PasswordField {
  readonly field: ReactNode;
  readonly isFilled: boolean;
  read(): string;
}

/** React writes the value of a controlled field into the page's HTML, so only the field itself has the password. */
function usePasswordField(): PasswordField {
  const input = useRef<HTMLInputElement>(null);
  const [isFilled, setFilled] = useState(false);
  const field = (
    <LabelledField title="Password">
      <input
        ref={input}
        className="field"
        type="password"
        autoComplete="new-password"
        onChange={({ target }) => setFilled(target.value !== "")}
      />
    </LabelledField>
  );
  return { field, isFilled, read: () => input.current?.value ?? "" };
}

interface AddUserProps extends DialogProps {
  readonly users: readonly { readonly name: string }[];
  readonly rulesOf: (name: string) => readonly Acl[];
}

export function AddUser({ users, rulesOf, ...ends }: AddUserProps) {
  const [typed, setTyped] = useState("");
  /** The server has refused this name, because it is in `super.users`. */
  const [superUser, setSuperUser] = useState<{ readonly name: string; readonly isAllowed: boolean }>();
  const password = usePasswordField();
  const isOfNode = useConsoleInfo().data?.isOfNode;
  const name = typed.trim();
  const isTaken = users.some((user) => user.name === name);
  const allowsSuperUser = superUser?.name === name && superUser.isAllowed;
  const rules = rulesOf(name);
  const add = async () => {
    const errors = await callApi("addUser", { name, password: password.read(), allowsSuperUser });
    if (errors.some(({ code }) => code === "SUPER_USER")) setSuperUser({ name, isAllowed: false });
    return errors;
  };
  return (
    <ConfirmChangeDialog
      title="Add a user"
      command={["users", "add", name || "NAME"]}
      action="Add the user"
      isReady={name !== "" && !isTaken && password.isFilled}
      change={add}
      {...ends}
    >
      <LabelledField title="Name">
        <input
          className="field"
          value={typed}
          autoComplete="off"
          spellCheck={false}
          onChange={({ target }) => setTyped(target.value)}
        />
      </LabelledField>
      {isTaken && <p className="notice warning">The user {name} already exists.</p>}
      {!isTaken && rules.length > 0 && (
        <div className="notice warning">
          <p>This name has ACLs already, which apply to the new user:</p>
          <ShortList items={rules.map(formatAclAsSentence)} />
        </div>
      )}
      {password.field}
      <p className="quiet">
        The user can log in with SCRAM-SHA-256 and SCRAM-SHA-512. The command asks for the password.
        {!isOfNode && " A name in super.users may do everything, and Apache Kafka does not reveal these names."}
      </p>
      {superUser?.name === name && (
        <label>
          <input
            type="checkbox"
            checked={allowsSuperUser}
            onChange={({ target }) => setSuperUser({ name, isAllowed: target.checked })}
          />{" "}
          Add {name} as a super user
        </label>
      )}
    </ConfirmChangeDialog>
  );
}

function OwnSessionNotice({ name }: { readonly name: string }) {
  const isOneself = useConsoleInfo().data?.userName === name;
  return isOneself && <p className="notice warning">You are signed in as this user, and will be signed out.</p>;
}

export function SetPassword({ name, ...ends }: UserDialogProps) {
  const password = usePasswordField();
  return (
    <ConfirmChangeDialog
      title={`Set the password of ${name}`}
      command={["users", "add", name]}
      action="Set the password"
      losses={
        <>
          <p>
            The present password of {name} stops working, and cannot be restored. Applications need the new password
            from their next connection on. The user's sessions in the console end.
          </p>
          <OwnSessionNotice name={name} />
        </>
      }
      isReady={password.isFilled}
      change={() => callApi("setPassword", { name, password: password.read() })}
      {...ends}
    >
      {password.field}
    </ConfirmChangeDialog>
  );
}

export function RemoveUser({ name, rules, ...ends }: UserDialogProps & { readonly rules: readonly Acl[] }) {
  return (
    <ConfirmChangeDialog
      title={`Remove ${name}?`}
      command={["users", "remove", name]}
      action="Remove the user"
      losses={
        <>
          <p>
            Nobody can log in as {name} any more, and the user's sessions in this console end at once. Samsa ends the
            other connections, delegation tokens and SQL queries within a minute; Apache Kafka keeps connections and
            tokens.
          </p>
          <OwnSessionNotice name={name} />
        </>
      }
      change={() => callApi("removeUser", { name })}
      {...ends}
    >
      {rules.length > 0 && (
        <div>
          <p>
            {rules.length === 1 ? "An ACL stays" : `${formatCount(rules.length)} ACLs stay`}, and would apply to a new
            user of this name:
          </p>
          <ShortList items={rules.map(formatAclAsSentence)} />
        </div>
      )}
    </ConfirmChangeDialog>
  );
}
