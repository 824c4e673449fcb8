/** The dead jobs of a queue, in pages and with a search. */

import { Link } from "wouter";
import { formatCount } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";
import { ReadingNotice } from "../../parts/notices.tsx";
import { useApi } from "../../reading.ts";
import { ScrollableTable } from "../cluster/section.tsx";
import { JobPages, refreshMsAfterReading, SlowRefreshNote } from "./job-pages.tsx";
import type { QueueChange } from "./queue-dialog.tsx";
import { useJobSearch } from "./use-job-search.ts";

interface DeadJobsProps {
  readonly name: string;
  readonly count: number;
  /** Undefined if the console is read-only. */
  readonly choose: ((change: QueueChange) => void) | undefined;
}

export function DeadJobs({ name, count, choose }: DeadJobsProps) {
  const { typed, find, page, search, turnTo } = useJobSearch("dead");
  // A search can read all dead jobs.
  const refreshMs = refreshMsAfterReading(find === "" ? 0 : count);
  const reading = useApi("listDeadJobs", { name, find, page }, { refreshMs, keepsPrevious: true });
  const { jobs = [], hasMore = false } = reading.data ?? {};
  return (
    <section aria-label="Dead jobs">
      <h2 className="section">Dead jobs</h2>
      <div className="find">
        <input
          className="field"
          type="search"
          aria-label="Find dead jobs"
          placeholder="Find by id, group, error, stack or value"
          value={typed}
          onChange={({ target }) => search(target.value)}
        />
      </div>
      <ReadingNotice of={reading} what="the dead jobs" />
      {jobs.length > 0 && <JobTable jobs={jobs} choose={choose} />}
      {reading.data !== undefined && (
        <JobPages
          previous={page === 0 ? undefined : () => turnTo(page - 1)}
          next={hasMore ? () => turnTo(page + 1) : undefined}
        >
          {reading.isPrevious
            ? "Reading the dead jobs …"
            : `Page ${page + 1}: ${jobs.length} of ${formatCount(count)}, the oldest first.`}{" "}
          The topic <Link href={`/topics/${name}.dead`}>{name}.dead</Link> has their headers and whole values.{" "}
          <SlowRefreshNote refreshMs={refreshMs} />
        </JobPages>
      )}
    </section>
  );
}

function JobTable({ jobs, choose }: Pick<ApiResult<"listDeadJobs">, "jobs"> & Pick<DeadJobsProps, "choose">) {
  return (
    <ScrollableTable label="Page of dead jobs">
      <thead>
        <tr>
          <th>Dead since</th>
          <th>Error</th>
          <th className="amount">Attempts</th>
          <th>Value</th>
          <th>Id</th>
          {choose !== undefined && <th>Actions</th>}
        </tr>
      </thead>
      <tbody className="jobs">
        {jobs.map(({ id, group, timestamp, error, stack, attempts, value }, index) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: a job that ran twice can be dead twice.
          <tr key={index}>
            <td>{new Date(timestamp).toLocaleString("en-GB")}</td>
            <td className="job-text">
              {error}
              {stack !== null && (
                <details>
                  <summary>Stack</summary>
                  <code>{stack}</code>
                </details>
              )}
            </td>
            <td className="amount">{attempts}</td>
            <td className="job-text">
              <code>{value}</code>
            </td>
            <td className="job-text">
              {id}
              {group !== undefined && <span className="quiet"> in the group {group}</span>}
            </td>
            {choose !== undefined && (
              <td className="job-actions">
                <button type="button" className="button" onClick={() => choose({ action: "retry", id, error, value })}>
                  Retry …
                </button>{" "}
                <button
                  type="button"
                  className="button"
                  onClick={() => choose({ action: "discard", id, error, value })}
                >
                  Discard …
                </button>
              </td>
            )}
          </tr>
        ))}
      </tbody>
    </ScrollableTable>
  );
}
