/**
 * The column `headers` of the outbox: a JSON list of `[name, value]`, whose value is text, `{ base64 }` or null.
 *
 * A row for a queue's scheduler has an object instead, such as `{"id":"mail-7","replace":true,"headers":[]}` or
 * `{"cancel":"mail-7"}`. So the table needs no further column, and a connector of 0.13 refuses and keeps such a row.
 */
import type { HeaderToWrite } from "@samsa/protocol/records";
import { isObject, type OptionValidationRule } from "../check-options.ts";
import { PlainJobIds } from "../queue/job-ids.ts";
import { type JobScheduling, jobNameRule, jobSchedulingRules } from "../queue/scheduler/job-events.ts";

export interface OutboxScheduling extends JobScheduling {
  /** The row is no job, but cancels the job with this id. */
  readonly cancel?: string;
}

export interface OutboxHeaders {
  readonly headers: readonly HeaderToWrite[];
  readonly scheduling?: OutboxScheduling | undefined;
}

const schedulingRules: ReadonlyMap<string, OptionValidationRule> = new Map(
  Object.entries({ ...jobSchedulingRules, cancel: jobNameRule }),
);

export function formatOutboxHeaders({ headers, scheduling }: OutboxHeaders): string | null {
  const formatValue = (value: HeaderToWrite["value"]): unknown =>
    value === null || typeof value === "string" ? value : { base64: Buffer.from(value).toString("base64") };
  const pairs = headers.map(({ key, value }) => [key, formatValue(value)]);
  if (scheduling !== undefined) return JSON.stringify({ ...scheduling, headers: pairs });
  return pairs.length === 0 ? null : JSON.stringify(pairs);
}

/** Returns the reason if the column has other JSON. Any program can have written the row. */
export function parseOutboxHeaders(json: string | null, queue: string): OutboxHeaders | string {
  const parsed: unknown = JSON.parse(json ?? "[]");
  const isForScheduler = isObject(parsed) && !Array.isArray(parsed);
  const { headers: pairs = [], ...fields } = (isForScheduler ? parsed : { headers: parsed }) as Record<string, unknown>;
  const headers = parsePairs(pairs);
  if (headers === undefined) return 'Its headers are not a list such as [["name", "value"]].';
  if (!isForScheduler) return { headers };
  const given = Object.entries(fields).filter(([, value]) => value !== null);
  for (const [name, value] of given) {
    const rule = schedulingRules.get(name);
    if (rule === undefined)
      return `Its headers have other fields than ${[...schedulingRules.keys()].join(", ")} and headers.`;
    if (!rule.admits(value)) return `The field ${name} of its headers is not ${rule.expected}.`;
  }
  const scheduling: OutboxScheduling = Object.fromEntries(given);
  const refusal = findSchedulingRefusal(queue, scheduling);
  if (refusal !== undefined) return `Its headers are refused: ${refusal}.`;
  return { headers, scheduling: given.length === 0 ? undefined : scheduling };
}

export function findSchedulingRefusal(queue: string, scheduling: OutboxScheduling): string | undefined {
  const plainIds = new PlainJobIds(queue);
  return scheduling.cancel === undefined
    ? plainIds.findAddRefusal(scheduling)
    : plainIds.findRefusal(scheduling.cancel);
}

function parsePairs(pairs: unknown): HeaderToWrite[] | undefined {
  if (!Array.isArray(pairs)) return undefined;
  const headers: HeaderToWrite[] = [];
  for (const pair of pairs) {
    const [key, value] = Array.isArray(pair) && pair.length === 2 ? pair : [];
    if (typeof key !== "string") return undefined;
    if (value === null || typeof value === "string") headers.push({ key, value });
    else if (typeof value.base64 === "string") headers.push({ key, value: Buffer.from(value.base64, "base64") });
    else return undefined;
  }
  return headers;
}
