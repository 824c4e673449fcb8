/** The status of a connector, a query, a view, a table or a queue, as the server has decided it. */
import type { Status } from "../../../server/status/status.ts";

const styles = { failure: "mark bad", warning: "mark warn", pending: "mark", ok: "mark good" } as const;

/** For sorting: a worse status has a higher number. */
export const severityOf = ({ status }: { readonly status: Status }): number =>
  -Object.keys(styles).indexOf(status.severity);

export const needsAttention = ({ severity }: Status): boolean => severity === "failure" || severity === "warning";

export function StatusBadge({ status: { severity, label } }: { readonly status: Status }) {
  return <span className={styles[severity]}>{label}</span>;
}

/** For a row of a list. */
export function StatusWithReason({ status }: { readonly status: Status }) {
  return (
    <>
      <StatusBadge status={status} /> {needsAttention(status) && status.reasons[0]}
    </>
  );
}

/** For a detail page. */
export function StatusReasons({ status: { severity, reasons } }: { readonly status: Status }) {
  const style = { failure: "notice trouble", warning: "notice warning", pending: "notice", ok: "notice" }[severity];
  return reasons.map((reason) => (
    <p key={reason} className={`${style} status-reason`}>
      {reason}
    </p>
  ));
}
