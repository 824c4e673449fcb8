/** The connectors that do not run or make no progress, each with its reason. */
import { Link } from "wouter";
import { formatCount } from "../../../look/format.ts";
import { nameToPathSegment } from "../../parts/name-path.ts";
import { type Connector, extractTraceMessages } from "../connectors/format-connector.ts";

const shownMax = 6;

/** The findings have the other problems. */
const verbs: Readonly<Record<string, string>> = {
  Failed: "has failed",
  Retrying: "is retrying",
  Behind: "is behind",
  "Not current": "is not current",
};

export const isConnectorFailing = ({ status }: Connector): boolean => Object.hasOwn(verbs, status.label);

/** The page of connectors has the whole reason. */
const firstLineOf = (reason: string): string => extractTraceMessages(reason).split("\n")[0] ?? "";

export function FailedConnectors({ connectors }: { readonly connectors: readonly Connector[] }) {
  const failing = connectors.filter(isConnectorFailing);
  if (failing.length === 0) return null;
  return (
    <section className="late health warn" aria-label="Failing connectors">
      <ul>
        {failing.slice(0, shownMax).map(({ name, status: { label, reasons } }) => (
          <li key={name}>
            The connector <Link href={`/connectors/${nameToPathSegment(name)}`}>{name}</Link> {verbs[label]}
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
