/**
 * The process of `samsa sql server`: joins its service, authenticates users, and serves requests until a signal stops
 * it.
 */

import { callersPath, StartError } from "@samsa/commands/calling";
import { ownFunctions } from "@samsa/commands/own-functions";
import { createRealWorld, type World } from "@samsa/env";
import { openService } from "@samsa/sql";
import { clusterLogin } from "../http-security/cluster-login.ts";
import { People } from "../http-security/people.ts";
import { isFree } from "../process/free-ports.ts";
import { logToOutput } from "../process/log-lines.ts";
import { serveUntilSignal } from "../server-setup/serve-until-signal.ts";
import type { ServerSetup } from "../server-setup/setup.ts";
import { setupOfFile } from "../server-setup/setup-of-file.ts";
import { setupOfNode } from "../server-setup/setup-of-node.ts";
import { usualSqlPort } from "../settings/server-keys.ts";
import { serverAsker } from "./ask-server.ts";
import type { SqlServerCommandOptions } from "./command.ts";
import { connectAsker } from "./connect-asker.ts";
import { readRules } from "./people/read-rules.ts";
import { signInAt } from "./people/sign-in.ts";
import { registryOptions } from "./registry-options.ts";
import { createSqlServer } from "./server.ts";

/** Resolves when the server has stopped. */
export async function runSqlServer(options: SqlServerCommandOptions): Promise<void> {
  process.title = "samsa sql server";
  const logger = logToOutput(options.logLevel, options.logFormat);
  const world = createRealWorld({ logger });
  const setup = await setupOf(options, world);
  const { host, port, own, people: connection, voucher, certificate } = setup;
  if (!(await isFree(host, port)))
    throw new StartError(`Port ${port} is in use, perhaps by another SQL server. Choose another with --port NUMBER.`);
  const { serviceId, endpoint } = options;
  const tls = certificate && (() => certificate.clientTls);
  const registry = await registryOptions(options, setup, world);
  const askConnectFor = connectAsker(options, setup);
  await using engine = await openService({
    ...own,
    serviceId,
    stateDirectory: callersPath(options.stateDirectory),
    functions: options.functions === undefined ? [] : await ownFunctions(options.functions),
    askServer: serverAsker({ tls }),
    readRules,
    logger,
    ...(endpoint === undefined ? {} : { endpoint }),
    ...(registry === undefined ? {} : { registry }),
    ...(askConnectFor === undefined ? {} : { askConnect: askConnectFor() }),
  });
  const people = connection && new People({ clock: world.clock, logIn: clusterLogin(connection, voucher) });
  const signIn = people && signInAt(engine, people, { tls, askConnectFor });
  const server = createSqlServer({ engine, certificate, signIn });
  await serveUntilSignal(server, {
    setup,
    logger,
    close: async () => people?.close(),
    ready: async () => ({ message: "The SQL server is ready", service: serviceId, signIn: people !== undefined }),
  });
}

function setupOf(options: SqlServerCommandOptions, world: World): Promise<ServerSetup> {
  if (options.besideNode === true) return setupOfNode();
  const { commandConfig, bootstrapServer: brokers, host, port } = options;
  return setupOfFile(commandConfig, { brokers, host, port, usualPort: usualSqlPort }, world);
}
