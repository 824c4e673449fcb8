/** One broker: its load, its disks, and its settings. */

import { nodeOfBroker } from "@samsa/metadata/node-brokers";
import { Link } from "wouter";
import { PageHeading } from "../../parts/heading.tsx";
import { ReadingNotice } from "../../parts/notices.tsx";
import { SettingsTable } from "../../parts/settings-table.tsx";
import { useCluster } from "../../parts/use-cluster.ts";
import { BrokersTable } from "./brokers-table.tsx";
import "./cluster.css";
import { LogDirectoriesSection } from "./directories.tsx";

export function BrokerPage({ id }: { readonly id: string }) {
  const reading = useCluster();
  const { data } = reading;
  const broker = data?.brokers.find((each) => String(each.id) === id);
  return (
    <>
      <PageHeading title={`Broker ${id}`} about="The broker's partitions, log directories and configuration.">
        <Link className="button" href="/cluster">
          All brokers
        </Link>
      </PageHeading>
      <ReadingNotice of={reading} what="the cluster" />
      {broker !== undefined && (
        <>
          <BrokersTable
            brokers={data?.brokers.filter((each) => nodeOfBroker(each.id) === nodeOfBroker(broker.id)) ?? []}
          />
          <LogDirectoriesSection broker={broker.id} />
        </>
      )}
      <h2 className="section">Settings</h2>
      <SettingsTable resource={{ type: "broker", name: id }} />
    </>
  );
}
