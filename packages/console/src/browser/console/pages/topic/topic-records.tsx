/** The records of a topic as one list, from the first to those that are arriving, and the one that is read. */

import { useCallback, useEffect, useMemo, useRef, useState } from "react";
import type { PartitionLog } from "../../../../server/live/topic-log.ts";
import type { RecordDto } from "../../../../server/records/to-record-dto.ts";
import { formatCount } from "../../../look/format.ts";
import type { ReadApi } from "../../api.ts";
import { ErrorNotice } from "../../parts/notices.tsx";
import { useSlashShortcut } from "../../parts/use-slash.ts";
import { defaultRefreshMs, useReading } from "../../reading.ts";
import { formatLogPosition, formatRecordLocation, type RecordLocation } from "./address.ts";
import { useOffsetHistory } from "./log/use-history.ts";
import { RecordDetails } from "./records/record-details.tsx";
import { RecordList } from "./records/record-list.tsx";
import type { PartitionOffsetRanges } from "./records/rows.ts";
import { useRecords } from "./records/use-records.ts";
import { GoToPositionForm } from "./search/go-to-form.tsx";
import { SearchForm } from "./search/search-form.tsx";
import { type RecordSearch, toSearchUrlParams } from "./search/search-query.ts";
import { SearchResults } from "./search/search-results.tsx";
import type { TopicUrlState } from "./use-topic-address.ts";

interface TopicRecordsProps {
  readonly topic: string;
  readonly partitions: readonly PartitionLog[];
  readonly address: TopicUrlState;
  /** Undefined if the console is read-only. */
  readonly writeAgain: ((record: RecordDto) => void) | undefined;
}

export function TopicRecordsView({ topic, partitions, address, writeAgain }: TopicRecordsProps) {
  const { at, opened, search, filter, goTo, change } = address;
  const input = useRef<HTMLInputElement>(null);
  const list = useRef<HTMLDivElement>(null);
  const [isLive, setLive] = useState(true);
  const [isPointedAt, setPointedAt] = useState(false);
  const [selected, setSelected] = useState<RecordLocation>();
  /** Counts the searches, so that the same one starts again. */
  const [searches, setSearches] = useState(0);
  // biome-ignore lint/correctness/useExhaustiveDependencies: the text shows when the set of partitions changes
  const bounds = useMemo(() => boundsOf(partitions, address.partitions), [partitions, filter]);
  const isPartial =
    bounds.size < partitions.filter(({ partition }) => address.partitions?.has(partition) !== false).length;
  const history = useOffsetHistory(topic, partitions.length);
  // Rows neither move under the pointer, nor while somebody reads a record.
  const isHeld = isPointedAt || opened !== undefined;
  const records = useRecords({ topic, bounds, history, address, isLive: isLive && !isHeld });
  const { rows } = records;
  const { record, error: recordError } = useRecord(topic, opened, rows.records, partitions);
  const error = (search === undefined ? rows.error : undefined) ?? recordError;
  const isGone = opened !== undefined && record === null;
  const open = useCallback(
    (position: RecordDto): void => {
      setSelected(position);
      change({ record: formatRecordLocation(position) });
    },
    [change],
  );
  const find = (next: RecordSearch | undefined): void => {
    setSelected(undefined);
    setSearches(searches + 1);
    change(toSearchUrlParams(next));
  };
  const close = (): void => change({ record: undefined });
  const select = (position: RecordDto): void => (opened === undefined ? setSelected(position) : open(position));
  const showNew = (): void => {
    setLive(true);
    goTo("end");
  };
  const shared = { list, selected: opened ?? selected, select, open };
  useSlashShortcut(input);
  useFirstFocus(list, rows.isJumping || search !== undefined);
  const isFollowing = isLive && !isHeld && records.isAtBottom && rows.isNearEnd;
  return (
    <section className="topic-records" aria-label="Records">
      <div className="topic-records-tools">
        <SearchForm search={search} input={input} find={find} goToList={() => list.current?.focus()} />
        <GoToPositionForm
          at={at}
          isSearch={search !== undefined}
          goTo={(position) => (search === undefined ? goTo(position) : change({ at: formatLogPosition(position) }))}
        />
        {partitions.length > 1 && (
          <label>
            <span className="hidden-text">Partition</span>
            <select
              className="field"
              value={filter ?? ""}
              onChange={({ currentTarget }) => change({ partitions: currentTarget.value })}
            >
              <option value="">All partitions</option>
              {filter?.includes(",") && <option value={filter}>Partitions {filter}</option>}
              {partitions.map(({ partition }) => (
                <option key={partition} value={partition}>
                  Partition {partition}
                </option>
              ))}
            </select>
          </label>
        )}
        {search === undefined && (
          <button type="button" className="button" aria-pressed={isLive} onClick={() => setLive(!isLive)}>
            <i className={isFollowing ? "live-dot on" : "live-dot"} />
            {isLive ? "Live" : "Paused"}
          </button>
        )}
      </div>
      {error !== null && <ErrorNotice error={error} />}
      {isGone && (
        <p className="topic-records-status" role="status">
          There is no record with offset {formatCount(opened.offset)} in partition {opened.partition}, or no longer.
          <button type="button" className="button small" onClick={close}>
            All records
          </button>
        </p>
      )}
      <div className={!record ? "topic-records-body" : "topic-records-body with-details"}>
        {search === undefined ? (
          <div className="topic-records-list">
            {rows.waiting > 0 && !isFollowing && rows.isNearEnd && (
              <button type="button" className="button small main topic-records-new" onClick={showNew}>
                {formatCount(rows.waiting)} new ↓
              </button>
            )}
            <RecordList
              {...records}
              {...shared}
              isLive={isLive && !isHeld}
              setPointedAt={setPointedAt}
              close={close}
              jump={goTo}
            />
            {rows.total === 0 && !rows.isJumping && !isPartial && (
              <p className="topic-records-none quiet">No records yet. New ones appear here.</p>
            )}
          </div>
        ) : (
          <SearchResults
            key={[searches, search.kind, search.text, formatLogPosition(at), ...bounds.keys()].join("\n")}
            topic={topic}
            search={search}
            at={at}
            bounds={bounds}
            isPartial={isPartial}
            find={find}
            {...shared}
            close={() => (opened === undefined ? find(undefined) : close())}
          />
        )}
        {record && (
          <RecordDetails
            topic={topic}
            record={record}
            close={close}
            seek={search === undefined ? undefined : () => goTo(record)}
            findKey={(key) => find({ kind: "fields", text: `key = ${JSON.stringify(key)}` })}
            writeAgain={writeAgain && (() => writeAgain(record))}
          />
        )}
      </div>
    </section>
  );
}

/** Unavailable partitions are omitted. */
function boundsOf(
  partitions: readonly PartitionLog[],
  requested: ReadonlySet<number> | undefined,
): PartitionOffsetRanges {
  const shown = partitions.filter(
    ({ partition, trouble }) => trouble === undefined && requested?.has(partition) !== false,
  );
  return new Map(shown.map(({ partition, start, highWatermark }) => [partition, { start, end: highWatermark }]));
}

/** The opened record, from the list if it is loaded, or else from the server; null if it does not exist. */
function useRecord(
  topic: string,
  position: RecordLocation | undefined,
  loaded: readonly RecordDto[],
  partitions: readonly PartitionLog[],
): { readonly record: RecordDto | null | undefined; readonly error: Error | null } {
  const name = position && formatRecordLocation(position);
  const load = async (read: ReadApi): Promise<RecordDto | null> => {
    const known = loaded.find((record) => formatRecordLocation(record) === name);
    if (known !== undefined || position === undefined) return known ?? null;
    const { records } = await read("readRecords", { topic, from: [position], direction: "newer", limit: 1 });
    return records.find((record) => formatRecordLocation(record) === name) ?? null;
  };
  // Compaction can remove the record, and a missing one can still be written.
  const { data, error } = useReading(["record", topic, name], position && load, {
    refreshMs: (last) => last === null && defaultRefreshMs,
    startsEmpty: true,
  });
  const isDeleted = partitions.some(
    ({ partition, start }) => partition === position?.partition && position.offset < start,
  );
  return { record: isDeleted ? null : data, error };
}

/** When the page opens, the arrow keys already go through the records. */
function useFirstFocus(list: { readonly current: HTMLElement | null }, isWaiting: boolean): void {
  const isDone = useRef(false);
  useEffect(() => {
    if (isDone.current || isWaiting) return;
    isDone.current = true;
    const { activeElement } = document;
    if (activeElement === null || activeElement === document.body) list.current?.focus({ preventScroll: true });
  }, [list, isWaiting]);
}
