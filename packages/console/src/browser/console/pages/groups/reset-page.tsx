/**
 * Resets the offsets of a group. A preview shows for each partition what that skips or reads again; confirming it sets
 * exactly these offsets.
 */
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useMemo, useState } from "react";
import { Link } from "wouter";
import { formatCount } from "../../../look/format.ts";
import { type ApiResult, callApi } from "../../api.ts";
import { useFeed } from "../../live.ts";
import { useMayChange } from "../../parts/change-dialog.tsx";
import { ClusterCommand } from "../../parts/cluster-command.tsx";
import { Heading } from "../../parts/heading.tsx";
import { Labelled } from "../../parts/labelled.tsx";
import { type Column, LongTable } from "../../parts/long-table.tsx";
import { nameInAddress } from "../../parts/name-path.ts";
import { ErrorNotice, Waiting } from "../../parts/notices.tsx";
import { useSearchParams } from "../../parts/search-params.ts";
import { type GroupProgress, groupCommand, groupPath, records } from "./group-words.tsx";
import "./groups.css";
import { isResetMode, parseResetRequest, type ResetMode, type ResetRequest, resetModes } from "./reset-goal.ts";
import { type CompletedReset, rememberReset } from "./undo.ts";
import { UndoReset } from "./undo-reset.tsx";

type Planned = ApiResult<"planReset">["planned"][number];

export function ResetPage() {
  const name = nameInAddress();
  const [search] = useSearchParams();
  const way = search.get("to") ?? "earliest";
  const value = search.get("value") ?? "";
  const places = search.get("topics") ?? "";
  const { state } = useFeed("groupProgress", { group: name });
  const tool = groupCommand(state ?? { group: null });
  const resetRequest = useMemo(
    () => parseResetRequest(name, { way: isResetMode(way) ? way : "earliest", value, places, tool }, Date.now()),
    [name, way, value, places, tool],
  );
  return (
    <>
      <Heading
        title={`Reset ${name}`}
        about="Choose the group's new offsets. You see a preview before anything changes."
      >
        <Link className="button" href={groupPath(name)}>
          Back to the group
        </Link>
      </Heading>
      <Choice way={isResetMode(way) ? way : "earliest"} value={value} places={places} />
      {typeof resetRequest === "string" ? (
        <p className="notice quiet">{resetRequest}</p>
      ) : (
        <Preview name={name} resetRequest={resetRequest} group={state?.group ?? null} />
      )}
    </>
  );
}

interface ChoiceProps {
  readonly way: ResetMode;
  readonly value: string;
  readonly places: string;
}

const valueTitles: Partial<Record<ResetMode, string>> = {
  offset: "Offset",
  shift: "Records",
  time: "Time",
  duration: "How long ago",
};

function Choice({ way, value, places }: ChoiceProps) {
  const [, changeSearch] = useSearchParams();
  const change = (changed: Record<string, string>) =>
    changeSearch((next) => {
      for (const [name, value] of Object.entries(changed)) next.set(name, value);
    });
  const title = valueTitles[way];
  return (
    <div className="choice">
      <Labelled title="Reset to">
        <select className="field" value={way} onChange={({ target }) => change({ to: target.value, value: "" })}>
          {Object.entries(resetModes).map(([each, words]) => (
            <option key={each} value={each}>
              {words}
            </option>
          ))}
        </select>
      </Labelled>
      {title !== undefined && (
        <Labelled title={title}>
          <input
            className="field"
            type={way === "time" ? "datetime-local" : "text"}
            inputMode={way === "offset" ? "numeric" : undefined}
            placeholder={{ shift: "-100", duration: "2 hours" }[way as string]}
            value={value}
            onChange={({ target }) => change({ value: target.value })}
          />
        </Labelled>
      )}
      {way === "list" ? (
        <Labelled title="Topic, partition and offset, a line for each partition">
          <textarea
            className="field"
            rows={6}
            placeholder="orders,0,1200"
            value={value}
            onChange={({ target }) => change({ value: target.value })}
          />
        </Labelled>
      ) : (
        <Labelled title="In these topics">
          <input
            className="field"
            placeholder="all that the group has read"
            value={places}
            onChange={({ target }) => change({ topics: target.value })}
          />
        </Labelled>
      )}
    </div>
  );
}

interface PreviewProps {
  readonly name: string;
  readonly resetRequest: ResetRequest;
  readonly group: GroupProgress["group"];
}

function Preview({ name, resetRequest, group }: PreviewProps) {
  const { goal, topics } = resetRequest;
  const { data, error, isPlaceholderData, refetch } = useQuery({
    queryKey: ["plan", name, goal, topics],
    queryFn: ({ signal }) => callApi("planReset", { group: name, goal, ...(topics && { topics }) }, signal),
    placeholderData: keepPreviousData,
    staleTime: Number.POSITIVE_INFINITY,
  });
  if (error !== null) return <ErrorNotice error={error} />;
  if (data === undefined) return <Waiting what="the offsets" />;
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
          <LongTable label="What changes" rows={planned} columns={columns} keyOf={keyOf} />
        </>
      )}
    </>
  );
}

function formatOutcome(again: number, skipped: number): string {
  if (again === 0 && skipped === 0) return "Skips nothing and reads nothing again.";
  if (skipped === 0) return `Reads ${records(again)} again.`;
  return again === 0 ? `Skips ${records(skipped)}.` : `Reads ${records(again)} again and skips ${records(skipped)}.`;
}

/** Positive if records are skipped. */
const movedBy = ({ current, offset }: Planned): number => (current === null ? 0 : offset - current);
const keyOf = ({ topic, partition }: Planned): string => `${topic}-${partition}`;

const columns: readonly Column<Planned>[] = [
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
  return moved > 0 ? `skips ${records(moved)}` : `reads ${records(-moved)} again`;
}

interface ExecuteProps {
  readonly name: string;
  readonly group: GroupProgress["group"];
  readonly resetRequest: ResetRequest;
  readonly planned: readonly Planned[];
  readonly isReady: boolean;
  readonly done: () => void;
}

function Execute({ name, group, resetRequest, planned, isReady, done }: ExecuteProps) {
  const mayChange = useMayChange();
  const [reset, setReset] = useState<CompletedReset>();
  const [outcome, setOutcome] = useState<readonly { readonly message: string }[]>();
  const members = group?.members.length ?? 0;
  const execute = async (): Promise<void> => {
    const offsets = planned.map(({ topic, partition, offset }) => ({ topic, partition, offset }));
    const refused = await callApi("resetGroup", { group: name, offsets }).catch((error: Error) => [error]);
    setOutcome(refused);
    // Some partitions may have been reset although others were refused.
    if (refused.length < offsets.length) setReset(rememberReset(name, planned));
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
      <ClusterCommand words={resetRequest.command} />
      <button type="button" className="button main" disabled={!isReady || members > 0} onClick={() => void execute()}>
        Reset {planned.length === 1 ? "1 partition" : `${formatCount(planned.length)} partitions`}
      </button>
      {outcome?.map(({ message }) => (
        <ErrorNotice key={message} error={{ message }} />
      ))}
      {reset !== undefined && (
        <div className="notice" role="status">
          <p>Done: the group resumes at these offsets.</p>
          <UndoReset
            name={name}
            tool={groupCommand({ group })}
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
