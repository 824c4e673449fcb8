/** Requests by API, with Kafka's metric names: their number, errors, and the time of each phase. */
import { errorByCode } from "@samsa/protocol";
import { snakeToPascalCase } from "../../authorization/audit-log.ts";
import {
  defineCounter,
  defineSummary,
  formatMetricLabels,
  type IncrementalMetricsWrite,
  type LabelledMetricSubject,
  type PrometheusTextWriter,
} from "../metrics-text.ts";
import type { ApiCounters, RequestCounters, RequestPhaseTimes } from "../request-counters.ts";

const quantiles = [0.5, 0.75, 0.95, 0.98, 0.99, 0.999];

const parts: readonly { readonly name: string; readonly time: keyof RequestPhaseTimes; readonly help: string }[] = [
  { name: "totaltimems", time: "total", help: "Time from the arrival of a request until its response is sent" },
  { name: "requestqueuetimems", time: "queue", help: "Time in the request queue" },
  { name: "localtimems", time: "local", help: "Processing time on this node" },
  { name: "remotetimems", time: "remote", help: "Time waiting for others: replicas, group members, new records" },
  {
    name: "responsequeuetimems",
    time: "responseQueue",
    help: "Time in the response queue, behind earlier responses of the connection",
  },
  { name: "responsesendtimems", time: "send", help: "Time for sending the response" },
  { name: "throttletimems", time: "throttle", help: "Throttle times of clients that exceed a quota" },
];

const prefix = "kafka_network_requestmetrics";
const itself = (value: number) => value;
const requestsTotal = defineCounter(`${prefix}_requests_total`, "Answered requests", itself);
const errorsTotal = defineCounter(`${prefix}_errors_total`, "Error codes in responses; NONE is a success", itself);
const summaries = parts.map(({ name, time, help }) => ({
  time,
  family: defineSummary(`${prefix}_${name}`, `${help} (ms)`, itself),
}));

export function* writeRequestMetrics(
  text: PrometheusTextWriter,
  counters: RequestCounters,
  nowMs: number,
): IncrementalMetricsWrite {
  // APIs without requests are left out to keep the page short.
  const called = [...counters.all()]
    .filter(([, { requests }]) => requests.length > 0)
    .map(([api, of]) => ({ request: snakeToPascalCase(api), of }));
  yield* text.write([requestsTotal], called.flatMap(byVersion));
  yield* text.write([errorsTotal], called.flatMap(byError));
  for (const { time, family } of summaries) {
    const samples = called.flatMap(({ request, of }) => {
      const times = of.times[time].quantiles(quantiles, nowMs);
      return times.map((subject, at) => ({
        labels: formatMetricLabels({ request, quantile: quantiles[at] ?? 0 }),
        subject,
      }));
    });
    yield* text.write([family], samples);
  }
}

interface Called {
  readonly request: string;
  readonly of: ApiCounters;
}

function byVersion({ request, of }: Called): LabelledMetricSubject<number>[] {
  return of.requests.flatMap((subject, version) => ({ labels: formatMetricLabels({ request, version }), subject }));
}

function byError({ request, of }: Called): LabelledMetricSubject<number>[] {
  return of.errors.flatMap((subject, at) => ({
    labels: formatMetricLabels({ request, error: errorByCode(at - 1).name }),
    subject,
  }));
}
