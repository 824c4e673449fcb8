/** Writes a job or an event into the outbox table, in a transaction of the application's database. */
import type { HeaderToWrite } from "@samsa/protocol/records";
import { checkCall } from "../check-calls.ts";
import { checkOptions, isObject, type OptionRules, requiredRule } from "../check-options.ts";
import { functions } from "../generated/calls.ts";
import { KafkaError } from "../kafka-error.ts";
import { validateHeaders, validateKeyOrValue } from "../producer/placing/encoded-record.ts";
import { PlainJobIds } from "../queue/job-ids.ts";
import { refuseJobHeaders } from "../queue/job-record.ts";
import type { Queue } from "../queue/queue.ts";
import { type AddJobOptions, addJobOptionRules } from "../queue/queue-options.ts";
import { isScheduled, type JobScheduling, jobNameRule, jobSchedulingRules } from "../queue/scheduler/job-events.ts";
import type { Topic } from "../topic.ts";
import { json } from "../values/json.ts";
import { createTypeHeaderAppender } from "../values/type-headers.ts";
import { encodeValue, text, type ValueType } from "../values/value-type.ts";
import { type DatabaseTransaction, executeInTransaction } from "./database-transaction.ts";
import { findSchedulingRefusal, formatOutboxHeaders, type OutboxScheduling } from "./outbox-headers.ts";
import { outboxTable } from "./outbox-table.ts";

/** A job for `addToOutbox`. */
export interface OutboxJob<Value = unknown, Input = never> extends JobScheduling {
  /** The queue's name, whose values are then JSON, or a queue of `kafka.queue()`. */
  readonly queue: string | Queue<Value, Input>;
  readonly value: NoInfer<Value | Input>;
  /** The job does not start before this time has passed since the call; 0 by default. */
  readonly delayMs?: number;
  /** The headers of the job's record. */
  readonly headers?: AddJobOptions["headers"];
}

/** A cancellation for `addToOutbox`. It acts like `queue.cancel` when it is delivered. */
export interface OutboxCancellation {
  /** The queue's name, or a queue of `kafka.queue()`. */
  // biome-ignore lint/suspicious/noExplicitAny: a cancellation has no value.
  readonly queue: string | Queue<any, any>;
  /** The id of a job that has an own id, a group or a priority. */
  readonly cancel: string;
}

/** An event for `addToOutbox`. */
export interface OutboxEvent<Key = string, Value = unknown> {
  /** The topic's name, whose keys are then text and whose values are JSON, or a topic of `kafka.topic()`. */
  // biome-ignore lint/suspicious/noExplicitAny: the types that readers get do not matter.
  readonly topic: string | Topic<any, any, Key, Value>;
  /** Events with the same key keep their order. */
  readonly key?: NoInfer<Key> | null;
  readonly value: NoInfer<Value>;
  /** The headers of the record. It also gets the event's id as `samsa.event.id`. */
  readonly headers?: AddJobOptions["headers"];
}

interface Message {
  readonly kind: "job" | "event";
  readonly topic: string;
  readonly types: { readonly key: ValueType<unknown>; readonly value: ValueType<unknown> };
  readonly key?: unknown;
  readonly delayMs?: number | undefined;
  readonly scheduling?: JobScheduling | undefined;
}

const anyRule = { admits: () => true, expected: "anything" };
const destinationRule = requiredRule({
  admits: (given: unknown) => /^(?!_)[\w.-]{1,249}$/.test(nameOf(given) ?? ""),
  expected: "a name of at most 249 letters, digits and . _ - that does not begin with _",
});
const { delayMs: delayRule, headers: headersRule } = addJobOptionRules;
const jobRules: OptionRules<OutboxJob> = {
  ...jobSchedulingRules,
  queue: destinationRule,
  value: anyRule,
  delayMs: delayRule,
  headers: headersRule,
};
const cancellationRules: OptionRules<OutboxCancellation> = {
  queue: destinationRule,
  cancel: requiredRule(jobNameRule),
};
const eventRules: OptionRules<OutboxEvent> = {
  topic: destinationRule,
  key: anyRule,
  value: anyRule,
  headers: headersRule,
};

/**
 * Writes a job, its cancellation or an event in a transaction of the application's PostgreSQL database, and resolves with
 * the id of the job or event. The connector that copies the database delivers it once if the transaction commits. It needs
 * no connection to Kafka.
 * @example
 * await addToOutbox(transaction, { queue: "mails", value: { to: "ann@example.org" } });
 */
export async function addToOutbox<Value = unknown, Input = never, Key = string>(
  transaction: DatabaseTransaction,
  message: OutboxJob<Value, Input> | OutboxEvent<Key, Value> | OutboxCancellation,
): Promise<string> {
  checkCall(functions.addToOutbox, [transaction, message]);
  if (isObject(message) && "cancel" in message) return cancelJob(transaction, message);
  const { kind, topic, types, key, delayMs = 0, scheduling } = readMessage(message as OutboxJob | OutboxEvent);
  const encode = (part: "key" | "value", given: unknown): string | null => {
    const what = (): string => `the ${part} of ${kind === "job" ? "a job" : "an event"} for ${topic}`;
    const bytes = validateKeyOrValue(encodeValue(types[part], given, what), what);
    return bytes === null ? null : Buffer.from(bytes).toString("base64");
  };
  if (message.value === undefined) throw new KafkaError("BAD_VALUE", `addToOutbox: the value for ${topic} is missing`);
  const withTypes = createTypeHeaderAppender<readonly HeaderToWrite[]>(types);
  const headers = validateHeaders(message.headers, topic) ?? [];
  if (kind === "job") refuseJobHeaders("addToOutbox", headers);
  const isPlainJob = kind === "job" && scheduling === undefined;
  const rowId = isPlainJob ? new PlainJobIds(topic).create(createRowId()) : createRowId();
  await insertRow(transaction, {
    id: rowId,
    kind,
    topic,
    key: key === undefined || key === null ? null : encode("key", key),
    value: encode("value", message.value),
    headers: formatOutboxHeaders({ headers: withTypes(headers), scheduling }),
    delay_ms: delayMs > 0 ? delayMs : null,
  });
  return scheduling?.id ?? rowId;
}

async function cancelJob(transaction: DatabaseTransaction, message: OutboxCancellation): Promise<string> {
  checkOptions("addToOutbox", message, cancellationRules);
  const { queue, cancel } = message;
  checkScheduling(queue, { cancel });
  const headers = formatOutboxHeaders({ headers: [], scheduling: { cancel } });
  await insertRow(transaction, { id: createRowId(), kind: "job", topic: nameOf(queue), headers });
  return cancel;
}

/** It returns nothing, so the application's role needs only INSERT. */
const insertStatement = `INSERT INTO ${outboxTable} (id, kind, topic, key, value, headers, due_at)
   SELECT id, kind, topic, decode(key, 'base64'), decode(value, 'base64'), headers::json,
          clock_timestamp() + delay_ms * interval '1 millisecond'
     FROM json_to_record($1::text::json)
       AS given (id uuid, kind text, topic text, key text, value text, headers text, delay_ms float8)`;

// biome-ignore lint/style/noRestrictedGlobals: the call has no client, and so no world.
const createRowId = (): string => crypto.randomUUID();

async function insertRow(transaction: DatabaseTransaction, columns: object): Promise<void> {
  await executeInTransaction(transaction, insertStatement, JSON.stringify(columns));
}

function checkScheduling(queue: unknown, scheduling: OutboxScheduling): void {
  const refusal = findSchedulingRefusal(nameOf(queue) ?? "", scheduling);
  if (refusal !== undefined) throw new KafkaError("BAD_OPTION", `addToOutbox: ${refusal}`);
}

function readMessage(message: OutboxJob | OutboxEvent): Message {
  const defaults = { key: text as ValueType<unknown>, value: json<unknown>() };
  if ("queue" in message) {
    checkOptions("addToOutbox", message, jobRules);
    const { queue, delayMs, value: _, headers: __, ...options } = message;
    checkScheduling(queue, options);
    const scheduling = isScheduled(options) ? options : undefined;
    const value = typeof queue === "string" ? defaults.value : queue.valueType;
    return { kind: "job", topic: nameOf(queue) ?? "", types: { ...defaults, value }, delayMs, scheduling };
  }
  checkOptions("addToOutbox", message, eventRules);
  const { topic, key } = message;
  return { kind: "event", topic: nameOf(topic) ?? "", types: typeof topic === "string" ? defaults : topic, key };
}

function nameOf(destination: unknown): string | undefined {
  const name = typeof destination === "string" ? destination : (destination as { name?: unknown } | null)?.name;
  return typeof name === "string" ? name : undefined;
}
