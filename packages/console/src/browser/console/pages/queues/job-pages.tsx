/** The buttons that turn the pages of a list of jobs. */
import type { ReactNode } from "react";

interface JobPagesProps {
  /** Undefined on the first page. */
  readonly previous: (() => void) | undefined;
  /** Undefined on the last page. */
  readonly next: (() => void) | undefined;
  readonly children: ReactNode;
}

export function JobPages({ previous, next, children }: JobPagesProps) {
  return (
    <div className="job-pages">
      <p className="quiet">{children}</p>
      {(previous ?? next) !== undefined && (
        <>
          <button type="button" className="button" disabled={previous === undefined} onClick={previous}>
            Previous page
          </button>
          <button type="button" className="button" disabled={next === undefined} onClick={next}>
            Next page
          </button>
        </>
      )}
    </div>
  );
}
