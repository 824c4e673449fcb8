/** The connectors of the Connect worker: what they do, how far they are behind, and why some of them do not run. */

import { useMemo, useState } from "react";
import { Link } from "wouter";
import { formatCount } from "../../../look/format.ts";
import { useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { useConsoleInfo } from "../../parts/cluster-command.tsx";
import { FilterInput } from "../../parts/find.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { createWordFilter, sortRows, useListFilterAndSort } from "../../parts/list-view.ts";
import { type TableColumn, VirtualizedTable } from "../../parts/long-table.tsx";
import { nameToPathSegment } from "../../parts/name-path.ts";
import { EmptyState, ReadingNotice } from "../../parts/notices.tsx";
import { severityOf } from "../../parts/status.tsx";
import { type ConnectorAction, ConnectorActionDialog, connectorActionLabels } from "./change-connector.tsx";
import { ConnectorStateBadge } from "./connector-state.tsx";
import { type Connector, formatConnectorLag, isConnectorIdle, needsRepair } from "./format-connector.ts";
import { useConnectors } from "./use-connectors.ts";
import "./connectors.css";

/** Those that have failed come first. */
const byState = { by: "state", isDown: true };
const noConnectors: readonly Connector[] = [];
const nameOf = ({ name }: Connector): string => name;

interface Change {
  readonly connector: string;
  readonly action: ConnectorAction;
}

export function ConnectorsPage() {
  const { data: shown } = useConsoleInfo();
  const mayChange = useCanModifyCluster();
  const hasWorker = shown !== undefined && shown.connectAddress !== null;
  return (
    <>
      <PageHeading
        title="Connectors"
        about="They copy data from other systems to topics, and from topics to other systems."
      >
        {hasWorker && mayChange && (
          <Link className="button main" href="/connectors/add">
            Create a connector
          </Link>
        )}
      </PageHeading>
      {shown !== undefined && !hasWorker && <NoWorker />}
      {hasWorker && <Connectors />}
    </>
  );
}

function Connectors() {
  const reading = useConnectors();
  const { data, refetch } = reading;
  const view = useListFilterAndSort(byState, ["records", "behind"]);
  const mayChange = useCanModifyCluster();
  const [change, setChange] = useState<Change>();
  const connectors = data ?? noConnectors;
  const rows = useMemo(() => {
    const matches = createWordFilter(view.find);
    const found = connectors.filter(({ name, type, state, status, plugin, topics }) =>
      matches(`${name} ${type} ${state} ${status.label} ${plugin} ${topics.join(" ")}`),
    );
    const values = {
      name: nameOf,
      state: (connector: Connector) => severityOf(connector) + Number(connector.state === "FAILED"),
      type: ({ type }: Connector) => type,
      records: ({ progress }: Connector) => progress?.records,
      behind: ({ progress }: Connector) => progress?.waitingMs,
    };
    const byName = sortRows(found, nameOf, false);
    return sortRows(byName, values[view.sort.by as keyof typeof values] ?? nameOf, view.sort.isDown);
  }, [connectors, view.find, view.sort.by, view.sort.isDown]);
  const hasSeveral = new Set(connectors.flatMap(({ workers }) => workers.map(({ worker }) => worker))).size > 1;
  const columns = useMemo(() => columnsWith(mayChange ? setChange : undefined, hasSeveral), [mayChange, hasSeveral]);
  const close = (): void => setChange(undefined);
  return (
    <>
      <ReadingNotice of={reading} what="the connectors" />
      {data?.length === 0 && (
        <EmptyState title="There is no connector yet">
          <p>Create one here, or by a command. This one copies the rows of a file to a topic:</p>
          <code>samsa connect add orders-in file-source file=orders.csv topic=orders</code>
        </EmptyState>
      )}
      {connectors.length > 0 && (
        <>
          <FilterInput what="connectors" view={view} found={rows.length} all={connectors.length} />
          <VirtualizedTable
            label="Connectors"
            rows={rows}
            columns={columns}
            keyOf={nameOf}
            sort={view.sort}
            sortBy={view.sortBy}
          />
        </>
      )}
      {change !== undefined && (
        <ConnectorActionDialog
          {...change}
          done={() => {
            close();
            void refetch();
          }}
          close={close}
        />
      )}
    </>
  );
}

function columnsWith(
  change: ((change: Change) => void) | undefined,
  hasSeveralWorkers: boolean,
): readonly TableColumn<Connector>[] {
  return [
    {
      title: "Connector",
      width: "minmax(0, 2fr)",
      sortName: "name",
      cell: ({ name }) => <Link href={`/connectors/${nameToPathSegment(name)}`}>{name}</Link>,
    },
    {
      title: "State",
      width: "minmax(0, 3.5fr)",
      sortName: "state",
      cell: (connector) => <ConnectorStateBadge connector={connector} />,
    },
    {
      title: "Class",
      width: "minmax(0, 2fr)",
      sortName: "type",
      cell: ({ type, plugin }) => (
        <>
          {plugin.split(".").at(-1)} <span className="quiet">{type}</span>
        </>
      ),
    },
    { title: "Topics", width: "minmax(0, 2fr)", cell: formatTopics },
    { title: "Tasks", width: "3.5rem", isAmount: true, cell: ({ tasks }) => formatCount(tasks) },
    {
      title: "Records",
      width: "6rem",
      isAmount: true,
      sortName: "records",
      cell: ({ progress }) => progress !== null && formatCount(progress.records),
    },
    { title: "Behind", width: "minmax(0, 1.5fr)", sortName: "behind", cell: formatConnectorLag },
    ...(hasSeveralWorkers ? [workers] : []),
    ...(change === undefined ? [] : [changes(change)]),
  ];
}

const workers: TableColumn<Connector> = {
  title: "Workers",
  width: "minmax(10rem, 2fr)",
  cell: ({ workers: own }) =>
    own.map(({ worker, tasks }) => (
      <p key={worker} className="worker">
        {worker} <span className="quiet">{tasks > 1 && `${formatCount(tasks)} tasks`}</span>
      </p>
    )),
};

function changes(change: (change: Change) => void): TableColumn<Connector> {
  return {
    title: "Changes",
    width: "18.5rem",
    cell: (connector) => (
      <ConnectorActions
        connector={connector}
        choose={(action) => change({ connector: connector.name, action })}
        isSmall
      />
    ),
  };
}

interface ConnectorActionsProps {
  readonly connector: Connector;
  readonly choose: (action: ConnectorAction) => void;
  readonly isSmall?: boolean;
}

export function ConnectorActions({ connector, choose, isSmall = false }: ConnectorActionsProps) {
  // A row of the list has room for three buttons.
  const remedies: readonly ConnectorAction[] = !needsRepair(connector)
    ? ["restart"]
    : isSmall
      ? ["repair"]
      : ["repair", "restart"];
  const possible: readonly ConnectorAction[] = isConnectorIdle(connector)
    ? ["resume", "remove"]
    : [...remedies, "stop", "remove"];
  const className = isSmall ? "button small" : "button";
  return (
    <div className="actions">
      <Link
        className={className}
        href={`/connectors/${nameToPathSegment(connector.name)}/settings`}
        aria-label={`Settings of ${connector.name}`}
      >
        Settings
      </Link>
      {possible.map((action) => (
        <button
          key={action}
          type="button"
          className={className}
          aria-label={`${connectorActionLabels[action].name} ${connector.name}`}
          onClick={() => choose(action)}
        >
          {connectorActionLabels[action].name}
        </button>
      ))}
    </div>
  );
}

/** The connector's page has all of them in the data flow. */
const topicsMax = 2;

function formatTopics({ topics }: Connector): string {
  const more = topics.length > topicsMax ? ` and ${formatCount(topics.length - topicsMax)} more` : "";
  return topics.slice(0, topicsMax).join(", ") + more;
}

function NoWorker() {
  return (
    <EmptyState title="No Connect worker is configured">
      <p>Start a node with a Connect worker, and the console finds it:</p>
      <code>samsa start --connect</code>
      <p>For any other worker, Samsa's or Kafka's, pass its URL to the console:</p>
      <code>samsa console --connect http://localhost:8083</code>
    </EmptyState>
  );
}
