/** Shows its children if the console has a SQL server, and otherwise how to start one. */
import type { ReactNode } from "react";
import { useConsoleInfo } from "../../parts/cluster-command.tsx";
import { EmptyState } from "../../parts/notices.tsx";

export function RequireSqlServer({ children }: { readonly children: ReactNode }) {
  const { data: shown } = useConsoleInfo();
  if (shown === undefined) return null;
  if (shown.sqlAddress !== null) return children;
  return (
    <EmptyState title="No SQL server is configured">
      <p>Start a node with a SQL server, and the console finds it:</p>
      <code>samsa start --sql</code>
      <p>For any other SQL server, pass its URL to the console:</p>
      <code>samsa console --sql http://localhost:8088</code>
    </EmptyState>
  );
}
