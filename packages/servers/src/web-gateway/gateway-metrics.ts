/** The gateway's metrics in Prometheus' text format. */
import type { ProcessMetrics } from "@samsa/broker";
import type { GatewayStats } from "./web-gateway.ts";

export function formatGatewayMetrics({ connections, connectionsTotal, refused }: GatewayStats): string {
  return [
    ...family("samsa_web_connections", "gauge", "Open connections of web pages", connections),
    ...family("samsa_web_connections_total", "counter", "Connections of web pages", connectionsTotal),
    "# HELP samsa_web_refused_total Refused web pages, requests and messages by reason",
    "# TYPE samsa_web_refused_total counter",
    ...Object.entries(refused).map(([reason, count]) => `samsa_web_refused_total{reason="${reason}"} ${count}`),
    "",
  ].join("\n");
}

/** For a gateway without a node. */
export function formatProcessMetrics({ cpuSeconds, residentBytes, openFiles }: ProcessMetrics): string {
  return [
    ...family("process_cpu_seconds_total", "counter", "CPU time of the process", cpuSeconds),
    ...family("process_resident_memory_bytes", "gauge", "Resident memory of the process", residentBytes),
    ...(openFiles === undefined ? [] : family("process_open_fds", "gauge", "Open file descriptors", openFiles)),
    "",
  ].join("\n");
}

function family(name: string, type: "counter" | "gauge", help: string, value: number): string[] {
  return [`# HELP ${name} ${help}`, `# TYPE ${name} ${type}`, `${name} ${value}`];
}
