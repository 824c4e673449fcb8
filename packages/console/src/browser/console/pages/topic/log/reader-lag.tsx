/** The lag of a group in one topic. It is partial while the end of a partition is unknown. */
import type { TopicLog } from "../../../../../server/live/topic-log.ts";
import { formatCount } from "../../../../look/format.ts";
import { CountText, countOfKnownParts } from "../../../parts/count.tsx";
import { describeUnknownPartitions } from "./unknown-partitions.ts";

const formatLag = (lag: number): string => (lag === 0 ? "caught up" : `${formatCount(lag)} behind`);

export function ReaderLag({ log, lag }: { readonly log: TopicLog; readonly lag: number }) {
  const count = countOfKnownParts(lag, describeUnknownPartitions(log.partitions));
  return <CountText count={count} format={formatLag} unknown="lag unknown" />;
}
