/**
 * Resets the offsets of a group. A preview shows for each partition what that skips or reads again; confirming it sets
 * exactly these offsets.
 */

import { useMemo, useState, useTransition } from "react";
import { Link } from "wouter";
import { formatCount } from "../../../look/format.ts";
import { callApi } from "../../api.ts";
import { useFeed } from "../../live.ts";
import { useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { ClusterCommandSnippet } from "../../parts/cluster-command.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { LabelledField } from "../../parts/labelled.tsx";
import { resourceNameFromUrl } from "../../parts/name-path.ts";
import { ErrorNotice, type ErrorWithHint, ReadingNotice } from "../../parts/notices.tsx";
import { useSearchParams } from "../../parts/search-params.ts";
import { singleClickButtonProps } from "../../parts/single-click-button.ts";
import { useReading } from "../../reading.ts";
import { applicationPagePath, type GroupProgress, groupCommandName, groupPagePath } from "./format-group.tsx";
import { type DoubleCounting, useDoubleCounting } from "./use-double-counting.tsx";
import "./groups.css";
import { formatResetEffect, type PlannedOffset, ResetTable } from "./reset-effect.tsx";
import {
  isOffsetResetMode,
  type OffsetResetMode,
  type OffsetResetRequest,
  offsetResetModeLabels,
  parseOffsetResetRequest,
} from "./reset-request.ts";
import { saveOffsetResetForUndo } from "./undo.ts";
import type { CompletedOffsetReset } from "./undo-point.ts";
import { UndoOffsetReset } from "./undo-reset.tsx";

/** The reset sets the offsets that are shown, so they follow the end of the log closely. */
const previewRefreshMs = 1000;

export function ResetOffsetsPage() {
  const name = resourceNameFromUrl();
  const [search] = useSearchParams();
  const way = search.get("to") ?? "earliest";
  const value = search.get("value") ?? "";
  const selection = search.get("topics") ?? "";
  const { data: state } = useFeed("groupProgress", { group: name });
  const tool = groupCommandName(state ?? { group: null });
  const resetRequest = useMemo(
    () =>
      parseOffsetResetRequest(
        name,
        { way: isOffsetResetMode(way) ? way : "earliest", value, selection, tool },
        Date.now(),
      ),
    [name, way, value, selection, tool],
  );
  return (
    <>
      <PageHeading
        title={`Reset ${name}`}
        about="Choose the group's new offsets. You see a preview before anything changes."
      >
        <Link className="button" href={groupPagePath(name)}>
          Back to the group
        </Link>
      </PageHeading>
      {state?.group?.type === "streams" && (
        <p className="notice warning">
          This is a streams application. If it has stores, it can only skip records here, because those that it reads
          again would count twice. <Link href={applicationPagePath(name)}>Rebuild it</Link> to reset both, or run{" "}
          <code>samsa streams rebuild</code>.
        </p>
      )}
      <Choice way={isOffsetResetMode(way) ? way : "earliest"} value={value} selection={selection} />
      {typeof resetRequest === "string" ? (
        <p className="notice quiet">{resetRequest}</p>
      ) : (
        <Preview name={name} resetRequest={resetRequest} group={state?.group ?? null} />
      )}
    </>
  );
}

interface ChoiceProps {
  readonly way: OffsetResetMode;
  readonly value: string;
  readonly selection: string;
}

const valueTitles: Partial<Record<OffsetResetMode, string>> = {
  offset: "Offset",
  shift: "Records",
  time: "Time",
  duration: "How long ago",
};

function Choice({ way, value, selection }: ChoiceProps) {
  const [, changeSearch] = useSearchParams();
  const change = (changed: Record<string, string>) =>
    changeSearch((next) => {
      for (const [name, value] of Object.entries(changed)) next.set(name, value);
    });
  const title = valueTitles[way];
  return (
    <div className="choice">
      <LabelledField title="Reset to">
        <select className="field" value={way} onChange={({ target }) => change({ to: target.value, value: "" })}>
          {Object.entries(offsetResetModeLabels).map(([each, words]) => (
            <option key={each} value={each}>
              {words}
            </option>
          ))}
        </select>
      </LabelledField>
      {title !== undefined && (
        <LabelledField title={title}>
          <input
            className="field"
            type={way === "time" ? "datetime-local" : "text"}
            inputMode={way === "offset" ? "numeric" : undefined}
            placeholder={{ shift: "-100", duration: "2 hours" }[way as string]}
            value={value}
            onChange={({ target }) => change({ value: target.value })}
          />
        </LabelledField>
      )}
      {way === "list" ? (
        <LabelledField title="Topic, partition and offset, a line for each partition">
          <textarea
            className="field"
            rows={6}
            placeholder="orders,0,1200"
            value={value}
            onChange={({ target }) => change({ value: target.value })}
          />
        </LabelledField>
      ) : (
        <LabelledField title="In these topics">
          <input
            className="field"
            placeholder="all that the group has read"
            value={selection}
            onChange={({ target }) => change({ topics: target.value })}
          />
        </LabelledField>
      )}
    </div>
  );
}

interface PreviewProps {
  readonly name: string;
  readonly resetRequest: OffsetResetRequest;
  readonly group: GroupProgress["group"] | null;
}

/** The result of the last press of the button. It only belongs to the request that the form had then. */
interface Attempt {
  readonly resetRequest: OffsetResetRequest;
  readonly planned: readonly PlannedOffset[];
  readonly refusals: readonly ErrorWithHint[];
  /** Undefined if no offset has changed. */
  readonly reset: CompletedOffsetReset | undefined;
}

async function applyReset(
  name: string,
  planned: readonly PlannedOffset[],
  { acceptDoubleCounting, isRefused }: DoubleCounting,
): Promise<Pick<Attempt, "refusals" | "reset">> {
  const offsets = planned.map(({ topic, partition, offset, current }) => ({ topic, partition, offset, current }));
  try {
    const refusals = await callApi("resetGroup", { group: name, offsets, acceptDoubleCounting });
    if (isRefused(refusals)) return { refusals, reset: undefined };
    // Some partitions may have been reset although others were refused.
    return { refusals, reset: refusals.length < offsets.length ? saveOffsetResetForUndo(name, planned) : undefined };
  } catch (error) {
    return { refusals: [error as Error], reset: undefined };
  }
}

function Preview({ name, resetRequest, group }: PreviewProps) {
  const { goal, topics } = resetRequest;
  const members = group?.members.length ?? 0;
  const input = { group: name, goal, ...(topics && { topics }) };
  // Members commit until they leave.
  const reading = useReading(["planReset", input, members > 0], (read) => read("planReset", input), {
    refreshMs: previewRefreshMs,
    keepsPrevious: true,
    startsEmpty: true,
  });
  const { data, refetch } = reading;
  const doubleCounting = useDoubleCounting();
  const [lastAttempt, setAttempt] = useState<Attempt>();
  const attempt = lastAttempt?.resetRequest === resetRequest ? lastAttempt : undefined;
  const startOver = (): void => {
    setAttempt(undefined);
    void refetch();
  };
  const undo = attempt?.reset && (
    <UndoOffsetReset name={name} tool={groupCommandName({ group })} reset={attempt.reset} done={startOver} />
  );
  if (attempt?.refusals.length === 0)
    return (
      <>
        <div className="notice execute" role="status">
          <p>Done: the group resumes at these offsets.</p>
          <div className="actions">
            {undo}
            <button type="button" className="button" onClick={startOver}>
              Preview another reset
            </button>
          </div>
        </div>
        <ResetTable label="What has changed" planned={attempt.planned} />
      </>
    );
  const notice = <ReadingNotice of={reading} what="the offsets" />;
  if (data === undefined) return notice;
  const { planned, refused } = data;
  const execute = async (): Promise<void> => {
    setAttempt({ resetRequest, planned, ...(await applyReset(name, planned, doubleCounting)) });
    await refetch();
  };
  return (
    <>
      {notice}
      {[...refused, ...(attempt?.refusals ?? [])].map((refusal) => (
        <ErrorNotice key={refusal.message} error={refusal} />
      ))}
      <p className="outcome" role="status">
        {planned.length === 0
          ? "The group has no offsets there. Name a topic to give it some."
          : formatResetEffect(planned)}
      </p>
      {undo && <div className="notice">Only the other partitions were reset. {undo}</div>}
      {planned.length > 0 && (
        <>
          {doubleCounting.checkbox}
          <Execute
            resetRequest={{ ...resetRequest, command: [...resetRequest.command, ...doubleCounting.flags] }}
            partitions={planned.length}
            members={members}
            isReady={reading.state === "current" && !reading.isPrevious}
            execute={execute}
          />
          <ResetTable label="What changes" planned={planned} />
        </>
      )}
    </>
  );
}

interface ExecuteProps {
  readonly resetRequest: OffsetResetRequest;
  readonly partitions: number;
  readonly members: number;
  readonly isReady: boolean;
  readonly execute: () => Promise<void>;
}

function Execute({ resetRequest, partitions, members, isReady, execute }: ExecuteProps) {
  const [isBusy, startReset] = useTransition();
  if (!useCanModifyCluster()) return <p className="notice quiet">This console is read-only.</p>;
  return (
    <div className="execute">
      {members > 0 && (
        <p className="notice warning">
          The group has {formatCount(members)} member{members === 1 ? "" : "s"} now, and while it has any, its offsets
          cannot be reset. Stop its applications. A member that crashed is removed after its session timeout.
        </p>
      )}
      <ClusterCommandSnippet words={resetRequest.command} input={resetRequest.commandInput} />
      <button
        type="button"
        className="button main"
        disabled={!isReady || isBusy || members > 0}
        {...singleClickButtonProps(() => startReset(execute))}
      >
        Reset {partitions === 1 ? "1 partition" : `${formatCount(partitions)} partitions`}
      </button>
    </div>
  );
}
