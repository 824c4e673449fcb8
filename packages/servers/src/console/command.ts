/** `samsa console`: the web page for any Kafka cluster. */

import { once } from "node:events";
import { writeFileSync } from "node:fs";
import type { RequestListener, Server } from "node:http";
import type { AddressInfo } from "node:net";
import { resolve } from "node:path";
import { Kafka } from "@samsa/client";
import { commandLinePrefix, resolveFromCallerDirectory, StartError } from "@samsa/commands/calling";
import {
  addClusterOptions,
  type ClusterOptions,
  clientOptionsFromFile,
  clientOptionsWithoutLogin,
  parseWholeNumber,
  withKafka,
} from "@samsa/commands/connection";
import { readProperties, resolveConfigProviders } from "@samsa/commands/properties";
import { formatAddress, type Terminal } from "@samsa/commands/terminal";
import { buildOfflineTutorialHtml } from "@samsa/console/server";
import { createRealWorld, splitCommaList } from "@samsa/env";
import type { Command } from "commander";
import { loadCertificateFromProperties } from "../http-security/certificate-of-file.ts";
import { type ClusterLoginFunction, createClusterLogin } from "../http-security/cluster-login.ts";
import { createHttpsServer } from "../http-security/https-server.ts";
import { isLoopback } from "../http-security/open-listener.ts";
import type { ServerCertificate } from "../http-security/server-certificate.ts";
import { createStdoutLogWriter } from "../process/log-lines.ts";
import { identityProviderKeys, readIdentityProviderSettings } from "../settings/identity-provider.ts";
import { clusterFileName, type NamedCluster, readClustersFile } from "./clusters-file.ts";
import { createMultiClusterServer } from "./clusters-server.ts";
import { consoleServer } from "./definition.ts";
import { type ConsoleHttpServerOptions, createConsoleHttpServer } from "./http-server.ts";
import { writeManual } from "./manual.ts";
import { consolePagesDirectory } from "./pages-directory.ts";

interface ConsoleOptions extends ClusterOptions {
  readonly port: number;
  readonly host: string;
  readonly hosts?: readonly string[];
  readonly readOnly?: true;
  readonly behindProxy?: true;
  readonly signIn?: boolean;
  readonly httpsConfig?: string;
  readonly introduction?: string;
  readonly manual?: string;
  readonly registry?: string | undefined;
  readonly connect?: string | undefined;
  readonly sql?: string | undefined;
  readonly tables?: string | undefined;
  readonly clusters?: string;
}

export function defineCommand(command: Command, terminal: Terminal): void {
  command
    .option("--port <number>", "the port of the console", parseWholeNumber, consoleServer.defaultPort)
    .option("--host <address>", "the address to bind to; 0.0.0.0 for all", "127.0.0.1")
    .option("--hosts <list>", "comma-separated additional host names that browsers may use", splitCommaList)
    .option("--behind-proxy", "trust X-Forwarded-For and X-Forwarded-Proto, because only a proxy reaches the console")
    .option("--read-only", "do not allow changes to the cluster")
    .option("--sign-in", "require users to log in with their user of the cluster, and apply its permissions")
    .option("--no-sign-in", "give everybody who can open the console the permissions of the user in --command-config")
    .option(
      "--https-config <file>",
      "serve HTTPS: a file with ssl.keystore.* settings, like server.properties",
      (path) => resolveFromCallerDirectory(path),
    )
    .option("--registry <url>", "show and change the schemas of this registry, and decode records by them")
    .option("--connect <url>", "list and change the connectors of this Connect worker")
    .option("--sql <url>", "run statements on this SQL server")
    .option("--tables <url>", "show the tables of topics in this catalog")
    .option("--introduction <file>", "only write the introduction to this file, as a single page that works offline")
    .option("--manual <directory>", "only write the manual to this directory, as a static site with llms.txt", (path) =>
      resolveFromCallerDirectory(path),
    );
  command.option(
    "--clusters <file>",
    "serve several clusters: a file with a name and a client.properties for each, such as production=prod.properties",
    (path) => resolveFromCallerDirectory(path),
  );
  addClusterOptions(command);
  command.action(async (options: ConsoleOptions) => {
    if (options.introduction !== undefined) {
      writeFileSync(options.introduction, buildOfflineTutorialHtml(consolePagesDirectory(terminal.writeMessage)));
      terminal.writeMessage(`The introduction is in ${options.introduction}. Open it in a browser.`);
      return;
    }
    if (options.manual !== undefined) {
      await writeManual(options.manual);
      terminal.writeMessage(`The manual is in ${options.manual}. Open its index.html in a browser.`);
      return;
    }
    if (options.clusters !== undefined) {
      const isReported = (name: string) => command.getOptionValueSource(name) === "cli";
      if (isReported("bootstrapServer") || isReported("commandConfig"))
        throw new StartError(
          "--clusters cannot be combined with --bootstrap-server or --command-config, because it configures the connections.",
        );
      if (isReported("connect"))
        throw new StartError(
          "--clusters cannot be combined with --connect: write samsa.connect.url=URL into the client.properties of the worker's cluster.",
        );
      if (isReported("sql"))
        throw new StartError(
          "--clusters cannot be combined with --sql: write samsa.sql.url=URL into the client.properties of the server's cluster.",
        );
      if (isReported("tables"))
        throw new StartError(
          "--clusters cannot be combined with --tables: write samsa.tables.url=URL into the client.properties of the tables' cluster.",
        );
      await serveClusters(readClustersFile(options.clusters), options, terminal);
      return;
    }
    if (options.signIn === undefined) await refuseToLend(options);
    if (options.signIn !== true)
      return withKafka(options, async (kafka) => serve(await pageOf(kafka, options, terminal), options, terminal));
    await serve(await pageOf(await loginOf(options), options, terminal), options, terminal);
  });
}

/** Users log in with their own credentials, and only the encryption comes from the file. */
async function loginOf({ commandConfig, bootstrapServer: brokers }: ClusterOptions): Promise<ClusterLoginFunction> {
  const encryption = commandConfig === undefined ? {} : await clientOptionsWithoutLogin(commandConfig);
  const connection = { clientId: "samsa", allowAutoTopicCreation: false, ...encryption, brokers };
  return createClusterLogin(() => connection);
}

/** Refuses to expose the configured login to other machines unless that is explicitly allowed. */
async function refuseToLend({ host, commandConfig }: ConsoleOptions): Promise<void> {
  if (commandConfig === undefined || isLoopback(host)) return;
  const { sasl, tls } = await clientOptionsFromFile(commandConfig);
  if (sasl === undefined && (typeof tls !== "object" || tls.cert === undefined)) return;
  throw new StartError(
    `Everybody who can reach ${host} would have the permissions of the user in ${commandConfig}. --sign-in requires users to log in, --no-sign-in accepts the risk.`,
  );
}

type ConsoleProcess = Awaited<ReturnType<typeof createConsoleHttpServer>>;

async function pageOf(
  login: Kafka | ClusterLoginFunction,
  options: ConsoleOptions,
  terminal: Terminal,
  ofSeveral: Pick<ConsoleHttpServerOptions, "clusters" | "loginFile"> = {},
): Promise<ConsoleProcess> {
  const server = await createConsoleHttpServer({
    login,
    identityProvider: await identityProviderOf(options),
    isReadOnly: options.readOnly ?? false,
    inside: undefined,
    commandPrefix: commandLinePrefix(),
    // With a sign-in, the file has no login.
    loginFile: options.signIn === true ? undefined : options.commandConfig && resolve(options.commandConfig),
    ...ofSeveral,
    certificate: ofSeveral.clusters === undefined ? await certificateOf(options) : undefined,
    bootstrapServers: options.bootstrapServer,
    pagesDirectory: consolePagesDirectory(terminal.writeMessage),
    allowedHosts: options.hosts ?? [],
    isBehindProxy: options.behindProxy,
    registry: options.registry === undefined ? undefined : { url: options.registry },
    connect: options.connect === undefined ? undefined : { url: options.connect },
    sql: options.sql === undefined ? undefined : { url: options.sql },
    tables: options.tables === undefined ? undefined : { url: options.tables },
  });
  return server.get("/healthz", async () => "ok\n");
}

async function identityProviderOf({
  commandConfig,
  signIn,
}: ConsoleOptions): Promise<ConsoleHttpServerOptions["identityProvider"]> {
  if (commandConfig === undefined || signIn === false) return undefined;
  const properties = readProperties(commandConfig);
  if (!identityProviderKeys.some(({ key }) => properties.has(key))) return undefined;
  if (signIn === undefined) throw new StartError(`The single sign-on in ${commandConfig} needs --sign-in.`);
  return resolveConfigProviders(properties, async (resolved) => readIdentityProviderSettings(resolved));
}

async function certificateOf({ httpsConfig }: ConsoleOptions): Promise<ServerCertificate | undefined> {
  const world = createRealWorld({ logger: createStdoutLogWriter("info", "pretty") });
  return httpsConfig === undefined ? undefined : loadCertificateFromProperties(httpsConfig, world);
}

/** Each cluster has its own client, which connects when somebody opens the cluster's page. */
async function serveClusters(
  clusters: readonly NamedCluster[],
  options: ConsoleOptions,
  terminal: Terminal,
): Promise<void> {
  const names = clusters.map(({ name }) => name);
  await using clients = new AsyncDisposableStack();
  const consoles = new Map<string, ConsoleProcess>();
  for (const cluster of clusters) {
    const { name, file, bootstrapServers } = cluster;
    const registry = cluster.registry ?? options.registry;
    const own = {
      ...options,
      bootstrapServer: bootstrapServers,
      commandConfig: file,
      registry,
      connect: cluster.connect,
      sql: cluster.sql,
      tables: cluster.tables,
    };
    if (options.signIn === undefined) await refuseToLend(own);
    const login =
      options.signIn === true
        ? await loginOf(own)
        : clients.use(
            new Kafka({
              clientId: "samsa",
              allowAutoTopicCreation: false,
              brokers: bootstrapServers,
              ...(await clientOptionsFromFile(file)),
            }),
          );
    const ofSeveral = { clusters: { names, here: name }, loginFile: clusterFileName(cluster) };
    consoles.set(name, await pageOf(login, own, terminal, ofSeveral));
  }
  const certificate = await certificateOf(options);
  const create = certificate && ((response: RequestListener) => createHttpsServer(certificate, response));
  await serve(await createMultiClusterServer(consoles, create), options, terminal);
}

async function serve(server: ConsoleProcess | Server, options: ConsoleOptions, terminal: Terminal): Promise<void> {
  const { host, port, httpsConfig } = options;
  const address = await listen(server, { host, port }).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "EADDRINUSE") throw error;
    throw new StartError(`Port ${port} is in use, perhaps by a node's console. Choose another with --port NUMBER.`);
  });
  terminal.writeMessage(
    `The console is at ${httpsConfig === undefined ? address : address.replace("http:", "https:")}`,
  );
  if (options.signIn === true && httpsConfig === undefined && !options.behindProxy && !isLoopback(host))
    terminal.writeMessage(
      "Users can only log in on this machine, because the console is not encrypted: use --https-config FILE for others.",
    );
  await new Promise<void>((resolve) => terminal.onInterrupt(resolve));
  if ("routing" in server) await server.close();
  else {
    server.close();
    server.closeAllConnections();
  }
}

async function listen(
  server: ConsoleProcess | Server,
  location: { readonly host: string; readonly port: number },
): Promise<string> {
  if ("routing" in server) return server.listen(location);
  server.listen(location);
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  return `http://${formatAddress({ host: location.host, port })}`;
}
