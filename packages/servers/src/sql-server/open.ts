/** Opens the SQL server: joins its service, and runs the queries of its statements. */
import { resolveFromCallerDirectory } from "@samsa/commands/calling";
import { loadCustomFunctions } from "@samsa/commands/custom-functions";
import { openService } from "@samsa/sql";
import { listenAt } from "../http-security/api-server.ts";
import type { OpenServer, ServerContext } from "../server-setup/setup.ts";
import { serverAsker } from "./ask-server.ts";
import type { SqlServerOptions } from "./command.ts";
import { connectAsker } from "./connect-asker.ts";
import { readRules } from "./people/read-rules.ts";
import { signInAt } from "./people/sign-in.ts";
import { registryOptions } from "./registry-options.ts";
import { createSqlServer } from "./server.ts";

export async function open(context: ServerContext, options: SqlServerOptions): Promise<OpenServer> {
  const { world, own, people, certificate, siblings, http } = context;
  const { serviceId, endpoint } = options;
  const tls = certificate && (() => certificate.clientTls);
  const registry = await registryOptions(options, siblings.get("registry"), world);
  const askConnectFor = connectAsker(options, siblings.get("connect"));
  const engine = await openService({
    ...own,
    serviceId,
    stateDirectory: resolveFromCallerDirectory(options.stateDirectory),
    functions: options.functions === undefined ? [] : await loadCustomFunctions(options.functions),
    forwardQuery: serverAsker({ tls }),
    readRules,
    logger: world.logger,
    ...(endpoint === undefined ? {} : { endpoint }),
    ...(registry === undefined ? {} : { registry }),
    ...(askConnectFor === undefined ? {} : { sendToConnect: askConnectFor() }),
  });
  const server = createSqlServer({
    ...http,
    engine,
    signIn: people && signInAt(engine, people, { tls, askConnectFor }),
  });
  return {
    listen: (address) => listenAt(server, address),
    ready: async () => ({ message: "The SQL server is ready", service: serviceId, signIn: people !== undefined }),
    async close() {
      await server.close();
      await engine[Symbol.asyncDispose]();
    },
  };
}
