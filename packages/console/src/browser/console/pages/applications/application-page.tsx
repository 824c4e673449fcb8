/** A streams application: how far it is, its steps and topics, and what its stores have. */

import { useState } from "react";
import { Link, Redirect } from "wouter";
import { formatCount, formatRecordCount } from "../../../look/format.ts";
import { type ApiResult, RefusedError } from "../../api.ts";
import { useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { MetricList } from "../../parts/figures.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { ManualLink } from "../../parts/manual-link.tsx";
import { resourceNameFromUrl } from "../../parts/name-path.ts";
import { DataFlowNeighbours } from "../../parts/neighbours.tsx";
import { ErrorNotice, ReadingNotice } from "../../parts/notices.tsx";
import { useApi } from "../../reading.ts";
import { ScrollableTable } from "../cluster/section.tsx";
import { GroupStateBadge, groupPagePath } from "../groups/format-group.tsx";
import { formatTime } from "../topic/format-time.ts";
import { RebuildDialog } from "./rebuild-dialog.tsx";
import { StepsPicture } from "./steps-picture.tsx";
import { StoreLookup } from "./store-lookup.tsx";
import "./applications.css";

type Status = ApiResult<"describeApplication">;

const refreshMs = 2000;

export function ApplicationPage() {
  const name = resourceNameFromUrl();
  const reading = useApi("describeApplication", { group: name }, { refreshMs });
  const { data, error, refetch } = reading;
  const [rebuild, setRebuild] = useState<"open" | "done">();
  const canModify = useCanModifyCluster();
  // Kafka Streams with the classic protocol has only a group.
  if (error instanceof RefusedError && error.code === "GROUP_ID_NOT_FOUND")
    return <Redirect to={groupPagePath(name)} replace />;
  // The notice ends when the application starts.
  if (rebuild === "done" && data !== undefined && data.instances > 0) setRebuild(undefined);
  return (
    <>
      <PageHeading title={name} about={data && <About status={data} />}>
        <Link className="button" href={groupPagePath(name)}>
          Members and offsets
        </Link>
        {canModify && (
          <button type="button" className="button danger" onClick={() => setRebuild("open")}>
            Rebuild
          </button>
        )}
      </PageHeading>
      <DataFlowNeighbours kind="group" name={name} />
      {rebuild === "open" && (
        <RebuildDialog
          name={name}
          close={() => setRebuild(undefined)}
          done={() => void refetch().then(() => setRebuild("done"))}
        />
      )}
      {rebuild === "done" && (
        <p className="notice" role="status">
          The application is reset. Start it to compute its results again.
        </p>
      )}
      <ReadingNotice of={reading} what="the application" />
      {data !== undefined && <Details key={String(rebuild === "done")} status={data} />}
    </>
  );
}

function About({ status: { state, instances, guarantee } }: { readonly status: Status }) {
  return (
    <>
      <GroupStateBadge state={state} /> A streams application with {instances === 0 ? "no" : formatCount(instances)}{" "}
      running instance{instances === 1 ? "" : "s"}
      {guarantee !== null && `, ${guarantee}`}.{" "}
      <ManualLink to="develop/streams-debugging.html">How to debug it</ManualLink>
    </>
  );
}

function Details({ status }: { readonly status: Status }) {
  const { applicationId, lag, watermark, lateRecords, warnings, notes, steps, outputs, stores } = status;
  return (
    <>
      {warnings.map((message) => (
        <ErrorNotice key={message} error={{ message }} />
      ))}
      <MetricList
        values={{
          Lag: lag === null ? "unknown" : formatRecordCount(lag),
          Watermark: formatWatermark(watermark) ?? "none",
          "Late records": formatCount(lateRecords),
        }}
      />
      {notes.map((note) => (
        <p key={note} className="notice quiet">
          {note}
        </p>
      ))}
      {steps.length > 0 && <StepsPicture steps={steps} />}
      {stores.length > 0 && <StoreLookup group={applicationId} stores={stores} />}
      <Inputs inputs={status.inputs} />
      {outputs.length > 0 && <Outputs outputs={outputs} />}
    </>
  );
}

function formatWatermark(watermark: Status["watermark"]): string | undefined {
  if (watermark === null) return undefined;
  return watermark.timeMs < 0 ? "not known yet" : formatTime(watermark.timeMs);
}

function TopicCell({ topic }: { readonly topic: string }) {
  return (
    <td>
      <Link href={`/topics/${encodeURIComponent(topic)}`}>{topic}</Link>
    </td>
  );
}

function Inputs({ inputs }: Pick<Status, "inputs">) {
  return (
    <>
      <h2 className="section">Inputs</h2>
      <ScrollableTable label="Inputs">
        <thead>
          <tr>
            <th>Topic</th>
            <th>Read as</th>
            <th>Lag</th>
            <th>Earliest watermark</th>
            <th>Late records</th>
          </tr>
        </thead>
        <tbody>
          {inputs.map(({ topic, kind, lag, watermark, lateRecords }) => (
            <tr key={topic}>
              <TopicCell topic={topic} />
              <td>{kind}</td>
              <td>{lag === null ? "–" : formatCount(lag)}</td>
              <td>{watermark === null ? "–" : `${formatWatermark(watermark)} in partition ${watermark.partition}`}</td>
              <td>{formatCount(lateRecords)}</td>
            </tr>
          ))}
        </tbody>
      </ScrollableTable>
    </>
  );
}

function Outputs({ outputs }: Pick<Status, "outputs">) {
  return (
    <>
      <h2 className="section">Outputs</h2>
      <ScrollableTable label="Outputs">
        <thead>
          <tr>
            <th>Topic</th>
            <th>Content</th>
          </tr>
        </thead>
        <tbody>
          {outputs.map(({ topic, role }) => (
            <tr key={topic}>
              <TopicCell topic={topic} />
              <td>{role}</td>
            </tr>
          ))}
        </tbody>
      </ScrollableTable>
    </>
  );
}
