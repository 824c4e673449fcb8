/** The brokers, with the load of each. */
import { Link } from "wouter";
import { formatCount } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";
import { ScrollableTable } from "./section.tsx";

export function BrokersTable({ brokers }: { readonly brokers: ApiResult<"describeCluster">["brokers"] }) {
  return (
    <ScrollableTable label="Brokers">
      <thead>
        <tr>
          <th>Broker</th>
          <th>State</th>
          <th>Address</th>
          <th className="amount">Leads</th>
          <th className="amount">Replicas</th>
          <th className="amount">Not in sync</th>
        </tr>
      </thead>
      <tbody>
        {brokers.map(({ id, address, rack, isServing, leads, replicas, notInSync }) => (
          <tr key={id}>
            <th scope="row">{isServing ? <Link href={`/cluster/${id}`}>{id}</Link> : id}</th>
            <td>
              <span className={isServing ? "mark good" : "mark bad"}>{isServing ? "Serving" : "Offline"}</span>
            </td>
            <td>
              {address ?? "–"} {rack !== null && <span className="quiet">in {rack}</span>}
            </td>
            <td className="amount">{formatCount(leads)}</td>
            <td className="amount">{formatCount(replicas)}</td>
            <td className="amount">{formatCount(notInSync)}</td>
          </tr>
        ))}
      </tbody>
    </ScrollableTable>
  );
}
