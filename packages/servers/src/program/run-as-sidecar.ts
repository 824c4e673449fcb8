/** Runs a server with the setup that its node sends, and reports to the node. */

import { KafkaError, type KafkaOptions } from "@samsa/client";
import { isUserFacingError, StartError, unwrapSuppressedError } from "@samsa/commands/calling";
import { saslOptionsFromLogin } from "@samsa/commands/logins";
import { createRealWorld, type Logger, messageOf, type RenewableTlsOptions } from "@samsa/env";
import { admitOnlyOwnAccount, ownAccountVariable } from "@samsa/env/own-account";
import { isWindows } from "@samsa/env/platform";
import { serverAddressKeys } from "../definition/define-server.ts";
import type {
  MessageFromServer,
  ServerFailureMessage,
  ServerListeningMessage,
  ServerSetupMessage,
} from "../definition/messages.ts";
import { type ByCertificatePurpose, receiveCertificatesFromNode } from "../http-security/certificate-of-node.ts";
import type { ServerCertificate } from "../http-security/server-certificate.ts";
import { createLogWriter, createStdoutLogWriter } from "../process/log-lines.ts";
import type { LogCommandOptions } from "../process/log-options.ts";
import { PortError, runServer } from "../server-setup/run-server.ts";
import type { NodeIpcChannel, ServerOpener, ServerSetup } from "../server-setup/setup.ts";
import { serverDefinitions } from "../server-table.ts";
import { withLocalListenerRoutes } from "./local-routes.ts";

interface ProgramOptions {
  readonly name: string;
  readonly log: LogCommandOptions | undefined;
}

/** The broker of a killed application is gone. A clean stop would wait 30 s for it, and could reach the next one. */
const orphanedMsMax = 3000;

const node: NodeIpcChannel = {
  // If the node has exited, the closed channel stops this process.
  send: (message) => void process.send?.(message, undefined, undefined, () => {}),
  onMessage: (listener) => void process.on("message", listener as (message: unknown) => void),
};

/** Ends the process. */
export async function runAsSidecar({ name, log }: ProgramOptions): Promise<void> {
  const definition = serverDefinitions.find((server) => server.name === name);
  if (definition === undefined) throw new Error(`There is no server ${name}.`);
  process.title = definition.processTitle;
  const exit = () => process.exit();
  process.on("disconnect", exit);
  // Without `log`, the node is embedded. On Windows, it also closes the channel to request a clean stop.
  if (log === undefined && !isWindows) process.on("disconnect", () => setTimeout(exit, orphanedMsMax));
  const logger = log === undefined ? logToNode() : createStdoutLogWriter(log.logLevel, log.logFormat);
  if (process.env[ownAccountVariable]) admitOnlyOwnAccount(logger);
  try {
    // The bundler includes each file that matches, so no second list of servers is needed.
    const { openServer } = (await import(`../${definition.folder}/open.ts`)) as { readonly openServer: ServerOpener };
    const certificates = receiveCertificatesFromNode();
    const message = await setupMessage();
    const setup = setupOf(name, message, await certificates, logger);
    await runServer(definition, setup, async (context) => {
      const server = await openServer(context, message.settings);
      // From here on the server stops cleanly.
      process.off("disconnect", exit);
      return server;
    });
    process.exit();
  } catch (thrown) {
    const error = unwrapSuppressedError(thrown);
    if (!isUserFacingError(error)) logger.error("Unexpected error", { error });
    process.send?.(failureOf(error), undefined, undefined, () => process.exit(1));
  }
}

/** The servers of the node that listen now. */
let listening: readonly string[] = [];

function logToNode(): Logger {
  const write = (line: string) => node.send({ kind: "log", line } satisfies MessageFromServer);
  return createLogWriter({ level: "info", format: "json", colors: false, write, now: () => new Date() });
}

function setupMessage(): Promise<ServerSetupMessage> {
  return new Promise((resolve, reject) => {
    node.onMessage((message: ServerSetupMessage | ServerListeningMessage | ServerFailureMessage) => {
      if (message.kind === "setup" || message.kind === "listening servers") listening = message.listening;
      if (message.kind === "setup") resolve(message);
      else if (message.kind === "failed") reject(new StartError(message.message));
    });
    node.send({ kind: "loaded" } satisfies MessageFromServer);
  });
}

function setupOf(
  name: string,
  {
    address,
    isHttps,
    memoryScale,
    isPortOptional,
    own,
    users,
    tokenUsers,
    voucher,
    routes,
    siblings,
    administrators,
    commandPrefix,
  }: ServerSetupMessage,
  { server: certificate, own: ownCertificate, tokens }: ByCertificatePurpose<ServerCertificate>,
  logger: Logger,
): ServerSetup {
  const world = withLocalListenerRoutes({ ...createRealWorld({ logger }), memoryScale }, routes);
  const connection = (login?: "token"): KafkaOptions => {
    const trusted = certificate?.clientTls;
    if (login === undefined || tokenUsers === undefined)
      return { world, brokers: users?.brokers ?? "", ...(users?.isEncrypted && trusted && { tls: trusted }) };
    return { world, brokers: tokenUsers.brokers, ...(tokens && { tls: tokenListenerTls(tokens, certificate) }) };
  };
  // On this machine the certificate may be for another name.
  const tls = () => certificate && { ...certificate.clientTls, checksHost: false };
  return {
    ...address,
    world,
    voucher,
    isPortOptional,
    hostsSetting: serverAddressKeys({ name }).hosts,
    own: own === undefined ? connection() : { ...ownOptions(own, ownCertificate), world },
    users: {
      connection,
      requiresLogin: users?.requiresLogin === true,
      takesOnlyTokens: tokenUsers?.isOnlyLogin === true,
    },
    certificate: isHttps ? certificate : undefined,
    node: { ...node, certificate, siblingToken: own?.siblingToken, administrators, commandPrefix },
    siblings: new Map(
      Array.from(siblings, ([sibling, urls]) => [
        sibling,
        { ...urls, token: own?.siblingToken, tls, isListening: () => listening.includes(sibling) },
      ]),
    ),
  };
}

function ownOptions(
  { connection, login }: NonNullable<ServerSetupMessage["own"]>,
  certificate: ServerCertificate | undefined,
): KafkaOptions {
  const options = { ...connection, ...(login && { sasl: saslOptionsFromLogin(login) }) };
  if (certificate === undefined || typeof connection.tls !== "object") return options;
  const tls: RenewableTlsOptions = { ...connection.tls, ...certificate.pems, renewed: () => certificate.pems };
  return { ...options, tls };
}

/** The listener may have no truststore of its own, so the CAs for passwords are trusted too. */
function tokenListenerTls(tokens: ServerCertificate, passwords = tokens): RenewableTlsOptions {
  const { ca = [], cert } = tokens.pems;
  const renewed = () => tokenListenerTls(tokens, passwords);
  return { ca: [passwords.clientTls.ca ?? [], ca, cert].flat(), renewed };
}

function failureOf(error: unknown): ServerFailureMessage {
  return {
    kind: "failed",
    message: messageOf(error),
    portError: error instanceof PortError ? error.code : undefined,
    isOfCluster: isOfCluster(error),
  };
}

function isOfCluster(error: unknown): boolean {
  if (KafkaError.is(error) && (error.retriable || /^(TIMED_OUT|INVALID_REPLICATION_FACTOR)$/.test(error.code)))
    return true;
  return Error.isError(error) && isOfCluster(error.cause);
}
