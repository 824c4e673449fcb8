/** Reads the responses of an external catalog, and their error messages. */
import type { HttpResponse } from "@samsa/env";
import { parseJson } from "@samsa/values";

const wordsMax = 1000;

/** Returns undefined if the body is no JSON. */
export function jsonIn({ body }: HttpResponse): unknown {
  try {
    return parseJson(body.toString());
  } catch {
    return undefined;
  }
}

/** Returns the error message of Iceberg's protocol; undefined if the response is not from a catalog. */
export function messageIn(answer: HttpResponse): string | undefined {
  const { error } = (jsonIn(answer) ?? {}) as { readonly error?: { readonly message?: unknown } };
  return typeof error?.message === "string" ? shortened(error.message) : undefined;
}

/** Returns the status and the server's words, also those of an OAuth server. */
export function wordsOf(answer: HttpResponse): string {
  const { error, error_description: description } = (jsonIn(answer) ?? {}) as Readonly<Record<string, unknown>>;
  const ofOAuth = [error, description].filter((part) => typeof part === "string").join(": ");
  const words = messageIn(answer) ?? shortened(ofOAuth);
  return `HTTP ${answer.status}${words === "" ? "" : ` ${words}`}`;
}

/** In one line, since it becomes part of a message. */
function shortened(words: string): string {
  return words
    .replaceAll(/\p{Cc}+/gu, " ")
    .trim()
    .slice(0, wordsMax);
}
