/** Finds out whether PostgreSQL still works for a connector. */
import type { Clock } from "@samsa/env";
import type { Sql } from "postgres";
import type { SilenceProbe } from "../../silent-connection.ts";

const activeSessions = `SELECT FROM pg_stat_activity
  WHERE application_name = current_setting('application_name') AND pid <> pg_backend_pid()
    AND state IN ('active', 'disabled') AND wait_event_type IS DISTINCT FROM 'Client'
    AND query NOT LIKE 'START_REPLICATION%'`;
const tooManyConnections = "53300";

/** `connect` opens another connection with the same application name as `sql`. */
export function createPostgresSilenceProbe(sql: Sql, connect: () => Promise<Sql>, clock: Clock): SilenceProbe {
  return {
    system: "PostgreSQL",
    clock,
    async isExecuting() {
      const other = await connect();
      try {
        return (await other.unsafe(activeSessions)).length > 0;
      } catch (error) {
        return (error as { readonly code?: unknown }).code === tooManyConnections;
      } finally {
        await other.end({ timeout: 0 });
      }
    },
    close: () => void sql.end({ timeout: 0 }),
  };
}
