/** The dialogs that stop, resume, restart or delete a connector. */
import type { ReactNode } from "react";
import { type ApiInput, callApi } from "../../api.ts";
import { ConfirmChangeDialog } from "../../parts/change-dialog.tsx";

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
  remove: {
    name: "Delete",
    about: "What it has copied stays. Its offsets stay too, for a new connector with the same name.",
  },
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
      isDangerous={action === "remove"}
      change={() => callApi("changeConnector", { connector, action })}
      done={done}
      close={close}
    >
      <p>{about}</p>
    </ConfirmChangeDialog>
  );
}
