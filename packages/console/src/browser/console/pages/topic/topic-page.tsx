/** A topic: its records, and above them its log as one line. */

import { useState } from "react";
import { Link } from "wouter";
import type { RecordDto } from "../../../../server/records/to-record-dto.ts";
import { useFeed } from "../../live.ts";
import { useConsoleInfo } from "../../parts/cluster-command.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { DataFlowNeighbours } from "../../parts/neighbours.tsx";
import { ErrorNotice, ReadingNotice } from "../../parts/notices.tsx";
import { TopicId } from "../../reading.ts";
import { TopicIcebergTable } from "../table/topic-table.tsx";
import { formatRecordLocation } from "./address.ts";
import { CopyRecordsDialog } from "./dialogs/copy-dialog.tsx";
import { emptyRecordDraft, type RecordDraft } from "./dialogs/draft.ts";
import { ExportRecordsDialog } from "./dialogs/export-dialog.tsx";
import { loadRecordDraft } from "./dialogs/load-draft.ts";
import { ProduceDialog } from "./dialogs/produce-dialog.tsx";
import { TopicLogDiagram } from "./log/log-strip.tsx";
import { describeUnknownPartitions } from "./log/unknown-partitions.ts";
import { TopicRecordsView } from "./topic-records.tsx";
import "./topic-records.css";
import "./topic.css";
import { useTopicUrlState } from "./use-topic-address.ts";

export function TopicPage({ topic }: { readonly topic: string }) {
  const reading = useFeed("topicLog", { topic });
  const { data: log } = reading;
  const address = useTopicUrlState();
  const { data: cluster } = useConsoleInfo();
  const [draft, setDraft] = useState<RecordDraft>();
  const [taking, setTaking] = useState<"file" | "topic">();
  const [failure, setFailure] = useState<Error>();
  const mayWrite = cluster?.isReadOnly === false;
  const writeAgain = (record: RecordDto): void => {
    setFailure(undefined);
    loadRecordDraft(topic, record).then(setDraft, setFailure);
  };
  const partitions = log?.partitions ?? [];
  const unknownPartitions = describeUnknownPartitions(partitions);
  const shown = partitions
    .map(({ partition }) => partition)
    .filter((partition) => address.partitions?.has(partition) ?? true);
  return (
    <div className="topic-page">
      <PageHeading title={topic}>
        <Link className="button" href={`/topics/${encodeURIComponent(topic)}/settings`}>
          Settings
        </Link>
        <Link className="button" href={`/sql?topic=${encodeURIComponent(topic)}`}>
          <span>
            Query <span className="wide-only">this topic</span>
          </span>
        </Link>
        <button type="button" className="button" disabled={log === undefined} onClick={() => setTaking("file")}>
          <span>
            Save <span className="wide-only">as a file </span>…
          </span>
        </button>
        {mayWrite && (
          <>
            <button type="button" className="button" disabled={log === undefined} onClick={() => setTaking("topic")}>
              <span>
                Copy <span className="wide-only">to a topic </span>…
              </span>
            </button>
            <button type="button" className="button main" onClick={() => setDraft(emptyRecordDraft)}>
              <span>
                Write <span className="wide-only">a record </span>…
              </span>
            </button>
          </>
        )}
      </PageHeading>
      {failure !== undefined && <ErrorNotice error={failure} />}
      <ReadingNotice of={reading} what="the log" />
      {unknownPartitions !== undefined && (
        <p className="notice warning unknown-partitions" role="status">
          {unknownPartitions} The list and the search lack those records.
        </p>
      )}
      {log !== undefined && (
        <TopicId key={log.topicId} value={log.topicId}>
          <div className="topic-places">
            <TopicLogDiagram topic={topic} log={log} address={address} />
            <TopicIcebergTable topic={topic} />
          </div>
          <TopicRecordsView
            topic={topic}
            partitions={partitions}
            address={address}
            writeAgain={mayWrite ? writeAgain : undefined}
          />
        </TopicId>
      )}
      {/* Last, so that its links are not between the search and the actions for the Tab key. */}
      <DataFlowNeighbours kind="topic" name={topic} />
      {draft !== undefined && (
        <ProduceDialog
          topic={topic}
          partitions={partitions.length}
          draft={draft}
          close={() => setDraft(undefined)}
          show={(location) => {
            setDraft(undefined);
            address.goTo(location);
            address.change({ record: formatRecordLocation(location) });
          }}
        />
      )}
      {taking === "file" && (
        <ExportRecordsDialog topic={topic} partitions={shown} address={address} close={() => setTaking(undefined)} />
      )}
      {taking === "topic" && (
        <CopyRecordsDialog topic={topic} partitions={shown} address={address} close={() => setTaking(undefined)} />
      )}
    </div>
  );
}
