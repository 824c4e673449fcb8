/** The line that stands for the log: partitions, groups and time. A click opens the log as a picture below it. */

import type { TopicLog } from "../../../../../server/live/topic-log.ts";
import { formatCount } from "../../../../look/format.ts";
import { RecordCount, Unknown } from "../../../parts/count.tsx";
import { formatTime } from "../format-time.ts";
import { useRecordCount } from "../records/use-record-count.ts";
import type { TopicUrlState } from "../use-topic-address.ts";
import { TopicLogPanel } from "./log-panel.tsx";
import { ReaderLag } from "./reader-lag.tsx";
import { assignGroupColors } from "./to-log-view-input.ts";
import { useOffsetHistory } from "./use-history.ts";

interface LogStripProps {
  readonly topic: string;
  readonly log: TopicLog;
  readonly address: TopicUrlState;
}

/** Further groups are counted. */
const groupsMax = 3;

export function TopicLogDiagram({ topic, log, address: { isLogOpen, change, goTo } }: LogStripProps) {
  const { partitions } = log;
  const [oldest] = useOffsetHistory(topic, partitions.length);
  const recordCount = useRecordCount(topic, log);
  const groups = assignGroupColors(log.groups.groups).toSorted((a, b) => b.lag - a.lag);
  const { isWhole, missing } = log.groups;
  const others = groups.length - groupsMax;
  return (
    <section className="panel log-fold" aria-label="The log">
      <button
        type="button"
        className="log-fold-line"
        aria-expanded={isLogOpen}
        onClick={() => change({ log: isLogOpen ? undefined : "open" })}
      >
        <i className="log-fold-sign" />
        <span>
          <RecordCount count={recordCount} /> in {partitions.length} partition
          {partitions.length === 1 ? "" : "s"}
        </span>
        {groups.length === 0 && missing === undefined && (
          <span className="quiet">{isWhole ? "no groups" : "looking for groups …"}</span>
        )}
        {groups.slice(0, groupsMax).map(({ groupId, kind, lag }) => (
          <span key={groupId} className="log-fold-group">
            <i className="log-dot" style={{ background: `var(--kind-${kind})` }} />
            <span className="log-fold-name">{groupId}</span>{" "}
            <span className="quiet">
              <ReaderLag log={log} lag={lag} />
            </span>
          </span>
        ))}
        {others > 0 && <span className="quiet">{formatCount(others)} more</span>}
        {missing !== undefined && (
          <Unknown reason={missing}>{groups.length === 0 ? "groups unknown" : "other groups unknown"}</Unknown>
        )}
        {oldest !== undefined && <span className="quiet log-fold-time">since {formatTime(oldest.time)}</span>}
      </button>
      {isLogOpen && <TopicLogPanel topic={topic} log={log} readFrom={goTo} />}
    </section>
  );
}
