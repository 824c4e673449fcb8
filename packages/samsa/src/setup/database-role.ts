/** The role with which Samsa reads an application's PostgreSQL database, and the statements that create it. */
import assert from "node:assert";
import { pbkdf2Sync, randomBytes } from "node:crypto";
import { outboxStatements } from "@samsa/client/internals";
import { StartError } from "@samsa/commands/calling";
import { deriveScramKeys, scramHashes } from "@samsa/metadata";

export interface ApplicationDatabase {
  /** Without a password. */
  readonly url: URL;
  readonly name: string;
  /** The role that runs the migrations, and so owns the tables. */
  readonly owner: string;
}

const iterations = 4096;
const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;
const roleOf = (application: string): string => `samsa_${application}`;

/** Throws `StartError`. Its message does not have the URL, which can have a password. */
export function parseApplicationDatabase(text: string): ApplicationDatabase {
  const url = URL.parse(text.trim());
  if (url === null || !/^postgres(?:ql)?:$/.test(url.protocol) || url.username === "" || url.pathname.length < 2)
    throw new StartError(
      "--database needs the form postgres://OWNER@HOST:5432/DATABASE, with the role that owns the tables. For MySQL or MariaDB, leave it out, and create the user yourself.",
    );
  url.password = "";
  for (const parameter of ["user", "password"]) if (url.searchParams.has(parameter)) url.searchParams.delete(parameter);
  return { url, name: decodeURIComponent(url.pathname.slice(1)), owner: decodeURIComponent(url.username) };
}

export function urlOfRole({ url }: ApplicationDatabase, application: string, password: string): string {
  return Object.assign(new URL(url), { username: roleOf(application), password }).href;
}

/** They can be repeated. */
export function databaseStatements(
  { name, owner }: ApplicationDatabase,
  application: string,
  password: string,
): string {
  const role = quoted(roleOf(application));
  return `-- The server needs wal_level = logical: ALTER SYSTEM SET wal_level = logical, and a restart.
DO $$ BEGIN CREATE ROLE ${role}; EXCEPTION WHEN duplicate_object THEN NULL; END $$;
ALTER ROLE ${role} LOGIN REPLICATION PASSWORD '${scramVerifierOf(password)}';
-- As a member of their owner, the role publishes new tables itself, and delivers the outbox.
GRANT ${quoted(owner)} TO ${role};
GRANT CREATE ON DATABASE ${quoted(name)} TO ${quoted(owner)};
SET ROLE ${quoted(owner)};
${outboxStatements.join("\n")}
RESET ROLE;
`;
}

/** The form in which PostgreSQL stores a password. So neither the terminal nor the database's log gets the password. */
function scramVerifierOf(password: string): string {
  const salt = randomBytes(16);
  const hash = [...scramHashes.values()].find(({ name }) => name === "SCRAM-SHA-256") ?? assert.fail("no SHA-256");
  const { storedKey, serverKey } = deriveScramKeys(
    hash,
    pbkdf2Sync(password, salt, iterations, hash.bytes, hash.digest),
  );
  return `${hash.name}$${iterations}:${salt.toString("base64")}$${storedKey.toString("base64")}:${serverKey.toString("base64")}`;
}
