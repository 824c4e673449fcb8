/** The journal of a diskless node. */
import type { JournalStatus } from "@samsa/env";
import {
  defineCounter,
  defineGauge,
  type IncrementalMetricsWrite,
  type MetricFamily,
  type PrometheusTextWriter,
  unlabelledMetricSubjects,
} from "../metrics-text.ts";

const prefix = "samsa_diskless";

const families: readonly MetricFamily<JournalStatus>[] = [
  defineGauge(
    `${prefix}_backlog_bytes`,
    "Bytes of changes that are not in the store yet",
    ({ backlogBytes }) => backlogBytes,
  ),
  defineGauge(`${prefix}_refusing_appends`, "1 while the store is unavailable or too slow", ({ problem }) =>
    Number(problem !== null),
  ),
  defineGauge(
    `${prefix}_download_bytes`,
    "Bytes that a start would download",
    (each) => each.packBytes + each.journalBytes,
  ),
  defineCounter(
    `${prefix}_write_requests_total`,
    "PUT and LIST requests to the store",
    ({ writeRequests }) => writeRequests,
  ),
  defineCounter(`${prefix}_read_requests_total`, "GET requests to the store", ({ readRequests }) => readRequests),
];

export function* writeJournalMetrics(text: PrometheusTextWriter, status: JournalStatus): IncrementalMetricsWrite {
  yield* text.write(families, unlabelledMetricSubjects(status));
}
