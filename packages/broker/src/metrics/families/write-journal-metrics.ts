/** The journal of a diskless node. */
import type { JournalStatus } from "@samsa/env";
import {
  counter,
  gauge,
  type MetricFamily,
  type MetricsPageSteps,
  type MetricsText,
  unlabelled,
} from "../metrics-text.ts";

const prefix = "samsa_diskless";

const families: readonly MetricFamily<JournalStatus>[] = [
  gauge(
    `${prefix}_backlog_bytes`,
    "Bytes of changes that are not in the store yet",
    ({ backlogBytes }) => backlogBytes,
  ),
  gauge(`${prefix}_refusing_appends`, "1 while the store is unavailable or too slow", ({ problem }) =>
    Number(problem !== null),
  ),
  gauge(`${prefix}_download_bytes`, "Bytes that a start would download", (each) => each.packBytes + each.journalBytes),
  counter(`${prefix}_write_requests_total`, "PUT and LIST requests to the store", ({ writeRequests }) => writeRequests),
  counter(`${prefix}_read_requests_total`, "GET requests to the store", ({ readRequests }) => readRequests),
];

export function* writeJournalMetrics(text: MetricsText, status: JournalStatus): MetricsPageSteps {
  yield* text.write(families, unlabelled(status));
}
