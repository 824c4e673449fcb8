/** The state of a connector, and if it does not run, the reason and what helps. */
import { type Connector, extractTraceMessages } from "./format-connector.ts";

interface Look {
  readonly name: string;
  readonly style: string;
  /** What happens next, or what the user can do. */
  readonly next?: string;
}

/** By Kafka Connect's names, the worst last. */
const looks: Readonly<Record<string, Look>> = {
  RUNNING: { name: "Running", style: "mark good" },
  PAUSED: { name: "Paused", style: "mark" },
  STOPPED: { name: "Stopped", style: "mark" },
  UNASSIGNED: { name: "Starting", style: "mark warn" },
  RESTARTING: { name: "Retrying", style: "mark warn" },
  FAILED: { name: "Failed", style: "mark bad", next: "Correct this, then restart the connector." },
};
const stalled: Look = { name: "Running, but behind", style: "mark warn" };
const states = Object.keys(looks);

export const connectorSeverity = ({ state }: Connector): number => states.indexOf(state);

export function ConnectorStateBadge({ connector: { state, reasons, isStalled } }: { readonly connector: Connector }) {
  const { name, style, next } = isStalled ? stalled : (looks[state] ?? { name: state, style: "mark" });
  return (
    <>
      <span className={style}>{name}</span>
      {reasons.map((reason) => (
        <p key={reason} className="reason">
          {extractTraceMessages(reason)}
        </p>
      ))}
      {reasons.length > 0 && next !== undefined && <p className="quiet small">{next}</p>}
    </>
  );
}
