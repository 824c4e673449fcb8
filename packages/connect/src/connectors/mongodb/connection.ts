/** Connects to MongoDB with its driver, which is an optional peer dependency. */
// biome-ignore lint/style/noRestrictedImports: the driver is not bundled
import { createRequire } from "node:module";
import type * as driverModule from "mongodb";
import type { MongoClient, MongoClientOptions } from "mongodb";
import { ConfigurationRefused } from "../../connector/index.ts";

export type MongoDriver = typeof driverModule;

export interface MongoConnection extends AsyncDisposable {
  readonly driver: MongoDriver;
  readonly client: MongoClient;
}

/** Below the time limit of a connector's check, so that the cause is shown. */
const serverSelectionTimeoutMs = 8000;
/** The driver would wait forever on a silent connection. A change stream can search the oplog for minutes. */
const socketTimeoutMs = 300_000;
const passwordMechanisms = /^(?:DEFAULT|SCRAM-SHA-1|SCRAM-SHA-256|PLAIN)$/i;

function partsOf(url: string): { readonly database: string; readonly options: URLSearchParams } | undefined {
  const [all, database = "", query] = /^mongodb(?:\+srv)?:\/\/[^/?]+(?:\/([^?]*))?(?:\?(.*))?$/s.exec(url) ?? [];
  return all === undefined ? undefined : { database, options: new URLSearchParams(query) };
}

/** Undefined for `admin`, which only names the database of the user. */
export function databaseOfMongoUrl(url: string): string | undefined {
  const database = decodeURIComponent(partsOf(url)?.database ?? "");
  return database === "" || database === "admin" ? undefined : database;
}

/** Some options would give a configuration the worker's files or its cloud credentials. */
export function validateMongoUrl(url: string): string | undefined {
  const options = partsOf(url)?.options;
  // The driver would find other options in a URL with these characters.
  if (options === undefined || /[\s#]|\?.*\?/.test(url))
    return "The value must have the form mongodb://user:password@host:port/database";
  for (const [name, value] of options) {
    if (/(?:file|path)$/i.test(name))
      return "The URL cannot name files of the worker. Write the CA into ssl.truststore.certificates, as PEM.";
    if (name.toLowerCase() === "authmechanism" && !passwordMechanisms.test(value))
      return "Only logins with a password are supported: SCRAM-SHA-256, SCRAM-SHA-1 and PLAIN.";
  }
  return undefined;
}

/** Bundlers of applications would fail at an import of a package that is not installed. */
function loadDriver(): MongoDriver {
  try {
    return createRequire(import.meta.url)("mongodb");
  } catch (error) {
    if (!/MODULE_NOT_FOUND$/.test(String((error as NodeJS.ErrnoException).code))) throw error;
    throw new ConfigurationRefused(
      "MongoDB's driver is not installed. Install it beside samsa, and restart the worker: npm install mongodb",
    );
  }
}

/** `signal` closes the connection, which ends waiting commands. */
export async function connectToMongo(
  url: string,
  { ca, ...options }: Pick<MongoClientOptions, "auth" | "authSource" | "tls"> & { readonly ca: string | undefined },
  signal: AbortSignal,
): Promise<MongoConnection> {
  const driver = loadDriver();
  signal.throwIfAborted();
  const client = new driver.MongoClient(url, {
    ...(/serverSelectionTimeoutMS=/i.test(url) ? {} : { serverSelectionTimeoutMS: serverSelectionTimeoutMs }),
    ...(/socketTimeoutMS=/i.test(url) ? {} : { socketTimeoutMS: socketTimeoutMs }),
    ...options,
    ...(ca === undefined ? {} : { ca, tls: true }),
    // A secondary may lack changes that the position has passed.
    readPreference: "primary",
  });
  const close = (): Promise<void> => {
    signal.removeEventListener("abort", close);
    return client.close().catch(() => {});
  };
  signal.addEventListener("abort", close);
  try {
    await client.connect();
  } catch (error) {
    await close();
    throw error;
  }
  return { driver, client, [Symbol.asyncDispose]: close };
}

export const mongoErrorCodeOf = (error: unknown): number => Number((error as { readonly code?: unknown }).code);

export const mongoUnauthorizedCode = 13;

/** Returns the statement that gives the user of the connection a role. */
export async function grantRoleCommand({ client }: MongoConnection, role: string, database: string): Promise<string> {
  const [login] = (await client.db("admin").command({ connectionStatus: 1 })).authInfo.authenticatedUsers;
  if (login === undefined) return "Add a user and a password to the URL.";
  const [own, user, roles] = [login.db, login.user, [{ role, db: database }]].map((each) => JSON.stringify(each));
  return `db.getSiblingDB(${own}).grantRolesToUser(${user}, ${roles})`;
}
