/**
 * `database.sql` with the administrators of managed databases, as the providers' manuals describe them, and a copy with its
 * role. No real provider is used. `SAMSA_POSTGRES=older` tests the older versions of PostgreSQL instead of the latest.
 */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { after, describe, test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { startNode } from "samsa";
import {
  databaseStatements,
  parseApplicationDatabase,
  urlOfRole,
} from "../../../../packages/samsa/src/setup/database-role.ts";
import { eventuallyEquals } from "../connect/conditions.ts";
import { request } from "../connect/migrations/copying-node.ts";
import { PostgresServer } from "../connect/postgres-server.ts";
import { olderPostgresDirectory, olderPostgresVersions, paths } from "../install.ts";

interface Provider {
  /** The role that the provider gives to administrators. */
  readonly group: string;
  readonly attributes: string;
  /** The provider's server lets members of `group` give REPLICATION, whatever PostgreSQL's own rule is. */
  readonly isPatched: boolean;
}

const providers: Readonly<Record<string, Provider>> = {
  rds: { group: "rds_superuser", attributes: "CREATEROLE CREATEDB", isPatched: false },
  cloudsql: { group: "cloudsqlsuperuser", attributes: "CREATEROLE CREATEDB", isPatched: true },
  azure: { group: "azure_pg_admin", attributes: "CREATEROLE CREATEDB", isPatched: true },
  supabase: { group: "supabase_privileged", attributes: "CREATEROLE CREATEDB REPLICATION BYPASSRLS", isPatched: true },
  neon: { group: "neon_superuser", attributes: "CREATEROLE CREATEDB REPLICATION BYPASSRLS", isPatched: true },
};

const password = "a-long-random-password";
const node = await startNode({ connect: true, logger: silentLogger });
const kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
after(async () => {
  await kafka.close();
  await node.stop();
});

async function readIds(topic: string): Promise<number[]> {
  const ids: number[] = [];
  if (!(await kafka.admin().topics.list()).some(({ name }) => name === topic)) return ids;
  await using consumer = kafka.consumer({ topics: topic, from: "earliest", until: "end" });
  for await (const { key } of consumer) ids.push(Number(/\d+/.exec(String(key).replace(/^.*"payload"/, ""))?.[0]));
  return ids.sort();
}

const homes =
  process.env.SAMSA_POSTGRES === "older" ? olderPostgresVersions.map(olderPostgresDirectory) : [paths.postgresServer];

const servers = await Promise.all(
  homes.map(async (home) => {
    const postgres = await PostgresServer.start({}, home);
    const sql = postgres.connect("postgres");
    const [row] = await sql.unsafe("SELECT current_setting('server_version_num')::int / 10000 AS version");
    const version = Number(row?.version);
    const readers = Object.keys(providers).flatMap((label) =>
      ["own", "other"].map((kind) => `samsa_${label}${version}_${kind}`),
    );
    const rules = `host all ${readers} 127.0.0.1/32 scram-sha-256\nhost all all 127.0.0.1/32 trust\n`;
    writeFileSync(postgres.pathOf("pg_hba.conf"), rules);
    await sql.unsafe("CREATE ROLE rds_replication; SELECT pg_reload_conf()");
    await sql.end();
    return { postgres, version };
  }),
);

test("only the file for Neon, which refuses a hash, has the password itself", () => {
  const fileFor = (host: string): string =>
    databaseStatements(parseApplicationDatabase(`postgres://app@${host}/shop`), "shop", password);
  assert(fileFor("ep-cool-1.eu-central-1.aws.neon.tech").includes(`'${password}'`));
  for (const host of ["db.example.com", "neon.tech.example.com"]) assert(!fileFor(host).includes(password));
});

for (const { postgres, version } of servers) {
  after(() => postgres.close());

  async function run(database: string, user: string, statements: string): Promise<string> {
    const sql = postgres.connect(database, user);
    return String((await sql.unsafe(statements).finally(() => sql.end())).map((row) => Object.values(row)));
  }
  const asSuperuser = (statements: string, database = "postgres") => run(database, "postgres", statements);
  const databaseOf = (name: string, owner: string) =>
    parseApplicationDatabase(postgres.url(name).replace("postgres@", `${owner}@`));
  const fileOf = (name: string, owner: string): string => databaseStatements(databaseOf(name, owner), name, password);

  /** Runs the file as the provider's server would. */
  async function prepare(name: string, owner: string, administrator: string, provider: Provider): Promise<void> {
    const file = fileOf(name, owner);
    const statement = "EXECUTE format('ALTER ROLE %I REPLICATION', role_name)";
    assert(file.includes(statement));
    await asSuperuser(
      `CREATE OR REPLACE FUNCTION public.patched(name) RETURNS void SECURITY DEFINER LANGUAGE plpgsql AS
         $$ BEGIN EXECUTE format('ALTER ROLE %I REPLICATION', $1); END $$;
       REVOKE ALL ON FUNCTION patched FROM PUBLIC; GRANT EXECUTE ON FUNCTION patched TO ${provider.group}`,
      name,
    );
    await run(name, administrator, provider.isPatched ? file.replace(statement, "PERFORM patched(role_name)") : file);
    if ((await asSuperuser(`SELECT pg_has_role('samsa_${name}', 'rds_replication', 'MEMBER')`)) === "true")
      await asSuperuser(`ALTER ROLE samsa_${name} REPLICATION`);
  }

  async function startSource(name: string, owner: string): Promise<AsyncDisposable> {
    const config = { "connector.class": "postgresql", url: urlOfRole(databaseOf(name, owner), name, password) };
    await request("PUT", `${node.connectAddress}/connectors/${name}/config`, config);
    return {
      [Symbol.asyncDispose]: async () => void (await request("DELETE", `${node.connectAddress}/connectors/${name}`)),
    };
  }

  describe(`PostgreSQL ${version}`, { concurrency: 4 }, () => {
    for (const [label, provider] of Object.entries(providers))
      for (const ownsTables of [true, false])
        test(`the file runs for the administrator of ${label}, with tables of ${ownsTables ? "that" : "another"} role`, async () => {
          const name = `${label}${version}_${ownsTables ? "own" : "other"}`;
          const administrator = `admin_${name}`;
          const owner = ownsTables ? administrator : `app_${name}`;
          await asSuperuser(`CREATE ROLE ${provider.group}`).catch(() => {});
          await asSuperuser(`CREATE ROLE ${administrator} LOGIN ${provider.attributes} IN ROLE ${provider.group}`);
          if (label === "rds") await asSuperuser(`GRANT rds_replication TO ${administrator} WITH ADMIN OPTION`);
          await run("postgres", administrator, `CREATE DATABASE ${name}`);
          await run(name, administrator, `REVOKE CONNECT ON DATABASE ${name} FROM PUBLIC`);
          if (!ownsTables) {
            const grants = `GRANT CONNECT ON DATABASE ${name} TO ${owner}; GRANT CREATE ON SCHEMA public TO ${owner}`;
            await asSuperuser(`ALTER SCHEMA public OWNER TO ${administrator}`, name);
            await run(name, administrator, `CREATE ROLE ${owner} LOGIN; ${grants}`);
          }
          await run(name, owner, "CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders VALUES (1)");
          const memberships = `SELECT * FROM pg_auth_members WHERE roleid = '${owner}'::regrole AND member = '${administrator}'::regrole`;
          const before = await asSuperuser(memberships);
          await prepare(name, owner, administrator, provider);
          assert.equal(await asSuperuser(memberships), before);

          await using _source = await startSource(name, owner);
          await eventuallyEquals(() => readIds(`${name}.public.orders`), [1]);
          const event = `'event', '${name}.paid', convert_to('7', 'UTF8')`;
          await run(name, owner, `INSERT INTO samsa_outbox.messages (kind, topic, key) VALUES (${event})`);
          await run(name, owner, "INSERT INTO orders VALUES (2)");
          await run(name, owner, "CREATE TABLE notes (id int PRIMARY KEY); INSERT INTO notes VALUES (3)");
          if (ownsTables) await prepare(name, owner, administrator, provider);
          await eventuallyEquals(() => readIds(`${name}.public.orders`), [1, 2]);
          await eventuallyEquals(() => readIds(`${name}.paid`), [7]);
          await eventuallyEquals(() => readIds(`${name}.public.notes`), [3]);
        });
  });

  test(`PostgreSQL ${version}: a file that cannot run names the remedy, and changes nothing`, async () => {
    await asSuperuser("DROP ROLE IF EXISTS rds_replication");
    await asSuperuser("CREATE ROLE weak LOGIN CREATEROLE CREATEDB; CREATE ROLE nobody LOGIN");
    await run("postgres", "weak", "CREATE DATABASE refused");
    await assert.rejects(run("refused", "weak", fileOf("refused", "weak")), /weak may not let samsa_refused replicate/);
    await assert.rejects(run("postgres", "weak", fileOf("refused", "weak")), /This file is for the database refused/);
    await assert.rejects(run("refused", "weak", fileOf("refused", "wek")), /The role wek does not exist/);
    await assert.rejects(run("refused", "nobody", fileOf("refused", "weak")), /nobody may not act as weak/);
    assert.equal(
      await asSuperuser("SELECT to_regrole('samsa_refused'), to_regnamespace('samsa_outbox')", "refused"),
      ",",
    );
    // As in the console of Neon.
    await asSuperuser("CREATE ROLE samsa_refused LOGIN REPLICATION");
    await run("refused", "weak", fileOf("refused", "weak"));
  });

  test(`PostgreSQL ${version}: the file publishes no table whose updates would then fail, and leaves a publication of others`, async () => {
    await asSuperuser("CREATE DATABASE keys");
    await asSuperuser(
      `CREATE TABLE keyed (id int PRIMARY KEY); CREATE TABLE whole (id int); ALTER TABLE whole REPLICA IDENTITY FULL;
       CREATE TABLE keyless (id int); CREATE TABLE deferred (id int PRIMARY KEY DEFERRABLE);
       CREATE TABLE computed (id int, twice int GENERATED ALWAYS AS (2 * id) STORED PRIMARY KEY);
       CREATE TABLE parts (id int PRIMARY KEY) PARTITION BY RANGE (id); CREATE TABLE part PARTITION OF parts DEFAULT;
       CREATE TABLE loose (id int) PARTITION BY RANGE (id); CREATE TABLE loose_part PARTITION OF loose DEFAULT`,
      "keys",
    );
    const published = () => asSuperuser("SELECT tablename FROM pg_publication_tables ORDER BY 1", "keys");
    await asSuperuser(fileOf("keys", "postgres"), "keys");
    assert.equal(await published(), "keyed,parts,whole");
    await asSuperuser("DROP PUBLICATION samsa_keys; CREATE PUBLICATION samsa_keys FOR TABLE whole", "keys");
    await asSuperuser(fileOf("keys", "postgres"), "keys");
    assert.equal(await published(), "whole");
  });

  test(`PostgreSQL ${version}: the role of samsa setup imports the same settings as the application's role`, async () => {
    const [name, ofDevelopment] = [`zoned${version}`, `dev${version}`];
    await asSuperuser("CREATE ROLE zoned LOGIN REPLICATION");
    await asSuperuser(`CREATE DATABASE ${name} OWNER zoned`);
    await run(name, "zoned", "CREATE TABLE orders (id int PRIMARY KEY)");
    await asSuperuser(fileOf(name, "zoned"), name);
    await using _source = await startSource(name, "zoned");
    const url = postgres.url(name).replace("postgres@", "zoned@");
    await request("PUT", `${node.connectAddress}/connectors/${ofDevelopment}/config`, {
      "connector.class": "postgresql",
      url,
    });
    // After the file has run, as in a migration.
    await asSuperuser(
      `ALTER DATABASE ${name} SET bytea_output = 'escape'; ALTER DATABASE ${name} SET intervalstyle = 'iso_8601';
       ALTER ROLE zoned SET timezone = 'Europe/Oslo'; ALTER ROLE zoned IN DATABASE ${name} SET timezone = 'Asia/Tokyo';
       ALTER ROLE zoned IN DATABASE postgres SET lc_time = 'POSIX'; ALTER ROLE zoned SET intervalstyle = 'postgres';
       ALTER ROLE zoned SET datestyle = 'sql'; ALTER ROLE zoned SET array_nulls = false;
       ALTER ROLE zoned SET default_text_search_config = 'german'; ALTER ROLE zoned SET extra_float_digits = 0`,
    );
    const [production, development] = await Promise.all(
      [name, ofDevelopment].map(async (each) => {
        const text = await request("GET", `${node.connectAddress}/connectors/${each}/tables`);
        return (JSON.parse(text) as { locale: { time_zone: string } }).locale;
      }),
    );
    await request("DELETE", `${node.connectAddress}/connectors/${ofDevelopment}`);
    assert.equal(production?.time_zone, "Asia/Tokyo");
    assert.deepEqual(production, development);
  });
}
