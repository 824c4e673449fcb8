/** Reads the responses of an external catalog, and their error messages. */
import type { HttpResponse } from "@samsa/env";
import { parseJson } from "@samsa/values";

const wordsMax = 1000;

/** Returns undefined if the body is no JSON. */
export function parseJsonBody({ body }: HttpResponse): unknown {
  try {
    return parseJson(body.toString());
  } catch {
    return undefined;
  }
}

/** Returns the error message of Iceberg's protocol; undefined if the response is not from a catalog. */
export function catalogErrorMessageOf(response: HttpResponse): string | undefined {
  const { error } = (parseJsonBody(response) ?? {}) as { readonly error?: { readonly message?: unknown } };
  return typeof error?.message === "string" ? shortened(error.message) : undefined;
}

/** Returns the status and the server's words, also those of an OAuth server. */
export function describeErrorResponse(response: HttpResponse): string {
  const { error, error_description: description } = (parseJsonBody(response) ?? {}) as Readonly<
    Record<string, unknown>
  >;
  const ofOAuth = [error, description].filter((part) => typeof part === "string").join(": ");
  const words = catalogErrorMessageOf(response) ?? shortened(ofOAuth);
  return `HTTP ${response.status}${words === "" ? "" : ` ${words}`}`;
}

/** In one line, since it becomes part of a message. */
function shortened(words: string): string {
  return words
    .replaceAll(/\p{Cc}+/gu, " ")
    .trim()
    .slice(0, wordsMax);
}
