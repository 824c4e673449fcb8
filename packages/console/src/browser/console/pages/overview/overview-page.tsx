/** The start page: the health of the cluster, its throughput, its brokers, and recent changes. */

import { countNodes } from "@samsa/metadata/node-brokers";
import { Link } from "wouter";
import { formatCount } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";
import { CountText, countOfKnownParts } from "../../parts/count.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { lazyPage } from "../../parts/lazy-page.tsx";
import { ReadingNotice } from "../../parts/notices.tsx";
import { useCluster } from "../../parts/use-cluster.ts";
import { isPermissionError, useApi } from "../../reading.ts";
import { BrokersTable } from "../cluster/brokers-table.tsx";
import type { Connector } from "../connectors/format-connector.ts";
import { useConnectors } from "../connectors/use-connectors.ts";
import { FailedConnectors, isConnectorFailing } from "./failed-connectors.tsx";
import { LaggingGroupsSection } from "./lagging-groups.tsx";
import { BalancerMoves, HealthFindings, type PlatformHealth, queueOfFinding, ServersSection } from "./platform.tsx";
import "./overview.css";

type Cluster = ApiResult<"describeCluster">;

const groupsRefreshMs = 5000;
const healthRefreshMs = 10_000;
const throughputRefreshMs = 30_000;
/** The chart library is only loaded if there is data to draw. */
const Throughput = lazyPage(async () => (await import("./throughput.tsx")).ThroughputChart);

export function OverviewPage() {
  const reading = useCluster();
  const { data } = reading;
  const { data: groups, error: groupsError } = useApi("findLateGroups", {}, { refreshMs: groupsRefreshMs });
  const { data: connectors, error: connectorsError } = useConnectors();
  const { data: platform, error: healthError } = useApi("readHealth", {}, { refreshMs: healthRefreshMs });
  const errors = { "the cluster's health": healthError, "the connectors": connectorsError, "the groups": groupsError };
  return (
    <>
      <PageHeading title="Overview" about={data && <Amounts cluster={data} />} />
      <ReadingNotice of={reading} what="the cluster" />
      {data !== undefined && (
        <>
          <Health
            health={data.health}
            groups={groups}
            connectors={connectors}
            platform={platform}
            failedChecks={reading.state === "current" ? describeFailedChecks(errors) : undefined}
          />
          {platform !== undefined && <BalancerMoves moves={platform.moves} />}
          <Written />
          <h2 className="section">Brokers</h2>
          <BrokersTable brokers={data.brokers} />
          {platform !== undefined && <ServersSection servers={platform.servers} />}
          <h2 className="section">Recent changes</h2>
          <Changes cluster={data} />
        </>
      )}
    </>
  );
}

/** A user's missing permission is no problem of the cluster. */
function describeFailedChecks(errors: Readonly<Record<string, Error | null>>): string[] {
  return Object.entries(errors).flatMap(([subject, error]) =>
    error === null || isPermissionError(error) ? [] : `Could not check ${subject}: ${error.message}`,
  );
}

/** They are only notices, but they contradict "All is well". */
const codesOfOldRows: readonly string[] = ["source-silent", "source-differs", "view-stale", "column-unreadable"];

interface HealthProps {
  readonly health: Cluster["health"];
  /** Undefined until the groups were measured. */
  readonly groups: ApiResult<"findLateGroups"> | undefined;
  /** Undefined if they are not known. */
  readonly connectors: readonly Connector[] | undefined;
  /** Undefined until the checks have run. */
  readonly platform: PlatformHealth | undefined;
  /** Why the other properties may be outdated. Undefined if the cluster itself cannot be read. */
  readonly failedChecks: readonly string[] | undefined;
}

/** All is well only if the groups and the connectors are, too, and no finding needs action. */
function Health({ health: { state, sentence }, groups, connectors, platform, failedChecks }: HealthProps) {
  const findings = platform?.findings;
  const warnedQueues = findings?.flatMap((finding) => queueOfFinding(finding) ?? []) ?? [];
  const areGroupsWell = groups?.late.length === 0 && groups.known === groups.total && groups.missing.length === 0;
  const isWell =
    state === "good" &&
    failedChecks?.length === 0 &&
    areGroupsWell &&
    platform?.lacksPermissions === false &&
    connectors?.some(isConnectorFailing) === false &&
    findings?.every(({ severity, code }) => severity === "notice" && !codesOfOldRows.includes(code));
  return (
    <>
      <p className={`health ${state}`} role="status">
        {isWell && "All is well. "}
        {sentence}
      </p>
      {failedChecks?.map((message) => (
        <p key={message} className="health warn" role="status">
          {message}
        </p>
      ))}
      {groups?.missing[0] !== undefined && (
        <p className="health warn" role="status">
          Could not check all groups: {groups.missing[0]}
        </p>
      )}
      {connectors !== undefined && <FailedConnectors connectors={connectors} />}
      {groups !== undefined && <LaggingGroupsSection groups={groups} warnedQueues={warnedQueues} />}
      {findings !== undefined && <HealthFindings findings={findings} />}
      {platform?.lacksPermissions && (
        <p className="quiet sentence">
          Some health checks are left out, because you may not describe the whole cluster.
        </p>
      )}
    </>
  );
}

function Amounts({ cluster: { topics, partitions, brokers } }: { readonly cluster: Cluster }) {
  const nodes = countNodes(brokers);
  const count = (amount: number, what: string) => `${formatCount(amount)} ${what}${amount === 1 ? "" : "s"}`;
  return (
    <>
      <Link href="/topics">{count(topics, "topic")}</Link>, {count(partitions, "partition")} including internal ones,
      and {count(brokers.length, "broker")}
      {nodes < brokers.length && ` on ${count(nodes, "node")}`}.
    </>
  );
}

function Written() {
  const reading = useApi("readThroughput", {}, { refreshMs: throughputRefreshMs });
  const { data } = reading;
  const total = data?.written.reduce((sum, { records }) => sum + records, 0) ?? 0;
  const minutes = ((data?.written.length ?? 0) * (data?.stepMs ?? 0)) / 60_000;
  const notice = <ReadingNotice of={reading} what="how much was written" />;
  if (data === undefined) return notice;
  if (data.written.length === 0) return null;
  return (
    <section className="written panel" aria-labelledby="written">
      <h2 id="written">Records written</h2>
      {notice}
      <p className="quiet">
        <CountText
          count={countOfKnownParts(total, data.unknownPartitions > 0 ? "Some partitions cannot be read." : undefined)}
        />{" "}
        in the last {minutes === 1 ? "minute" : `${formatCount(minutes)} minutes`}, by record timestamp.{" "}
        {data.mayIncludeMarkers
          ? "Transaction markers may be included."
          : "Transaction markers are left out, estimated from a sample."}
      </p>
      <div className="chart-place">
        <Throughput written={data.written} stepMs={data.stepMs} />
      </div>
    </section>
  );
}

/** If the console has not looked for longer, it only knows a period. */
const unsureMs = 10_000;

const formatTime = (ms: number): string => new Date(ms).toLocaleTimeString("en-GB");

function Changes({ cluster: { changes, seenSinceMs } }: { readonly cluster: Cluster }) {
  if (changes.length === 0)
    return <p className="quiet">Nothing since {formatTime(seenSinceMs)}, when this console started watching.</p>;
  return (
    <ul className="changes panel">
      {changes.map(({ atMs, afterMs, sentence }) => (
        <li key={`${atMs} ${sentence}`}>
          <time className="quiet" dateTime={new Date(atMs).toISOString()}>
            {atMs - afterMs > unsureMs && `between ${formatTime(afterMs)} and `}
            {formatTime(atMs)}
          </time>{" "}
          {sentence}
        </li>
      ))}
    </ul>
  );
}
