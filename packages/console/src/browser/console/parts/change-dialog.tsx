/**
 * The dialog that confirms any change. It shows what the change destroys, and the equivalent command. An error stays
 * until the dialog is closed.
 */
import { type ReactNode, useState } from "react";
import { ClusterCommandSnippet, useConsoleInfo } from "./cluster-command.tsx";
import { Dialog } from "./dialog.tsx";
import { LabelledField } from "./labelled.tsx";
import { ErrorNotice, type ErrorWithHint } from "./notices.tsx";

interface ChangeDialogProps {
  readonly title: string;
  /** The arguments of the equivalent `samsa` command. */
  readonly command: readonly string[];
  /** The text for the command's standard input. */
  readonly commandInput?: string;
  /** The label of the button, such as "Delete the group". */
  readonly action: string;
  /** What the change destroys. Undefined if nothing is lost. */
  readonly losses?: ReactNode;
  /** For the loss of many records, a click is not enough: the user types this name. */
  readonly confirmedBy?: { readonly kind: string; readonly name: string } | undefined;
  /** False while a required input is missing. */
  readonly isReady?: boolean;
  /** Returns what the cluster has refused. */
  readonly change: () => Promise<readonly ErrorWithHint[]>;
  readonly done: () => void;
  readonly close: () => void;
  readonly children?: ReactNode;
}

export function ConfirmChangeDialog(props: ChangeDialogProps) {
  const { title, command, commandInput, action, losses, confirmedBy, change, done, close, children } = props;
  const [typedName, setTypedName] = useState("");
  const [isBusy, setBusy] = useState(false);
  const [refusals, setRefusals] = useState<readonly ErrorWithHint[]>([]);
  const isConfirmed = confirmedBy === undefined || typedName === confirmedBy.name;
  const isReady = props.isReady !== false && isConfirmed && !isBusy;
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
          if (isReady) void run();
        }}
      >
        {children}
        {losses !== undefined && (
          <section className="losses" aria-label="What is lost">
            {losses}
          </section>
        )}
        {confirmedBy !== undefined && (
          <LabelledField title={`Type the ${confirmedBy.kind}'s name`}>
            <input
              className="field"
              value={typedName}
              autoComplete="off"
              spellCheck={false}
              onChange={({ target }) => setTypedName(target.value)}
            />
          </LabelledField>
        )}
        <ClusterCommandSnippet words={command} input={commandInput} />
        {refusals.map((refusal) => (
          <ErrorNotice key={refusal.message} error={refusal} />
        ))}
        <div className="actions">
          <button type="submit" className={losses === undefined ? "button main" : "button danger"} disabled={!isReady}>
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
