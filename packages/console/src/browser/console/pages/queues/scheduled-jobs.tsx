/** The jobs of a queue that have an id, a group or a priority: their groups, their pages, and the state of one. */

import { formatCount } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";
import { ReadingNotice } from "../../parts/notices.tsx";
import { useApi } from "../../reading.ts";
import { ScrollableTable } from "../cluster/section.tsx";
import { JobPages, refreshMsAfterReading, SlowRefreshNote } from "./job-pages.tsx";
import type { QueueChange } from "./queue-dialog.tsx";
import { useJobSearch } from "./use-job-search.ts";

type Page = ApiResult<"listScheduledJobs">;

interface ScheduledJobsProps {
  readonly name: string;
  /** Undefined if the console is read-only. */
  readonly choose: ((change: QueueChange) => void) | undefined;
}

const refreshMs = 3000;

const formatTime = (ms: number): string => new Date(ms).toLocaleString("en-GB");

export function ScheduledJobs({ name, choose }: ScheduledJobsProps) {
  const { typed, find, page, search, turnTo } = useJobSearch("scheduled");
  const reading = useApi(
    "listScheduledJobs",
    { name, find, page },
    { refreshMs: (data) => refreshMsAfterReading(data?.total ?? 0), keepsPrevious: true },
  );
  const { data } = reading;
  return (
    <section aria-label="Scheduled jobs">
      <h2 className="section">Jobs with an id, a group or a priority</h2>
      <div className="find">
        <input
          className="field"
          type="search"
          aria-label="Find scheduled jobs"
          placeholder="Find by id or group"
          value={typed}
          onChange={({ target }) => search(target.value)}
        />
      </div>
      {find !== "" && <JobDetails name={name} id={find} />}
      <ReadingNotice of={reading} what="the scheduled jobs" />
      {data !== undefined && (
        <>
          {data.groups.length > 0 && <GroupTable {...data} />}
          {data.jobs.length > 0 && <JobTable jobs={data.jobs} choose={choose} search={search} />}
          <JobPages
            previous={page === 0 ? undefined : () => turnTo(page - 1)}
            next={data.hasMore ? () => turnTo(page + 1) : undefined}
          >
            {reading.isPrevious
              ? "Reading the jobs …"
              : `Page ${page + 1}: ${data.jobs.length} of ${formatCount(data.found)} unfinished jobs, the running ones first.`}{" "}
            A whole id also finds a job that has ended within a day.{" "}
            <SlowRefreshNote refreshMs={refreshMsAfterReading(data.total)} />
          </JobPages>
        </>
      )}
    </section>
  );
}

/** Shows nothing if no job has the id. */
function JobDetails({ name, id }: { readonly name: string; readonly id: string }) {
  const reading = useApi("readJob", { name, id }, { refreshMs });
  const job = reading.data?.job;
  return (
    <>
      {reading.state !== "loading" && <ReadingNotice of={reading} what="the job" />}
      {job && (
        <ScrollableTable label="The job with this id">
          <thead>
            <tr>
              <th>State</th>
              <th>Changed</th>
              <th className="amount">Attempts</th>
              <th>Progress</th>
              <th>Result</th>
              <th>Last error</th>
            </tr>
          </thead>
          <tbody className="jobs">
            <tr>
              <td>{job.state}</td>
              <td>{formatTime(job.changedAtMs)}</td>
              <td className="amount">{job.attempts}</td>
              <td className="job-text">{job.progress !== undefined && <code>{JSON.stringify(job.progress)}</code>}</td>
              <td className="job-text">{job.result !== undefined && <code>{JSON.stringify(job.result)}</code>}</td>
              <td className="job-text">{job.error}</td>
            </tr>
          </tbody>
        </ScrollableTable>
      )}
    </>
  );
}

function GroupTable({ groups, groupCount }: Pick<Page, "groups" | "groupCount">) {
  return (
    <ScrollableTable label="Groups of jobs">
      <thead>
        <tr>
          <th>Group{groupCount > groups.length && ` (the largest of ${formatCount(groupCount)})`}</th>
          <th className="amount">Pending</th>
          <th className="amount">Running</th>
          <th className="amount">Delayed</th>
        </tr>
      </thead>
      <tbody className="jobs">
        {groups.map(({ group, pending, running, delayed }) => (
          <tr key={group}>
            <td className="job-text">{group}</td>
            <td className="amount">{formatCount(pending)}</td>
            <td className="amount">{formatCount(running)}</td>
            <td className="amount">{formatCount(delayed)}</td>
          </tr>
        ))}
      </tbody>
    </ScrollableTable>
  );
}

interface JobTableProps extends Pick<Page, "jobs">, Pick<ScheduledJobsProps, "choose"> {
  readonly search: (text: string) => void;
}

function JobTable({ jobs, choose, search }: JobTableProps) {
  return (
    <ScrollableTable label="Page of scheduled jobs">
      <thead>
        <tr>
          <th>Id</th>
          <th>State</th>
          <th>Group</th>
          <th className="amount">Priority</th>
          <th className="amount">Attempts</th>
          <th>Value</th>
          <th>Actions</th>
        </tr>
      </thead>
      <tbody className="jobs">
        {jobs.map(({ valueOffset, id, state, dueAtMs, group, priority, attempts, value }) => (
          <tr key={valueOffset}>
            <td className="job-text">{id}</td>
            <td>{dueAtMs === undefined ? state : `delayed until ${formatTime(dueAtMs)}`}</td>
            <td className="job-text">{group}</td>
            <td className="amount">{priority}</td>
            <td className="amount">{attempts}</td>
            <td className="job-text">
              <code>{value}</code>
            </td>
            <td className="job-actions">
              <button type="button" className="button" onClick={() => search(id)}>
                Details
              </button>{" "}
              {choose !== undefined && (
                <button type="button" className="button" onClick={() => choose({ action: "cancel", id, value })}>
                  Cancel …
                </button>
              )}
            </td>
          </tr>
        ))}
      </tbody>
    </ScrollableTable>
  );
}
