/** A virtual list of a topic's records: only the visible rows are in the page. */
import {
  type KeyboardEvent,
  memo,
  type Ref,
  useCallback,
  useEffect,
  useImperativeHandle,
  useLayoutEffect,
  useRef,
  useState,
} from "react";
import type { RecordDto } from "../../../../../server/records/to-record-dto.ts";
import { formatCount } from "../../../../look/format.ts";
import { formatRecordLocation, type RecordLocation } from "../address.ts";
import { formatTimeWithMillis } from "../format-time.ts";
import { BytesPreviewLine } from "../values/preview.tsx";
import type { RecordListRows } from "./records-in-view.ts";
import { RowChangeLine } from "./row-change.tsx";

const rowPixels = 30;
/** Rows that are rendered above and below the visible ones. */
const spareRows = 10;
/** More records are loaded when the visible rows are this close to an end of the loaded ones. */
const nearRows = 100;

interface RecordListProps {
  readonly rows: RecordListRows;
  readonly selected: RecordLocation | undefined;
  readonly select: (record: RecordDto) => void;
  readonly open: (record: RecordDto) => void;
  readonly close: () => void;
  readonly load: (direction: "older" | "newer") => void;
  readonly jumpToRow: (row: number) => void;
  readonly jump: (to: "start" | "end") => void;
  /** Whether the list stays at the end while records arrive. */
  readonly isLive: boolean;
  readonly setAtBottom: (isAtBottom: boolean) => void;
  /** Whether the pointer is over the rows, which must not move then. */
  readonly setPointedAt: (isPointedAt: boolean) => void;
  readonly list: Ref<HTMLDivElement>;
  /** Whether the keyboard begins with the first record, as in the matches of a search. */
  readonly beginsAtTop?: boolean;
}

export function RecordList(props: RecordListProps) {
  const { rows, selected, isLive, load, jumpToRow, setAtBottom, setPointedAt } = props;
  const element = useRef<HTMLDivElement>(null);
  useImperativeHandle(props.list, () => element.current as HTMLDivElement);
  const [view, setView] = useState({ top: 0, height: 600 });
  const last = useRef({ moved: 0, target: rows.target, isAtBottom: true, top: 0 });
  const first = Math.max(rows.first, Math.floor(view.top / rowPixels) - spareRows);
  const end = Math.min(rows.first + rows.records.length, Math.ceil((view.top + view.height) / rowPixels) + spareRows);

  const look = useCallback((): void => {
    const list = element.current;
    if (list === null) return;
    const { scrollTop: top, clientHeight: height, scrollHeight } = list;
    // New rows below the end do not count as scrolling away from it.
    const isAtBottom =
      top + height >= scrollHeight - rowPixels / 2 || (last.current.isAtBottom && top >= last.current.top);
    setAtBottom(isAtBottom);
    last.current = { ...last.current, isAtBottom, top };
    setView((before) => (before.top === top && before.height === height ? before : { top, height }));
  }, [setAtBottom]);

  useLayoutEffect(() => {
    const list = element.current;
    if (list === null) return;
    const { moved, target, isAtBottom } = last.current;
    const isJump = rows.target !== target;
    if (isJump) list.scrollTop = rows.target.row * rowPixels;
    else if (rows.moved !== moved) list.scrollTop += (rows.moved - moved) * rowPixels;
    else if (isAtBottom && isLive && rows.isNearEnd) list.scrollTop = list.scrollHeight;
    last.current = {
      moved: rows.moved,
      target: rows.target,
      top: list.scrollTop,
      isAtBottom: isAtBottom && !isJump,
    };
    // The scroll event may come so late that the list would load the rows where it was before.
    look();
  }, [rows, isLive, look]);

  useEffect(() => {
    const list = element.current;
    if (list === null) return;
    const sizes = new ResizeObserver(look);
    sizes.observe(list);
    list.addEventListener("scroll", look, { passive: true });
    return () => {
      sizes.disconnect();
      list.removeEventListener("scroll", look);
    };
  }, [look]);

  useEffect(() => {
    if (rows.isJumping || rows.error !== undefined) return;
    const top = Math.floor(view.top / rowPixels);
    const bottom = Math.ceil((view.top + view.height) / rowPixels);
    const loadedEnd = rows.first + rows.records.length;
    if (bottom < rows.first || top > loadedEnd) {
      // Jump only when the scroll bar has stopped moving.
      const timer = setTimeout(() => jumpToRow(top), 80);
      return () => clearTimeout(timer);
    }
    if (!rows.isAtStart && top < rows.first + nearRows) load("older");
    if (!rows.isAtEnd && bottom > loadedEnd - nearRows) load("newer");
  }, [view, rows, load, jumpToRow]);

  const shown = rows.records.slice(Math.max(0, first - rows.first), Math.max(0, end - rows.first));
  const selectedId = selected && formatRecordLocation(selected);
  const isShown = shown.some((record) => formatRecordLocation(record) === selectedId);
  return (
    <>
      <RecordColumns />
      {/* No table, which could not leave out the rows that are not on the screen. */}
      <div
        ref={element}
        className="records"
        role="listbox"
        tabIndex={0}
        aria-label="Records"
        aria-busy={rows.isJumping}
        aria-activedescendant={isShown ? `record-${selectedId}` : undefined}
        onKeyDown={(event) => steer(event, props, element.current)}
        onFocus={({ target, currentTarget }) => {
          const [record] = rows.records;
          const isByKeyboard = target === currentTarget && target.matches(":focus-visible");
          if (props.beginsAtTop && isByKeyboard && selected === undefined && record !== undefined) props.select(record);
        }}
        onPointerEnter={() => setPointedAt(true)}
        onPointerLeave={() => setPointedAt(false)}
      >
        <div className="records-space" style={{ height: rows.total * rowPixels }}>
          {shown.map((record, at) => (
            <RecordRow
              key={formatRecordLocation(record)}
              record={record}
              row={first + at}
              total={rows.total}
              isSelected={formatRecordLocation(record) === selectedId}
              open={props.open}
            />
          ))}
        </div>
      </div>
    </>
  );
}

/** The column headings above the scrolling list. */
function RecordColumns() {
  return (
    <div className="record-columns" aria-hidden="true">
      <span className="record-time">Time</span>
      <span className="record-partition" title="Partition">
        P
      </span>
      <span className="record-offset">Offset</span>
      <span>Key</span>
      <span>Value</span>
    </div>
  );
}

interface RecordRowProps {
  readonly record: RecordDto;
  readonly row: number;
  readonly total: number;
  readonly isSelected: boolean;
  readonly open: (record: RecordDto) => void;
}

/** Memoized, because rendering all rows again would make scrolling slow. */
const RecordRow = memo(function RecordRow({ record, row, total, isSelected, open }: RecordRowProps) {
  const { partition, offset, timestamp, key, value, change } = record;
  return (
    // The keyboard's way is the list's own: arrows and Enter.
    // biome-ignore lint/a11y/useKeyWithClickEvents: see above
    <div
      id={`record-${formatRecordLocation(record)}`}
      className="record"
      role="option"
      tabIndex={-1}
      aria-posinset={row + 1}
      aria-setsize={total}
      aria-selected={isSelected}
      style={{ transform: `translateY(${row * rowPixels}px)` }}
      onClick={() => open(record)}
    >
      <span className="record-time">{formatTimeWithMillis(timestamp)}</span>
      <span className="record-partition">{partition}</span>
      <span className="record-offset">{formatCount(offset)}</span>
      <span className="record-key">
        <BytesPreviewLine bytes={key} missing="no key" />
      </span>
      <span className="record-value">
        {change ? (
          <RowChangeLine change={change} />
        ) : (
          <BytesPreviewLine bytes={value} missing={key === null ? "null" : "tombstone"} />
        )}
      </span>
    </div>
  );
});

const steps: Readonly<Record<string, number>> = { ArrowDown: 1, ArrowUp: -1, PageDown: 15, PageUp: -15 };

function steer(event: KeyboardEvent, { rows, selected, ...props }: RecordListProps, list: HTMLElement | null): void {
  const at = rows.records.findIndex(
    (record) => selected !== undefined && formatRecordLocation(record) === formatRecordLocation(selected),
  );
  const current = rows.records[at];
  const step = steps[event.key];
  if (event.key === "Enter" && current !== undefined) props.open(current);
  else if (event.key === "Escape") props.close();
  else if (event.key === "Home") props.jump("start");
  else if (event.key === "End") props.jump("end");
  else if (step !== undefined && list !== null) {
    const requested = at === -1 ? edgeOf(list, step) - rows.first : at + step;
    const next = Math.max(0, Math.min(rows.records.length - 1, requested));
    const record = rows.records[next];
    if (record === undefined) return;
    props.select(record);
    const top = (rows.first + next) * rowPixels;
    if (top < list.scrollTop) list.scrollTop = top;
    else if (top + rowPixels > list.scrollTop + list.clientHeight) list.scrollTop = top + rowPixels - list.clientHeight;
  } else return;
  event.preventDefault();
}

/** The first visible row on the way down, and the last one on the way up. */
function edgeOf({ scrollTop, clientHeight }: HTMLElement, step: number): number {
  return step > 0 ? Math.ceil(scrollTop / rowPixels) : Math.floor((scrollTop + clientHeight) / rowPixels) - 1;
}
