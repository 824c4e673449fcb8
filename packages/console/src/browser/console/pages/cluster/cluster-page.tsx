/** The whole cluster: brokers and controllers, the replicas of each partition, and what is in progress. */
import { Heading } from "../../parts/heading.tsx";
import { ErrorNotice, Waiting } from "../../parts/notices.tsx";
import { useCluster } from "../../parts/use-cluster.ts";
import { BrokersTable } from "./brokers-table.tsx";
import "./cluster.css";
import { Controllers } from "./controllers.tsx";
import { Directories } from "./directories.tsx";
import { Reassignments } from "./reassignments.tsx";
import { Replicas } from "./replicas.tsx";
import { Transactions } from "./transactions.tsx";

export function ClusterPage() {
  const { data, error } = useCluster();
  return (
    <>
      <Heading title="Cluster" about="Brokers, controllers and replica placement.">
        <a className="button" href="#replicas">
          Replica map
        </a>
      </Heading>
      {error !== null && <ErrorNotice error={error} />}
      {data === undefined && error === null && <Waiting what="the cluster" />}
      {data !== undefined && (
        <>
          <p className={`health ${data.health.state}`} role="status">
            {data.health.sentence}
          </p>
          <h2 className="section">Brokers</h2>
          <BrokersTable brokers={data.brokers} />
          <Controllers />
          <Directories absent={data.brokers.filter(({ isServing }) => !isServing).map(({ id }) => id)} />
          <Reassignments />
          <Transactions />
          <Replicas brokers={data.brokers} />
        </>
      )}
    </>
  );
}
