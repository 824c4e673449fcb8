/** What deleting the records of a topic affects: how many there are, who reads them, and whether somebody writes. */

import { Link } from "wouter";
import type { TopicLog } from "../../../../server/live/topic-log.ts";
import { formatBytes, formatCount } from "../../../look/format.ts";
import { useFeed } from "../../live.ts";
import { CountReason, RecordCount } from "../../parts/count.tsx";
import { ShortList } from "../../parts/short-list.tsx";
import { useApi } from "../../reading.ts";
import { groupPagePath } from "../groups/format-group.tsx";
import { ReaderLag } from "../topic/log/reader-lag.tsx";
import { useRecordCount } from "../topic/records/use-record-count.ts";

export function TopicUsage({ topic }: { readonly topic: string }) {
  const { data: state, error } = useFeed("topicLog", { topic });
  const { data: sizes } = useApi("readTopicSizes", {});
  const { data: measured } = useApi("measureTopics", { topics: [topic] });
  if (error !== null)
    return <p className="notice warning">Its records and its consumers are unknown: {error.message}</p>;
  if (state === undefined) return <p className="quiet">Finding the topic's consumers …</p>;
  const bytes = sizes?.partial.includes(topic) ? undefined : sizes?.topics.find(({ name }) => name === topic)?.bytes;
  const written = measured?.[0]?.recordsOfLastMinute ?? 0;
  return (
    <>
      <DeletedRecords topic={topic} log={state} bytes={bytes} />
      <Readers log={state} />
      {written > 0 && (
        <p className="notice warning">
          It has active producers: {measured?.[0]?.mayIncludeMarkers && "up to "}
          {formatCount(written)} record{written === 1 ? "" : "s"} in the last minute.
        </p>
      )}
    </>
  );
}

interface DeletedRecordsProps {
  readonly topic: string;
  readonly log: TopicLog;
  readonly bytes: number | undefined;
}

function DeletedRecords({ topic, log, bytes }: DeletedRecordsProps) {
  const count = useRecordCount(topic, log);
  return (
    <>
      <p>
        This deletes{" "}
        <strong>
          <RecordCount count={count} />
        </strong>
        {bytes !== undefined && <>, {formatBytes(bytes)} on disk</>}.
      </p>
      <CountReason count={count} />
    </>
  );
}

function Readers({ log }: { readonly log: TopicLog }) {
  const { groups, readers, isWhole, missing, known, total } = log.groups;
  if (readers === 0 && missing !== undefined)
    return <p className="notice warning">It is unknown whether a group reads it: {missing}</p>;
  if (readers === 0)
    return isWhole ? (
      <p>No group reads it.</p>
    ) : (
      <p className="quiet" role="status">
        Finding its consumers: {formatCount(known)} of {formatCount(total)} groups …
      </p>
    );
  return (
    <div className="notice warning">
      <p>
        {readers === 1 ? "A group reads" : `${formatCount(readers)} groups read`} it
        {isWhole && missing === undefined ? ":" : ", or more:"}
      </p>
      <ShortList
        total={readers}
        items={groups.map(({ groupId, state, lag }) => (
          <>
            <Link href={groupPagePath(groupId)}>{groupId}</Link>{" "}
            {state === "Empty" || state === "Dead" ? "has no members now" : "active"}, <ReaderLag log={log} lag={lag} />
          </>
        ))}
      />
    </div>
  );
}
