/** The matches of a search, the newest first, while it is running and afterwards. */

import { type Ref, useMemo, useState } from "react";
import type { RecordDto } from "../../../../../server/records/to-record-dto.ts";
import { formatCount } from "../../../../look/format.ts";
import { ErrorNotice } from "../../../parts/notices.tsx";
import { markersNote } from "../../../parts/offsets-note.tsx";
import { useApi } from "../../../reading.ts";
import type { RecordLocation } from "../address.ts";
import { formatTime } from "../format-time.ts";
import { RecordList } from "../records/record-list.tsx";
import type { LogPosition, RecordListRows } from "../records/records-in-view.ts";
import { isDeletedRecord, type PartitionOffsetRanges } from "../records/rows.ts";
import { useCountInRanges } from "../records/use-record-count.ts";
import type { RecordSearch } from "./search-query.ts";
import { type SearchProgress, type TopicSearch, useSearch } from "./use-search.ts";

interface SearchResultsProps {
  readonly topic: string;
  readonly search: RecordSearch;
  readonly at: LogPosition;
  readonly bounds: PartitionOffsetRanges;
  /** Whether `bounds` lacks partitions that cannot be read. */
  readonly isPartial: boolean;
  readonly list: Ref<HTMLDivElement>;
  readonly selected: RecordLocation | undefined;
  readonly select: (record: RecordDto) => void;
  readonly open: (record: RecordDto) => void;
  readonly close: () => void;
  readonly find: (search: RecordSearch | undefined) => void;
}

const noRecords: readonly RecordDto[] = [];
const nothing = (): void => {};

export function SearchResults({ topic, search, at, bounds, isPartial, find, ...list }: SearchResultsProps) {
  const { state, progress, start, error, stop, goOn } = useSearch({
    topic,
    search,
    at,
    partitions: [...bounds.keys()],
  });
  const matches = progress?.found ?? noRecords;
  const found = useMemo(() => matches.filter((record) => !isDeletedRecord(bounds, record)), [matches, bounds]);
  const ends = new Map(progress?.ends.map(({ partition, offset }) => [partition, offset]));
  // The progress counts offsets, which include transaction markers.
  const ranges = start
    .map(({ partition, offset: from }) => ({ topic, partition, from, to: ends.get(partition) ?? from }))
    .filter(({ from, to }) => to > from);
  const offsets = ranges.reduce((sum, { from, to }) => sum + to - from, 0);
  const isComplete = state === "complete" && offsets === progress?.total;
  const { count, isExact } = useCountInRanges(ranges, isComplete ? offsets : 0);
  const counted = isComplete && isExact ? { ...progress, searched: count, total: count } : progress;
  const isUnderWay = state === "running" || state === "failed";
  const isInVain = state === "complete" && found.length === 0;
  const hasGrown = [...ends].some(([partition, end]) => (bounds.get(partition)?.end ?? 0) > end);
  const [target] = useState({ row: 0 });
  const rows = useMemo<RecordListRows>(
    () => ({
      records: found,
      first: 0,
      total: found.length,
      moved: 0,
      target,
      isAtStart: true,
      isAtEnd: true,
      isNearEnd: true,
      isJumping: false,
      waiting: 0,
      error: undefined,
    }),
    [found, target],
  );
  return (
    <div className="topic-records-list">
      <div className="topic-records-status">
        <p role="status" title={isComplete && isExact ? undefined : markersNote}>
          {bounds.size > 0 && (counted === undefined ? formatStart(state) : formatProgress(found.length, at, counted))}
          {isPartial && (bounds.size > 0 ? ". Not all partitions were searched." : "No partition can be searched.")}
        </p>
        {hasGrown && !isUnderWay && (
          <>
            <span className="quiet">Later records were not searched.</span>
            <button type="button" className="button small" onClick={() => find(search)}>
              Search again
            </button>
          </>
        )}
        {isUnderWay && (
          <button type="button" className="button small" onClick={stop}>
            Stop
          </button>
        )}
        {state === "paused" && (
          <button type="button" className="button small" onClick={goOn}>
            Continue
          </button>
        )}
        {search.kind === "fields" && isInVain && (
          <button type="button" className="button small" onClick={() => find({ ...search, kind: "text" })}>
            Search for it as a text
          </button>
        )}
        {search.kind === "text" && search.text.includes("=") && isInVain && (
          <button type="button" className="button small" onClick={() => find({ ...search, kind: "fields" })}>
            Search by fields
          </button>
        )}
        <button type="button" className="button small" onClick={() => find(undefined)}>
          All records
        </button>
        {state === "running" && (
          <progress value={progress?.searched ?? 0} max={Math.max(1, progress?.total ?? 0)} aria-label="Searched" />
        )}
      </div>
      {error !== undefined && <ErrorNotice error={error} />}
      {search.kind === "fields" && isInVain && <MissingFields topic={topic} filter={search.text} />}
      {progress?.lacksSchemas && (
        <p className="notice warning">
          The schema registry is unavailable, so keys and values of 8 bytes were searched as bytes. If they have a
          schema, matches may be missing.
        </p>
      )}
      <RecordList
        {...list}
        rows={rows}
        isLive={false}
        beginsAtTop
        load={nothing}
        jump={nothing}
        jumpToRow={nothing}
        setAtBottom={nothing}
        setPointedAt={nothing}
      />
    </div>
  );
}

function MissingFields({ topic, filter }: { readonly topic: string; readonly filter: string }) {
  const { data: fields = [] } = useApi("findMissingFields", { topic, filter }, { refreshMs: false });
  if (fields.length === 0) return null;
  return <p className="notice">None of the newest records has the field {fields.join(" or ")}.</p>;
}

const formatStart = (state: TopicSearch["state"]): string =>
  state === "running" ? "Searching …" : "Nothing has been searched yet";

function formatProgress(found: number, at: LogPosition, { searched, total, time }: SearchProgress): string {
  const since = typeof at === "object" && "time" in at ? ` since ${formatTime(at.time)}` : "";
  const words = `${formatCount(found)} found`;
  const order = found > 1 ? ", newest first" : "";
  if (searched === total) return `${words} in ${formatCount(total)} records${since}${order}`;
  const back = time === null ? "" : `, back to ${formatTime(time)}`;
  const left = `${formatCount(total - searched)} are left${since}`;
  return `${words}${order}. ${formatCount(searched)} records searched${back}; ${left}`;
}
