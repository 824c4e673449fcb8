/** A section of the page with its own request, so an error in one does not hide the others. */

import { type ReactNode, useEffect, useRef } from "react";
import { ReadingNotice } from "../../parts/notices.tsx";
import type { Reading } from "../../reading.ts";

interface SectionProps<Data> {
  readonly title: string;
  /** What the section loads, such as "the controllers". */
  readonly what: string;
  readonly reading: Reading<Data>;
  readonly children: (data: Data) => ReactNode;
}

export function PageSection<Data>({ title, what, reading, children }: SectionProps<Data>) {
  return (
    <section id={title.toLowerCase().replaceAll(" ", "-")} aria-label={title}>
      <h2 className="section">{title}</h2>
      <ReadingNotice of={reading} what={what} />
      {reading.data !== undefined && children(reading.data)}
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
