/** One broker: the load and the disks of its node, and its settings. */

import { nodeOfBroker } from "@samsa/metadata/node-brokers";
import { Link } from "wouter";
import type { ApiResult } from "../../api.ts";
import { PageHeading } from "../../parts/heading.tsx";
import { EmptyState, ReadingNotice } from "../../parts/notices.tsx";
import { SettingsTable } from "../../parts/settings-table.tsx";
import { useCluster } from "../../parts/use-cluster.ts";
import { BrokersTable } from "./brokers-table.tsx";
import "./cluster.css";
import { LogDirectoriesSection } from "./directories.tsx";

type Cluster = ApiResult<"describeCluster">;

export function BrokerPage({ id }: { readonly id: string }) {
  const hasBroker = ({ brokers }: Cluster): boolean => brokers.some((each) => String(each.id) === id);
  const reading = useCluster({ reloadsWhile: hasBroker });
  const { data } = reading;
  return (
    <>
      <PageHeading title={`Broker ${id}`} about="The broker's partitions, log directories and configuration.">
        <Link className="button" href="/cluster">
          All brokers
        </Link>
      </PageHeading>
      <ReadingNotice of={reading} what="the cluster" />
      {data !== undefined && hasBroker(data) && <BrokerDetails id={Number(id)} brokers={data.brokers} />}
      {data !== undefined && !hasBroker(data) && (
        <EmptyState title="There is no such broker">
          <p>It was removed, or has never joined this cluster.</p>
          <button type="button" className="button" onClick={() => void reading.refetch()}>
            Look again
          </button>
        </EmptyState>
      )}
    </>
  );
}

function BrokerDetails({ id, brokers }: { readonly id: number } & Pick<Cluster, "brokers">) {
  const node = nodeOfBroker(id);
  const cores = brokers.filter((each) => nodeOfBroker(each.id) === node);
  const absent = cores.flatMap((core) => (core.isServing ? [] : core.id));
  return (
    <>
      <BrokersTable brokers={cores} />
      <LogDirectoriesSection node={node} absent={absent} />
      <h2 className="section">Settings</h2>
      <SettingsTable resource={{ type: "broker", name: String(id) }} />
    </>
  );
}
