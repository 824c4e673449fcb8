/** Writes a job or an event into the outbox table, in a transaction of the application's database. */
import type { HeaderToWrite } from "@samsa/protocol/records";
import { checkCall } from "../check-calls.ts";
import { checkOption, checkOptions, type OptionRules, objectRule, requiredRule } from "../check-options.ts";
import { functions } from "../generated/calls.ts";
import { KafkaError } from "../kafka-error.ts";
import { validateHeaders, validateKeyOrValue } from "../producer/placing/encoded-record.ts";
import type { Queue } from "../queue/queue.ts";
import { type AddJobOptions, addJobOptionRules } from "../queue/queue-options.ts";
import type { Topic } from "../topic.ts";
import { json } from "../values/json.ts";
import { createTypeHeaderAppender } from "../values/type-headers.ts";
import { encodeValue, text, type ValueType } from "../values/value-type.ts";
import { type DatabaseTransaction, executeInTransaction } from "./database-transaction.ts";
import { formatOutboxHeaders } from "./outbox-headers.ts";
import { outboxTable } from "./outbox-table.ts";

/** A job for `addToOutbox`. */
export interface OutboxJob<Value = unknown, Input = never> {
  /** The queue's name, whose values are then JSON, or a queue of `kafka.queue()`. */
  readonly queue: string | Queue<Value, Input>;
  readonly value: NoInfer<Value | Input>;
  /** The job does not start before this time has passed since the call; 0 by default. */
  readonly delayMs?: number;
  /** The headers of the job's record. */
  readonly headers?: AddJobOptions["headers"];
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
}

const anyRule = { admits: () => true, expected: "anything" };
const destinationRule = requiredRule({
  admits: (given: unknown) => /^(?!_)[\w.-]{1,249}$/.test(nameOf(given) ?? ""),
  expected: "a name of at most 249 letters, digits and . _ - that does not begin with _",
});
const { delayMs: delayRule, headers: headersRule } = addJobOptionRules;
const jobRules: OptionRules<OutboxJob> = {
  queue: destinationRule,
  value: anyRule,
  delayMs: delayRule,
  headers: headersRule,
};
const eventRules: OptionRules<OutboxEvent> = {
  topic: destinationRule,
  key: anyRule,
  value: anyRule,
  headers: headersRule,
};

/**
 * Writes a job or an event in a transaction of the application's PostgreSQL database, and resolves with its id. The
 * connector that copies the database delivers it once if the transaction commits. It needs no connection to Kafka.
 * @example
 * await addToOutbox(transaction, { queue: "mails", value: { to: "ann@example.org" } });
 */
export async function addToOutbox<Value = unknown, Input = never, Key = string>(
  transaction: DatabaseTransaction,
  message: OutboxJob<Value, Input> | OutboxEvent<Key, Value>,
): Promise<string> {
  checkCall(functions.addToOutbox, [transaction, message]);
  checkOption("addToOutbox", "transaction", transaction, requiredRule(objectRule));
  const { kind, topic, types, key, delayMs = 0 } = readMessage(message as OutboxJob | OutboxEvent);
  const encode = (part: "key" | "value", given: unknown): string | null => {
    const what = (): string => `the ${part} of ${kind === "job" ? "a job" : "an event"} for ${topic}`;
    const bytes = validateKeyOrValue(encodeValue(types[part], given, what), what);
    return bytes === null ? null : Buffer.from(bytes).toString("base64");
  };
  if (message.value === undefined) throw new KafkaError("BAD_VALUE", `addToOutbox: the value for ${topic} is missing`);
  const withTypes = createTypeHeaderAppender<readonly HeaderToWrite[]>(types);
  const row = {
    // biome-ignore lint/style/noRestrictedGlobals: the call has no client, and so no world.
    id: crypto.randomUUID(),
    kind,
    topic,
    key: key === undefined || key === null ? null : encode("key", key),
    value: encode("value", message.value),
    headers: formatOutboxHeaders(withTypes(validateHeaders(message.headers, topic) ?? [])),
    delay_ms: delayMs > 0 ? delayMs : null,
  };
  await executeInTransaction(transaction, insertStatement, JSON.stringify(row)).catch((error: unknown) => {
    throw explainMissingTable(error);
  });
  return row.id;
}

/** It returns nothing, so the application's role needs only INSERT. */
const insertStatement = (row: string): string =>
  `INSERT INTO ${outboxTable} (id, kind, topic, key, value, headers, due_at)
   SELECT id, kind, topic, decode(key, 'base64'), decode(value, 'base64'), headers::json,
          clock_timestamp() + delay_ms * interval '1 millisecond'
     FROM json_to_record(${row}::json)
       AS given (id uuid, kind text, topic text, key text, value text, headers text, delay_ms float8)`;

function readMessage(message: OutboxJob | OutboxEvent): Message {
  const defaults = { key: text as ValueType<unknown>, value: json<unknown>() };
  if ("queue" in message) {
    checkOptions("addToOutbox", message, jobRules);
    const { queue, delayMs } = message;
    const value = typeof queue === "string" ? defaults.value : queue.valueType;
    return { kind: "job", topic: nameOf(queue) ?? "", types: { ...defaults, value }, delayMs };
  }
  checkOptions("addToOutbox", message, eventRules);
  const { topic, key } = message;
  return { kind: "event", topic: nameOf(topic) ?? "", types: typeof topic === "string" ? defaults : topic, key };
}

function nameOf(destination: unknown): string | undefined {
  const name = typeof destination === "string" ? destination : (destination as { name?: unknown } | null)?.name;
  return typeof name === "string" ? name : undefined;
}

/** Other errors stay as they are, since applications retry transactions by their codes. */
function explainMissingTable(error: unknown): unknown {
  const { code, cause, message } = (error ?? {}) as { code?: unknown; cause?: { code?: unknown }; message?: unknown };
  // Drizzle has PostgreSQL's error as the cause, and Prisma has its code in the message.
  const isMissing = (cause?.code ?? code) === "42P01" || (code === "P2010" && String(message).includes("42P01"));
  if (!isMissing) return error;
  const remedy = "Create it in a migration, with the statements in outboxStatements of samsa/client";
  return new KafkaError("BAD_OPTION", `The database has no table ${outboxTable}. ${remedy}`, { cause: cause ?? error });
}
