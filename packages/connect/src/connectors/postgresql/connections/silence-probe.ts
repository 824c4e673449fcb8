/** Finds out whether PostgreSQL still works for a connector. */
import type { Clock } from "@samsa/env";
import type { Sql } from "postgres";
import type { SilenceProbe } from "../../silent-connection.ts";

const others = `SELECT FROM pg_stat_activity
  WHERE application_name = current_setting('application_name') AND pid <> pg_backend_pid()`;
/** On a slow network, a long transaction of many short statements is idle nearly all the time. */
const executingSessions = `${others} AND backend_type <> 'walsender'
  AND (state IN ('active', 'disabled') AND wait_event_type IS DISTINCT FROM 'Client'
    OR xact_start < now() - interval '25 s' AND state_change > now() - interval '25 s')`;
/** With a long `wal_sender_timeout`, or 0, the server sends nothing while it decodes the changes of other tables. */
const decodingSessions = `${others} AND backend_type = 'walsender'
  AND coalesce(wait_event_type, '') NOT IN ('Client', 'Activity')`;
const tooManyConnections = "53300";

/** Opens another connection with the connector's application name. */
type Connect = () => Promise<Sql>;

export function createPostgresSilenceProbe(sql: Sql, connect: Connect, clock: Clock): SilenceProbe {
  return {
    system: "PostgreSQL",
    clock,
    isExecuting: () => hasSessions(connect, executingSessions),
    close: () => void sql.end({ timeout: 0 }),
  };
}

/** Whether the server is busy with the connector's replication stream. */
export const isDecoding = (connect: Connect): Promise<boolean> => hasSessions(connect, decodingSessions);

async function hasSessions(connect: Connect, query: string): Promise<boolean> {
  const other = await connect();
  try {
    return (await other.unsafe(query)).length > 0;
  } catch (error) {
    return (error as { readonly code?: unknown }).code === tooManyConnections;
  } finally {
    await other.end({ timeout: 0 });
  }
}
