/** Sets the offsets of a group back to what they were before its last reset. */
import { useState } from "react";
import { formatCount } from "../../../look/format.ts";
// biome-ignore lint/style/noRestrictedImports: the undo plans with the offsets of its own moment
import { type ApiInput, callApi, readApi } from "../../api.ts";
import { ConfirmChangeDialog, useCanModifyCluster } from "../../parts/change-dialog.tsx";
import type { ErrorWithHint } from "../../parts/notices.tsx";
import { useApi } from "../../reading.ts";
import { formatResetEffect } from "./reset-effect.tsx";
import { formatOffsetList, offsetListOptions } from "./reset-request.ts";
import { clearLastOffsetReset } from "./undo.ts";
import type { CompletedOffsetReset } from "./undo-point.ts";

interface UndoResetProps {
  readonly name: string;
  /** The `samsa` command for groups of this type. */
  readonly tool: string;
  readonly reset: CompletedOffsetReset;
  readonly done: () => void;
}

export function UndoOffsetReset({ name, tool, reset, done }: UndoResetProps) {
  const [isOpen, setOpen] = useState(false);
  const mayChange = useCanModifyCluster();
  const { atMs, offsets } = reset;
  const known = offsets.flatMap(({ topic, partition, before }) =>
    before === null ? [] : [{ topic, partition, offset: before }],
  );
  const unknown = offsets.filter(({ before }) => before === null);
  if (!mayChange) return null;
  const undo = async (): Promise<readonly ErrorWithHint[]> => {
    const partitions = unknown.map(({ topic, partition }) => ({ topic, partition }));
    const kept = partitions.length === 0 ? [] : await callApi("deleteGroupOffsets", { group: name, partitions });
    // This refusal is for the whole group, so the other offsets stay too.
    if (kept.some(({ code }) => code === "DOUBLE_COUNTING")) return kept;
    if (known.length === 0) return kept;
    // Records may have been deleted since, and the plan stays within what is there.
    const { planned, refused } = await readApi("planReset", { group: name, goal: { offsets: known } });
    const requested = planned.map(({ topic, partition, offset, current }) => ({ topic, partition, offset, current }));
    return [...kept, ...refused, ...(await callApi("resetGroup", { group: name, offsets: requested }))];
  };
  return (
    <>
      <button type="button" className="button" onClick={() => setOpen(true)}>
        Undo the reset
      </button>
      {isOpen && (
        <ConfirmChangeDialog
          title={`Undo the reset of ${name}?`}
          command={[tool, "reset-offsets", name, ...offsetListOptions, "--execute"]}
          commandInput={formatOffsetList(known)}
          losses={known.length > 0 ? <UndoEffect group={name} goal={{ offsets: known }} /> : undefined}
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
            {offsets.length === 1 ? "1 partition" : `${formatCount(offsets.length)} partitions`}.
            {unknown.length > 0 && " Where it had no offset, the offset is deleted. The command does not do that."}
          </p>
        </ConfirmChangeDialog>
      )}
    </>
  );
}

function UndoEffect(input: ApiInput<"planReset">) {
  const { data, error } = useApi("planReset", input);
  const failure = error ?? data?.refused[0];
  if (failure != null) return <p>It is unknown which records the group then skips or reads again: {failure.message}</p>;
  return <p>{data === undefined ? "Comparing the offsets …" : formatResetEffect(data.planned)}</p>;
}
