/** What the HTTP servers beside the node have in common once they are set up: listening, reporting, stopping. */
import type { Logger } from "@samsa/env";
import type { FastifyInstance } from "fastify";
import { sendReady, stopOnSignals } from "../process/stop-on-signals.ts";
import type { ServerSetup } from "./setup.ts";

interface Serving {
  readonly setup: ServerSetup;
  readonly logger: Logger;
  /** Gets the port, and returns what the log line about readiness says. */
  ready(port: number): Promise<{ readonly message: string; readonly [field: string]: unknown }>;
  /** Closes what the server uses. */
  close?(): Promise<void>;
}

/** Resolves when a signal has stopped the server. */
export async function serveUntilSignal(server: FastifyInstance, serving: Serving): Promise<void> {
  const { setup, logger, ready, close } = serving;
  const stopped = Promise.withResolvers<void>();
  stopOnSignals(async () => {
    await server.close();
    await close?.();
    stopped.resolve();
  }, logger);
  const listening = await server.listen({ host: setup.host, port: setup.port });
  const address = setup.certificate === undefined ? listening : listening.replace("http:", "https:");
  const [bound] = server.addresses();
  const { message, ...fields } = await ready(typeof bound === "object" ? bound.port : setup.port);
  logger.info(message, { address, ...fields });
  sendReady();
  await stopped.promise;
}
