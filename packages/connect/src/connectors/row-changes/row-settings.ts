/** The settings that all sinks of rows have. */

import { createProblem, type Problem } from "@samsa/health/problems";
import { defaultUnavailablePlaceholder } from "@samsa/values";

export const rowSinkSettings = {
  "decode.keys": {
    type: "boolean",
    default: false,
    doc: "Whether a JSON string as a key loses its quotes, and the key of a SQL result becomes its columns.",
  },
  "unavailable.value.placeholder": {
    type: "string",
    default: defaultUnavailablePlaceholder,
    doc: "The placeholder for unchanged TOAST values.",
  },
} as const;

export const missingToastValuesProblem = (table: string): Problem =>
  createProblem(
    "values-missing",
    table,
    `Some rows of ${table} lack large values that the source did not send, because an update left them unchanged. Rows that the source has deleted or given another key meanwhile, for example during a snapshot or before a restarted sink repeats records, are corrected by their next record. If rows with such null values remain, reset the source's offsets to read all rows again. REPLICA IDENTITY FULL always sends them.`,
  );
