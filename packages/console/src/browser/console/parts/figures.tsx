/** A row of large values, each with its title. */
import type { ReactNode } from "react";

export function MetricList({ values }: { readonly values: Readonly<Record<string, ReactNode>> }) {
  return (
    <dl className="figures">
      {Object.entries(values).map(([title, value]) => (
        <div key={title}>
          <dt>{title}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}
