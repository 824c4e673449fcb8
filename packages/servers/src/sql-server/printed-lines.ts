/** Formats the output of PRINT as plain lines. */
import { toKsqlErrorBody } from "./failure.ts";
import { delimitedMediaType } from "./media-types.ts";
import type { StreamingResponseFormat } from "./send-items.ts";

export const printTopicResponseFormat: StreamingResponseFormat<string> = {
  mediaType: delimitedMediaType,
  begin: "",
  item: (line) => `${line}\n`,
  heartbeat: "\n",
  end: () => "",
  failure: (error) => `${JSON.stringify(toKsqlErrorBody(error))}\n`,
};
