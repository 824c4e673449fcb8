/** The controllers: the leader, and the lag of the other nodes in the metadata log. */

import { formatCount, formatDuration } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";
import { useApi } from "../../reading.ts";
import { PageSection, ScrollableTable } from "./section.tsx";

type Replica = ApiResult<"describeQuorum">["replicas"][number];

const refreshMs = 2000;
/** Lagging for longer than this is a problem, not a short delay. */
const lateMs = 10_000;

const roles = { leader: "Leader", follower: "Voter", observer: "Observer" } as const;

export function ControllersSection() {
  const reading = useApi("describeQuorum", {}, { refreshMs });
  return (
    <PageSection title="Controllers" what="the controllers" reading={reading}>
      {({ leaderId, leaderEpoch, replicas }) => (
        <>
          <p className="sentence">
            {leaderId < 0 ? (
              "There is no active controller. Cluster metadata cannot be changed until one is elected."
            ) : (
              <>
                Controller {leaderId} is the active controller, in epoch {formatCount(leaderEpoch)}. Its metadata log
                stores topics, brokers and configurations{replicas.length > 1 && ", and the other nodes replicate it"}.
              </>
            )}
          </p>
          <ScrollableTable label="Voters and observers of the controller quorum">
            <thead>
              <tr>
                <th>Node</th>
                <th>Role</th>
                <th className="amount">Log end offset</th>
                <th className="amount">Behind</th>
                <th>State</th>
              </tr>
            </thead>
            <tbody>
              {replicas.map((replica) => (
                <tr key={`${replica.id} ${replica.directoryId}`}>
                  <th scope="row">{replica.id}</th>
                  <td>{roles[replica.role]}</td>
                  <td className="amount">{formatCount(replica.logEndOffset)}</td>
                  <td className="amount">{formatCount(replica.lag)}</td>
                  <td>
                    <State replica={replica} />
                  </td>
                </tr>
              ))}
            </tbody>
          </ScrollableTable>
        </>
      )}
    </PageSection>
  );
}

/** Only the active controller knows the others. */
export function NoControllerSection() {
  return (
    <section id="controllers" aria-label="Controllers">
      <h2 className="section">Controllers</h2>
      <p className="notice trouble">
        No controller responds as the leader, so the voters and the reassignments are unknown. Start the controllers
        that are down: a majority of them must reach each other.
      </p>
    </section>
  );
}

function State({ replica: { isOffline, behindForMs } }: { readonly replica: Replica }) {
  if (isOffline) return <span className="mark bad">Offline</span>;
  if (behindForMs !== null && behindForMs < lateMs) return <span className="mark good">Up to date</span>;
  return (
    <span className="mark bad">
      {behindForMs === null ? "Never caught up" : `Behind for ${formatDuration(behindForMs)}`}
    </span>
  );
}
