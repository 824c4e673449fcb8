/** PostgreSQL and Redis: running ones by their URLs, or the installed programs with data in temporary folders. */
import { once } from "node:events";
import { chownSync, existsSync, globSync, mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { run, start, withoutPasswords } from "./programs.mjs";

/** PostgreSQL refuses to run as root, so it then runs as nobody. */
const user = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};

/** @param {AsyncDisposableStack} cleanups */
export async function openPostgres(cleanups) {
  const psql = find(
    "psql",
    "The shop needs psql, the client of PostgreSQL: apt install postgresql, or brew install postgresql.",
  );
  const url = process.env.SHOP_POSTGRES_URL ?? (await startPostgres(cleanups));
  /** @param {string} statement */
  const query = (statement) => run(psql, ["--no-psqlrc", "--dbname", url, "--command", statement]);
  return { url, shownUrl: withoutPasswords(url), query };
}

/** @param {AsyncDisposableStack} cleanups */
export async function openRedis(cleanups) {
  const url = process.env.SHOP_REDIS_URL ?? (await startRedis(cleanups));
  return { url, shownUrl: withoutPasswords(url) };
}

/** @param {AsyncDisposableStack} cleanups */
async function startPostgres(cleanups) {
  const hint =
    "The shop needs PostgreSQL 13 or later. Install it, or set SHOP_POSTGRES_URL=postgres://USER@HOST/DATABASE.";
  const [initdb, postgres] = [find("initdb", hint), find("postgres", hint)];
  const cwd = temporaryFolder(cleanups);
  await run(initdb, ["-D", "data", "-U", "shop", "-A", "trust", "-E", "UTF8", "--locale=C"], { ...user, cwd });
  const port = await freePort();
  const settings = ["-c", "wal_level=logical", "-c", "listen_addresses=127.0.0.1", "-c", "unix_socket_directories="];
  await start(cleanups, postgres, ["-D", "data", "-p", port, ...settings], {
    ...user,
    cwd,
    env: { ...process.env, LC_ALL: "C" },
    ready: /ready to accept connections/,
    stopSignal: "SIGINT",
  });
  return `postgres://shop@127.0.0.1:${port}/postgres`;
}

/** @param {AsyncDisposableStack} cleanups */
async function startRedis(cleanups) {
  const redis = find("redis-server", "The shop needs Redis. Install it, or set SHOP_REDIS_URL=redis://HOST:PORT.");
  const port = await freePort();
  await start(cleanups, redis, ["--bind", "127.0.0.1", "--port", port, "--save", ""], {
    ...user,
    cwd: temporaryFolder(cleanups),
    ready: /Ready to accept connections/,
  });
  return `redis://127.0.0.1:${port}`;
}

/**
 * Debian and Red Hat do not put PostgreSQL's server on the path.
 * @param {string} program
 * @param {string} hint
 */
function find(program, hint) {
  const folders = [...(process.env.PATH ?? "").split(delimiter), ...globSync("/usr/{lib/postgresql/,pgsql-}*/bin")];
  const found = folders.map((folder) => join(folder, program)).find(existsSync);
  if (found === undefined) throw new Error(hint);
  return found;
}

/** @param {AsyncDisposableStack} cleanups */
function temporaryFolder(cleanups) {
  const folder = mkdtempSync(join(tmpdir(), "samsa-shop-database-"));
  cleanups.defer(() => rmSync(folder, { recursive: true, force: true }));
  if (user.uid !== undefined) chownSync(folder, user.uid, user.gid);
  return folder;
}

async function freePort() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = /** @type {import("node:net").AddressInfo} */ (server.address());
  await once(server.close(), "close");
  return String(port);
}
