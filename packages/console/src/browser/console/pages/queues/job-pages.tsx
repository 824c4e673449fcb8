/** The buttons that turn the pages of a list of jobs, and how often such a list is read. */

import type { ReactNode } from "react";
import { formatDuration } from "../../../look/format.ts";

const refreshMsMin = 3000;
const notedRefreshMsMin = 10_000;

/** The pause after a request that reads so many jobs: a millisecond for each, which keeps the brokers' load even. */
export const refreshMsAfterReading = (jobs: number): number => Math.max(refreshMsMin, jobs);

export function SlowRefreshNote({ refreshMs }: { readonly refreshMs: number }) {
  return refreshMs >= notedRefreshMsMin && `So long a list is only read again after ${formatDuration(refreshMs)}.`;
}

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
