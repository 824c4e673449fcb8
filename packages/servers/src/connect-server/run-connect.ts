/** The process of `samsa connect worker`: runs connectors, and serves requests until a signal stops it. */
import { StartError } from "@samsa/commands/calling";
import { shownAddress } from "@samsa/commands/terminal";
import { builtInConnectors, ConnectError, Plugins, Worker } from "@samsa/connect";
import { createRealWorld, type Logger } from "@samsa/env";
import packageJson from "../../package.json" with { type: "json" };
import { clusterLogin } from "../http-security/cluster-login.ts";
import { isLoopback } from "../http-security/open-listener.ts";
import { People } from "../http-security/people.ts";
import { isFree } from "../process/free-ports.ts";
import { logToOutput } from "../process/log-lines.ts";
import { serveUntilSignal } from "../server-setup/serve-until-signal.ts";
import { setupOfFile } from "../server-setup/setup-of-file.ts";
import { setupOfNode } from "../server-setup/setup-of-node.ts";
import { hostForOthers } from "../settings/machine-name.ts";
import { usualConnectPort } from "../settings/server-keys.ts";
import { allowedPathIn, secretsOf } from "./allowed-files.ts";
import { allowedAddressIn } from "./allowed-ports.ts";
import type { ConnectWorkerOptions } from "./command.ts";
import { objectStoresOf } from "./object-stores.ts";
import { ownConnectors } from "./own-connectors.ts";
import { createConnectServer } from "./server.ts";
import { signInAt } from "./sign-in.ts";
import { workerProperties } from "./worker-properties.ts";

const { version } = packageJson;

/** Resolves when the worker has stopped. */
export async function runConnect(options: ConnectWorkerOptions): Promise<void> {
  process.title = "samsa connect worker";
  const logger = logToOutput(options.logLevel, options.logFormat);
  const world = createRealWorld({ logger });
  const { commandConfig, bootstrapServer: brokers, besideNode, endpoint } = options;
  const properties = workerProperties(commandConfig);
  const plugins = new Plugins(
    [...(await ownConnectors(options.connectors ?? [], options.files ?? [])), ...builtInConnectors(version)],
    version,
  );
  const secrets = secretsOf(options.secretEnv ?? [], options.secretFile ?? []);
  const allowedPath = allowedPathIn(options.files ?? []);
  const access = {
    allowedPath,
    openObjectStore: objectStoresOf(world, allowedPath),
    allowedAddress: allowedAddressIn(options.webhooks ?? []),
  };
  const asked = { brokers, host: options.host, port: options.port, usualPort: usualConnectPort };
  const setup = besideNode === true ? await setupOfNode() : await setupOfFile(commandConfig, asked, world);
  const { host, port, own, people: connection, voucher, certificate } = setup;
  if (!(await isFree(host, port)))
    throw new StartError(`Port ${port} is in use, perhaps by another worker. --port NUMBER chooses another.`);
  const worker = new Worker({ ...properties, connection: own, world, plugins, secrets, access });
  await worker.open().catch(async (error: unknown) => {
    await worker.close().catch(() => {});
    throw error instanceof ConnectError ? new StartError(error.message) : error;
  });
  const people = connection && new People({ clock: world.clock, logIn: clusterLogin(connection, voucher) });
  // Without a login, a page in somebody's browser must not reach a worker that only this machine can reach.
  const ownNames =
    people === undefined && isLoopback(host) ? [endpoint?.replace(/:\d+$/, "") ?? "localhost"] : undefined;
  const server = createConnectServer({ worker, certificate, signIn: signInAt(people), ownNames, version });
  outliveConnectors(logger);
  await serveUntilSignal(server, {
    setup,
    logger,
    async ready(bound) {
      const workerId = endpoint ?? shownAddress({ host: await hostForOthers(host), port: bound });
      worker.join({ workerId, url: `${certificate === undefined ? "http" : "https"}://${workerId}` });
      const connectors = worker.names.length;
      return { message: "The Connect worker is ready", connectors, signIn: people !== undefined };
    },
    async close() {
      await worker.close();
      await people?.close();
    },
  });
}

/** Connectors run in this process, and an error that one of them does not handle must not end the others. */
function outliveConnectors(logger: Logger): void {
  const log = (error: unknown): void =>
    logger.error("A connector has an unhandled error; the worker continues", { error });
  process.on("uncaughtException", log);
  process.on("unhandledRejection", log);
}
