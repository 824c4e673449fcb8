/** Writes the problems of a standalone or embedded server to the status topic, where `samsa health` reads them. */
import { messageOf, sleep } from "@samsa/env";
import { compareSeverities, type ProblemSource, sqlReportAgeMsMax, sqlStatusNames } from "@samsa/health/problems";
import type { QueryEnvironment } from "../../../engine/running/running-query.ts";

/** A program can end on purpose, whereas a server is expected to run. */
export type ServiceHost = "server" | "program";

const checkIntervalMs = 2000;
/** With these, a report fits in a record. */
const limits = { problemsMax: 100, detailsMax: 2, detailLengthMax: 1000 };

/** Runs until the signal aborts, and then withdraws its report. */
export async function reportProblems(
  problems: ProblemSource,
  host: ServiceHost,
  { statusTopic: topic, world, logger }: QueryEnvironment,
  signal: AbortSignal,
): Promise<void> {
  const { clock, random } = world;
  const server = random.bytes(8).toString("hex");
  const warn = (error: unknown): void => {
    if (!signal.aborted) logger.warn(`The problems of this server are not reported: ${messageOf(error)}`);
  };
  let last = { text: "[]", writtenMs: 0 };
  async function report(): Promise<void> {
    const worst = (await problems.list()).toSorted(compareSeverities).slice(0, limits.problemsMax);
    const listed = worst.map((problem) => ({
      ...problem,
      details: problem.details.slice(0, limits.detailsMax).map((detail) => detail.slice(0, limits.detailLengthMax)),
    }));
    const [text, nowMs] = [JSON.stringify(listed), clock.monotonicMs()];
    const isAging = listed.length > 0 && nowMs - last.writtenMs > sqlReportAgeMsMax / 3;
    if (signal.aborted || (text === last.text && !isAging)) return;
    last = { text, writtenMs: nowMs };
    topic.set(server, sqlStatusNames.report, listed.length > 0 ? listed : undefined);
  }
  topic.onAcknowledge = (request) => void problems.acknowledge(request.queryId, request).then(report).catch(warn);
  signal.addEventListener("abort", () => topic.forget(server));
  for (;;) {
    await sleep(clock, checkIntervalMs, { signal, background: true });
    if (signal.aborted) return;
    if (host === "server" && topic.isLoaded && !topic.entriesOf("").has(sqlStatusNames.server))
      topic.set("", sqlStatusNames.server, true);
    await report().catch(warn);
  }
}
