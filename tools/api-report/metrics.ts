/** Lists the metrics. Importing a node's metrics defines them. */
import "../../packages/broker/src/metrics/node-metrics.ts";
import { definedMetrics } from "../../packages/broker/src/metrics/metrics-text.ts";
import {
  formatSamples,
  type MetricSample,
  serverMetricHelp,
} from "../../packages/servers/src/watching/server-metrics.ts";
import { formatGatewayMetrics } from "../../packages/servers/src/web-gateway/gateway-metrics.ts";
import type { Report } from "./report.ts";

export function listMetrics(): { name: string; type: string; help: string }[] {
  const samples = Object.keys(serverMetricHelp).map((name): MetricSample => [name as MetricSample[0], {}, 0]);
  const page =
    formatSamples(samples) + formatGatewayMetrics({ connections: 0, connectionsTotal: 0, refused: {} } as never);
  const ofServers = page.matchAll(/^# HELP (\w+) (.*)\n# TYPE \w+ (\w+)$/gm);
  return [
    ...definedMetrics.values(),
    ...Array.from(ofServers, ([, name = "", help = "", type = ""]) => ({ name, type, help })),
  ];
}

export function addMetrics(report: Report): void {
  for (const { name, type } of listMetrics()) report.add(`metric ${name}`, type);
}
