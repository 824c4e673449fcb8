/** All queues with their counts, and the page of one, with its jobs. */

import { useState } from "react";
import { Link } from "wouter";
import { formatCount } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";
import { useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { Unknown } from "../../parts/count.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { nameToPathSegment, resourceNameFromUrl } from "../../parts/name-path.ts";
import { EmptyState, ReadingNotice } from "../../parts/notices.tsx";
import { StatusBadge } from "../../parts/status.tsx";
import { type ApiReading, useApi } from "../../reading.ts";
import { ScrollableTable } from "../cluster/section.tsx";
import { AddJobDialog } from "./add-job-dialog.tsx";
import { DeadJobs } from "./dead-jobs.tsx";
import { type QueueChange, QueueDialog } from "./queue-dialog.tsx";
import { RecurringJobs } from "./recurring-jobs.tsx";
import { ScheduledJobs } from "./scheduled-jobs.tsx";
import { WaitingJobs } from "./waiting-jobs.tsx";
import "./queues.css";

type Queue = ApiResult<"listQueues">[number];

const refreshMs = 3000;
const counts = { Pending: "pending", Delayed: "delayed", Dead: "dead", Workers: "workers" } as const;

function useQueues(): ApiReading<"listQueues"> {
  return useApi("listQueues", {}, { refreshMs });
}

export function QueuesPage() {
  const reading = useQueues();
  const { data } = reading;
  return (
    <>
      <PageHeading title="Queues" about="Jobs that workers run, with delays and retries." />
      <ReadingNotice of={reading} what="the queues" />
      {data?.length === 0 && (
        <EmptyState title="There is no queue yet">
          <p>A program creates one with its first job:</p>
          <code>await kafka.queue("mails").add(mail)</code>
        </EmptyState>
      )}
      {data !== undefined && data.length > 0 && <QueueTable queues={data} />}
    </>
  );
}

function QueueTable({ queues }: { readonly queues: readonly Queue[] }) {
  return (
    <ScrollableTable label="Queues">
      <thead>
        <tr>
          <th>Queue</th>
          <th>State</th>
          {Object.keys(counts).map((title) => (
            <th key={title} className="amount">
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {queues.map((queue) => (
          <tr key={queue.name}>
            <td>
              <Link href={`/queues/${nameToPathSegment(queue.name)}`}>{queue.name}</Link>
            </td>
            <td>
              <StatusBadge status={queue.status} /> {queue.state === null && queue.status.reasons[0]}
            </td>
            {Object.values(counts).map((field) => (
              <td key={field} className="amount">
                {queue.state === null ? (
                  <Unknown reason={queue.status.reasons.join(" ")} />
                ) : (
                  formatCount(queue.state[field])
                )}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </ScrollableTable>
  );
}

export function QueuePage() {
  const name = resourceNameFromUrl();
  const reading = useQueues();
  const { data } = reading;
  const queue = data?.find((each) => each.name === name);
  const dead = queue?.state?.dead ?? 0;
  const mayChange = useCanModifyCluster();
  const [change, setChange] = useState<QueueChange>();
  const [isAdding, setAdding] = useState(false);
  const state = queue?.state ?? undefined;
  const jobs = dead + (queue?.state?.pending ?? 0) + (queue?.state?.delayed ?? 0);
  return (
    <>
      <PageHeading title={name} about="A queue of jobs. Pending jobs include the running ones.">
        {mayChange && state !== undefined && (
          <>
            <button type="button" className="button" onClick={() => setAdding(true)}>
              Add a job …
            </button>
            <button
              type="button"
              className="button"
              onClick={() => setChange({ action: state.isPaused ? "resume" : "pause" })}
            >
              {state.isPaused ? "Resume …" : "Pause …"}
            </button>
          </>
        )}
        {mayChange && dead > 0 && (
          <button type="button" className="button" onClick={() => setChange({ action: "redrive" })}>
            Redrive …
          </button>
        )}
        {mayChange && jobs > 0 && (
          <button type="button" className="button" onClick={() => setChange({ action: "empty" })}>
            Empty …
          </button>
        )}
      </PageHeading>
      <ReadingNotice of={reading} what="the queue" />
      {data !== undefined && queue === undefined && <EmptyState title="There is no such queue" />}
      {queue !== undefined && <QueueTable queues={[queue]} />}
      {dead > 0 && <DeadJobs key={name} name={name} count={dead} choose={mayChange ? setChange : undefined} />}
      {queue !== undefined && <RecurringJobs name={name} />}
      {state !== undefined && state.scheduler !== "unused" && (
        <ScheduledJobs key={`scheduled ${name}`} name={name} choose={mayChange ? setChange : undefined} />
      )}
      {(["pending", "delayed"] as const).map(
        (each) => (state?.[each] ?? 0) > 0 && <WaitingJobs key={`${each} ${name}`} name={name} state={each} />,
      )}
      {isAdding && <AddJobDialog name={name} close={() => setAdding(false)} />}
      {change !== undefined && (
        <QueueDialog
          name={name}
          counts={reading.state === "current" ? (state ?? null) : null}
          change={change}
          close={() => setChange(undefined)}
        />
      )}
    </>
  );
}
