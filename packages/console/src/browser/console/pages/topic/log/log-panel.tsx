/** The log as a picture: its partitions as animated strips, with the offsets of all groups. */
import { useEffect, useMemo, useRef, useState } from "react";
import type { TopicLog } from "../../../../../server/live/topic-log.ts";
import { LogView } from "../../../../log-view/log-view.ts";
import type { PartitionLogViewModel } from "../../../../log-view/shown-log.ts";
import { formatBytes, formatCount, formatDuration } from "../../../../look/format.ts";
import { OffsetsNote } from "../../../parts/offsets-note.tsx";
import { ReaderLag } from "./reader-lag.tsx";
import { TieredStorageSummary } from "./tiered-storage-summary.tsx";
import { type OffsetsAtTimestamp, TimeAxis } from "./time-axis.tsx";
import { assignGroupColors, toLogViewModels, visibleRecordCount } from "./to-log-view-input.ts";

const spans = [1_000_000, 100_000, 10_000, 1000, 100, 30] as const;

interface LogPanelProps {
  readonly topic: string;
  readonly log: TopicLog;
  readonly readFrom: (
    from: { readonly partition: number; readonly offset: number } | { readonly time: number },
  ) => void;
}

export function TopicLogPanel({ topic, log, readFrom }: LogPanelProps) {
  const [span, setSpan] = useState<number>();
  const [moment, setMoment] = useState<OffsetsAtTimestamp>();
  const [hidden, setHidden] = useState<ReadonlySet<string>>(new Set());
  const [pointed, setPointed] = useState<{ readonly partition: number; readonly offset: number }>();
  const groups = useMemo(() => assignGroupColors(log.groups.groups), [log]);
  const logs = useMemo(
    () =>
      toLogViewModels(
        log.partitions,
        groups.filter(({ groupId }) => !hidden.has(groupId)),
        moment?.offsets,
      ),
    [log, groups, hidden, moment],
  );
  const longest = Math.max(...log.partitions.map(({ start, end }) => end - start));
  return (
    <div className="log-panel">
      <div className="log-tools">
        <ul className="log-groups" aria-label="Groups that read this topic">
          {groups.map(({ groupId, kind, lag }) => (
            <li key={groupId}>
              <button
                type="button"
                className="chip"
                aria-pressed={!hidden.has(groupId)}
                onClick={() => setHidden(toggled(hidden, groupId))}
              >
                <i className="log-dot" style={{ background: `var(--kind-${kind})` }} />
                {groupId}{" "}
                <span className="quiet">
                  <ReaderLag log={log} lag={lag} />
                </span>
              </button>
            </li>
          ))}
          {groups.length === 0 && <li className="quiet">{formatSurvey(log)}</li>}
        </ul>
        <label className="quiet">
          Show{" "}
          <select
            className="field"
            value={span ?? ""}
            onChange={({ currentTarget: { value } }) => setSpan(value === "" ? undefined : Number(value))}
          >
            <option value="">the whole log</option>
            {spans
              .filter((each) => each < longest || each === span)
              .map((each) => (
                <option key={each} value={each}>
                  the last {formatCount(each)} records
                </option>
              ))}
          </select>
        </label>
      </div>
      <TieredStorageSummary partitions={log.partitions} />
      <Strips
        logs={logs}
        span={span}
        point={setPointed}
        pick={(partition, offset) => readFrom({ partition, offset })}
      />
      {visibleRecordCount(log) > 0 && (
        <TimeAxis
          topic={topic}
          partitions={log.partitions.length}
          hint={pointed === undefined ? "Drag to see the log at an earlier time" : formatPointed(log, pointed)}
          moment={moment}
          setMoment={setMoment}
          readFrom={(time) => readFrom({ time })}
        />
      )}
      <OffsetsNote figures="The partitions and lags" />
    </div>
  );
}

interface StripsProps {
  readonly logs: readonly PartitionLogViewModel[];
  readonly span: number | undefined;
  readonly pick: (partition: number, offset: number) => void;
  readonly point: (pointed: { readonly partition: number; readonly offset: number } | undefined) => void;
}

/** Wraps the log view in a React component. */
function Strips({ logs, span, pick, point }: StripsProps) {
  const element = useRef<HTMLDivElement>(null);
  const view = useRef<LogView>(undefined);
  useEffect(() => {
    if (element.current === null) return;
    view.current = new LogView(element.current, { label: "Partitions", isSteered: true });
    return () => view.current?.close();
  }, []);
  useEffect(() => {
    if (view.current === undefined) return;
    view.current.onPick = ({ id }, offset) => pick(Number(id), offset);
    view.current.onPoint = (pointed) => point(pointed && { partition: Number(pointed.log.id), offset: pointed.offset });
  });
  useEffect(() => view.current?.set({ span }), [span]);
  useEffect(() => view.current?.show(logs), [logs]);
  return (
    // biome-ignore lint/a11y/useSemanticElements: a field set is for a form
    <div ref={element} role="group" aria-label="The log: arrow keys go from record to record, Enter reads from there" />
  );
}

function toggled(all: ReadonlySet<string>, one: string): ReadonlySet<string> {
  return new Set(all.has(one) ? [...all].filter((each) => each !== one) : [...all, one]);
}

function formatSurvey({ groups: { isWhole, missing, known, total } }: TopicLog): string {
  if (missing !== undefined) return `It is unknown whether a group reads it: ${missing}`;
  if (!isWhole) return `Looking for groups that read it: ${formatCount(known)} of ${formatCount(total)} seen …`;
  return "No group has read from this topic yet.";
}

/** Describes the record under the pointer, with its segment file if that is known. */
function formatPointed({ partitions }: TopicLog, { partition, offset }: { partition: number; offset: number }): string {
  const log = partitions.find((each) => each.partition === partition);
  const label = `Partition ${partition}, offset ${formatCount(offset)}`;
  if (offset < (log?.stored?.localStart ?? 0)) return `${label}, only in remote storage. Choose it to read from here.`;
  const segment = log?.segments?.findLast(({ baseOffset }) => baseOffset <= offset);
  if (segment === undefined) return `${label}. Choose it to read from here.`;
  const { baseOffset, sizeInBytes, largestTimestamp } = segment;
  const age = largestTimestamp < 0 ? "" : `, newest record ${formatDuration(Date.now() - largestTimestamp)} old`;
  return `${label}, in the segment from ${formatCount(baseOffset)} on: ${formatBytes(sizeInBytes)}${age}. Choose it to read from here.`;
}
