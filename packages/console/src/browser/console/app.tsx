/** The frame around every view: the navigation, the name of the cluster, and the view for the current path. */

import { Link, Redirect, Route, Switch, useLocation } from "wouter";
import type { ClusterList } from "../../server/context.ts";
import { ErrorNotice } from "./parts/notices.tsx";
import "./app.css";
import "./parts/parts.css";
import { BrokerPage } from "./pages/cluster/broker-page.tsx";
import { ClusterPage } from "./pages/cluster/cluster-page.tsx";
import { ConnectorPage } from "./pages/connectors/connector-page.tsx";
import { ConnectorsPage } from "./pages/connectors/connectors-page.tsx";
import { GroupPage } from "./pages/groups/group-page.tsx";
import { GroupsPage } from "./pages/groups/groups-page.tsx";
import { ResetOffsetsPage } from "./pages/groups/reset-page.tsx";
import { OverviewPage } from "./pages/overview/overview-page.tsx";
import { TopicPage } from "./pages/topic/topic-page.tsx";
import { TopicSettingsPage } from "./pages/topics/topic-settings-page.tsx";
import { TopicsPage } from "./pages/topics/topics-page.tsx";
import { ClusterSelector } from "./parts/cluster-choice.tsx";
import { useConsoleInfo } from "./parts/cluster-command.tsx";
import { lazyPage } from "./parts/lazy-page.tsx";
import { ManualLink } from "./parts/manual-link.tsx";
import { basePath } from "./root.ts";
import { CurrentUserName } from "./sign-in/current-user-name.tsx";

// The first page does not load these, nor their editor and their libraries.
const AccessPage = lazyPage(async () => (await import("./pages/access/access-page.tsx")).AccessPage);
const AddConnectorPage = lazyPage(
  async () => (await import("./pages/connectors/add-connector-page.tsx")).AddConnectorPage,
);
const EditConnectorPage = lazyPage(
  async () => (await import("./pages/connectors/edit-connector-page.tsx")).EditConnectorPage,
);
const ApplicationPage = lazyPage(
  async () => (await import("./pages/applications/application-page.tsx")).ApplicationPage,
);
const FlowPage = lazyPage(async () => (await import("./pages/flow/flow-page.tsx")).DataFlowPage);
const SchemasPage = lazyPage(async () => (await import("./pages/schemas/schemas-page.tsx")).SchemasPage);
const SubjectPage = lazyPage(async () => (await import("./pages/schemas/subject-page.tsx")).SubjectPage);
const NewSubjectPage = lazyPage(async () => (await import("./pages/schemas/new-schema-page.tsx")).NewSubjectPage);
const NewVersionPage = lazyPage(async () => (await import("./pages/schemas/new-schema-page.tsx")).NewVersionPage);
const SqlPage = lazyPage(async () => (await import("./pages/sql/sql-page.tsx")).SqlPage);
const QueryPage = lazyPage(async () => (await import("./pages/sql/queries.tsx")).QueryPage);
const ViewPage = lazyPage(async () => (await import("./pages/sql/view-page.tsx")).ViewPage);
const ViewsPage = lazyPage(async () => (await import("./pages/sql/queries.tsx")).ViewsPage);
const LiveQueriesPage = lazyPage(async () => (await import("./pages/sql/live-queries.tsx")).LiveQueriesPage);
const TablesPage = lazyPage(async () => (await import("./pages/table/tables-page.tsx")).TablesPage);
const TablePage = lazyPage(async () => (await import("./pages/table/tables-page.tsx")).TablePage);
const QueuesPage = lazyPage(async () => (await import("./pages/queues/queues-page.tsx")).QueuesPage);
const QueuePage = lazyPage(async () => (await import("./pages/queues/queues-page.tsx")).QueuePage);

const sections = [
  { path: "/", name: "Overview", help: "operate/health.html" },
  { path: "/flow", name: "Data flow", help: "start/console.html#data-flow" },
  { path: "/topics", name: "Topics", help: "start/console.html#records" },
  { path: "/groups", name: "Groups", help: "start/console.html#groups" },
  { path: "/queues", name: "Queues", help: "develop/queues.html" },
  { path: "/schemas", name: "Schemas", help: "start/console.html#schemas" },
  { path: "/connectors", name: "Connectors", help: "start/console.html#connectors" },
  { path: "/sql", name: "SQL", help: "start/console.html#sql" },
  { path: "/views", name: "Views", help: "reference/console.html#a-views-page" },
  { path: "/live-queries", name: "Live", help: "reference/console.html#live-queries" },
  { path: "/tables", name: "Tables", help: "start/console.html#iceberg-tables" },
  { path: "/cluster", name: "Cluster", help: "operate/clusters.html" },
  { path: "/users", name: "Users", help: "start/console.html#users-and-permissions" },
] as const;

const isAt = (location: string, path: string): boolean =>
  path === "/"
    ? location === "/"
    : location
        .replace(/^\/queries/, "/sql")
        .replace(/^\/applications/, "/groups")
        .startsWith(path);

interface AppProps {
  readonly userName: string | null;
  /** Null if the page shows one cluster. */
  readonly clusters: ClusterList | null;
}

export function App({ userName, clusters }: AppProps) {
  const [location] = useLocation();
  const { data: shown, error } = useConsoleInfo();
  return (
    <>
      <a className="skip" href="#view">
        Skip to the content
      </a>
      <header className="top">
        <Link href="/" className="brand">
          Samsa
        </Link>
        {clusters !== null && <ClusterSelector clusters={clusters} />}
        <nav aria-label="Console">
          {sections.map(({ path, name }) => (
            <Link key={path} href={path} aria-current={isAt(location, path) ? "page" : undefined}>
              {name}
            </Link>
          ))}
          <a href={`${basePath}/introduction`}>Introduction</a>
        </nav>
        <p className="cluster quiet">
          {shown?.bootstrapServers}
          {shown?.isReadOnly && " · read-only"}
        </p>
        <ManualLink to={sections.find(({ path }) => isAt(location, path))?.help ?? ""}>Help</ManualLink>
        {userName !== null && <CurrentUserName name={userName} />}
      </header>
      <main id="view" tabIndex={-1}>
        {error !== null && <ErrorNotice error={error} />}
        <Switch>
          <Route path="/" component={OverviewPage} />
          <Route path="/brokers/:id">{({ id }) => <Redirect to={`/cluster/${id}`} replace />}</Route>
          <Route path="/cluster" component={ClusterPage} />
          <Route path="/cluster/:id">{({ id }) => <BrokerPage key={id} id={id} />}</Route>
          <Route path="/connectors" component={ConnectorsPage} />
          <Route path="/connectors/add" component={AddConnectorPage} />
          <Route path="/connectors/:name/settings" component={EditConnectorPage} />
          <Route path="/connectors/:name" component={ConnectorPage} />
          <Route path="/flow" component={FlowPage} />
          <Route path="/queries/:id" component={QueryPage} />
          <Route path="/views" component={ViewsPage} />
          <Route path="/views/:name" component={ViewPage} />
          <Route path="/live-queries" component={LiveQueriesPage} />
          <Route path="/schemas" component={SchemasPage} />
          <Route path="/schemas/add" component={NewSubjectPage} />
          <Route path="/schemas/:subject" component={SubjectPage} />
          <Route path="/schemas/:subject/new" component={NewVersionPage} />
          <Route path="/sql" component={SqlPage} />
          <Route path="/tables" component={TablesPage} />
          <Route path="/tables/:topic" component={TablePage} />
          <Route path="/applications/:name" component={ApplicationPage} />
          <Route path="/groups" component={GroupsPage} />
          <Route path="/groups/:name" component={GroupPage} />
          <Route path="/groups/:name/reset" component={ResetOffsetsPage} />
          <Route path="/queues" component={QueuesPage} />
          <Route path="/queues/:name" component={QueuePage} />
          <Route path="/users" component={AccessPage} />
          <Route path="/topics" component={TopicsPage} />
          <Route path="/topics/:topic/settings">{({ topic }) => <TopicSettingsPage key={topic} topic={topic} />}</Route>
          <Route path="/topics/:topic">{({ topic }) => <TopicPage key={topic} topic={topic} />}</Route>
          <Route>Page not found.</Route>
        </Switch>
      </main>
    </>
  );
}
