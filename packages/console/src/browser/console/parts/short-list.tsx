/** The first items of a list, and the others on request. A long list scrolls, so a dialog keeps its buttons in view. */
import { type ReactNode, useState } from "react";
import { formatCount } from "../../look/format.ts";

const shownMax = 8;

interface ShortListProps {
  readonly items: readonly ReactNode[];
  /** The number of all items, if `items` lacks some. */
  readonly total?: number;
}

export function ShortList({ items, total = items.length }: ShortListProps) {
  const [isOpen, setOpen] = useState(false);
  const shown = isOpen ? items : items.slice(0, shownMax);
  const rest = `… and ${formatCount(total - shown.length)} more`;
  return (
    <ul className="short-list" tabIndex={isOpen ? 0 : undefined}>
      {shown.map((item, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: the items have no state
        <li key={index}>{item}</li>
      ))}
      {total > shown.length && (
        <li>
          {items.length === shown.length ? (
            rest
          ) : (
            <button type="button" className="button" onClick={() => setOpen(true)}>
              {rest}
            </button>
          )}
        </li>
      )}
    </ul>
  );
}
