/** The pending or the delayed plain jobs of a queue, in pages. */

import { useState } from "react";
import { formatCount } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";
import { useApi } from "../../reading.ts";
import { PageSection, ScrollableTable } from "../cluster/section.tsx";
import { JobPages } from "./job-pages.tsx";

type Page = ApiResult<"listWaitingJobs">;
type Position = NonNullable<Page["next"]>;

interface WaitingJobsProps {
  readonly name: string;
  readonly state: "pending" | "delayed";
}

const refreshMs = 5000;
const titles = { pending: "Pending jobs", delayed: "Delayed jobs" };

export function WaitingJobs({ name, state }: WaitingJobsProps) {
  /** Where each page after the first one begins, up to the current page. */
  const [starts, setStarts] = useState<readonly Position[]>([]);
  const from = starts.at(-1);
  const reading = useApi("listWaitingJobs", { name, state, ...(from && { from }) }, { refreshMs, keepsPrevious: true });
  const turnTo = (next: Position): void => {
    // While the former page is shown, a second click names the current one.
    if (next.partition !== from?.partition || next.offset !== from.offset) setStarts([...starts, next]);
  };
  // All such jobs of the queue can be scheduled jobs, which have a list of their own.
  if (reading.state === "loading" || (reading.state === "current" && reading.data.total === 0)) return null;
  return (
    <PageSection title={titles[state]} what={`the ${state} jobs`} reading={reading}>
      {({ jobs, total, next, mayHaveFinishedJobs }) => (
        <>
          {jobs.length > 0 && <JobTable state={state} jobs={jobs} />}
          <JobPages
            previous={from && (() => setStarts(starts.slice(0, -1)))}
            next={next === null ? undefined : () => turnTo(next)}
          >
            Page {starts.length + 1}: {jobs.length} of {formatCount(total)}.{" "}
            {state === "delayed" && "The order is roughly that of their times."}
            {mayHaveFinishedJobs &&
              "Some of the oldest have ended. Leaving them out needs the permission ClusterAction."}
          </JobPages>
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
        {jobs.map(({ partition, offset, id, isNotice, dueAt, attempts, error, value }) => (
          <tr key={`${partition} ${offset}`}>
            <td>{new Date(dueAt).toLocaleString("en-GB")}</td>
            <td className="amount">{attempts}</td>
            <td className="job-text">{error}</td>
            <td className="job-text">
              <code>{value}</code>
            </td>
            <td className="job-text">{isNotice ? `the call of onDead for ${id}` : id}</td>
          </tr>
        ))}
      </tbody>
    </ScrollableTable>
  );
}
