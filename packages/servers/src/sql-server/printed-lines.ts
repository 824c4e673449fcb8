/** Formats the output of PRINT as plain lines. */
import { errorResponseOf } from "./failure.ts";
import { delimited } from "./media-types.ts";
import type { ResponseFormat } from "./send-items.ts";

export const printTopicFormat: ResponseFormat<string> = {
  mediaType: delimited,
  begin: "",
  item: (line) => `${line}\n`,
  end: () => "",
  failure: (error) => `${JSON.stringify(errorResponseOf(error))}\n`,
};
