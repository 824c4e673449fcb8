/** 0.6 gave the handlers of `run` a context and a long backlog. Calls in the form of 0.5 get neither. */
import { isReleaseUpTo, type Release } from "@samsa/env";
import type { HandlerContext } from "../consumer/running/attempt.ts";
import type { ConsumerRunOptions } from "../consumer/running/retries.ts";

type Handler<Item> = (record: Item, context: HandlerContext) => unknown;

function isCallSince06(handler: Handler<never>, options: ConsumerRunOptions, release: Release | undefined): boolean {
  const { attempts, backoffMs, backlogMsMax } = options;
  return release === "0.6" || handler.length > 1 || typeof (attempts ?? backoffMs ?? backlogMsMax) === "number";
}

/** The context would replace a default, as in `save(record, db = pool)`. A wrapper with `...args` has the length 0. */
export function withExpectedArguments<Item>(
  handler: Handler<Item>,
  options: ConsumerRunOptions,
  release: Release | undefined,
): Handler<Item> {
  if (isCallSince06(handler, options, release)) return handler;
  if (handler.length === 0 && !isReleaseUpTo(release, "0.5")) return handler;
  return (record) => (handler as (record: Item) => unknown)(record);
}

/** `close` works off the backlog, and a handler without a signal cannot shorten that. */
export function backlogMsMaxOf(
  handler: Handler<never>,
  options: ConsumerRunOptions,
  release: Release | undefined,
): number {
  return options.backlogMsMax ?? (isCallSince06(handler, options, release) ? 15_000 : 500);
}
