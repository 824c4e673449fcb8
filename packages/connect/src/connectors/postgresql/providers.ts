/** Recognizes a managed database, where nobody is a superuser, and has the provider's steps in place of a superuser's. */
import { quoteIdentifier } from "@samsa/env";
import type { Queries } from "./connections/statements.ts";

/** Each step completes a sentence after its colon. */
export interface PostgresProvider {
  /** Undefined for a server of no known provider. */
  readonly name: string | undefined;
  readonly enableLogicalDecoding: string;
  /** For a parameter that needs a restart. */
  setParameter(name: string, value: number): string;
  allowReplication(user: string): string;
  /** How to bypass its pooler. */
  readonly connectDirectly: string;
  /** The provider's own roles own the tables of these schemas. */
  readonly ownSchemas?: readonly string[];
}

const alterRole = (user: string): string => `ALTER ROLE ${quoteIdentifier(user)} REPLICATION`;

/** `note` follows each step that needs a superuser. */
const selfManaged = (note: string): PostgresProvider => ({
  name: undefined,
  enableLogicalDecoding: `ALTER SYSTEM SET wal_level = logical, then restart PostgreSQL${note}`,
  setParameter: (name, value) => `ALTER SYSTEM SET ${name} = ${value}, then restart PostgreSQL${note}`,
  allowReplication: (user) => alterRole(user) + note,
  connectDirectly: "use the server's own host and port",
});

function amazon(name: string, group: string, instance: string): PostgresProvider {
  const setParameter = (parameter: string, value: number): string =>
    `on ${name}, set ${parameter} = ${value} in a custom ${group}, attach that group, and reboot the ${instance}`;
  return {
    name,
    enableLogicalDecoding: setParameter("rds.logical_replication", 1),
    setParameter,
    allowReplication: (user) => `as the master user, GRANT rds_replication TO ${quoteIdentifier(user)}`,
    connectDirectly: `use the endpoint of the ${instance}, and not that of an RDS Proxy`,
  };
}

const rds = amazon("Amazon RDS", "DB parameter group", "instance");
const aurora = amazon("Amazon Aurora", "DB cluster parameter group", "writer instance");

const setFlag = (name: string, value: number | string): string =>
  `on Cloud SQL, edit the instance and set the database flag ${name} to ${value}, which restarts it`;

const cloudSql: PostgresProvider = {
  name: "Cloud SQL",
  enableLogicalDecoding: setFlag("cloudsql.logical_decoding", "on"),
  setParameter: setFlag,
  allowReplication: (user) => `as a member of cloudsqlsuperuser, ${alterRole(user)}`,
  connectDirectly: "use the instance's port 5432, and not that of its managed connection pool",
};

const setServerParameter = (name: string, value: number | string): string =>
  `on Azure, set the server parameter ${name} to ${value}, save, and restart the server`;

const azure: PostgresProvider = {
  name: "Azure",
  enableLogicalDecoding: setServerParameter("wal_level", "logical"),
  setParameter: setServerParameter,
  allowReplication: (user) => `as the server's administrator, ${alterRole(user)}`,
  connectDirectly: "use the server's port 5432, and not the port 6432 of its PgBouncer",
};

const neon: PostgresProvider = {
  name: "Neon",
  enableLogicalDecoding:
    "in the Neon Console, enable Logical Replication in the project's settings. That restarts its computes, and cannot be undone",
  setParameter: (name, value) => `ask Neon's support to set ${name} to ${value}`,
  allowReplication: () =>
    "use the project's default role, or one that you create with Neon's Console, CLI or API. Only those have REPLICATION",
  connectDirectly: "remove -pooler from the host name",
};

const supabase: PostgresProvider = {
  name: "Supabase",
  // Its projects have this level, and users cannot change it.
  enableLogicalDecoding: "ask Supabase's support to restore wal_level = logical",
  setParameter: (name, value) =>
    `set ${name}=${value} for the project with supabase postgres-config update, which restarts its database`,
  allowReplication: (user) => `as postgres, ${alterRole(user)}. Before PostgreSQL 17, connect as postgres instead`,
  connectDirectly:
    "use the URL under Connect, Direct connection in Supabase's dashboard. It needs IPv6, or the project's IPv4 add-on",
  ownSchemas: [
    ...["auth", "storage", "realtime", "_realtime", "vault", "supabase_functions"],
    ...["cron", "extensions", "net", "pgsodium"],
  ],
};

/** Developers create the role of administrators on their own servers too, so the provider's superuser must also exist. */
const signatures: readonly { role: string; superuser: string; provider: PostgresProvider }[] = [
  { role: "rds_superuser", superuser: "rdsadmin", provider: rds },
  { role: "cloudsqlsuperuser", superuser: "cloudsqladmin", provider: cloudSql },
  { role: "azure_pg_admin", superuser: "azuresu", provider: azure },
  { role: "neon_superuser", superuser: "cloud_admin", provider: neon },
  { role: "supabase_auth_admin", superuser: "supabase_admin", provider: supabase },
];

export async function findProvider(database: Queries): Promise<PostgresProvider> {
  const roles = await database.query<{ name: string; isSuperuser: boolean; isOwn: boolean }>(
    `SELECT rolname::text AS name, rolsuper AS "isSuperuser", rolname = current_user AS "isOwn"
       FROM pg_roles WHERE rolsuper OR rolname = ANY(string_to_array($1, ','))`,
    [signatures.map(({ role }) => role).join()],
  );
  // A restored dump can have all roles of a provider.
  if (roles.some(({ isOwn, isSuperuser }) => isOwn && isSuperuser)) return selfManaged("");
  const found = signatures.find(
    ({ role, superuser }) =>
      roles.some(({ name }) => name === role) && roles.some((each) => each.name === superuser && each.isSuperuser),
  );
  if (found === undefined)
    return selfManaged(" (as a superuser; a managed database has its provider's steps for logical replication)");
  if (found.provider !== rds) return found.provider;
  return (await database.query("SELECT FROM pg_proc WHERE proname = 'aurora_version'")).length > 0 ? aurora : rds;
}
