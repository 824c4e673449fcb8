/** The pending or the delayed jobs of a queue, in pages. */

import { useState } from "react";
import { formatCount } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";
import { useApi } from "../../reading.ts";
import { PageSection, ScrollableTable } from "../cluster/section.tsx";

type Page = ApiResult<"listWaitingJobs">;
type Position = NonNullable<Page["next"]>;

interface WaitingJobsProps {
  readonly name: string;
  readonly state: "pending" | "delayed";
  readonly count: number;
}

const refreshMs = 5000;
const titles = { pending: "Pending jobs", delayed: "Delayed jobs" };

export function WaitingJobs({ name, state, count }: WaitingJobsProps) {
  /** Where each page after the first one begins, up to the current page. */
  const [starts, setStarts] = useState<readonly Position[]>([]);
  const from = starts.at(-1);
  const reading = useApi("listWaitingJobs", { name, state, ...(from && { from }) }, { refreshMs, keepsPrevious: true });
  const turnTo = (next: Position | null): void => {
    // While the former page is shown, a second click names the current one.
    if (next !== null && (next.partition !== from?.partition || next.offset !== from.offset))
      setStarts([...starts, next]);
  };
  return (
    <PageSection title={titles[state]} what={`the ${state} jobs`} reading={reading}>
      {({ jobs, next, mayHaveFinishedJobs }) => (
        <>
          {jobs.length > 0 && <JobTable state={state} jobs={jobs} />}
          <div className="job-pages">
            <p className="quiet">
              Page {starts.length + 1}: {jobs.length} of {formatCount(count)}.{" "}
              {state === "delayed" && "The order is roughly that of their times."}
              {mayHaveFinishedJobs &&
                "Some of the oldest have ended. Leaving them out needs the permission ClusterAction."}
            </p>
            {(from !== undefined || next !== null) && (
              <>
                <button
                  type="button"
                  className="button"
                  disabled={from === undefined}
                  onClick={() => setStarts(starts.slice(0, -1))}
                >
                  Previous page
                </button>
                <button type="button" className="button" disabled={next === null} onClick={() => turnTo(next)}>
                  Next page
                </button>
              </>
            )}
          </div>
        </>
      )}
    </PageSection>
  );
}

function JobTable({ state, jobs }: Pick<WaitingJobsProps, "state"> & Pick<Page, "jobs">) {
  return (
    <ScrollableTable label={`Page of ${state} jobs`}>
      <thead>
        <tr>
          <th>{state === "pending" ? "Due since" : "Due at"}</th>
          <th className="amount">Failed attempts</th>
          <th>Last error</th>
          <th>Value</th>
          <th>Id</th>
        </tr>
      </thead>
      <tbody className="jobs">
        {jobs.map(({ partition, offset, id, dueAt, attempts, error, value }) => (
          <tr key={`${partition} ${offset}`}>
            <td>{new Date(dueAt).toLocaleString("en-GB")}</td>
            <td className="amount">{attempts}</td>
            <td className="job-text">{error}</td>
            <td className="job-text">
              <code>{value}</code>
            </td>
            <td className="job-text">{id}</td>
          </tr>
        ))}
      </tbody>
    </ScrollableTable>
  );
}
