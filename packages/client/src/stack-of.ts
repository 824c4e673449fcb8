/** Describes what a program has thrown, which need not be an Error. */
import { messageOf } from "@samsa/env";
import { isObject } from "./check-options.ts";

const causesMax = 5;
/** For each error, so that a long message leaves room for its stack and its causes. */
const partCharactersMax = 1000;

/** Never throws. */
export function messageOfThrown(thrown: unknown): string {
  try {
    if (!isObject(thrown) || Error.isError(thrown)) return String(messageOf(thrown));
    if ("message" in thrown && typeof thrown.message === "string") return thrown.message;
    const hasOwnText = thrown.toString !== undefined && thrown.toString !== Object.prototype.toString;
    return hasOwnText ? String(thrown) : JSON.stringify(thrown);
  } catch {
    return "an object that cannot be printed";
  }
}

export function withCauses(thrown: unknown): Set<unknown> {
  const errors = new Set([thrown]);
  for (const error of errors) {
    const { cause, errors: inner } = Object(error) as Partial<AggregateError>;
    for (const each of [cause, ...(Array.isArray(inner) ? inner : [])])
      if (each !== undefined && each !== null && errors.size <= causesMax) errors.add(each);
  }
  return errors;
}

/** Returns the stack of an error, followed by those of its causes. */
export function stackOf(thrown: unknown): string {
  const parts: string[] = [];
  for (const error of withCauses(thrown)) {
    const { name, stack } = Object(error) as Partial<Error>;
    const message = messageOfThrown(error).slice(0, partCharactersMax);
    const lines = typeof stack === "string" ? stack.split("\n") : [];
    // Firefox and Safari write a frame as `name@file:line:column`.
    const frames = lines.filter((line) => /^\s+at |^[^\s@]*@\S+:\d+$/.test(line)).join("\n");
    parts.push(
      `${typeof name === "string" ? `${name}: ` : ""}${message}\n${frames.slice(0, 2 * partCharactersMax)}`.trimEnd(),
    );
  }
  return parts.join("\nCaused by: ");
}
