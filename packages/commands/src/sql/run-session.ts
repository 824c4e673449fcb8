/** What `samsa sql` and `samsa psql` share: connects, and runs scripts, the standard input or a prompt. */
import { dialectNameUnlessAuto } from "@samsa/sql/dialects";
import { StartError } from "../calling/start-error.ts";
import { propertiesFromPairsAndFile } from "../cluster-command/properties.ts";
import { findServer, type ServerOptions, sidecarServerKinds } from "../servers/find-server.ts";
import { runSqlPrompt } from "../sql-prompt/prompt.ts";
import { SqlPromptScreen } from "../sql-prompt/screen.ts";
import { SqlRestClient } from "../sql-prompt/sql-service.ts";
import { SqlSession } from "../sql-prompt/sql-session.ts";
import { stripBom } from "../terminal/lines.ts";
import type { Terminal } from "../terminal/terminal.ts";

export type SqlScript = { readonly text: string } | { readonly path: string } | "input";

interface SessionRequest {
  readonly address: string | undefined;
  readonly scripts: readonly SqlScript[];
  /** Each is `name=value`. */
  readonly variables: readonly string[] | undefined;
  /** By default PostgreSQL's, if the server has it. */
  readonly dialect?: string | undefined;
}

export async function runSqlSession(
  { address, scripts, variables = [], dialect }: SessionRequest,
  options: ServerOptions & { readonly json?: true },
  terminal: Terminal,
): Promise<void> {
  await using found = await findServer(address, {
    kind: sidecarServerKinds.sql,
    options,
    terminal,
    urlOption: "The argument ADDRESS",
  });
  const service = new SqlRestClient(found.url, found.access);
  const hasDialects = await service.hasPostgresqlDialect();
  if (!hasDialects && dialectNameUnlessAuto(dialect) !== undefined)
    throw new StartError(`${service.address} lacks the dialect ${dialect}. Use samsa sql without --dialect.`);
  const screen = new SqlPromptScreen(terminal, options.json === true);
  const session = new SqlSession(service, screen, hasDialects ? (dialect ?? "postgresql") : undefined);
  await using _closing = { [Symbol.asyncDispose]: () => session.close() };
  for (const [name, value] of propertiesFromPairsAndFile(variables)) session.define(name, value);
  const { keyboard } = terminal;
  if (keyboard !== undefined && scripts.length === 0) return await runSqlPrompt({ keyboard, service, session, screen });
  if (scripts.length > 0 && !scripts.includes("input"))
    session.standardInput = { [Symbol.asyncIterator]: () => stripBom(terminal.input) };
  const stop = new AbortController();
  const ignoreNoMore = terminal.onInterrupt(() => stop.abort());
  for (const script of scripts.length === 0 ? ["input" as const] : scripts) {
    if (stop.signal.aborted || session.hasQuit) break;
    if (script === "input") await session.runScript(stripBom(terminal.input), stop.signal, "input");
    else
      await ("text" in script ? session.runText(script.text, stop.signal) : session.runFile(script.path, stop.signal));
  }
  ignoreNoMore();
}
