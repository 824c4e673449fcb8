/** The connectors of the Connect worker: what they do, how far they are behind, and why some of them do not run. */
import { useMemo, useState } from "react";
import { Link } from "wouter";
import { formatCount } from "../../../look/format.ts";
import { useMayChange } from "../../parts/change-dialog.tsx";
import { useConsole } from "../../parts/cluster-command.tsx";
import { Find } from "../../parts/find.tsx";
import { Heading } from "../../parts/heading.tsx";
import { sortedBy, useListView, wordFilter } from "../../parts/list-view.ts";
import { type Column, LongTable } from "../../parts/long-table.tsx";
import { pathSegmentOf } from "../../parts/name-path.ts";
import { Empty, ErrorNotice, Waiting } from "../../parts/notices.tsx";
import { type Action, actions, ChangeConnector } from "./change-connector.tsx";
import { ConnectorState, severityOf } from "./connector-state.tsx";
import { type Connector, formatLag, isIdle } from "./connector-words.ts";
import { useConnectors } from "./use-connectors.ts";
import "./connectors.css";

/** Those that have failed come first. */
const byState = { by: "state", isDown: true };
const noConnectors: readonly Connector[] = [];
const nameOf = ({ name }: Connector): string => name;

interface Change {
  readonly connector: string;
  readonly action: Action;
}

export function ConnectorsPage() {
  const { data: shown } = useConsole();
  const mayChange = useMayChange();
  const hasWorker = shown !== undefined && shown.connectAddress !== null;
  return (
    <>
      <Heading
        title="Connectors"
        about="They copy data from other systems to topics, and from topics to other systems."
      >
        {hasWorker && mayChange && (
          <Link className="button main" href="/connectors/add">
            Create a connector
          </Link>
        )}
      </Heading>
      {shown !== undefined && !hasWorker && <NoWorker />}
      {hasWorker && <Connectors />}
    </>
  );
}

function Connectors() {
  const { data, error, refetch } = useConnectors();
  const view = useListView(byState, ["records", "behind"]);
  const mayChange = useMayChange();
  const [change, setChange] = useState<Change>();
  const connectors = data ?? noConnectors;
  const rows = useMemo(() => {
    const matches = wordFilter(view.find);
    const found = connectors.filter(({ name, type, state, plugin, topics }) =>
      matches(`${name} ${type} ${state} ${plugin} ${topics.join(" ")}`),
    );
    const values = {
      name: nameOf,
      state: severityOf,
      type: ({ type }: Connector) => type,
      records: ({ progress }: Connector) => progress?.records,
      behind: ({ progress }: Connector) => progress?.waitingMs,
    };
    const byName = sortedBy(found, nameOf, false);
    return sortedBy(byName, values[view.sort.by as keyof typeof values] ?? nameOf, view.sort.isDown);
  }, [connectors, view.find, view.sort.by, view.sort.isDown]);
  const hasSeveral = new Set(connectors.flatMap(({ workers }) => workers.map(({ worker }) => worker))).size > 1;
  const columns = useMemo(() => columnsWith(mayChange ? setChange : undefined, hasSeveral), [mayChange, hasSeveral]);
  const close = (): void => setChange(undefined);
  return (
    <>
      {error !== null && <ErrorNotice error={error} />}
      {data === undefined && error === null && <Waiting what="the connectors" />}
      {data?.length === 0 && (
        <Empty title="There is no connector yet">
          <p>Create one here, or by a command. This one copies the rows of a file to a topic:</p>
          <code>samsa connect add orders-in file-source file=orders.csv topic=orders</code>
        </Empty>
      )}
      {connectors.length > 0 && (
        <>
          <Find what="connectors" view={view} found={rows.length} all={connectors.length} />
          <LongTable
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
        <ChangeConnector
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
): readonly Column<Connector>[] {
  return [
    {
      title: "Connector",
      width: "minmax(0, 2fr)",
      sortName: "name",
      cell: ({ name }) => <Link href={`/connectors/${pathSegmentOf(name)}`}>{name}</Link>,
    },
    {
      title: "State",
      width: "minmax(0, 3.5fr)",
      sortName: "state",
      cell: (connector) => <ConnectorState connector={connector} />,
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
    { title: "Behind", width: "minmax(0, 1.5fr)", sortName: "behind", cell: formatLag },
    ...(hasSeveralWorkers ? [workers] : []),
    ...(change === undefined ? [] : [changes(change)]),
  ];
}

const workers: Column<Connector> = {
  title: "Workers",
  width: "minmax(10rem, 2fr)",
  cell: ({ workers: own }) =>
    own.map(({ worker, tasks }) => (
      <p key={worker} className="worker">
        {worker} <span className="quiet">{tasks > 1 && `${formatCount(tasks)} tasks`}</span>
      </p>
    )),
};

function changes(change: (change: Change) => void): Column<Connector> {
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
  readonly choose: (action: Action) => void;
  readonly isSmall?: boolean;
}

export function ConnectorActions({ connector, choose, isSmall = false }: ConnectorActionsProps) {
  const possible: readonly Action[] = isIdle(connector) ? ["resume", "remove"] : ["restart", "stop", "remove"];
  const className = isSmall ? "button small" : "button";
  return (
    <div className="actions">
      <Link
        className={className}
        href={`/connectors/${encodeURIComponent(connector.name)}/settings`}
        aria-label={`Settings of ${connector.name}`}
      >
        Settings
      </Link>
      {possible.map((action) => (
        <button
          key={action}
          type="button"
          className={className}
          aria-label={`${actions[action].name} ${connector.name}`}
          onClick={() => choose(action)}
        >
          {actions[action].name}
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
    <Empty title="No Connect worker is configured">
      <p>Start a node with a Connect worker, and the console finds it:</p>
      <code>samsa start --connect</code>
      <p>For any other worker, Samsa's or Kafka's, pass its URL to the console:</p>
      <code>samsa console --connect http://localhost:8083</code>
    </Empty>
  );
}
