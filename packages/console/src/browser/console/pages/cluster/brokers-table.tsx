/** The nodes, with the load of each. A node with several cores has one row, with a link to the broker of each core. */
import { brokersByNode, coreOfBroker } from "@samsa/metadata/node-brokers";
import { Link } from "wouter";
import { formatCount } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";
import { ScrollableTable } from "./section.tsx";

type Brokers = ApiResult<"describeCluster">["brokers"];

export function BrokersTable({ brokers }: { readonly brokers: Brokers }) {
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
        {Array.from(brokersByNode(brokers), ([id, cores]) => (
          <NodeRow key={id} id={id} cores={cores} />
        ))}
      </tbody>
    </ScrollableTable>
  );
}

function NodeRow({ id, cores }: { readonly id: number; readonly cores: Brokers }) {
  const [first] = cores;
  const offline = cores.filter(({ isServing }) => !isServing).length;
  const sum = (key: "leads" | "replicas" | "notInSync") => cores.reduce((total, core) => total + core[key], 0);
  return (
    <tr>
      <th scope="row">{first?.isServing ? <Link href={`/cluster/${id}`}>{id}</Link> : id}</th>
      <td>
        <span className={offline === 0 ? "mark good" : "mark bad"}>{describeState(offline, cores.length)}</span>
      </td>
      <td>
        {cores.length === 1 && (first?.address ?? "–")}
        {cores.length > 1 &&
          cores.map((core) => (
            <div key={core.id}>
              {core.address ?? "–"}{" "}
              <Link href={`/cluster/${core.id}`}>
                core {coreOfBroker(core.id)}, broker {core.id}
              </Link>
            </div>
          ))}{" "}
        {first?.rack && <span className="quiet">in {first.rack}</span>}
      </td>
      <td className="amount">{formatCount(sum("leads"))}</td>
      <td className="amount">{formatCount(sum("replicas"))}</td>
      <td className="amount">{formatCount(sum("notInSync"))}</td>
    </tr>
  );
}

function describeState(offline: number, cores: number): string {
  if (offline === 0) return "Serving";
  return offline === cores ? "Offline" : `${offline} of ${cores} cores offline`;
}
