/** The sessions of a source. */
import type { Clock } from "@samsa/env";
import type { PostgresAddress } from "./address.ts";
import { PostgresSession, withoutTimeouts } from "./session.ts";

/** One for the stream's queries, one for statements that wait for other transactions. */
const connectionsMax = 2;

/** All queries of such a transaction see the state at the time of the first one. */
export const atOneMoment = { mode: "ISOLATION LEVEL REPEATABLE READ READ ONLY" } as const;

export function openSourceSession(
  address: PostgresAddress,
  connector: string,
  clock?: Clock,
): Promise<PostgresSession> {
  return PostgresSession.open(address, connector, {
    clock,
    connectionsMax,
    settings: withoutTimeouts,
    isOfSource: true,
  });
}
