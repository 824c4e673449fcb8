/** One connector: its state with the reason, its progress, and its place in the data flow. */
import { useState } from "react";
import { formatCount } from "../../../look/format.ts";
import { useMayChange } from "../../parts/change-dialog.tsx";
import { Figures } from "../../parts/figures.tsx";
import { Heading } from "../../parts/heading.tsx";
import { nameInAddress } from "../../parts/name-path.ts";
import { Neighbours } from "../../parts/neighbours.tsx";
import { Empty, ErrorNotice, Waiting } from "../../parts/notices.tsx";
import { type Action, ChangeConnector } from "./change-connector.tsx";
import { ConnectorState } from "./connector-state.tsx";
import { formatLag } from "./connector-words.ts";
import { ConnectorActions } from "./connectors-page.tsx";
import { useConnectors } from "./use-connectors.ts";

export function ConnectorPage() {
  const name = nameInAddress();
  const { data, error, refetch } = useConnectors();
  const connector = data?.find((each) => each.name === name);
  const mayChange = useMayChange();
  const [action, setAction] = useState<Action>();
  return (
    <>
      <Heading title={name} about={connector && `A ${connector.type} connector of the class ${connector.plugin}.`}>
        {mayChange && connector !== undefined && <ConnectorActions connector={connector} choose={setAction} />}
      </Heading>
      <Neighbours kind="connector" name={name} />
      {error !== null && <ErrorNotice error={error} />}
      {data === undefined && error === null && <Waiting what="the connector" />}
      {data !== undefined && connector === undefined && <Empty title="There is no such connector" />}
      {connector !== undefined && (
        <div className="stack">
          <section aria-label="State">
            <ConnectorState connector={connector} />
          </section>
          <Figures
            values={{
              Tasks: formatCount(connector.tasks),
              ...(connector.progress !== null && {
                Records: formatCount(connector.progress.records),
                Skipped: formatCount(connector.progress.skipped),
                Behind: formatLag(connector),
              }),
            }}
          />
          {connector.workers.length > 0 && (
            <p className="quiet">It runs on {connector.workers.map(({ worker }) => worker).join(", ")}.</p>
          )}
        </div>
      )}
      {action !== undefined && (
        <ChangeConnector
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
