/** Shows a count so that an exact, a partial and an unknown one look different. */
import type { Count } from "../../../server/count.ts";
import { formatCount, formatRecordCount } from "../../look/format.ts";

/** Stands for any value that could not be read. */
export function Unknown({ reason, children = "unknown" }: { readonly reason: string; readonly children?: string }) {
  return (
    <span className="unknown" title={reason}>
      {children}
    </span>
  );
}

/** The count of the parts that responded. `reason` says why the other parts are missing, if there are any. */
export function countOfKnownParts(value: number, reason: string | undefined): Count {
  if (reason === undefined) return { kind: "exact", value };
  return value > 0 ? { kind: "atLeast", value, reason } : { kind: "unknown", reason };
}

interface CountProps {
  readonly count: Count;
  readonly format?: (value: number) => string;
  /** The text of an unknown count. */
  readonly unknown?: string;
}

/** The reason is only a tooltip here. Where a decision depends on the count, add `CountReason`. */
export function CountText({ count, format = formatCount, unknown = "unknown" }: CountProps) {
  switch (count.kind) {
    case "exact":
      return format(count.value);
    case "atMost":
      return `up to ${format(count.value)}`;
    case "atLeast":
      return <Unknown reason={count.reason}>{`at least ${format(count.value)}`}</Unknown>;
    case "unknown":
      return <Unknown reason={count.reason}>{unknown}</Unknown>;
  }
}

/** Fits into a sentence: "12 records", "up to 12 records", "at least 12 records" or "an unknown number of records". */
export function RecordCount({ count }: { readonly count: Count }) {
  return <CountText count={count} format={formatRecordCount} unknown="an unknown number of records" />;
}

/** Says why a count is partial or unknown; nothing for other counts. */
export function CountReason({ count }: { readonly count: Count }) {
  return "reason" in count && <p className="notice warning">{count.reason}</p>;
}
