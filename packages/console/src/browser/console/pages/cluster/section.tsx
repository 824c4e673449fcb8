/** A section of the page with its own request, so an error in one does not hide the others. */
import { type ReactNode, useEffect, useRef } from "react";
import { ErrorNotice, LoadingNotice } from "../../parts/notices.tsx";

interface SectionProps<Data> {
  readonly title: string;
  /** What the section loads, such as "the controllers". */
  readonly what: string;
  readonly response: { readonly data: Data | undefined; readonly error: Error | null; readonly dataUpdatedAt: number };
  readonly children: (data: Data) => ReactNode;
}

export function PageSection<Data>({ title, what, response, children }: SectionProps<Data>) {
  const { data, error, dataUpdatedAt } = response;
  return (
    <section id={title.toLowerCase().replaceAll(" ", "-")} aria-label={title}>
      <h2 className="section">{title}</h2>
      {data === undefined && (error === null ? <LoadingNotice what={what} /> : <ErrorNotice error={error} />)}
      {data !== undefined && error !== null && (
        <p className="notice warning" role="status">
          Last updated at {new Date(dataUpdatedAt).toLocaleTimeString("en-GB")}. {error.message}
        </p>
      )}
      {data !== undefined && children(data)}
    </section>
  );
}

/** A table that may scroll horizontally, also by keyboard. On a phone each row becomes a list of titled values. */
export function ScrollableTable({ label, children }: { readonly label: string; readonly children: ReactNode }) {
  const table = useRef<HTMLTableElement>(null);
  // The style sheet shows `data-title` on narrow pages.
  useEffect(() => {
    const titles = Array.from(table.current?.tHead?.rows[0]?.cells ?? [], ({ textContent }) => textContent);
    for (const { cells } of table.current?.tBodies[0]?.rows ?? [])
      for (const [index, cell] of Array.from(cells).entries()) cell.dataset.title = titles[index] ?? "";
  });
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls has to be reached by the keyboard
    <section className="scroll panel" aria-label={label} tabIndex={0}>
      <table ref={table}>{children}</table>
    </section>
  );
}
