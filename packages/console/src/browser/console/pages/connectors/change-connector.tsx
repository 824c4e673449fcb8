/** The dialogs that stop, resume, restart, repair or delete a connector. */
import { type ReactNode, useState } from "react";
import { type ApiInput, callApi } from "../../api.ts";
import { ConfirmChangeDialog } from "../../parts/change-dialog.tsx";
import { Dependents } from "../../parts/dependents.tsx";
import { Dialog } from "../../parts/dialog.tsx";
import { useApi } from "../../reading.ts";

export type ConnectorAction = ApiInput<"changeConnector">["action"];

interface Words {
  /** The label of the buttons. */
  readonly name: string;
  readonly about: ReactNode;
}

export const connectorActionLabels: Readonly<Record<ConnectorAction, Words>> = {
  stop: {
    name: "Stop",
    about: "It copies nothing until it is resumed, and then continues where it has stopped.",
  },
  resume: { name: "Resume", about: "It continues where it has stopped." },
  restart: { name: "Restart", about: "Its tasks end, and start again where they have stopped." },
  repair: {
    name: "Repair",
    about:
      "If its position is lost, it reads all tables again, and its copies lose the rows that the database no longer has. Do not repair an archive.",
  },
  remove: { name: "Delete", about: "What it has copied stays." },
};

interface ChangeConnectorProps {
  readonly connector: string;
  readonly action: ConnectorAction;
  readonly done: () => void;
  readonly close: () => void;
}

export function ConnectorActionDialog(props: ChangeConnectorProps) {
  const { connector, action, done, close } = props;
  if (action === "remove") return <RemovalDialog {...props} />;
  const { name, about } = connectorActionLabels[action];
  return (
    <ConfirmChangeDialog
      title={`${name} ${connector}?`}
      command={["connect", action, connector]}
      action={`${name} the connector`}
      change={() => callApi("changeConnector", { connector, action })}
      done={done}
      close={close}
    >
      <p>{about}</p>
    </ConfirmChangeDialog>
  );
}

function RemovalDialog({ connector, done, close }: ChangeConnectorProps) {
  const [keptSlot, setKeptSlot] = useState<string>();
  const [leftInDatabase, setLeftInDatabase] = useState<string>();
  const { data: slot } = useApi("readConnectorSlot", leftInDatabase === undefined ? { connector } : undefined);
  if (leftInDatabase !== undefined)
    return (
      <Dialog title={`${connector} is deleted`} close={done}>
        <div className="change">
          <p>{leftInDatabase}</p>
          <div className="actions">
            <button type="button" className="button main" onClick={done}>
              Done
            </button>
          </div>
        </div>
      </Dialog>
    );
  const remove = async () => {
    const errors = await callApi("changeConnector", { connector, action: "remove", ...(keptSlot && { keptSlot }) });
    setLeftInDatabase(errors.find(({ code }) => code === "OBJECTS_LEFT")?.message);
    return errors;
  };
  return (
    <ConfirmChangeDialog
      title={`Delete ${connector}?`}
      command={["connect", "remove", connector, ...(keptSlot === undefined ? [] : ["--keep-slot", keptSlot])]}
      action="Delete the connector"
      losses={
        <>
          <LostPosition connector={connector} keepsSlot={keptSlot !== undefined} />
          <Dependents kind="connector" name={connector} />
        </>
      }
      confirmedBy={keptSlot === undefined ? undefined : { kind: "slot", name: keptSlot }}
      change={remove}
      done={done}
      close={close}
    >
      <p>{connectorActionLabels.remove.about}</p>
      {slot?.isDroppedWithConnector && (
        <label>
          <input
            type="checkbox"
            checked={keptSlot !== undefined}
            onChange={({ target }) => setKeptSlot(target.checked ? slot.name : undefined)}
          />{" "}
          Keep the replication slot, for example because the database cannot be reached
        </label>
      )}
    </ConfirmChangeDialog>
  );
}

function LostPosition({ connector, keepsSlot }: { readonly connector: string; readonly keepsSlot: boolean }) {
  const { data: slot, error } = useApi("readConnectorSlot", { connector });
  if (error !== null) return <p>It is unknown whether this drops a replication slot: {error.message}</p>;
  if (slot === undefined) return <p className="quiet">Reading its settings …</p>;
  if (slot === null) return <p>Its settings are deleted. Its offsets stay, for a new connector with the same name.</p>;
  return slot.isDroppedWithConnector && !keepsSlot ? (
    <p>
      Its replication slot <code>{slot.name}</code> and its publication are dropped in PostgreSQL, unless they may
      belong to another connector. A new connector with this name reads all tables again. <em>Stop</em> keeps the slot.
    </p>
  ) : (
    <p>
      Its replication slot <code>{slot.name}</code> stays in PostgreSQL, and fills the database's disk until you drop
      it.
    </p>
  );
}
