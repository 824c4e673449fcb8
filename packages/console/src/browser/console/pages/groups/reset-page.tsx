/**
 * Resets the offsets of a group. A preview shows for each partition what that skips or reads again; confirming it sets
 * exactly these offsets.
 */
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useMemo, useState } from "react";
import { Link } from "wouter";
import { formatCount, formatRecordCount } from "../../../look/format.ts";
import { type ApiResult, callApi } from "../../api.ts";
import { useFeed } from "../../live.ts";
import { useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { ClusterCommandSnippet } from "../../parts/cluster-command.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { LabelledField } from "../../parts/labelled.tsx";
import { type TableColumn, VirtualizedTable } from "../../parts/long-table.tsx";
import { resourceNameFromUrl } from "../../parts/name-path.ts";
import { ErrorNotice, LoadingNotice } from "../../parts/notices.tsx";
import { OffsetsNote } from "../../parts/offsets-note.tsx";
import { useSearchParams } from "../../parts/search-params.ts";
import { singleClickButtonProps } from "../../parts/single-click-button.ts";
import { applicationPagePath, type GroupProgress, groupCommandName, groupPagePath } from "./format-group.tsx";
import "./groups.css";
import {
  isOffsetResetMode,
  type OffsetResetMode,
  type OffsetResetRequest,
  offsetResetModeLabels,
  parseOffsetResetRequest,
} from "./reset-request.ts";
import { type CompletedOffsetReset, saveOffsetResetForUndo } from "./undo.ts";
import { UndoOffsetReset } from "./undo-reset.tsx";

type Planned = ApiResult<"planReset">["planned"][number];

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

function Preview({ name, resetRequest, group }: PreviewProps) {
  const { goal, topics } = resetRequest;
  const { data, error, isPlaceholderData, refetch } = useQuery({
    // Members commit until they leave.
    queryKey: ["plan", name, goal, topics, (group?.members.length ?? 0) > 0],
    queryFn: ({ signal }) => callApi("planReset", { group: name, goal, ...(topics && { topics }) }, signal),
    placeholderData: keepPreviousData,
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 0,
  });
  if (error !== null) return <ErrorNotice error={error} />;
  if (data === undefined) return <LoadingNotice what="the offsets" />;
  const { planned, refused } = data;
  const skipped = planned.reduce((sum, each) => sum + Math.max(0, movedBy(each)), 0);
  const again = planned.reduce((sum, each) => sum + Math.max(0, -movedBy(each)), 0);
  return (
    <>
      {refused.map(({ message }) => (
        <ErrorNotice key={message} error={{ message }} />
      ))}
      <p className="outcome" role="status">
        {planned.length === 0
          ? "The group has no offsets there. Name a topic to give it some."
          : formatOutcome(again, skipped)}
      </p>
      {planned.length > 0 && (
        <>
          <Execute
            name={name}
            group={group}
            resetRequest={resetRequest}
            planned={planned}
            isReady={!isPlaceholderData}
            done={() => void refetch()}
          />
          <VirtualizedTable label="What changes" rows={planned} columns={columns} keyOf={keyOf} />
          <OffsetsNote figures="These numbers" />
        </>
      )}
    </>
  );
}

function formatOutcome(again: number, skipped: number): string {
  if (again === 0 && skipped === 0) return "Skips nothing and reads nothing again.";
  if (skipped === 0) return `Reads ${formatRecordCount(again)} again.`;
  return again === 0
    ? `Skips ${formatRecordCount(skipped)}.`
    : `Reads ${formatRecordCount(again)} again and skips ${formatRecordCount(skipped)}.`;
}

/** Positive if records are skipped. */
const movedBy = ({ current, offset }: Planned): number => (current === null ? 0 : offset - current);
const keyOf = ({ topic, partition }: Planned): string => `${topic}-${partition}`;

const columns: readonly TableColumn<Planned>[] = [
  { title: "Partition", width: "minmax(0, 2fr)", cell: ({ topic, partition }) => `${topic} ${partition}` },
  {
    title: "From",
    width: "7rem",
    isAmount: true,
    cell: ({ current }) => (current === null ? "–" : formatCount(current)),
  },
  { title: "To", width: "7rem", isAmount: true, cell: ({ offset }) => <strong>{formatCount(offset)}</strong> },
  { title: "Effect", width: "minmax(0, 2fr)", cell: (planned) => meaningOf(planned) },
  {
    title: "Note",
    width: "minmax(0, 2fr)",
    cell: ({ requestedOffset, offset, startOffset, endOffset }) =>
      requestedOffset === offset ? null : (
        <span className="quiet">
          {formatCount(requestedOffset)} is outside the log, which has {formatCount(startOffset)} to{" "}
          {formatCount(endOffset)}.
        </span>
      ),
  },
];

function meaningOf(planned: Planned): string {
  const moved = movedBy(planned);
  if (planned.current === null) return "begins here";
  if (moved === 0) return "stays";
  return moved > 0 ? `skips ${formatRecordCount(moved)}` : `reads ${formatRecordCount(-moved)} again`;
}

interface ExecuteProps {
  readonly name: string;
  readonly group: GroupProgress["group"] | null;
  readonly resetRequest: OffsetResetRequest;
  readonly planned: readonly Planned[];
  readonly isReady: boolean;
  readonly done: () => void;
}

function Execute({ name, group, resetRequest, planned, isReady, done }: ExecuteProps) {
  const mayChange = useCanModifyCluster();
  const [reset, setReset] = useState<CompletedOffsetReset>();
  const [outcome, setOutcome] = useState<readonly { readonly message: string }[]>();
  const members = group?.members.length ?? 0;
  const execute = async (): Promise<void> => {
    const offsets = planned.map(({ topic, partition, offset, current }) => ({ topic, partition, offset, current }));
    try {
      const refused = await callApi("resetGroup", { group: name, offsets });
      setOutcome(refused);
      // Some partitions may have been reset although others were refused.
      if (refused.length < offsets.length) setReset(saveOffsetResetForUndo(name, planned));
    } catch (error) {
      setOutcome([error as Error]);
    }
    done();
  };
  if (!mayChange) return <p className="notice quiet">This console is read-only.</p>;
  return (
    <div className="execute">
      {members > 0 && (
        <p className="notice warning">
          The group has {formatCount(members)} member{members === 1 ? "" : "s"} now, and while it has any, its offsets
          cannot be reset. Stop its applications. A member that crashed is removed after its session timeout.
        </p>
      )}
      <ClusterCommandSnippet words={resetRequest.command} />
      <button
        type="button"
        className="button main"
        disabled={!isReady || members > 0}
        {...singleClickButtonProps(() => void execute())}
      >
        Reset {planned.length === 1 ? "1 partition" : `${formatCount(planned.length)} partitions`}
      </button>
      {outcome?.map(({ message }) => (
        <ErrorNotice key={message} error={{ message }} />
      ))}
      {reset !== undefined && (
        <div className="notice" role="status">
          <p>Done: the group resumes at these offsets.</p>
          <UndoOffsetReset
            name={name}
            tool={groupCommandName({ group })}
            reset={reset}
            done={() => {
              setReset(undefined);
              done();
            }}
          />
        </div>
      )}
    </div>
  );
}
