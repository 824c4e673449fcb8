/** The metrics that clients push, in Prometheus' format. The labels identify the client. */

import type { TelemetryClient } from "../../telemetry/client-metrics.ts";
import type { ClientMetricSample } from "../../telemetry/read-samples.ts";
import { formatMetricLabels, type IncrementalMetricsWrite, type PrometheusTextWriter } from "../metrics-text.ts";

/** Omitted, because it changes with each connection and would start new time series. */
const changing = "client_source_port";

export function* writeClientMetrics(
  text: PrometheusTextWriter,
  clients: readonly TelemetryClient[],
): IncrementalMetricsWrite {
  /** By name and labels: two samples with the same labels would make the page invalid. */
  const families = new Map<string, Map<string, ClientMetricSample>>();
  for (const { properties, samples } of clients) {
    const named = [...properties].filter(([name]) => name !== changing);
    for (const sample of samples) {
      const labels = formatMetricLabels(Object.fromEntries([...sample.labels, ...named]));
      const family = families.get(sample.name);
      if (family === undefined) families.set(sample.name, new Map([[labels, sample]]));
      else family.set(labels, sample);
      yield;
    }
  }
  for (const [name, samples] of families) {
    const [first] = samples.values();
    const type = first?.isCounter === true ? "counter" : "gauge";
    const family = {
      name,
      type,
      help: "Pushed by clients",
      value: (sample: ClientMetricSample) => sample.value,
    } as const;
    yield* text.write(
      [family],
      Array.from(samples, ([labels, subject]) => ({ labels, subject })),
    );
  }
}
