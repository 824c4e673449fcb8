/** Where the records of a tiered topic are: on the brokers, in remote storage, or in both; and what is not copied yet. */
import type { PartitionLog } from "../../../../../server/live/topic-log.ts";
import { summarizeTieredStorage } from "./tiered-summary.ts";

export function TieredStorageSummary({ partitions }: { readonly partitions: readonly PartitionLog[] }) {
  const summary = summarizeTieredStorage(partitions);
  if (summary === undefined) return null;
  return (
    <ul className="log-places" aria-label="Where the records are">
      <li>
        <i className="log-swatch" /> On the brokers: {summary.local}
      </li>
      <li>
        <i className="log-swatch log-stored" /> In remote storage: {summary.stored}
      </li>
      <li className="quiet">{summary.lag}</li>
    </ul>
  );
}
