/**
 * What becomes of the keys of applications in a restore. A key is a password and the machine's CA. A backup has only the
 * hashes of the passwords, and no CA.
 *
 * Invariant: a key file on the machine wins over the backup, so a password that was replaced since then stays invalid.
 */
import { pbkdf2Sync } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Admin } from "@samsa/client";
import type { BackupManifest, ScramCredential } from "@samsa/commands/backup";
import { isApplicationName } from "@samsa/commands/deploy";
import { deriveScramKeys, scramHashes } from "@samsa/metadata";
import { type KeyLogin, keyFolderOf, keyLoginsOf, readKey } from "./application-keys.ts";
import { deployUserOf, setPassword } from "./application-users.ts";
import type { MachinePaths } from "./machine.ts";
import { hasNodeFiles } from "./machine-files.ts";

/**
 * - `kept`: the key of the backup's time stays valid.
 * - `newer`: the key in the file stays valid, and is not that of the backup's time.
 * - `new`: the file gets a new key.
 */
export type KeyState = "kept" | "newer" | "new";
/** By application, in the order of `keyLoginsOf`. */
export type ApplicationKeyStates = Readonly<Record<string, readonly KeyState[]>>;

export function planKeys(paths: MachinePaths, { credentials }: BackupManifest): ApplicationKeyStates {
  const users = new Set(credentials.map(({ name }) => name));
  const parent = dirname(keyFolderOf(paths, "any"));
  const ofBackup = [...users].filter((name) => users.has(deployUserOf(name)));
  const names = [...new Set([...ofBackup, ...(existsSync(parent) ? readdirSync(parent) : [])])].filter(
    isApplicationName,
  );
  const ca = hasNodeFiles(paths) ? readFileSync(join(paths.settings, "ca.pem"), "utf8") : undefined;
  const stateOf = (login: KeyLogin): KeyState => {
    if (ca === undefined) return "new";
    // The user has taken the files off the machine.
    if (!existsSync(dirname(login.file))) return "kept";
    const key = readKey(login);
    if (key?.login === undefined || key.ca?.replaceAll(/\s/g, "") !== ca.replaceAll(/\s/g, "")) return "new";
    const { password } = key.login;
    return credentials.some((each) => each.name === login.username && isHashOf(each, password)) ? "kept" : "newer";
  };
  return Object.fromEntries(
    names.toSorted().map((name) => [name, keyLoginsOf(name, keyFolderOf(paths, name)).map(stateOf)]),
  );
}

function isHashOf({ mechanism, salt, iterations, storedKey }: ScramCredential, password: string): boolean {
  const hash = scramHashes.get(mechanism);
  if (hash === undefined) return false;
  const salted = pbkdf2Sync(password, Buffer.from(salt, "base64"), iterations, hash.bytes, hash.digest);
  return deriveScramKeys(hash, salted).storedKey.toString("base64") === storedKey;
}

/** Call it before applications can reach the node. Rejects with the client's error. */
export async function applyKeyFiles(admin: Admin, paths: MachinePaths, applications: readonly string[]): Promise<void> {
  for (const login of applications.flatMap((name) => keyLoginsOf(name, keyFolderOf(paths, name)))) {
    const password = readKey(login)?.login?.password;
    if (password !== undefined) await setPassword(admin, login.username, password);
  }
}

/** A line for each key. */
export function describeKeys(paths: MachinePaths, states: ApplicationKeyStates): string[] {
  return Object.entries(states).flatMap(([name, own]) =>
    keyLoginsOf(name, keyFolderOf(paths, name)).map(({ variable, file }, at) => {
      const texts: Record<KeyState, string> = {
        kept: "stays valid.",
        newer: `stays valid as it is in ${file}. An earlier key, such as that of the backup's time, does not work.`,
        new: `is replaced, and the earlier key does not work. Take the new one from ${file}.`,
      };
      return `${variable} of ${name} ${texts[own[at] ?? "new"]}`;
    }),
  );
}
