/** The first items of a list, and the number of the others, which would push the buttons out of a dialog. */
import type { ReactNode } from "react";
import { formatCount } from "../../look/format.ts";

const shownMax = 8;

interface ShortListProps {
  readonly items: readonly ReactNode[];
  /** The number of all items, if `items` lacks some. */
  readonly total?: number;
}

export function ShortList({ items, total = items.length }: ShortListProps) {
  const shown = items.slice(0, shownMax);
  return (
    <ul className="short-list">
      {shown.map((item, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: the items have no state
        <li key={index}>{item}</li>
      ))}
      {total > shown.length && <li>… and {formatCount(total - shown.length)} more</li>}
    </ul>
  );
}
