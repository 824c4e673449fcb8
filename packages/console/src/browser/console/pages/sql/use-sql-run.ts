/** Runs statements, and collects their results. A query ends when the view is left. */
import { useEffect, useRef, useState } from "react";
import type { SqlRunState } from "../../../../server/live/run-sql.ts";
import type { FeedInput } from "../../api.ts";
import { type FeedSubscription, subscribeToJobFeed } from "../../live.ts";

const started: SqlRunState = {
  texts: [],
  warnings: [],
  columns: null,
  isPush: false,
  rows: [],
  rowCount: 0,
  keptCount: 0,
  status: "running",
  error: null,
};
/** Below the server's limit for a message, at which it closes the connection. */
const statementBytesMax = 1_000_000;

interface SqlRun {
  /** With all rows that are kept. Undefined before the first run. */
  readonly result: SqlRunState | undefined;
  start(input: FeedInput<"runSql">): void;
  stop(): void;
}

export function useSqlExecution(): SqlRun {
  const [result, setResult] = useState<SqlRunState>();
  const job = useRef<FeedSubscription>(undefined);
  useEffect(() => () => job.current?.close(), []);
  const fail = ({ message }: { readonly message: string }): void =>
    setResult((before) => (before?.status === "running" ? { ...before, status: "failed", error: message } : before));
  return {
    result,
    start(input) {
      job.current?.close();
      setResult(started);
      if (new Blob([JSON.stringify(input)]).size > statementBytesMax)
        return fail({ message: "The console runs at most 1 MB of statements at once. Use samsa sql --file for more." });
      const take = (state: SqlRunState): void =>
        setResult((before) => ({ ...state, rows: [...(before?.rows ?? []), ...state.rows].slice(-state.keptCount) }));
      job.current = subscribeToJobFeed("runSql", input, take, ({ code, message }) =>
        fail({ message: code === "NO_SERVER" ? "The connection to the console's server was lost." : message }),
      );
    },
    stop: () => job.current?.stop(),
  };
}
