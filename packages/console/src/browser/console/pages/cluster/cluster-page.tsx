/** The whole cluster: brokers and controllers, the replicas of each partition, and what is in progress. */

import { PageHeading } from "../../parts/heading.tsx";
import { ReadingNotice } from "../../parts/notices.tsx";
import { useCluster } from "../../parts/use-cluster.ts";
import { BrokersTable } from "./brokers-table.tsx";
import "./cluster.css";
import { ControllersSection, NoControllerSection } from "./controllers.tsx";
import { LogDirectoriesSection } from "./directories.tsx";
import { ReassignmentsSection } from "./reassignments.tsx";
import { ReplicasSection } from "./replicas.tsx";
import { TransactionsSection } from "./transactions.tsx";

export function ClusterPage() {
  const reading = useCluster();
  const { data } = reading;
  return (
    <>
      <PageHeading title="Cluster" about="Brokers, controllers and replica placement.">
        <a className="button" href="#replicas">
          Replica map
        </a>
      </PageHeading>
      <ReadingNotice of={reading} what="the cluster" />
      {data !== undefined && (
        <>
          <p className={`health ${data.health.state}`} role="status">
            {data.health.sentence}
          </p>
          <h2 className="section">Brokers</h2>
          <BrokersTable brokers={data.brokers} />
          {data.hasController ? <ControllersSection /> : <NoControllerSection />}
          <LogDirectoriesSection absent={data.brokers.filter(({ isServing }) => !isServing).map(({ id }) => id)} />
          {data.hasController && <ReassignmentsSection />}
          <TransactionsSection />
          <ReplicasSection brokers={data.brokers} />
        </>
      )}
    </>
  );
}
