/** The page of the live queries of all SQL servers. It answers why an application's page is slow. */

import { formatCount } from "../../../look/format.ts";
import { FilterInput } from "../../parts/find.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { useListFilterAndSort } from "../../parts/list-view.ts";
import { EmptyState, ReadingNotice } from "../../parts/notices.tsx";
import { useApi } from "../../reading.ts";
import { LiveQuery } from "./live-query.tsx";
import { RequireSqlServer } from "./with-sql-server.tsx";
import "./sql.css";

const refreshMs = 3000;

export function LiveQueriesPage() {
  return (
    <>
      <PageHeading
        title="Live queries"
        about="What the pages of your applications follow. Each figure is the median of the last 100 measurements."
      />
      <RequireSqlServer>
        <LiveQueries />
      </RequireSqlServer>
    </>
  );
}

function LiveQueries() {
  const view = useListFilterAndSort({ by: "name", isDown: false }, []);
  const reading = useApi("listLiveQueries", { find: view.find }, { refreshMs, keepsPrevious: true });
  const { data } = reading;
  if (data === undefined) return <ReadingNotice of={reading} what="the live queries" />;
  const { statements, found, total, missingServers } = data;
  const hasServers = new Set(statements.map(({ server }) => server)).size > 1;
  return (
    <div className="stack">
      <FilterInput what="live queries" view={view} found={found} all={total} singular="live query" />
      <ReadingNotice of={reading} what="the live queries" />
      {missingServers.map(({ server, reason }) => (
        <p key={server} className="notice warning sql-message">
          The queries of {server} are missing. {reason}
        </p>
      ))}
      {total === 0 && (
        <EmptyState title="No live queries">
          <p>Open a page of your application. Its queries appear here, and stay for ten minutes after it is closed.</p>
        </EmptyState>
      )}
      {statements.map((statement) => (
        <LiveQuery
          key={JSON.stringify([
            statement.server,
            statement.kind,
            statement.text,
            statement.names,
            statement.sources.length,
          ])}
          statement={statement}
          showsServer={hasServers}
          isOpen={statement === statements[0] && (view.find !== "" || total === 1)}
        />
      ))}
      {found > statements.length && (
        <p className="quiet">{formatCount(found - statements.length)} more are left out. Find one by its name.</p>
      )}
    </div>
  );
}
