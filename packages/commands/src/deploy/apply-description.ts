/** Sends a description to a SQL server, after its secrets were put into it. */
import type { ApplyEvent } from "@samsa/sql";
import { StartError } from "../calling/start-error.ts";
import type { SqlRestClient } from "../sql-prompt/sql-service.ts";
import { descriptionFile } from "./description.ts";

/** An error of the server ends with the line of the text and a caret. That line can have a password. */
const quotedLine = /\n[^\n]*\n\s*\^+\s*$/;

export async function* applyDescription(
  sql: SqlRestClient,
  request: { readonly ksql: string; readonly dryRun?: boolean; readonly drop?: boolean },
): AsyncGenerator<ApplyEvent> {
  try {
    yield* sql.apply(request, descriptionFile);
  } catch (error) {
    throw error instanceof StartError ? new StartError(error.message.replace(quotedLine, "")) : error;
  }
}
