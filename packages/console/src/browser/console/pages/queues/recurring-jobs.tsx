/** The recurring jobs of a queue, if it has any. */
import { useApi } from "../../reading.ts";
import { PageSection, ScrollableTable } from "../cluster/section.tsx";

const refreshMs = 5000;
/** Workers that compete for a job, or wait for the transaction of a killed one, need less. */
const lateMsMax = 60_000;

export function RecurringJobs({ name }: { readonly name: string }) {
  const reading = useApi("listRecurringJobs", { name }, { refreshMs });
  if (reading.state === "loading" || reading.data?.length === 0) return null;
  return (
    <PageSection title="Recurring jobs" what="the recurring jobs" reading={reading}>
      {(jobs) => (
        <ScrollableTable label="Schedules">
          <thead>
            <tr>
              <th>Name</th>
              <th>Schedule</th>
              <th>Next due</th>
            </tr>
          </thead>
          <tbody>
            {jobs.map(({ name, cron, timeZone, nextMs, lateMs }) => (
              <tr key={name}>
                <td>{name}</td>
                <td>
                  <code>{cron}</code> {timeZone}
                </td>
                <td>
                  {new Date(nextMs).toLocaleString("en-GB")}{" "}
                  {lateMs > lateMsMax && <span className="mark warn">No worker has added it</span>}
                </td>
              </tr>
            ))}
          </tbody>
        </ScrollableTable>
      )}
    </PageSection>
  );
}
