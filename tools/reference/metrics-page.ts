/** The reference of the metrics of a node and its servers. */
import { listMetrics } from "../api-report/metrics.ts";
import { code, description, page, table } from "./markdown.ts";

export function metricsPage(): string {
  const rows = listMetrics()
    .sort((one, other) => one.name.localeCompare(other.name, "en"))
    .map(({ name, type, help }) => [code(name), type, description(name, help)]);
  return page("Metrics", [
    "A node has these metrics at `/metrics`, if it has their subject, such as a group or a connector. [Monitoring](../operate/monitoring.md) explains how to collect them.",
    table(["metric", "type", "meaning"], rows),
  ]);
}
