/**
 * Finds the address and the login for a command's HTTP server: an address that the user names, or the one that the
 * cluster reports.
 *
 * Invariant: credentials only go to a reported address if the server listens there now and requires a login, and either
 * uses HTTPS or is on this machine.
 */

import { connect } from "node:net";
import { networkInterfaces } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { type Kafka, KafkaError } from "@samsa/client";
import type { RegistryOptions } from "@samsa/registry/api";
import type { Command } from "commander";
import { commandLinePrefix } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import {
  bootstrapServerOption,
  commandConfigOption,
  defaultBrokers,
  openKafka,
} from "../cluster-command/connection.ts";
import { acceptsLogin, serverUrl } from "../sql-prompt/server-request.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { type LoginOptions, loginFromOptions, type ServerLogin } from "./access.ts";
import { type BrokerWithSidecars, describeBrokersWithSidecars, type SidecarOnBroker } from "./cluster-servers.ts";
import { createTokenLogin } from "./token-login.ts";

export interface SidecarServerKind {
  /** As the cluster reports it. */
  readonly name: string;
  readonly title: string;
  readonly defaultUrl: string;
  /** How `samsa start` starts it. */
  readonly flag: string;
  readonly passwordVariable: string;
}

export const sidecarServerKinds = {
  registry: {
    name: "registry",
    title: "schema registry",
    defaultUrl: "http://localhost:8081",
    flag: "--registry",
    passwordVariable: "SAMSA_REGISTRY_PASSWORD",
  },
  connect: {
    name: "connect",
    title: "Connect worker",
    defaultUrl: "http://localhost:8083",
    flag: "--connect",
    passwordVariable: "SAMSA_CONNECT_PASSWORD",
  },
  sql: {
    name: "sql",
    title: "SQL server",
    defaultUrl: "http://localhost:8088",
    flag: "--sql",
    passwordVariable: "SAMSA_SQL_PASSWORD",
  },
  tables: {
    name: "tables",
    title: "catalog of tables",
    defaultUrl: "http://localhost:8181",
    flag: "--tables LOCATION",
    passwordVariable: "SAMSA_TABLES_PASSWORD",
  },
} as const satisfies Record<string, SidecarServerKind>;

export interface ServerOptions extends LoginOptions {
  readonly bootstrapServer?: string;
}

/** Disposing it ends a login that was created for it. */
export interface ServerUrlAndLogin extends AsyncDisposable {
  readonly url: string;
  readonly access: ServerLogin;
  /** The name of the user who logs in; undefined without a login, and for an OAuth token. */
  readonly user: string | undefined;
}

/** The cluster has no such server that this command can use. */
export class ServerNotFoundError extends StartError {
  /** `none`: no broker has it. `idle`: it starts when it is needed. `unknown`: there is no broker of Samsa. */
  readonly reason: "none" | "idle" | "unknown" | "broker down" | "unusable";

  constructor(reason: ServerNotFoundError["reason"], message: string) {
    super(message);
    this.reason = reason;
  }
}

interface Search {
  readonly kind: SidecarServerKind;
  readonly options: LoginOptions;
  readonly terminal: Terminal;
  /** The command's option for the address, for messages; undefined if it has none. */
  readonly urlOption?: string;
  /** Only the server of this broker is used. */
  readonly brokerId?: number;
  /** Whether to wait for a server that starts when it is needed. */
  readonly waitsForIdle?: boolean;
  /** If true, a first broker of Apache Kafka ends the search. */
  readonly isOptional?: boolean;
  /** If true, the search neither waits for a server that is starting nor creates a delegation token. */
  readonly isForHint?: boolean;
  /** How long to wait for a server that is starting. A command that has just started the node needs more than the default. */
  readonly startMsMax?: number;
}

const startWait = { msMax: 20_000, pollMs: 100 };
const probeMsMax = 1000;

/** The options for finding a server and for logging in. The command adds the one for the server's address. */
export function addServerOptions(command: Command, { passwordVariable }: SidecarServerKind): Command {
  return command
    .addOption(bootstrapServerOption())
    .addOption(commandConfigOption())
    .option("-u, --user <name>", "log in as this user instead; the password is prompted for")
    .option("--password-file <file>", `read the password from the first line of a file; or set ${passwordVariable}`);
}

/**
 * `url`: the address that the user has named. Without it and without `--bootstrap-server`, a server on the default port
 * is used, or else that of the node on the default port. Rejects with `ServerNotFoundError`, `StartError` or the client's error.
 */
export async function findServer(
  url: string | undefined,
  search: Search & { readonly options: ServerOptions },
): Promise<ServerUrlAndLogin> {
  const { kind, options } = search;
  const { bootstrapServer } = options;
  if (url !== undefined) return findServerAtAddress(url, search);
  if (bootstrapServer !== undefined) return serverOfBrokers(bootstrapServer, search);
  const [hasDefault, hasNode] = await Promise.all([listens(kind.defaultUrl), listens(`tcp://${defaultBrokers}`)]);
  if (!hasDefault && hasNode) return serverOfBrokers(defaultBrokers, search);
  if (hasNode && options.commandConfig !== undefined) {
    // If the server on the default port is the node's, the node knows its scheme and can log in a certificate.
    const found = await serverOfBrokers(defaultBrokers, search).catch(() => undefined);
    if (found !== undefined && new URL(found.url).port === new URL(kind.defaultUrl).port) return found;
    await found?.[Symbol.asyncDispose]();
  }
  return findServerAtAddress(kind.defaultUrl, search);
}

async function serverOfBrokers(bootstrapServer: string, search: Search): Promise<ServerUrlAndLogin> {
  await using stack = new AsyncDisposableStack();
  const kafka = stack.use(await openKafka({ ...search.options, bootstrapServer }));
  await kafka.connect();
  const found = stack.use(await findServerInCluster(kafka, search));
  const owned = stack.move();
  return { ...found, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}

/** The server at an address that the user has named. */
export async function findServerAtAddress(
  url: string,
  { kind, options, terminal }: Search,
): Promise<ServerUrlAndLogin> {
  const { token, ...rest } = await loginFromOptions(options, terminal, kind.passwordVariable);
  const access = token !== undefined && url.split(",").every(maySendToken) ? { ...rest, token } : rest;
  return { url, access, user: access.login?.split(":")[0], [Symbol.asyncDispose]: async () => {} };
}

/** A login in the address has priority, and a token is not sent unencrypted to another machine. */
function maySendToken(address: string): boolean {
  const url = serverUrl(address.trim());
  return url?.username === "" && (url.protocol === "https:" || isLoopback(url.hostname));
}

/** `kafka` must stay open until the result is disposed. Rejects like `findServer`. */
export async function findServerInCluster(kafka: Kafka, search: Search): Promise<ServerUrlAndLogin> {
  const { kind, urlOption } = search;
  const server = await waitForServer(kafka, search);
  const found = await findServerAtAddress(server.url, search);
  const { login, token: oauthToken, ...trust } = found.access;
  if (!server.requiresLogin) return { ...found, access: trust, user: undefined };
  if (!server.url.startsWith("https:") && !isLoopback(new URL(server.url).hostname))
    throw new ServerNotFoundError(
      "unusable",
      `The ${kind.title} at ${server.url} requires a login but does not use HTTPS, so no password is sent to it.`,
    );
  if (login !== undefined) return found;
  // A server can refuse unsigned OAuth tokens, and then needs a delegation token. The command reports a server that
  // does not respond.
  if (oauthToken !== undefined && (await acceptsLogin(server.url, found.access).catch(() => true))) return found;
  if (search.isForHint === true) throw new ServerNotFoundError("unusable", `The ${kind.title} requires a login.`);
  const token = await createTokenLogin(kafka, server.brokerId).catch((error: unknown) => {
    if (!KafkaError.is(error) || !error.code.startsWith("DELEGATION_TOKEN_")) throw error;
    throw new ServerNotFoundError(
      "unusable",
      `The ${kind.title} at ${server.url} requires a login, but your login to the cluster has no password. Use a user with a password, or set delegation.token.secret.key on all nodes, which lets certificates and OAuth tokens log in.${urlOption === undefined ? "" : ` ${urlOption} names another ${kind.title}.`}`,
    );
  });
  return {
    ...found,
    access: { ...trust, login: token.login },
    user: token.owner,
    [Symbol.asyncDispose]: token[Symbol.asyncDispose],
  };
}

export function registryOptionsForServer({
  url,
  access: { login, token, ...tls },
}: ServerUrlAndLogin): RegistryOptions {
  const [username, ...password] = login?.split(":") ?? [];
  return {
    url,
    ...(username === undefined ? {} : { username, password: password.join(":") }),
    ...(token === undefined ? {} : { token }),
    ...(tls.ca === undefined ? {} : { tls }),
  };
}

type ClusterSearch = Omit<Search, "options" | "terminal">;

/** Waits for a server that is starting. Rejects with `ServerNotFoundError` or the client's error. */
export async function waitForServer(
  kafka: Kafka,
  search: ClusterSearch,
): Promise<SidecarOnBroker & { readonly url: string }> {
  const { kind, waitsForIdle = false, isOptional = false, brokerId, startMsMax = startWait.msMax } = search;
  const endMs = performance.now() + startMsMax;
  let queriesAllBrokers = brokerId !== undefined;
  for (;;) {
    const { brokers: all } = await describeBrokersWithSidecars(kafka, (first) =>
      first === undefined
        ? isOptional
        : !queriesAllBrokers && first.servers.some(({ name, url }) => name === kind.name && url !== null),
    );
    const brokers = all.filter(({ id }) => id === (brokerId ?? id));
    const servers = brokers.flatMap((broker) =>
      (broker.servers ?? []).filter(({ name }) => name === kind.name).map((server) => ({ broker, server })),
    );
    for (const { broker, server } of servers)
      if (server.url !== null && (await isReachable(kafka, server.url, broker.host)))
        return { ...server, url: server.url };
    if (!queriesAllBrokers && servers.some(({ server }) => server.url !== null)) {
      queriesAllBrokers = true;
      continue;
    }
    const isComing = servers.some(
      ({ server: { state } }) => state === "starting" || state === "restarting" || (waitsForIdle && state === "idle"),
    );
    if (!isComing || search.isForHint === true || performance.now() > endMs) throw noServer(brokers, search);
    await sleep(startWait.pollMs);
  }
}

function noServer(brokers: readonly BrokerWithSidecars[], { kind, urlOption }: ClusterSearch): ServerNotFoundError {
  const { name, title, flag } = kind;
  const elsewhere = urlOption === undefined ? "" : `${urlOption} names one that runs elsewhere.`;
  const servers = brokers.flatMap(({ servers: own = [] }) => own.filter((server) => server.name === name));
  const local = servers.find(({ url }) => url !== null);
  if (local !== undefined)
    return new ServerNotFoundError(
      "unusable",
      `The ${title} of broker ${local.brokerId} only listens on its own machine (${local.url}). The node's setting samsa.${name}.host=0.0.0.0 opens it to others. ${elsewhere}`,
    );
  const [first] = servers.toSorted((one, other) => Number(one.state === "idle") - Number(other.state === "idle"));
  if (first?.state === "idle")
    return new ServerNotFoundError("idle", `The ${title} is idle: it starts only when it is needed.`);
  if (first !== undefined)
    return new ServerNotFoundError(
      "unusable",
      `The ${title} of broker ${first.brokerId} ${first.state === "ready" ? "has no port" : `is in the state ${first.state}`}. See the node's log, and its setting samsa.${name}.port.`,
    );
  const failed = brokers.find(({ error }) => error !== undefined);
  if (failed !== undefined)
    return new ServerNotFoundError(
      "broker down",
      `No broker reports a ${title}, but broker ${failed.id} does not respond: ${failed.error?.message}`,
    );
  if (brokers.every(({ servers: own }) => own === undefined))
    return new ServerNotFoundError(
      "unknown",
      `The brokers of this cluster do not report their servers. Specify the ${title} with ${urlOption}.`,
    );
  return new ServerNotFoundError(
    "none",
    `This cluster runs no ${title}. ${commandLinePrefix()} start ${flag} starts one, and ${elsewhere}`,
  );
}

/** On another machine, a loopback address would be that of an unrelated program. */
export async function isReachable(kafka: Kafka, url: string, brokerHost: string): Promise<boolean> {
  if (!isLoopback(new URL(url).hostname) || isLoopback(brokerHost)) return true;
  const address = await kafka.cluster.world.network.addressOf(brokerHost).catch(() => "");
  return (
    isLoopback(address) ||
    Object.values(networkInterfaces())
      .flat()
      .some((own) => own?.address === address)
  );
}

function isLoopback(host: string): boolean {
  return /^(localhost|127(\.\d+){3}|\[?::1\]?)$/i.test(host);
}

function listens(url: string): Promise<boolean> {
  const { hostname: host, port } = new URL(url);
  return new Promise((resolve) => {
    const socket = connect({ host, port: Number(port), timeout: probeMsMax });
    const end = (result: boolean) => () => {
      socket.destroy();
      resolve(result);
    };
    socket.on("connect", end(true)).on("error", end(false)).on("timeout", end(false));
  });
}
