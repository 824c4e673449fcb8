/** One connector: its state with the reason, its progress, and its place in the data flow. */

import { useState } from "react";
import { formatCount } from "../../../look/format.ts";
import { useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { MetricList } from "../../parts/figures.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { resourceNameFromUrl } from "../../parts/name-path.ts";
import { DataFlowNeighbours } from "../../parts/neighbours.tsx";
import { EmptyState, ReadingNotice } from "../../parts/notices.tsx";
import { type ConnectorAction, ConnectorActionDialog } from "./change-connector.tsx";
import { ConnectorStateBadge } from "./connector-state.tsx";
import { ConnectorActions } from "./connectors-page.tsx";
import { formatConnectorLag } from "./format-connector.ts";
import { ImportOffer, isImportable } from "./import-offer.tsx";
import { SourceCopies } from "./source-copies.tsx";
import { useConnectors } from "./use-connectors.ts";

export function ConnectorPage() {
  const name = resourceNameFromUrl();
  const reading = useConnectors();
  const { data, refetch } = reading;
  const connector = data?.find((each) => each.name === name);
  const mayChange = useCanModifyCluster();
  const [action, setAction] = useState<ConnectorAction>();
  return (
    <>
      <PageHeading title={name} about={connector && `A ${connector.type} connector of the class ${connector.plugin}.`}>
        {mayChange && connector !== undefined && <ConnectorActions connector={connector} choose={setAction} />}
      </PageHeading>
      <DataFlowNeighbours kind="connector" name={name} />
      <ReadingNotice of={reading} what="the connector" />
      {data !== undefined && connector === undefined && <EmptyState title="There is no such connector" />}
      {connector !== undefined && (
        <div className="stack">
          <section aria-label="State">
            <ConnectorStateBadge connector={connector} isDetailed />
          </section>
          <MetricList
            values={{
              Tasks: formatCount(connector.tasks),
              ...(connector.progress !== null && {
                Records: formatCount(connector.progress.records),
                Skipped: formatCount(connector.progress.skipped),
                Behind: formatConnectorLag(connector),
              }),
            }}
          />
          {connector.workers.length > 0 && (
            <p className="quiet">It runs on {connector.workers.map(({ worker }) => worker).join(", ")}.</p>
          )}
          {mayChange && isImportable(connector.plugin) && <ImportOffer connector={name} />}
          {connector.type === "source" && <SourceCopies key={name} connector={name} all={data ?? []} />}
        </div>
      )}
      {action !== undefined && (
        <ConnectorActionDialog
          connector={name}
          action={action}
          done={() => {
            setAction(undefined);
            void refetch();
          }}
          close={() => setAction(undefined)}
        />
      )}
    </>
  );
}
