/** A dialog that confirms a change, and shows the equivalent command. An error stays until the dialog is closed. */
import { type ReactNode, useState } from "react";
import { ClusterCommandSnippet, useConsoleInfo } from "./cluster-command.tsx";
import { Dialog } from "./dialog.tsx";
import { ErrorNotice, type ErrorWithHint } from "./notices.tsx";

interface ChangeDialogProps {
  readonly title: string;
  /** The arguments of the equivalent `samsa` command. */
  readonly command: readonly string[];
  /** The label of the button, such as "Delete the group". */
  readonly action: string;
  readonly isDangerous?: boolean;
  /** False while a required input is missing. */
  readonly isReady?: boolean;
  /** Returns what the cluster has refused. */
  readonly change: () => Promise<readonly ErrorWithHint[]>;
  readonly done: () => void;
  readonly close: () => void;
  readonly children?: ReactNode;
}

export function ConfirmChangeDialog(props: ChangeDialogProps) {
  const { title, command, action, isDangerous = false, isReady = true, change, done, close, children } = props;
  const [isBusy, setBusy] = useState(false);
  const [refusals, setRefusals] = useState<readonly ErrorWithHint[]>([]);
  const run = async (): Promise<void> => {
    setBusy(true);
    const refused = await change().catch((error: Error) => [error]);
    setBusy(false);
    setRefusals(refused);
    if (refused.length === 0) done();
  };
  return (
    <Dialog title={title} close={close}>
      <form
        className="change"
        onSubmit={(event) => {
          event.preventDefault();
          if (isReady && !isBusy) void run();
        }}
      >
        {children}
        <ClusterCommandSnippet words={command} />
        {refusals.map((refusal) => (
          <ErrorNotice key={refusal.message} error={refusal} />
        ))}
        <div className="actions">
          <button type="submit" className={isDangerous ? "button danger" : "button main"} disabled={!isReady || isBusy}>
            {action}
          </button>
          <button type="button" className="button" onClick={close}>
            Cancel
          </button>
        </div>
      </form>
    </Dialog>
  );
}

/** Whether the console may write to the cluster, and so shows the buttons for changes. */
export function useCanModifyCluster(): boolean {
  return useConsoleInfo().data?.isReadOnly === false;
}
