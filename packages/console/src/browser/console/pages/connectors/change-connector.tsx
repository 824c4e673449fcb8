/** The dialogs that stop, resume, restart or delete a connector. */
import type { ReactNode } from "react";
import { type ApiInput, callApi } from "../../api.ts";
import { ConfirmChangeDialog } from "../../parts/change-dialog.tsx";
import { Dependents } from "../../parts/dependents.tsx";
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
  remove: { name: "Delete", about: "What it has copied stays." },
};

interface ChangeConnectorProps {
  readonly connector: string;
  readonly action: ConnectorAction;
  readonly done: () => void;
  readonly close: () => void;
}

export function ConnectorActionDialog({ connector, action, done, close }: ChangeConnectorProps) {
  const { name, about } = connectorActionLabels[action];
  return (
    <ConfirmChangeDialog
      title={`${name} ${connector}?`}
      command={["connect", action, connector]}
      action={`${name} the connector`}
      losses={
        action === "remove" ? (
          <>
            <LostPosition connector={connector} />
            <Dependents kind="connector" name={connector} />
          </>
        ) : undefined
      }
      change={() => callApi("changeConnector", { connector, action })}
      done={done}
      close={close}
    >
      <p>{about}</p>
    </ConfirmChangeDialog>
  );
}

function LostPosition({ connector }: { readonly connector: string }) {
  const { data: slot, error } = useApi("readConnectorSlot", { connector });
  if (error !== null) return <p>It is unknown whether this drops a replication slot: {error.message}</p>;
  if (slot === undefined) return <p className="quiet">Reading its settings …</p>;
  if (slot === null) return <p>Its settings are deleted. Its offsets stay, for a new connector with the same name.</p>;
  return slot.isDroppedWithConnector ? (
    <p>
      Its replication slot <code>{slot.name}</code> and its publication are dropped in PostgreSQL, unless they may
      belong to another connector. A new connector cannot continue from here, and has to read all tables again.{" "}
      <em>Stop</em> keeps the slot.
    </p>
  ) : (
    <p>
      Its replication slot <code>{slot.name}</code> stays in PostgreSQL, and fills the database's disk until you drop
      it.
    </p>
  );
}
