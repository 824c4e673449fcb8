/**
 * Explains from its measurements why a live query is slow. A quick query has no findings. A *run* is one execution of
 * the query's SELECT, and its *inputs* are the different sets of values with which subscribers use it.
 */
import { readableDuration } from "@samsa/env";
import type { Finding, MeasuredSource, MeasuredStatement } from "./report.ts";

/** The thresholds at which a figure is worth a finding. An idle connector reports every 10 seconds. */
const notable = {
  rowsRead: 1000,
  readPerReturned: 10,
  rowsReturned: 1000,
  runMs: 100,
  waitMs: 100,
  sourceDelayMs: 1000,
  behindMs: 15_000,
  loadingMs: 1000,
  inputs: 20,
};

const count = (value: number): string => value.toLocaleString("en");
const time = (ms: number): string => (ms < 1000 ? `${Math.round(ms)} ms` : readableDuration(ms));

export function findingsOf(statement: MeasuredStatement): Finding[] {
  return [...ofState(statement), ...ofSources(statement), ...ofRuns(statement), ...ofWaits(statement)];
}

function ofState({ state, stateMs, stateSubscribers, subscribers, lastFailure, kind }: MeasuredStatement): Finding[] {
  const share =
    stateSubscribers < subscribers ? ` for ${count(stateSubscribers)} of ${count(subscribers)} subscribers` : "";
  const failure = lastFailure === null ? "" : ` ${lastFailure.message}`;
  if (state === "failed" || kind === "unplanned")
    return [{ code: "failed", message: `It has failed${share}.${failure}` }];
  if (state !== "loading" || stateMs < notable.loadingMs) return [];
  const reason = lastFailure !== null && lastFailure.agoMs <= stateMs ? failure : "";
  return [{ code: "loading", message: `It has been loading for ${time(stateMs)}${share}.${reason}` }];
}

function ofSources({ sources, state, recent: { sourceDelayMs } }: MeasuredStatement): Finding[] {
  const messages = state === "closed" ? [] : sources.flatMap((source) => problemOfSource(source) ?? []);
  if (messages.length === 0 && sourceDelayMs !== null && sourceDelayMs.median >= notable.sourceDelayMs)
    messages.push(`A change takes ${time(sourceDelayMs.median)} to reach its sources on this server.`);
  return messages.map((message) => ({ code: "source-behind", message }));
}

function problemOfSource({ name, behindMs, warning }: MeasuredSource): string | undefined {
  if (warning === "view-stopped") return `Its source ${name} is stopped.`;
  if (warning !== null && warning !== "view-stale") return `Its source ${name} is known to be wrong.`;
  if (behindMs === null) return `Its source ${name} has not finished its first read.`;
  if (behindMs >= notable.behindMs) return `Its source ${name} is ${time(behindMs)} behind.`;
  return warning === "view-stale" ? `Its source ${name} is not current.` : undefined;
}

function ofRuns(statement: MeasuredStatement): Finding[] {
  const { rowsRead, rowsReturned, runMs } = statement.recent;
  const [read, returned] = [rowsRead?.max ?? 0, rowsReturned?.max ?? 0];
  const findings: Finding[] = [];
  if (read >= notable.rowsRead && read > notable.readPerReturned * returned) findings.push(ofReads(statement, read));
  if (statement.temporaryViews > 0) {
    const message = "It reads too much for runs, so it is kept in memory as a temporary view, which loads its sources.";
    findings.push({ code: "temporary-view", message });
  }
  if (returned >= notable.rowsReturned)
    findings.push({ code: "large-result", message: `It returns up to ${count(returned)} rows. Add a LIMIT.` });
  if (findings.length === 0 && runMs !== null && runMs.median >= notable.runMs) {
    const message = `A run takes ${time(runMs.median)} for few rows. Its expressions are costly, or a server is busy.`;
    findings.push({ code: "slow-run", message });
  }
  return findings;
}

function ofReads({ sources, advice, recent }: MeasuredStatement, read: number): Finding {
  const [largest] = sources.toSorted((one, other) => (other.rowsRead?.max ?? 0) - (one.rowsRead?.max ?? 0));
  const returned = recent.rowsReturned === null ? "" : ` to return ${count(recent.rowsReturned.max)}`;
  const most = sources.length > 1 ? `, most of them from ${largest?.name}` : "";
  const fact = `It reads up to ${count(read)} rows${returned}${most}.`;
  if (sources.some(({ hasNewIndex }) => hasNewIndex))
    return { code: "new-index", message: `${fact} It has not run since a new index was built.` };
  if (advice.length === 0)
    return {
      code: "many-rows-read",
      message: `${fact} No index is known to help. Narrow it, or follow a materialized view.`,
    };
  const extension = advice.join().includes("gin_trgm_ops") ? " after CREATE EXTENSION pg_trgm" : "";
  const place = largest?.isImported
    ? `Create it in your database${extension}. Without samsa dev, then import the table again.`
    : "Create it on the SQL server.";
  return { code: "missing-index", message: `${fact} An index is missing. ${place}` };
}

function ofWaits({ inputs, recent: { waitMs } }: MeasuredStatement): Finding[] {
  if (waitMs === null || waitMs.median < notable.waitMs) return [];
  const fact = `After a change it waits ${time(waitMs.median)} for its run.`;
  if (inputs < notable.inputs)
    return [{ code: "waiting", message: `${fact} Other runs come first, and costly ones are spaced out.` }];
  const cause = `It has ${count(inputs)} different inputs, and each runs separately.`;
  return [
    { code: "many-inputs", message: `${fact} ${cause} Let pages share their values, or follow a materialized view.` },
  ];
}
