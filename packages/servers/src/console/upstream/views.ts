/** The description and the rows of a view or a stored table for its page, and the costs of live queries. */

import { once } from "node:events";
import { StartError } from "@samsa/commands/calling";
import type { SqlRestClient } from "@samsa/commands/sql-service";
import { previewLabel, type SqlLiveQueries, type SqlServer } from "@samsa/console/server";
import { quoteIdentifier } from "@samsa/env";
import type { SourceDescriptions } from "@samsa/sql/entities";
import { HttpSource, realTimers } from "@samsa/sql/live-internals";

const timeoutMs = 10_000;
const cellLengthMax = 1000;
const session = {
  properties: new Map([["samsa.sql.dialect", "postgresql"]]),
  variables: new Map(),
  commandSequenceNumber: -1,
};

export function createViewClient(
  service: SqlRestClient,
  authorize: () => Promise<void>,
): Pick<SqlServer, "view" | "followRows" | "liveQueries"> {
  return {
    async view(name) {
      await authorize();
      const [entity] = await service.execute(
        `DESCRIBE ${quoteIdentifier(name)};`,
        session,
        AbortSignal.timeout(timeoutMs),
      );
      const { view, postgresql, topic = "" } = (entity as SourceDescriptions).sourceDescription ?? {};
      if (view === undefined || postgresql === undefined)
        throw new StartError(`${name} is not a materialized view or a stored table, or you may not see its sources.`);
      const kind = postgresql.kind === "TABLE" ? "table" : "view";
      return { ...view, kind, topic, name: postgresql.name, columns: postgresql.columns };
    },
    async liveQueries() {
      await authorize();
      const report = await service.liveQueries(AbortSignal.timeout(timeoutMs));
      return (report ?? { queries: [], missingServers: [] }) as SqlLiveQueries;
    },
    async followRows({ view, columns, limit, isLive }, listener, signal) {
      await authorize();
      // As texts, the values look as in PostgreSQL, and keep their digits.
      const cells = columns.map((name) => `left(${quoteIdentifier(name)}::text, ${cellLengthMax + 1})`);
      const query = { sql: [`SELECT ${cells.join(", ")} FROM ${quoteIdentifier(view)} LIMIT ${limit}`], values: [] };
      const source = new HttpSource(
        [service.address],
        (_, body, own) => service.postLive(body, own ?? signal),
        realTimers,
        Math.random,
      );
      if (!isLive) return listener({ rows: (await source.read(query, false, signal)).rows.map(cellsOf) });
      const stop = source.follow({ ...query, label: previewLabel }, (update) =>
        listener("error" in update ? { error: update.message } : { rows: update.rows.map(cellsOf) }),
      );
      if (!signal.aborted) await once(signal, "abort");
      stop();
    },
  };
}

function cellsOf(row: string): (string | null)[] {
  const cells: (string | null)[] = JSON.parse(row);
  return cells.map((cell) =>
    cell !== null && cell.length > cellLengthMax ? `${cell.slice(0, cellLengthMax)}…` : cell,
  );
}
