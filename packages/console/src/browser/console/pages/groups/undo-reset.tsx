/** Sets the offsets of a group back to what they were before its last reset. */
import { useState } from "react";
import { formatCount } from "../../../look/format.ts";
import { callApi } from "../../api.ts";
import { ConfirmChangeDialog, useCanModifyCluster } from "../../parts/change-dialog.tsx";
import type { ErrorWithHint } from "../../parts/notices.tsx";
import { type CompletedOffsetReset, clearLastOffsetReset } from "./undo.ts";

interface UndoResetProps {
  readonly name: string;
  /** The `samsa` command for groups of this type. */
  readonly tool: string;
  readonly reset: CompletedOffsetReset;
  readonly done: () => void;
}

/** The command takes the offsets from a file, which the shell writes first. */
const linesShownMax = 50;

export function UndoOffsetReset({ name, tool, reset, done }: UndoResetProps) {
  const [isOpen, setOpen] = useState(false);
  const mayChange = useCanModifyCluster();
  const { atMs, offsets } = reset;
  const known = offsets.flatMap(({ before, ...rest }) => (before === null ? [] : [{ ...rest, offset: before }]));
  const unknown = offsets.filter(({ before }) => before === null);
  if (!mayChange) return null;
  const undo = async (): Promise<readonly ErrorWithHint[]> => {
    const partitions = unknown.map(({ topic, partition }) => ({ topic, partition }));
    const kept = partitions.length === 0 ? [] : await callApi("deleteGroupOffsets", { group: name, partitions });
    if (known.length === 0) return kept;
    // Records may have been deleted since, and the plan stays within what is there.
    const { planned, refused } = await callApi("planReset", { group: name, goal: { offsets: known } });
    const requested = planned.map(({ topic, partition, offset, current }) => ({ topic, partition, offset, current }));
    return [...kept, ...refused, ...(await callApi("resetGroup", { group: name, offsets: requested }))];
  };
  const lines = known.slice(0, linesShownMax).map(({ topic, partition, offset }) => `${topic},${partition},${offset}`);
  return (
    <>
      <button type="button" className="button" onClick={() => setOpen(true)}>
        Undo the reset
      </button>
      {isOpen && (
        <ConfirmChangeDialog
          title={`Undo the reset of ${name}?`}
          command={[tool, "reset-offsets", name, "--from-file", "offsets.csv", "--execute"]}
          action="Undo"
          change={undo}
          done={() => {
            clearLastOffsetReset(name);
            setOpen(false);
            done();
          }}
          close={() => setOpen(false)}
        >
          <p>
            The group returns to its offsets from before {new Date(atMs).toLocaleString("en-GB")}, in{" "}
            {offsets.length === 1 ? "1 partition" : `${formatCount(offsets.length)} partitions`}. What it has read since
            counts as unread, or as read, accordingly.
          </p>
          {lines.length > 0 && (
            <details>
              <summary>offsets.csv, for the command</summary>
              <pre className="offsets">
                {lines.join("\n")}
                {known.length > linesShownMax && `\n… and ${formatCount(known.length - linesShownMax)} more`}
              </pre>
            </details>
          )}
        </ConfirmChangeDialog>
      )}
    </>
  );
}
