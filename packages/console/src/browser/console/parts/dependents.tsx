/** Lists what gets no more data when a topic or a connector is deleted. */
import { Link } from "wouter";
import type { ApiInput } from "../api.ts";
import { useApi } from "../reading.ts";
import { flowNodeKinds, flowNodePath } from "./flow-nodes.tsx";
import { ShortList } from "./short-list.tsx";

export function Dependents(input: ApiInput<"listDependents">) {
  const { data, error } = useApi("listDependents", input);
  if (error !== null) return <p className="notice warning">It is unknown what depends on it: {error.message}</p>;
  if (data === undefined) return <p className="quiet">Finding what depends on it …</p>;
  const missing = data.missing.length > 0 && <p className="notice warning">More may depend on it. {data.missing[0]}</p>;
  if (data.total === 0) return missing;
  return (
    <div>
      <p>These get no more data from the {input.kind}:</p>
      <ShortList
        total={data.total}
        items={data.nodes.map((node) => (
          <Link key={node.id} href={flowNodePath(node)}>
            {flowNodeKinds[node.kind].title.toLowerCase()} {node.name}
          </Link>
        ))}
      />
      {missing}
    </div>
  );
}
