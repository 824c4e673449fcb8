/** How a sub-command of `samsa sql` reaches the server. It takes the options of its parent. */
import type { Command } from "commander";
import { StartError } from "../calling/start-error.ts";
import { addServerOptions, findServer, type ServerOptions, sidecarServerKinds } from "../servers/find-server.ts";
import { SqlRestClient } from "../sql-prompt/sql-service.ts";
import type { Terminal } from "../terminal/terminal.ts";

export function addSqlServerOptions(command: Command): Command {
  return addServerOptions(command, sidecarServerKinds.sql).option(
    "--url <address>",
    "the address of the SQL server; by default that of the cluster",
  );
}

export async function withSqlServer<Result>(
  command: Command,
  terminal: Terminal,
  use: (service: SqlRestClient) => Promise<Result>,
): Promise<Result> {
  const options = command.optsWithGlobals<ServerOptions & { readonly url?: string }>();
  await using found = await findServer(options.url, {
    kind: sidecarServerKinds.sql,
    options,
    terminal,
    urlOption: "--url",
  });
  const service = new SqlRestClient(found.url, found.access);
  if (!(await service.hasPostgresqlDialect()))
    throw new StartError(`${service.address} is no SQL server of Samsa, which this command needs.`);
  return await use(service);
}
