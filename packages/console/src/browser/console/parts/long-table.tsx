/** A virtual table of any length: only the visible rows are in the page. Arrow keys move between rows. */
import { useWindowVirtualizer } from "@tanstack/react-virtual";
import { type CSSProperties, type KeyboardEvent, memo, type ReactNode, useEffect, useRef, useState } from "react";
import type { SortOrder } from "./list-view.ts";
import "./long-table.css";

export interface TableColumn<Row> {
  readonly title: string;
  /** A track of the CSS grid, such as `2fr` or `6rem`. */
  readonly width: string;
  readonly isAmount?: boolean;
  /** The name of the column in the URL when the rows are sorted by it. Without it the column is not sortable. */
  readonly sortName?: string;
  cell(row: Row): ReactNode;
}

interface LongTableProps<Row> {
  readonly label: string;
  readonly rows: readonly Row[];
  /** The first column names the row, and has the link or button that the arrow keys focus. */
  readonly columns: readonly TableColumn<Row>[];
  readonly keyOf: (row: Row) => string;
  readonly sort?: SortOrder;
  readonly sortBy?: (name: string) => void;
  /** Called with the visible rows. */
  readonly onShown?: (rows: readonly Row[]) => void;
}

const defaultRowHeight = 41;
const rowsBeyondScreen = 8;

export function VirtualizedTable<Row>({ label, rows, columns, keyOf, sort, sortBy, onShown }: LongTableProps<Row>) {
  const body = useRef<HTMLDivElement>(null);
  const [top, setTop] = useState(0);
  const requested = useRef<number | undefined>(undefined);
  const virtual = useWindowVirtualizer({
    count: rows.length,
    estimateSize: () => defaultRowHeight,
    overscan: rowsBeyondScreen,
    scrollMargin: top,
    getItemKey: (index) => keyOf(rows[index] as Row),
  });
  const items = virtual.getVirtualItems();
  // Elements above the table may load later and move it down.
  useEffect(() => {
    const measure = (): void => setTop((body.current?.getBoundingClientRect().top ?? 0) + window.scrollY);
    const resized = new ResizeObserver(measure);
    resized.observe(document.body);
    measure();
    return () => resized.disconnect();
  }, []);
  const [first, last] = [items[0]?.index ?? 0, items.at(-1)?.index ?? -1];
  useEffect(() => onShown?.(rows.slice(first, last + 1)), [rows, first, last, onShown]);
  const focusRequested = (): void => {
    const row = body.current?.querySelector(`[data-index="${requested.current}"]`);
    if (requested.current === undefined || !row) return;
    requested.current = undefined;
    row.querySelector<HTMLElement>("a, button")?.focus({ preventScroll: true });
  };
  // A distant row exists only after the page has scrolled to it.
  useEffect(focusRequested);
  const go = (event: KeyboardEvent): void => {
    const index = Number((event.target as HTMLElement).closest<HTMLElement>("[data-index]")?.dataset.index);
    const next = { ArrowDown: index + 1, ArrowUp: index - 1, Home: 0, End: rows.length - 1 }[event.key];
    if (next === undefined || !(next >= 0 && next < rows.length)) return;
    event.preventDefault();
    requested.current = next;
    virtual.scrollToIndex(next, { align: "auto" });
    focusRequested();
  };
  const tracks = { "--columns": columns.map(({ width }) => width).join(" ") } as CSSProperties;
  return (
    // biome-ignore-start lint/a11y/useSemanticElements: rows that are placed one by one cannot be those of a <table>
    <div className="long-table" role="table" aria-label={label} aria-rowcount={rows.length + 1} style={tracks}>
      <div role="rowgroup" className="titles">
        <div role="row" aria-rowindex={1} tabIndex={-1}>
          {columns.map((column) => (
            <Title key={column.title} column={column} sort={sort} sortBy={sortBy} />
          ))}
        </div>
      </div>
      <div role="rowgroup" className="rows" ref={body} style={{ height: virtual.getTotalSize() }} onKeyDown={go}>
        {items.map(({ key, index, start }) => (
          <div
            key={key}
            role="row"
            tabIndex={-1}
            aria-rowindex={index + 2}
            data-index={index}
            ref={virtual.measureElement}
            style={{ transform: `translateY(${start - top}px)` }}
          >
            <Cells row={rows[index] as never} columns={columns as readonly TableColumn<never>[]} />
          </div>
        ))}
      </div>
    </div>
    // biome-ignore-end lint/a11y/useSemanticElements: the same
  );
}

/** Memoized, so that scrolling does not render the cells again. */
const Cells = memo(function Cells({ row, columns }: { row: never; columns: readonly TableColumn<never>[] }) {
  return columns.map((column, at) => (
    <div
      key={column.title}
      role={at === 0 ? "rowheader" : "cell"}
      tabIndex={-1}
      data-title={column.title}
      className={column.isAmount ? "amount" : undefined}
    >
      {column.cell(row)}
    </div>
  ));
});

interface TitleProps {
  readonly column: TableColumn<never>;
  readonly sort: SortOrder | undefined;
  readonly sortBy: ((name: string) => void) | undefined;
}

function Title({ column: { title, sortName, isAmount }, sort, sortBy }: TitleProps) {
  const isSorted = sortName !== undefined && sort?.by === sortName;
  const direction = sort?.isDown ? "descending" : "ascending";
  return (
    // biome-ignore lint/a11y/useSemanticElements: as above
    <div
      role="columnheader"
      tabIndex={-1}
      aria-sort={isSorted ? direction : undefined}
      className={isAmount ? "amount" : undefined}
    >
      {sortName === undefined || sortBy === undefined ? (
        title
      ) : (
        <button type="button" onClick={() => sortBy(sortName)}>
          {title} {isSorted && <span aria-hidden="true">{sort.isDown ? "↓" : "↑"}</span>}
        </button>
      )}
    </div>
  );
}
