/**
 * The role with which Samsa reads an application's PostgreSQL database, and `database.sql`, which creates it:
 *
 *     the role ─▶ the outbox ─▶ membership in the owner, or else SELECT and a publication ─▶ the right to replicate
 *
 * The administrator of a managed database is no superuser. So each step is tried, and a refusal names the remedy.
 */

import assert from "node:assert";
import { pbkdf2Sync, randomBytes } from "node:crypto";
import { outboxGrants, outboxSchema, outboxStatements, readingRoleComment } from "@samsa/client/internals";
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
/** Lower ids belong to the system's catalogs, one of which has the passwords. */
const firstUserId = 16_384;
const literal = (text: string): string => `'${text.replaceAll("'", "''")}'`;
const publicationComment = "Created by the database.sql of samsa setup";
/** It is also the name that the source gives its publication. */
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

/** Neon refuses a hashed password. */
const needsPlainPassword = ({ hostname }: URL): boolean => /\.neon\.tech\.?$/i.test(hostname);

/** One statement, so that a failure changes nothing. It can be repeated. */
export function databaseStatements(database: ApplicationDatabase, application: string, password: string): string {
  const { url, name, owner } = database;
  const role = roleOf(application);
  const secret = needsPlainPassword(url) ? password : scramVerifierOf(password);
  const steps = [
    checkRequest(name),
    actAsOwner,
    createRole(secret),
    grantDatabase,
    ["EXECUTE format('SET LOCAL ROLE %I', owner_name);", ...outboxStatements, ...outboxGrants(role)].join("\n"),
    grantTables,
    stopActingAsOwner,
    allowReplication,
  ];
  return `-- Prepares a database for Samsa. Run it as the administrator, who need not be a superuser.
-- The server also needs wal_level = logical, which takes a restart.
DO $samsa$
DECLARE
  owner_name name := ${literal(owner)};
  role_name name := ${literal(role)};
  administrator name := current_user;
  owner_id oid := to_regrole(quote_ident(owner_name));
  has_grant_options boolean := current_setting('server_version_num')::int >= 160000;
  role_id oid;
  undo_membership text;
  memberships bigint;
  is_member boolean := false;
  is_own_publication boolean;
  owned record;
BEGIN
${steps.join("\n\n").replaceAll(/^(?=.)/gm, "  ")}
END $samsa$;
`;
}

const checkRequest = (database: string): string => `IF current_database() <> ${literal(database)} THEN
  RAISE 'This file is for the database %, and this session is in %.', ${literal(database)}, current_database();
END IF;
IF owner_id IS NULL THEN
  RAISE 'The role % does not exist.', owner_name USING HINT = 'Repeat samsa setup. Its --database needs the role that owns the tables, and the direct address instead of a pooler.';
END IF;`;

/** From PostgreSQL 16 on, the creator of a role may grant it, but not act as it. */
const actAsOwner = `-- The outbox and the publication belong to the owner, so the administrator must be able to act as that role.
IF NOT pg_has_role(owner_id, CASE WHEN has_grant_options THEN 'SET' ELSE 'MEMBER' END) THEN
  BEGIN
    SELECT count(*) INTO memberships FROM pg_auth_members WHERE roleid = owner_id;
    EXECUTE format('GRANT %I TO %I %s', owner_name, administrator, CASE WHEN has_grant_options THEN 'WITH SET TRUE' END);
    SELECT format('REVOKE %s %I FROM %I', CASE WHEN count(*) = memberships THEN 'SET OPTION FOR' END, owner_name, administrator)
      INTO undo_membership FROM pg_auth_members WHERE roleid = owner_id;
  EXCEPTION WHEN insufficient_privilege THEN
    RAISE '% may not act as %, which owns the tables.', administrator, owner_name
      USING HINT = format('Run this file as %I, or as the administrator who has created that role.', owner_name);
  END;
END IF;`;

const stopActingAsOwner = `EXECUTE format('SET LOCAL ROLE %I', administrator);
IF undo_membership IS NOT NULL THEN
  EXECUTE undo_membership;
END IF;`;

/** Some providers only let a role replicate that was made in their console, and no other role may alter that one. */
const createRole = (secret: string): string => `BEGIN
  IF to_regrole(quote_ident(role_name)) IS NULL THEN
    EXECUTE format('CREATE ROLE %I', role_name);
  END IF;
  EXECUTE format('ALTER ROLE %I LOGIN PASSWORD %L', role_name, ${literal(secret)});
EXCEPTION WHEN insufficient_privilege THEN
  IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = role_name AND rolcanlogin AND rolreplication) THEN
    RAISE '% may not create or alter the role %.', administrator, role_name USING HINT = 'Run this file as the administrator of the server.';
  END IF;
  RAISE WARNING '% may not change the password of %. Put its present password into SAMSA_DATABASE_URL.', administrator, role_name;
END;
role_id := to_regrole(quote_ident(role_name));
-- By this comment, the copy follows the time zone and the other settings of the owner.
BEGIN
  IF shobj_description(role_id, 'pg_authid') IS DISTINCT FROM ${literal(readingRoleComment)} || owner_name THEN
    EXECUTE format('COMMENT ON ROLE %I IS %L', role_name, ${literal(readingRoleComment)} || owner_name);
  END IF;
EXCEPTION WHEN insufficient_privilege THEN
  IF EXISTS (SELECT FROM pg_db_role_setting WHERE setrole = owner_id) THEN
    RAISE '% has settings of its own, and % may not give them to %.', owner_name, administrator, role_name
      USING HINT = 'Move them from ALTER ROLE to ALTER DATABASE, so that Samsa gets the same time zone as your application.';
  END IF;
END;`;

/** A GRANT without the right to it only warns. */
const grantDatabase = `IF NOT has_database_privilege(owner_id, current_database(), 'CREATE') THEN
  EXECUTE format('GRANT CREATE ON DATABASE %I TO %I', current_database(), owner_name);
END IF;
IF NOT has_database_privilege(owner_id, current_database(), 'CREATE') THEN
  RAISE '% may not create the schema of the outbox.', owner_name
    USING HINT = format('As the owner of the database, run GRANT CREATE ON DATABASE %I TO %I.', current_database(), owner_name);
END IF;
IF NOT has_database_privilege(role_id, current_database(), 'CONNECT') THEN
  EXECUTE format('SET LOCAL ROLE %I', (SELECT CASE WHEN pg_has_role(datdba, 'USAGE') THEN administrator ELSE owner_name END
                                         FROM pg_database WHERE datname = current_database()));
  EXECUTE format('GRANT CONNECT ON DATABASE %I TO %I', current_database(), role_name);
END IF;`;

/** The role reads each table that has got its grant here. One that is published without a usable key could not be updated. */
const grantReading = `-- A publication of your own keeps its tables, its columns and its row filters.
EXECUTE format('SET LOCAL ROLE %I', owner_name);
IF NOT EXISTS (SELECT FROM pg_publication WHERE pubname = role_name) THEN
  EXECUTE format('CREATE PUBLICATION %I WITH (publish_via_partition_root = true)', role_name);
  EXECUTE format('COMMENT ON PUBLICATION %I IS %L', role_name, ${literal(publicationComment)});
END IF;
is_own_publication := EXISTS (SELECT FROM pg_publication WHERE pubname = role_name AND pubowner = owner_id
                                 AND obj_description(oid, 'pg_publication') = ${literal(publicationComment)});
FOR owned IN SELECT c.oid, c.relispartition, n.oid AS schema_id, n.nspname, n.nspowner, format('%I.%I', nspname, relname) AS name
               FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
              WHERE relowner = owner_id AND relkind IN ('r', 'p') AND relpersistence = 'p' AND c.oid >= ${firstUserId} LOOP
  IF NOT has_schema_privilege(role_id, owned.schema_id, 'USAGE') THEN
    EXECUTE format('SET LOCAL ROLE %I', CASE WHEN pg_has_role(administrator, owned.nspowner, 'USAGE') THEN administrator ELSE owner_name END);
    EXECUTE format('GRANT USAGE ON SCHEMA %I TO %I', owned.nspname, role_name);
    EXECUTE format('SET LOCAL ROLE %I', owner_name);
  END IF;
  EXECUTE format('GRANT SELECT ON %s TO %I', owned.name, role_name);
  CONTINUE WHEN NOT is_own_publication OR owned.relispartition OR owned.nspname = ${literal(outboxSchema)}
    OR EXISTS (SELECT FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid WHERE pubname = role_name AND prrelid = owned.oid);
  -- PostgreSQL refuses to update a published table that lacks a replica identity, or has a generated column in it.
  CONTINUE WHEN EXISTS (
    SELECT FROM pg_class c WHERE relkind <> 'p' AND (c.oid = owned.oid OR c.oid IN (SELECT relid FROM pg_partition_tree(owned.oid)))
       AND (SELECT coalesce(bool_or(attgenerated <> ''), true) FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0
               AND (relreplident = 'f' OR EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND attnum = ANY(indkey) AND indimmediate
                    AND CASE relreplident WHEN 'd' THEN indisprimary WHEN 'i' THEN indisreplident END))));
  EXECUTE format('ALTER PUBLICATION %I ADD TABLE ONLY %s', role_name, owned.name);
END LOOP;
RAISE NOTICE '% only reads the present tables of %. Run this file again after a migration that adds a table.', role_name, owner_name;`;

/**
 * Only the owner of a table can publish it, so the role becomes a member of the owner. A member can do all that the owner
 * can, even without SET ROLE: it can add a trigger, which the owner's next write runs. So the role only gets SELECT if
 * the owner has any right beyond its own objects.
 */
const grantTables = `EXECUTE format('SET LOCAL ROLE %I', administrator);
IF NOT EXISTS (SELECT FROM pg_roles WHERE oid = owner_id AND (rolsuper OR rolcreaterole OR rolcreatedb OR rolbypassrls))
   AND NOT EXISTS (SELECT FROM pg_auth_members WHERE member = owner_id) THEN
  -- As a member of their owner, the role publishes new tables itself. An administrator who may not grant that lets it read.
  BEGIN
    EXECUTE format('GRANT %I TO %I %s', owner_name, role_name, CASE WHEN has_grant_options THEN 'WITH SET FALSE' END);
    is_member := true;
  EXCEPTION WHEN insufficient_privilege THEN
    is_member := pg_has_role(role_id, owner_id, 'USAGE');
  END;
ELSE
  -- A member would get the owner's other rights too.
  IF EXISTS (SELECT FROM pg_auth_members WHERE roleid = owner_id AND member = role_id) THEN
    EXECUTE format('REVOKE %I FROM %I', owner_name, role_name);
  END IF;
  IF pg_has_role(role_id, owner_id, 'MEMBER') THEN
    RAISE '% is still a member of %. Revoke that membership, and run this file again.', role_name, owner_name;
  END IF;
END IF;
IF NOT is_member THEN
${grantReading.replaceAll(/^/gm, "  ")}
END IF;`;

/** It is the last step, because before version 16 only a superuser may alter a role that replicates. */
const allowReplication = `BEGIN
  IF NOT EXISTS (SELECT FROM pg_roles WHERE oid = role_id AND rolreplication) THEN
    EXECUTE format('ALTER ROLE %I REPLICATION', role_name);
  END IF;
EXCEPTION WHEN insufficient_privilege THEN
  BEGIN
    -- Amazon RDS and Aurora have a role in place of the attribute.
    EXECUTE format('GRANT rds_replication TO %I', role_name);
  EXCEPTION WHEN insufficient_privilege OR undefined_object THEN
    RAISE '% may not let % replicate. Nothing was changed.', administrator, role_name USING HINT = CASE
      WHEN to_regrole('rds_replication') IS NOT NULL THEN 'On Amazon RDS, run this file as the master user.'
      WHEN to_regrole('cloudsqlsuperuser') IS NOT NULL THEN format('On Cloud SQL, run this file as a member of cloudsqlsuperuser, after ALTER ROLE %I REPLICATION.', administrator)
      WHEN to_regrole('azure_pg_admin') IS NOT NULL THEN format('On Azure, run this file as the administrator of the server, after ALTER ROLE %I REPLICATION.', administrator)
      WHEN to_regrole('neon_superuser') IS NOT NULL THEN format('Create the role %I in the Neon Console, and run this file again.', role_name)
      WHEN to_regrole('supabase_admin') IS NOT NULL THEN 'On Supabase, run this file as postgres. An old project needs an upgrade of its PostgreSQL.'
      ELSE format('Run this file as a superuser, or let your provider create the role %I with LOGIN and REPLICATION first.', role_name) END;
  END;
END;`;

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
