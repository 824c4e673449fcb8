/** The role with which Samsa reads an application's PostgreSQL database, and the statements that create it. */

import assert from "node:assert";
import { pbkdf2Sync, randomBytes } from "node:crypto";
import { outboxGrants, outboxStatements } from "@samsa/client/internals";
import { StartError } from "@samsa/commands/calling";
import { quoteIdentifier } from "@samsa/env";
import { deriveScramKeys, scramHashes } from "@samsa/metadata";

export interface ApplicationDatabase {
  /** Without a password. */
  readonly url: URL;
  readonly name: string;
  /** The role that runs the migrations, and so owns the tables. */
  readonly owner: string;
}

const iterations = 4096;
/** Lower ids belong to the system's catalogs, one of which has the passwords. */
const firstUserId = 16_384;
const literal = (text: string): string => `'${text.replaceAll("'", "''")}'`;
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
  const role = quoteIdentifier(roleOf(application));
  return `-- The server needs wal_level = logical: ALTER SYSTEM SET wal_level = logical, and a restart.
DO $$ BEGIN CREATE ROLE ${role}; EXCEPTION WHEN duplicate_object THEN NULL; END $$;
ALTER ROLE ${role} LOGIN REPLICATION PASSWORD '${scramVerifierOf(password)}';
GRANT CREATE ON DATABASE ${quoteIdentifier(name)} TO ${quoteIdentifier(owner)};
SET ROLE ${quoteIdentifier(owner)};
${[...outboxStatements, ...outboxGrants(roleOf(application))].join("\n")}
RESET ROLE;
${tableAccessStatement(owner, roleOf(application))}
`;
}

/**
 * Only the owner of a table can publish it, so the role becomes a member of the owner. A member can do all that the owner
 * can, even without SET ROLE: it can add a trigger, which the owner's next write runs. So the role only gets SELECT if
 * the owner has any right beyond its own objects.
 */
function tableAccessStatement(owner: string, role: string): string {
  return `DO $samsa$
DECLARE
  owner_id oid := ${literal(quoteIdentifier(owner))}::regrole;
  role_id oid := ${literal(quoteIdentifier(role))}::regrole;
  owned record;
BEGIN
  IF NOT EXISTS (SELECT FROM pg_roles WHERE oid = owner_id AND (rolsuper OR rolcreaterole OR rolcreatedb OR rolbypassrls))
     AND NOT EXISTS (SELECT FROM pg_auth_members WHERE member = owner_id) THEN
    -- As a member of their owner, the role publishes new tables itself.
    EXECUTE format('GRANT %s TO %s %s', owner_id::regrole, role_id::regrole,
      CASE WHEN current_setting('server_version_num')::int >= 160000 THEN 'WITH SET FALSE' END);
    RETURN;
  END IF;
  -- A member would get the owner's other rights too, so the role only reads the tables.
  IF EXISTS (SELECT FROM pg_auth_members WHERE roleid = owner_id AND member = role_id) THEN
    EXECUTE format('REVOKE %s FROM %s', owner_id::regrole, role_id::regrole);
  END IF;
  IF pg_has_role(role_id, owner_id, 'MEMBER') THEN
    RAISE '% is still a member of %. Revoke that membership, and run this file again.', role_id::regrole, owner_id::regrole;
  END IF;
  FOR owned IN SELECT oid::regclass AS name, relnamespace::regnamespace AS schema FROM pg_class
                WHERE relowner = owner_id AND relkind IN ('r', 'p') AND relpersistence = 'p' AND oid >= ${firstUserId} LOOP
    EXECUTE format('GRANT USAGE ON SCHEMA %s TO %3$s; GRANT SELECT ON %2$s TO %3$s', owned.schema, owned.name, role_id::regrole);
  END LOOP;
  RAISE NOTICE '% has rights beyond its tables, so % only reads these. A deploy prints the statements that publish a table.',
    owner_id::regrole, role_id::regrole;
END $samsa$;`;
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
