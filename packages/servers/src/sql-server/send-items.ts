/** Streams the rows of a query, or the lines of PRINT, in the format that the client has requested. */
import type { QueryResult, ResultRow } from "@samsa/sql";
import type { FastifyReply } from "fastify";
import type { StreamingResponse } from "./streaming-response.ts";

export interface StreamingResponseFormat<Item> {
  readonly mediaType: string;
  readonly begin: string;
  readonly item: (item: Item) => string;
  /** Whitespace that may stand between two items. */
  readonly heartbeat: string;
  readonly end: () => string;
  /** Replaces the end of the response after an error. */
  readonly failure: (error: unknown) => string;
}

export interface RowsResponseFormat extends StreamingResponseFormat<ResultRow> {
  /** Adds the separators of the format to an object in JSON. */
  readonly message: (json: string) => string;
}

/**
 * ksqlDB's clients fail on items that they do not know, so rows with errors are only described with `?warnings=true`.
 * All clients get their number in a trailer.
 */
export function streamRows(
  reply: FastifyReply,
  response: StreamingResponse,
  result: QueryResult,
  form: RowsResponseFormat,
): Promise<boolean> {
  const { rows: items, kind, problems } = result;
  const trailers = () => (problems?.count ? { "samsa-row-errors": String(problems.count) } : undefined);
  if ((reply.request.query as { readonly warnings?: string }).warnings !== "true")
    return streamResponseItems(reply, response, { items, form, trailers });
  const warningOf = (warning: string | undefined) =>
    warning === undefined ? "" : form.message(JSON.stringify({ warning }));
  if (kind === "push") problems?.listen((warning) => void response.send(warningOf(warning), Number.POSITIVE_INFINITY));
  const end = () => warningOf(problems?.summary) + form.end();
  return streamResponseItems(reply, response, { items, form: { ...form, end }, trailers });
}

interface Items<Item> {
  readonly items: AsyncIterable<Item>;
  readonly form: StreamingResponseFormat<Item>;
  readonly trailers?: () => Readonly<Record<string, string>> | undefined;
}

/** Returns false if the response has ended with an error. */
export async function streamResponseItems<Item>(
  reply: FastifyReply,
  response: StreamingResponse,
  { items, form, trailers }: Items<Item>,
): Promise<boolean> {
  const { signal } = response;
  response.begin(reply, form.mediaType, form.heartbeat);
  let last: string;
  let isComplete = false;
  try {
    await response.send(form.begin);
    for await (const item of items) {
      await response.send(form.item(item));
      if (signal.aborted) break;
    }
    isComplete = !signal.aborted;
    last = signal.aborted ? form.failure(signal.reason) : form.end();
  } catch (error) {
    last = form.failure(signal.aborted ? signal.reason : error);
  }
  response.end(last, trailers?.());
  return isComplete;
}
