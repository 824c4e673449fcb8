/**
 * The files with the keys of an application. A password that a file has stays, so the command can be repeated. One that
 * its file lacks is replaced, so deleting a file renews its keys.
 */
import { randomBytes } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Admin } from "@samsa/client";
import { type ApplicationAddress, formatApplicationUrl, parseApplicationUrl } from "@samsa/client/internals";
import { databaseVariable, deployUrlVariable } from "@samsa/commands/deploy";
import { parse } from "dotenv";
import { deployUserOf, grantApplication, hasPassword, setPassword } from "./application-users.ts";
import { type ApplicationDatabase, databaseStatements, urlOfRole } from "./database-role.ts";
import type { MachinePaths } from "./machine.ts";

export interface KeyRequest {
  readonly application: string;
  readonly folder: string;
  readonly address: Omit<ApplicationAddress, "login">;
  readonly database: ApplicationDatabase | undefined;
}

export interface KeyLogin {
  readonly username: string;
  readonly file: string;
  readonly variable: string;
}

export const keyFiles = { server: "app.env", deploy: "deploy.env", database: "database.sql" } as const;

const secretMode = 0o600;
const newPassword = (): string => randomBytes(24).toString("base64url");
const readIfPresent = (path: string): string => (existsSync(path) ? readFileSync(path, "utf8") : "");

export const keyFolderOf = ({ settings }: MachinePaths, application: string): string =>
  join(settings, "applications", application);

export function keyLoginsOf(application: string, folder: string): readonly KeyLogin[] {
  return [
    { username: application, file: join(folder, keyFiles.server), variable: "SAMSA_APP_URL" },
    { username: deployUserOf(application), file: join(folder, keyFiles.deploy), variable: deployUrlVariable },
  ];
}

export function readKey({ file, variable }: KeyLogin): ApplicationAddress | undefined {
  const url = parse(readIfPresent(file))[variable];
  return url ? parseApplicationUrl(url) : undefined;
}

/** Gives a new deploy key the URL of its restored source. Returns false if the file has another URL. */
export async function keepDatabaseUrl(folder: string, url: string | undefined): Promise<boolean> {
  const file = join(folder, keyFiles.deploy);
  const own = parse(readIfPresent(file))[databaseVariable];
  if (url !== undefined && own === undefined) await setVariable(file, databaseVariable, url);
  return url === undefined || (own ?? url) === url;
}

export async function writeApplicationKeys(admin: Admin, request: KeyRequest): Promise<void> {
  const { application, folder, address, database } = request;
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await grantApplication(admin, application);
  for (const login of keyLoginsOf(application, folder)) {
    const { username, file, variable } = login;
    const kept = readKey(login)?.login?.password;
    const password = kept || newPassword();
    // Setting the same password again would end the user's sessions.
    if (!kept || !(await hasPassword(admin, username))) await setPassword(admin, username, password);
    await setVariable(file, variable, formatApplicationUrl({ ...address, login: { username, password } }));
  }
  if (database === undefined) return;
  const file = join(folder, keyFiles.deploy);
  const password = decodeURIComponent(
    URL.parse(parse(readIfPresent(file))[databaseVariable] ?? "")?.password || newPassword(),
  );
  await setVariable(file, databaseVariable, urlOfRole(database, application, password));
  const statements = databaseStatements(database, application, password);
  await writeFile(join(folder, keyFiles.database), statements, { mode: secretMode });
}

/** The file's other lines stay, such as the secrets of sinks. */
async function setVariable(path: string, name: string, value: string): Promise<void> {
  const others = readIfPresent(path)
    .split("\n")
    .filter((line) => line !== "" && !line.startsWith(`${name}=`));
  await writeFile(path, `${[...others, `${name}="${value}"`].join("\n")}\n`, { mode: secretMode, flush: true });
}
