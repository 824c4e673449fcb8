/** Shows its children if the console has a SQL server, and otherwise how to start one. */
import type { ReactNode } from "react";
import { useConsole } from "../../parts/cluster-command.tsx";
import { Empty } from "../../parts/notices.tsx";

export function WithSqlServer({ children }: { readonly children: ReactNode }) {
  const { data: shown } = useConsole();
  if (shown === undefined) return null;
  if (shown.sqlAddress !== null) return children;
  return (
    <Empty title="No SQL server is configured">
      <p>Start a node with a SQL server, and the console finds it:</p>
      <code>samsa start --sql</code>
      <p>For any other SQL server, pass its URL to the console:</p>
      <code>samsa console --sql http://localhost:8088</code>
    </Empty>
  );
}
