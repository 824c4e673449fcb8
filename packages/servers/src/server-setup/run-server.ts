/** The life of every server, beside a node or alone: open, listen, report, and stop after a signal. */

import { StartError } from "@samsa/commands/calling";
import { sleep } from "@samsa/env";
import { createServerAudit } from "../audit/server-audit.ts";
import { type ServerDefinition, serverAddressKeys } from "../definition/define-server.ts";
import type { MessageFromServer, MetricsRequestMessage } from "../definition/messages.ts";
import { createClusterLogin } from "../http-security/cluster-login.ts";
import { isLoopback } from "../http-security/open-listener.ts";
import { UserSessions } from "../http-security/user-sessions.ts";
import { isPortFree } from "../process/free-ports.ts";
import { sendReadyToParent, stopOnSignals } from "../process/stop-on-signals.ts";
import { locallyReachableHost } from "../settings/machine-name.ts";
import { describeListenFailure, serverUrl } from "../settings/server-url.ts";
import type { OpenedServer, ServerContext, ServerSetup } from "./setup.ts";

/** After a node was killed and started again, its previous server can have the port for a moment. */
const portRetry = { pauseMs: 250, msMax: 30_000 };

/** The message names the options of the server's own command. A node names its settings instead. */
export class PortError extends StartError {
  readonly code: string;

  constructor({ title }: ServerDefinition, setup: ServerSetup, code: string) {
    super(describeListenFailure(title, setup, code, { port: "--port NUMBER", host: "--host ADDRESS" }));
    this.code = code;
  }
}

/** Resolves when a signal has stopped the server. Rejects with `StartError` if the user can fix the cause. */
export async function runServer(
  definition: ServerDefinition,
  setup: ServerSetup,
  open: (context: ServerContext) => Promise<OpenedServer>,
): Promise<void> {
  const { world, host, hosts, hostsSetting, users, voucher, certificate, node } = setup;
  const { logger } = world;
  const sessions = users.requiresLogin
    ? new UserSessions({ clock: world.clock, logIn: createClusterLogin(users.connection, voucher) })
    : undefined;
  // Without a login, a web page must not reach a server that only this machine can reach.
  const ownNames = sessions === undefined && isLoopback(host) ? hosts : undefined;
  const server = await open({
    ...setup,
    sessions,
    http: { certificate, ownNames, hostsSetting, audit: createServerAudit(setup) },
  });
  node?.onMessage(async ({ kind }: MetricsRequestMessage) => {
    if (kind !== "metrics") return;
    const samples = await server
      .metrics?.()
      .catch((error: unknown) => logger.warn("The metrics cannot be collected", { error }));
    node.send({ kind, samples: samples ?? [] } satisfies MessageFromServer);
  });
  const close = async () => {
    await server.close();
    await sessions?.close();
  };
  const stopped = Promise.withResolvers<void>();
  // The node logs the reason of a shutdown for all its servers.
  const signalLogger = {
    info: (line: string) => logger[node ? "debug" : "info"](line),
    error: logger.error.bind(logger),
  };
  stopOnSignals(() => close().then(stopped.resolve), signalLogger);
  try {
    await listen(definition, setup, server, 0);
  } catch (error) {
    if (!(error instanceof PortError) || setup.isPortOptional !== true) {
      await close();
      throw error;
    }
    const key = serverAddressKeys(definition).port;
    logger.warn(
      `The ${definition.title} cannot listen on port ${setup.port} (${error.code}) and runs without a port. Choose another with ${key}`,
    );
    listen(definition, setup, server, portRetry.msMax).catch(() => {});
  }
  sendReadyToParent();
  await stopped.promise;
}

/** Rejects with `PortError`. A command calls it first, because opening a server may take long. */
export async function requireFreePort(definition: ServerDefinition, setup: ServerSetup): Promise<void> {
  const code = await isPortFree(setup.host, setup.port).then((free) => (free ? undefined : "EADDRINUSE"), systemCode);
  if (code !== undefined) throw new PortError(definition, setup, code);
}

async function listen(
  definition: ServerDefinition,
  setup: ServerSetup,
  server: OpenedServer,
  retryMs: number,
): Promise<void> {
  const { world, host, certificate, node } = setup;
  if (server.listen === undefined || setup.port < 0) return;
  const endMs = world.clock.monotonicMs() + retryMs;
  for (;;) {
    const port = await server.listen({ host, port: setup.port }).catch(systemCode);
    if (typeof port === "number") {
      const { message, ...fields } = (await server.ready?.(port)) ?? { message: `The ${definition.title} is ready` };
      const address = serverUrl(definition, { host: locallyReachableHost(host), port }, certificate !== undefined);
      world.logger.info(message, { address, ...fields });
      node?.send({ kind: "listening", port } satisfies MessageFromServer);
      return;
    }
    if (port !== "EADDRINUSE" || world.clock.monotonicMs() >= endMs) throw new PortError(definition, setup, port);
    await sleep(world.clock, portRetry.pauseMs);
  }
}

/** Throws errors that are not the system's. */
function systemCode(error: unknown): string {
  if (Error.isError(error) && "syscall" in error && "code" in error) return String(error.code);
  throw error;
}
