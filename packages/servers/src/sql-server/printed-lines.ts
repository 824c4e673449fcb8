/** Formats the output of PRINT as plain lines. */
import { ksqlErrorBodyOf } from "./failure.ts";
import { delimitedMediaType } from "./media-types.ts";
import type { StreamingResponseFormat } from "./send-items.ts";

export const printTopicFormat: StreamingResponseFormat<string> = {
  mediaType: delimitedMediaType,
  begin: "",
  item: (line) => `${line}\n`,
  end: () => "",
  failure: (error) => `${JSON.stringify(ksqlErrorBodyOf(error))}\n`,
};
