/** The connectors that do not run, each with its reason. */
import { Link } from "wouter";
import { formatCount } from "../../../look/format.ts";
import { nameToPathSegment } from "../../parts/name-path.ts";
import { type Connector, extractTraceMessages } from "../connectors/format-connector.ts";

const shownMax = 6;

export const isConnectorFailing = ({ state }: Connector): boolean => state === "FAILED" || state === "RESTARTING";

/** The page of connectors has the whole reason. */
const firstLineOf = (reason: string): string => extractTraceMessages(reason).split("\n")[0] ?? "";

export function FailedConnectors({ connectors }: { readonly connectors: readonly Connector[] }) {
  const failing = connectors.filter(isConnectorFailing);
  if (failing.length === 0) return null;
  return (
    <section className="late health warn" aria-label="Failing connectors">
      <ul>
        {failing.slice(0, shownMax).map(({ name, state, reasons }) => (
          <li key={name}>
            The connector <Link href={`/connectors/${nameToPathSegment(name)}`}>{name}</Link>{" "}
            {state === "FAILED" ? "has failed" : "is retrying"}
            {reasons.length > 0 && `: ${firstLineOf(reasons[0] ?? "")}`}
          </li>
        ))}
        {failing.length > shownMax && (
          <li>
            … and <Link href="/connectors">{formatCount(failing.length - shownMax)} more connectors</Link>
          </li>
        )}
      </ul>
    </section>
  );
}
