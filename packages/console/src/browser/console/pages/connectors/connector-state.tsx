/** The status of a connector, and if something is wrong, the reason and what helps. */
import { needsAttention, StatusBadge } from "../../parts/status.tsx";
import { type Connector, extractTraceMessages, isConnectorIdle, needsRepair } from "./format-connector.ts";

interface ConnectorStateProps {
  readonly connector: Connector;
  /** Also shows the notices of a healthy connector, for which a list has no room. */
  readonly isDetailed?: boolean;
}

export function ConnectorStateBadge({ connector, isDetailed = false }: ConnectorStateProps) {
  const { state, status } = connector;
  const hasReasons = isDetailed || (needsAttention(status) && !isConnectorIdle(connector));
  return (
    <>
      <StatusBadge status={status} />
      {hasReasons &&
        status.reasons.map((reason) => (
          <p key={reason} className="reason">
            {extractTraceMessages(reason)}
          </p>
        ))}
      {state === "FAILED" && !needsRepair(connector) && (
        <p className="quiet small">Correct this, then restart the connector.</p>
      )}
    </>
  );
}
