/** Ongoing reassignments of partitions, with the progress of each. */

import { formatBytes, formatCount } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";
import { useApi } from "../../reading.ts";
import { UsageBar } from "./directories.tsx";
import { PageSection, ScrollableTable } from "./section.tsx";

type Reassignment = ApiResult<"listReassignments">[number];

const refreshMs = 2000;
/** Rows that are shown; the others are only counted. */
const shownMax = 50;

export function ReassignmentsSection() {
  const reading = useApi("listReassignments", {}, { refreshMs });
  return (
    <PageSection title="Reassignments" what="the reassignments" reading={reading}>
      {(underWay) =>
        underWay.length === 0 ? (
          <p className="quiet">No reassignments are in progress.</p>
        ) : (
          <UnderWay underWay={underWay} />
        )
      }
    </PageSection>
  );
}

function UnderWay({ underWay }: { readonly underWay: readonly Reassignment[] }) {
  const total = (amount: "bytes" | "copiedBytes") => underWay.reduce((sum, each) => sum + each[amount], 0);
  return (
    <>
      <p className="sentence">
        {underWay.length === 1
          ? "1 partition is being reassigned"
          : `${formatCount(underWay.length)} partitions are being reassigned`}
        : {formatBytes(total("copiedBytes"))} of {formatBytes(total("bytes"))} are copied.
      </p>
      <ScrollableTable label="Reassignments in progress">
        <thead>
          <tr>
            <th>Partition</th>
            <th>From brokers</th>
            <th>To brokers</th>
            <th>Copied</th>
          </tr>
        </thead>
        <tbody>
          {underWay.slice(0, shownMax).map((each) => (
            <tr key={`${each.topic} ${each.partition}`}>
              <th scope="row">
                {each.topic} {each.partition}
              </th>
              <td>{each.replicas.filter((id) => !each.adding.includes(id)).join(", ")}</td>
              <td>{each.replicas.filter((id) => !each.removing.includes(id)).join(", ")}</td>
              <td>
                <Copied reassignment={each} />
              </td>
            </tr>
          ))}
        </tbody>
      </ScrollableTable>
      {underWay.length > shownMax && (
        <p className="quiet">… and {formatCount(underWay.length - shownMax)} more partitions.</p>
      )}
    </>
  );
}

function Copied({ reassignment: { bytes, copiedBytes } }: { readonly reassignment: Reassignment }) {
  if (bytes === 0) return <span className="quiet">Nothing to copy</span>;
  return (
    <span className="unbroken">
      <UsageBar part={copiedBytes / bytes} />
      {Math.floor((copiedBytes / bytes) * 100)} %, {formatBytes(copiedBytes)} of {formatBytes(bytes)}
    </span>
  );
}
