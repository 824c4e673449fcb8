/** Streams the rows of a query, or the lines of PRINT, in the format that the client has requested. */
import type { FastifyReply } from "fastify";
import type { LongAnswer } from "./long-answer.ts";

export interface Form<Item> {
  readonly mediaType: string;
  readonly begin: string;
  readonly item: (item: Item) => string;
  readonly end: () => string;
  /** Replaces the end of the response after an error. */
  readonly failure: (error: unknown) => string;
}

export async function sendItems<Item>(
  reply: FastifyReply,
  answer: LongAnswer,
  { items, form }: { readonly items: AsyncIterable<Item>; readonly form: Form<Item> },
): Promise<void> {
  const { signal } = answer;
  answer.begin(reply, form.mediaType);
  let last: string;
  try {
    await answer.send(form.begin);
    for await (const item of items) {
      await answer.send(form.item(item));
      if (signal.aborted) break;
    }
    last = signal.aborted ? form.failure(signal.reason) : form.end();
  } catch (error) {
    last = form.failure(signal.aborted ? signal.reason : error);
  }
  answer.end(last);
}
