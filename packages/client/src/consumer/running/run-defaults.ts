/**
 * What `run` derives from the form of its call. A handler that declares the context, or a call with an option for retries
 * or for the backlog, gets the context and a long backlog.
 */
import type { HandlerContext } from "./attempt.ts";
import type { ConsumerRunOptions } from "./retries.ts";

type Handler<Item> = (record: Item, context: HandlerContext) => unknown;

function expectsContext(handler: Handler<never>, { attempts, backoffMs, backlogMsMax }: ConsumerRunOptions): boolean {
  return handler.length > 1 || typeof (attempts ?? backoffMs ?? backlogMsMax) === "number";
}

/** The context would replace a default, as in `save(record, db = pool)`. A wrapper with `...args` has the length 0. */
export function withExpectedArguments<Item>(handler: Handler<Item>, options: ConsumerRunOptions): Handler<Item> {
  if (expectsContext(handler, options) || handler.length === 0) return handler;
  return (record) => (handler as (record: Item) => unknown)(record);
}

/** `close` works off the backlog, and a handler without a signal cannot shorten that. */
export function backlogMsMaxOf(handler: Handler<never>, options: ConsumerRunOptions): number {
  return options.backlogMsMax ?? (expectsContext(handler, options) ? 15_000 : 500);
}
