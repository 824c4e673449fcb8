/** One group: its members, their partitions, and the lag, with the largest first. */

import { useMemo, useState } from "react";
import { Link, useLocation } from "wouter";
import { formatCount, formatDuration, formatRecordCount } from "../../../look/format.ts";
import { useFeed } from "../../live.ts";
import { useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { CountText, countOfKnownParts, Unknown } from "../../parts/count.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { sortRows, useListFilterAndSort } from "../../parts/list-view.ts";
import { type TableColumn, VirtualizedTable } from "../../parts/long-table.tsx";
import { resourceNameFromUrl } from "../../parts/name-path.ts";
import { DataFlowNeighbours } from "../../parts/neighbours.tsx";
import { EmptyState, ErrorNotice, ReadingNotice } from "../../parts/notices.tsx";
import { OffsetsNote } from "../../parts/offsets-note.tsx";
import { GroupAssignmentView } from "./assignment.tsx";
import {
  applicationPagePath,
  formatLagForecast,
  formatLagTrend,
  type GroupProgress,
  GroupStateBadge,
  groupCommandName,
  groupPagePath,
} from "./format-group.tsx";
import { DeleteGroupDialog, DeleteOffsetsDialog } from "./group-changes.tsx";
import { ShareGroupRecordStates } from "./shared-records.tsx";
import { loadLastOffsetReset } from "./undo.ts";
import { UndoOffsetReset } from "./undo-reset.tsx";
import { type ExactLag, formatTopicPartition, useExactLags } from "./use-exact-lags.ts";
import "./groups.css";

type Partition = GroupProgress["partitions"][number];

const worstFirst = { by: "lag", isDown: true };
const topicsShownMax = 10;

export function GroupPage() {
  const name = resourceNameFromUrl();
  const reading = useFeed("groupProgress", { group: name });
  const { data: state } = reading;
  return (
    <>
      <PageHeading title={name} about={state && <About group={state.group} subscription={state.subscription} />}>
        {state?.group.type === "streams" && (
          <Link className="button main" href={applicationPagePath(name)}>
            Steps and stores
          </Link>
        )}
        <Actions name={name} state={state} />
      </PageHeading>
      <DataFlowNeighbours kind="group" name={name} />
      <ReadingNotice of={reading} what="the group" />
      {state && <Progress name={name} state={state} />}
    </>
  );
}

function About({ group, subscription }: Pick<GroupProgress, "group" | "subscription">) {
  const { type, state, members, assignor, coordinator } = group;
  return (
    <>
      <GroupStateBadge state={state} /> A {type} group with {members.length === 0 ? "no" : formatCount(members.length)}{" "}
      member
      {members.length === 1 ? "" : "s"}
      {assignor !== "" && `, assignor ${assignor}`}, coordinated by broker {coordinator.id}.
      {subscription.length > 0 && ` It subscribes to ${subscription.slice(0, topicsShownMax).join(", ")}`}
      {subscription.length > topicsShownMax && ` and ${formatCount(subscription.length - topicsShownMax)} more`}
      {subscription.length > 0 && "."}
    </>
  );
}

function Actions({ name, state }: { readonly name: string; readonly state: GroupProgress | undefined }) {
  const [open, setOpen] = useState<"delete" | "offsets">();
  const [, go] = useLocation();
  const [reset, setReset] = useState(() => loadLastOffsetReset(name));
  const close = () => setOpen(undefined);
  if (!useCanModifyCluster() || state === undefined) return null;
  const topics = [...new Set(state.partitions.filter(({ offset }) => offset !== null).map(({ topic }) => topic))];
  return (
    <>
      <Link className="button" href={`${groupPagePath(name)}/reset`}>
        Reset offsets
      </Link>
      {reset !== undefined && (
        <UndoOffsetReset name={name} tool={groupCommandName(state)} reset={reset} done={() => setReset(undefined)} />
      )}
      {topics.length > 0 && (
        <button type="button" className="button" onClick={() => setOpen("offsets")}>
          Delete offsets
        </button>
      )}
      <button type="button" className="button danger" onClick={() => setOpen("delete")}>
        Delete
      </button>
      {open === "delete" && (
        <DeleteGroupDialog name={name} state={state} close={close} done={() => go("/groups", { replace: true })} />
      )}
      {open === "offsets" && <DeleteOffsetsDialog name={name} topics={topics} state={state} close={close} />}
    </>
  );
}

function Progress({ name, state }: { readonly name: string; readonly state: GroupProgress }) {
  const { partitions, outlook, rates } = state;
  const isShared = state.group.type === "share";
  const view = useListFilterAndSort(worstFirst, ["lag", "waiting"]);
  const rows = useMemo(() => {
    const values = {
      name: ({ topic, partition }: Partition) => `${topic} ${String(partition).padStart(9, "0")}`,
      lag: ({ lag }: Partition) => lag,
      waiting: ({ waitingMs }: Partition) => waitingMs,
    };
    const byName = sortRows(partitions, values.name, false);
    return sortRows(byName, values[view.sort.by as keyof typeof values] ?? values.lag, view.sort.isDown);
  }, [partitions, view.sort.by, view.sort.isDown]);
  const { details: trueLags, onShown } = useExactLags(partitions);
  const columns = useMemo(
    () => columnsOf(partitions, isShared ? undefined : trueLags),
    [partitions, trueLags, isShared],
  );
  const lag = partitions.reduce((sum, each) => sum + (each.lag ?? 0), 0);
  const errors = [...new Set(partitions.flatMap(({ trouble }) => trouble ?? []))];
  const hasNoOffset = lag === 0 && state.gaps.length > 0;
  const isLagUnknown = hasNoOffset || errors.length > 0;
  const waitingMs = Math.max(0, ...partitions.map((each) => each.waitingMs ?? 0));
  const measured = outlook === null ? <span className="quiet">measuring …</span> : formatLagForecast(outlook);
  const ofQueue = { delays: "delayed jobs wait for their times", election: "it only elects a queue's scheduler" };
  const forecast = state.queueRole === null ? measured : ofQueue[state.queueRole];
  return (
    <>
      {errors.map((message) => (
        <ErrorNotice key={message} error={{ message }} />
      ))}
      {[...state.waits, ...state.gaps].map((message) => (
        <p key={message} className="notice warning" role="status">
          {message}.
        </p>
      ))}
      <dl className="figures">
        <div>
          <dt>Lag</dt>
          <dd>
            {hasNoOffset ? (
              "no offset"
            ) : (
              <CountText count={countOfKnownParts(lag, errors[0])} format={formatRecordCount} />
            )}
          </dd>
        </div>
        <div>
          <dt>Trend</dt>
          <dd>
            {errors.length > 0 ? (
              "unknown"
            ) : rates === null ? (
              <span className="quiet">measuring …</span>
            ) : (
              formatLagTrend(rates)
            )}
          </dd>
        </div>
        <div>
          <dt>Age of the oldest unconsumed record</dt>
          <dd>{isLagUnknown ? "unknown" : waitingMs === 0 ? "none" : formatDuration(waitingMs)}</dd>
        </div>
        <div>
          <dt>Outlook</dt>
          <dd>{partitions.length === 0 ? "reads nothing" : isLagUnknown ? "unknown" : forecast}</dd>
        </div>
      </dl>
      <OffsetsNote figures="Lag and trend" />
      {isShared && <ShareGroupRecordStates partitions={partitions} />}
      <GroupAssignmentView name={name} state={state} />
      <h2 className="section">Partitions</h2>
      {partitions.length === 0 ? (
        <EmptyState title="The group has read nothing yet">
          <p>It has no committed offsets, and no member has a partition.</p>
        </EmptyState>
      ) : (
        <VirtualizedTable
          label="Partitions"
          rows={rows}
          columns={columns}
          keyOf={formatTopicPartition}
          onShown={onShown}
          sort={view.sort}
          sortBy={view.sortBy}
        />
      )}
    </>
  );
}

function columnsOf(
  partitions: readonly Partition[],
  /** Undefined for share groups, whose lag has only unfinished records. */
  trueLags: ReadonlyMap<string, ExactLag> | undefined,
): readonly TableColumn<Partition>[] {
  const most = Math.max(1, ...partitions.map(({ lag }) => lag ?? 0));
  const amount = (value: number | null) => (value === null ? "–" : formatCount(value));
  return [
    {
      title: "Partition",
      width: "minmax(7rem, 2fr)",
      sortName: "name",
      cell: ({ topic, partition }) => (
        <Link href={`/topics/${encodeURIComponent(topic)}`}>
          {topic} {partition}
        </Link>
      ),
    },
    {
      title: "Lag",
      width: "5rem",
      isAmount: true,
      sortName: "lag",
      cell: ({ lag, trouble }) => (trouble === null ? amount(lag) : <Unknown reason={trouble} />),
    },
    ...(trueLags === undefined
      ? sharedColumns
      : [
          {
            title: "True lag",
            width: "6rem",
            isAmount: true,
            cell: (each: Partition) => (
              <ReadableRecords lag={each.lag} counted={trueLags.get(formatTopicPartition(each))} />
            ),
          },
          {
            title: "Compared",
            width: "minmax(3rem, 1fr)",
            cell: ({ lag }: Partition) =>
              lag ? <span className="bar" style={{ inlineSize: `${(lag / most) * 100}%` }} /> : null,
          },
        ]),
    {
      title: "Waiting for",
      width: "6rem",
      isAmount: true,
      sortName: "waiting",
      cell: ({ waitingMs }) => (waitingMs === null ? "–" : waitingMs === 0 ? "" : formatDuration(waitingMs)),
    },
    { title: "Offset", width: "5rem", isAmount: true, cell: ({ offset }) => amount(offset) },
    { title: "End", width: "5rem", isAmount: true, cell: ({ endOffset }) => amount(endOffset) },
    { title: "Outlook", width: "minmax(6rem, 1.5fr)", cell: ({ outlook }) => formatLagForecast(outlook) },
  ];
}

const sharedColumns: readonly TableColumn<Partition>[] = (["acquired", "redelivered", "archived"] as const).map(
  (kind) => ({
    title: { acquired: "Acquired", redelivered: "Redelivered", archived: "Archived" }[kind],
    width: "5.5rem",
    isAmount: true,
    cell: ({ shared }) => (shared === null || shared[kind] === null ? "–" : formatCount(shared[kind])),
  }),
);

/** Kafka's lag counts offsets, and not every offset has a readable record. */
function ReadableRecords({ lag, counted }: { readonly lag: number | null; readonly counted: ExactLag | undefined }) {
  if (lag === null) return "–";
  if (lag === 0) return "0";
  if (counted === undefined) return "";
  const words = formatCount(Math.max(0, lag - counted.withoutRecord));
  return counted.isExact ? words : <span title="At most, because not all of them were counted.">≤ {words}</span>;
}
