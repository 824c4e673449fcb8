/** The choice between the clusters of the page: a link to each, to the same view where it has one. */
import type { ClusterList } from "../../../server/context.ts";
import { basePath } from "../root.ts";

/** Another cluster may not have the topic or group of this view, so the link leads to their list. */
function listHere(): string {
  const [list = ""] = location.pathname.slice(basePath.length + 1).split("/");
  return list;
}

export function ClusterSelector({ clusters: { names, here } }: { readonly clusters: ClusterList }) {
  const above = basePath.slice(0, basePath.lastIndexOf("/"));
  return (
    <details className="clusters">
      <summary aria-label={`Cluster ${here}: choose another`}>{here}</summary>
      <ul>
        {names.map((name) => (
          <li key={name}>
            <a href={`${above}/${encodeURIComponent(name)}/${listHere()}`} aria-current={name === here || undefined}>
              {name}
            </a>
          </li>
        ))}
      </ul>
    </details>
  );
}
