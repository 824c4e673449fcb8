/** Formats the output of PRINT as plain lines. */
import { failureOf } from "./failure.ts";
import { delimited } from "./media-types.ts";
import type { Form } from "./send-items.ts";

export const printedLines: Form<string> = {
  mediaType: delimited,
  begin: "",
  item: (line) => `${line}\n`,
  end: () => "",
  failure: (error) => `${JSON.stringify(failureOf(error))}\n`,
};
