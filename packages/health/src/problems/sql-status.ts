/**
 * The status topic of a SQL service, which is compacted and has one partition. A key is `[owner, name]` in JSON.
 *
 *   owner         name          value
 *   a query       any           what all servers must know of a view
 *   a server      report        its problems, while it has some and runs outside a node
 *   empty         acknowledge   a request to those servers
 *   empty         server        true once `samsa sql server` has run the service, so that it is expected to run
 *   empty         writer        the id and the endpoint of the server to which the others pass their writes
 *   a lease       read lease    true while a server relies on the write notices that it has replayed
 *   topic NAME    write notice  who writes that stored table, so that other servers ask for its end before a read
 *   column …      retired number  an upper bound of the serial numbers of its deleted rows
 */
import type { ProblemFilter } from "./problem.ts";

export interface AcknowledgeRequest extends ProblemFilter {
  readonly queryId: string;
}

export const sqlStatusNames = {
  report: "report",
  acknowledge: "acknowledge",
  server: "server",
  writer: "writer",
  readLease: "read lease",
  writeNotice: "write notice",
  retiredNumber: "retired number",
} as const;

/** An older report is that of a server that was killed. */
export const sqlReportAgeMsMax = 60_000;

/** A server with ACLs has its permissions for this prefix of topics and groups. */
export const sqlQueryPrefix = (serviceId: string): string => `_samsa-sql-${serviceId}query_`;

export const sqlStatusTopic = (serviceId: string): string => `${sqlQueryPrefix(serviceId)}status`;

export const sqlStatusKey = (owner: string, name: string): string => JSON.stringify([owner, name]);

/** Returns undefined for any other record. The value of a tombstone is undefined. */
export function parseSqlStatus(record: {
  readonly key: Buffer | string | null;
  readonly value: Buffer | string | null;
}): { readonly owner: string; readonly name: string; readonly value: unknown } | undefined {
  try {
    const [owner, name] = JSON.parse(String(record.key));
    return { owner: String(owner), name: String(name), value: JSON.parse(String(record.value)) ?? undefined };
  } catch {
    return undefined;
  }
}
