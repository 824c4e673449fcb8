/**
 * `samsa dev [url]`: a node with a worker and a SQL server, which follows the project's database and `samsa.sql` until a
 * signal stops it. The servers' processes end with this one, and each connector's slot with its connection.
 */
import { existsSync } from "node:fs";
import { userInfo } from "node:os";
import { join, resolve } from "node:path";
import { Kafka } from "@samsa/client";
import { resolveFromCallerDirectory } from "@samsa/commands/calling";
import type { Description } from "@samsa/commands/deploy";
import { readTextFile } from "@samsa/commands/properties";
import { processTerminal } from "@samsa/commands/terminal";
import { type Logger, silentLogger } from "@samsa/env";
import { admitOnlyOwnAccount, ownAccountVariable } from "@samsa/env/own-account";
import { createLogWriter } from "@samsa/servers/log-lines";
import { stopOnSignals } from "@samsa/servers/stop-on-signals";
import { describeDatabase, findDatabase } from "../dev/database-url.ts";
import { DevDescription } from "../dev/dev-description.ts";
import { DevOutput } from "../dev/dev-output.ts";
import { DevSession } from "../dev/dev-session.ts";
import { DevSource } from "../dev/dev-source.ts";
import { expandVariable, readVariableSources } from "../dev/env-files.ts";
import type { DescriptionOptions } from "../dev/first-description.ts";
import { onNpxKill } from "../dev/npx-kill.ts";
import { choosePorts } from "../dev/ports.ts";
import { planSource } from "../dev/source-plan.ts";
import { startNode } from "../start/start-node.ts";

export interface DevOptions extends DescriptionOptions {
  readonly port?: number;
  readonly directory?: string;
  readonly allAccounts?: true;
  readonly json?: true;
  readonly verbose?: true;
}

/** Resolves when it has stopped. Rejects with `StartError` if it cannot start. */
export async function runDevCommand(argument: string | undefined, options: DevOptions): Promise<void> {
  const project = resolveFromCallerDirectory(".");
  const database = findDatabase(argument, readVariableSources(project, process.env), systemUser());
  const output = new DevOutput(processTerminal, options.json === true);
  const description = new DevDescription(
    { ...options, url: database.url, isOfProject: argument === undefined },
    output,
  );
  const planOf = (version: Description) => planSource(database.url, version, (path) => readCertificate(project, path));
  const { config, secrets, mainSchema } = planOf(description.current);
  const ports = await choosePorts(options.port);
  const stopping = new AbortController();
  const { signal } = stopping;
  const stopped = new Promise((resolve) => signal.addEventListener("abort", resolve));
  stopOnSignals(async () => stopping.abort(), silentLogger);
  onNpxKill(() => stopping.abort());
  processTerminal.onOutputError?.(() => stopping.abort());
  output.print("database", `${describeDatabase(database.url)}, from ${database.origin}`);
  const logger = createNodeLogger(options);
  Object.assign(process.env, secrets, { [ownAccountVariable]: options.allAccounts ? "" : "true" });
  if (!options.allAccounts) admitOnlyOwnAccount(logger);
  {
    await using node = await startNode({
      port: ports.broker,
      consolePort: ports.console,
      ...(options.directory !== undefined && { directory: join(options.directory, "data") }),
      logger,
      properties: {
        "samsa.sql.port": String(ports.sql),
        "samsa.sql.await.import": "true",
        "samsa.pg.port": String(ports.pg),
        "samsa.connect.port": String(ports.connect),
        "samsa.connect.temporary.slots": "true",
        "samsa.connect.secret.env": Object.keys(secrets).join(),
      },
    });
    const { connectAddress = "", sqlAddress = "", consoleAddress = "" } = node;
    const source = await DevSource.open(connectAddress, config);
    if ((source.keptPrefix ?? description.current.name) !== description.current.name)
      output.print(
        "warning",
        `The topics in ${options.directory} begin with "${source.keptPrefix}.". Delete it to get the names of production.`,
      );
    await using kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
    const session = new DevSession({
      source,
      output,
      sqlAddress,
      consoleAddress,
      mainSchema,
      description,
      configOf: (version) => planOf(version).config,
      lookUp: (name) => expandVariable(name, readVariableSources(project, process.env)),
      admin: kafka.admin(),
      signal,
    });
    // A request to a database that does not respond must not delay the stop.
    await Promise.race([session.run(), stopped]).finally(() => stopping.abort());
  }
  output.print("stopped", "Samsa no longer reads the database.");
}

/** A container's user can have no name. */
function systemUser(): string {
  try {
    return userInfo().username;
  } catch {
    return "postgres";
  }
}

/** Prisma resolves the path from its own directory. */
function readCertificate(project: string, path: string): string {
  const ofPrisma = resolve(project, "prisma", path);
  return readTextFile(!existsSync(resolve(project, path)) && existsSync(ofPrisma) ? ofPrisma : path);
}

function createNodeLogger({ verbose }: DevOptions): Logger {
  const write = (line: string): void => void process.stderr.write(line);
  const level = verbose ? "info" : "error";
  return createLogWriter({ level, format: "pretty", colors: false, write, now: () => new Date() });
}
