/** The log directories of the nodes, and the disk usage of their volumes. */

import { describeBroker, nodeOfBroker } from "@samsa/metadata/node-brokers";
import { Link } from "wouter";
import { formatBytes, formatCount } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";
import { ErrorNotice } from "../../parts/notices.tsx";
import { useApi } from "../../reading.ts";
import { PageSection, ScrollableTable } from "./section.tsx";

type Directory = ApiResult<"describeDirectories">["directories"][number];

const refreshMs = 15_000;
/** The share from which a volume is marked as nearly full. */
const nearlyFull = 0.85;

interface DirectoriesProps {
  /** Shows only the directories of this node. */
  readonly node?: number;
  /** Brokers that are down, so their directories are unknown. */
  readonly absent?: readonly number[];
}

export function LogDirectoriesSection({ node, absent = [] }: DirectoriesProps) {
  // A node that is down stands for its further cores.
  const unknown = absent.filter((id) => nodeOfBroker(id) === id || !absent.includes(nodeOfBroker(id)));
  const reading = useApi("describeDirectories", {}, { refreshMs });
  return (
    <PageSection title="Disks" what="the directories" reading={reading}>
      {({ directories, missing }) => (
        <>
          {missing.map((message) => (
            <ErrorNotice key={message} error={{ message }} />
          ))}
          <ScrollableTable label="Log directories">
            <thead>
              <tr>
                {node === undefined && <th>Node</th>}
                <th>Directory</th>
                <th className="amount">Replicas</th>
                <th className="amount">Size</th>
                <th>Volume</th>
              </tr>
            </thead>
            <tbody>
              {directories
                .filter((each) => node === undefined || each.node === node)
                .map((directory) => (
                  <tr key={`${directory.node} ${directory.path}`}>
                    {node === undefined && <th scope="row">{directory.node}</th>}
                    <td>
                      <code>{directory.path}</code>{" "}
                      {directory.isCordoned && <span className="mark warn">Cordoned: gets no new replicas</span>}
                    </td>
                    <td className="amount">{formatCount(directory.replicas)}</td>
                    <td className="amount" title={`${formatCount(directory.replicaBytes)} bytes`}>
                      {formatBytes(directory.replicaBytes)}
                    </td>
                    <td>
                      <Volume volume={directory.volume} />
                    </td>
                  </tr>
                ))}
            </tbody>
          </ScrollableTable>
          <p className="below">
            <Link href="/topics?sort=size&internal">Show the largest topics</Link>
          </p>
          {unknown.length > 0 && (
            <p className="quiet">No disk information is available for {unknown.map(describeBroker).join(", ")}.</p>
          )}
        </>
      )}
    </PageSection>
  );
}

function Volume({ volume }: Pick<Directory, "volume">) {
  if (volume === null) return <span className="quiet">Not reported by the broker.</span>;
  const { totalBytes, usableBytes } = volume;
  const part = totalBytes === 0 ? 1 : 1 - usableBytes / totalBytes;
  return (
    <span className="unbroken">
      <UsageBar part={part} isWarning={part >= nearlyFull} />
      {Math.round(part * 100)} % full, {formatBytes(usableBytes)} of {formatBytes(totalBytes)} free
    </span>
  );
}

/** A bar for a share that the text beside it also states. */
export function UsageBar({ part, isWarning = false }: { readonly part: number; readonly isWarning?: boolean }) {
  return (
    <span className="portion" aria-hidden="true">
      <span className={isWarning ? "warning" : undefined} style={{ inlineSize: `${Math.min(1, part) * 100}%` }} />
    </span>
  );
}
