/** The frame around every view: the navigation, the name of the cluster, and the view for the current path. */
import { Link, Redirect, Route, Switch, useLocation } from "wouter";
import type { Clusters } from "../../server/context.ts";
import "./app.css";
import "./parts/parts.css";
import { AccessPage } from "./pages/access/access-page.tsx";
import { BrokerPage } from "./pages/cluster/broker-page.tsx";
import { ClusterPage } from "./pages/cluster/cluster-page.tsx";
import { AddConnectorPage } from "./pages/connectors/add-connector-page.tsx";
import { ConnectorsPage } from "./pages/connectors/connectors-page.tsx";
import { EditConnectorPage } from "./pages/connectors/edit-connector-page.tsx";
import { GroupPage } from "./pages/groups/group-page.tsx";
import { GroupsPage } from "./pages/groups/groups-page.tsx";
import { ResetPage } from "./pages/groups/reset-page.tsx";
import { OverviewPage } from "./pages/overview/overview-page.tsx";
import { TopicPage } from "./pages/topic/topic-page.tsx";
import { TopicSettingsPage } from "./pages/topics/topic-settings-page.tsx";
import { TopicsPage } from "./pages/topics/topics-page.tsx";
import { ClusterChoice } from "./parts/cluster-choice.tsx";
import { useConsole } from "./parts/cluster-command.tsx";
import { root } from "./root.ts";
import { CurrentUserName } from "./sign-in/current-user-name.tsx";

const places = [
  { path: "/", name: "Overview" },
  { path: "/topics", name: "Topics" },
  { path: "/groups", name: "Groups" },
  { path: "/connectors", name: "Connectors" },
  { path: "/cluster", name: "Cluster" },
  { path: "/users", name: "Users" },
] as const;

const isAt = (location: string, path: string): boolean => (path === "/" ? location === "/" : location.startsWith(path));

interface AppProps {
  readonly userName: string | null;
  /** Null if the page shows one cluster. */
  readonly clusters: Clusters | null;
}

export function App({ userName, clusters }: AppProps) {
  const [location] = useLocation();
  const { data: shown } = useConsole();
  return (
    <>
      <a className="skip" href="#view">
        Skip to the content
      </a>
      <header className="top">
        <Link href="/" className="brand">
          Samsa
        </Link>
        {clusters !== null && <ClusterChoice clusters={clusters} />}
        <nav aria-label="Console">
          {places.map(({ path, name }) => (
            <Link key={path} href={path} aria-current={isAt(location, path) ? "page" : undefined}>
              {name}
            </Link>
          ))}
          <a href={`${root}/introduction`}>Introduction</a>
        </nav>
        <p className="cluster quiet">
          {shown?.bootstrapServers}
          {shown?.isReadOnly && " · read-only"}
        </p>
        {userName !== null && <CurrentUserName name={userName} />}
      </header>
      <main id="view" tabIndex={-1}>
        <Switch>
          <Route path="/" component={OverviewPage} />
          <Route path="/brokers/:id">{({ id }) => <Redirect to={`/cluster/${id}`} replace />}</Route>
          <Route path="/cluster" component={ClusterPage} />
          <Route path="/cluster/:id">{({ id }) => <BrokerPage key={id} id={id} />}</Route>
          <Route path="/connectors" component={ConnectorsPage} />
          <Route path="/connectors/add" component={AddConnectorPage} />
          <Route path="/connectors/:name/settings">
            {({ name }) => <EditConnectorPage key={name} connector={name} />}
          </Route>
          <Route path="/groups" component={GroupsPage} />
          <Route path="/groups/:name" component={GroupPage} />
          <Route path="/groups/:name/reset" component={ResetPage} />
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
