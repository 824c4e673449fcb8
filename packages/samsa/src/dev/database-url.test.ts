/** Which database `samsa dev` takes from a project's files. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { describeDatabase, findDatabase } from "./database-url.ts";
import { envFileNames, readVariableSources, type Variables } from "./env-files.ts";

/** Returns the URL and its origin. */
function find(files: Record<string, string | Buffer>, environment: Variables = {}, argument?: string): string {
  const directory = mkdtempSync(join(tmpdir(), "samsa-env-"));
  try {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), content);
    }
    const { url, origin } = findDatabase(argument, readVariableSources(directory, environment), "ann");
    return `${url.href} from ${origin}`;
  } finally {
    rmSync(directory, { recursive: true });
  }
}

const urlIn = (text: string | Buffer, environment: Variables = {}): string | undefined =>
  find({ ".env": text }, environment).split(" from ")[0];
const url = "postgres://app:pw@localhost/shop";
/** A reference in braces. */
const braced = (name: string): string => `\${${name}}`;

test("the argument precedes the environment, and that the files in the order of Next.js", () => {
  const files = (names: readonly string[]) => Object.fromEntries(names.map((name) => [name, `DATABASE_URL=${url}`]));
  const order = [".env.development.local", ".env.local", ".env.development", ".env", "prisma/.env"];
  for (const [at, name] of order.entries())
    assert.equal(find(files(order.slice(at))), `${url} from DATABASE_URL in ${name}`);
  assert.match(find(files(envFileNames), { DATABASE_URL: url }), /from DATABASE_URL in the environment$/);
  assert.match(find(files(envFileNames), { DATABASE_URL: url }, url), /from the argument$/);
  assert.match(find({ ".env/bin/python": "", "prisma/.env": `DATABASE_URL=${url}` }), /in prisma\/.env$/);
});

test("a file can have quotes, export, comments, any line ends, a byte-order mark and UTF-16", () => {
  const utf16 = Buffer.from(`\ufeffDATABASE_URL=${url}\r\n`, "utf16le");
  for (const text of [
    `DATABASE_URL="${url}" # local`,
    `# DATABASE_URL=mysql://old/shop\n\nexport DATABASE_URL='${url}'`,
    `\ufeffDATABASE_URL = ${url}  \r\nKEY="a\r\nb"\r\n`,
    Buffer.from(`# caf\xe9\nDATABASE_URL=${url}`, "latin1"),
    utf16,
    Buffer.from(utf16).swap16(),
  ])
    assert.equal(urlIn(text), url, String(text));
});

test("the line after a blank value is read", () => {
  for (const blank of ["MAIL_KEY= ", "MAIL_KEY=\t", "MAIL_KEY= \r", "MAIL_KEY= # later"])
    assert.equal(urlIn(`${blank}\nDATABASE_URL=${url}\n`), url, blank);
});

test("references are expanded from all sources, and a $ that names no variable stays in the password", () => {
  const text = `NAME=$KIND\nDATABASE_URL=postgres://$WHO:pw@${braced("HOST:-localhost")}/${braced("NAME")}`;
  assert.match(find({ ".env": text, ".env.local": "KIND=shop" }, { WHO: "app" }), new RegExp(`^${url} `));
  assert.equal(urlIn("DATABASE_URL=postgres://app:a$b\\$WHO@db/x", { WHO: "x" }), "postgres://app:a$b$WHO@db/x");
  assert.throws(() => urlIn(`DATABASE_URL=${braced("OTHER")}`), /DATABASE_URL in .env uses OTHER, which is not set/);
  assert.throws(() => urlIn("DATABASE_URL=$A\nA=$DATABASE_URL"), /refers to itself/);
});

test("a direct URL replaces the pooled one beside it, but never a local database", () => {
  const [pooled, direct] = ["postgres://app@pooler.example/shop", "postgres://app@db.example/shop"];
  for (const name of ["DIRECT_URL", "DATABASE_URL_UNPOOLED", "POSTGRES_URL_NON_POOLING"])
    assert.equal(find({ ".env": `DATABASE_URL=${pooled}\n${name}=${direct}` }), `${direct} from ${name} in .env`);
  assert.equal(urlIn(`DATABASE_URL=prisma://accelerate.example/?api_key=k\nDIRECT_URL=${direct}`), direct);
  assert.equal(urlIn(`DATABASE_URL=${url}\nDIRECT_URL=${direct}`), url);
  assert.equal(urlIn(`DIRECT_URL=${direct}`, { DATABASE_URL: pooled }), pooled);
  assert.equal(urlIn(`DATABASE_URL=${pooled}\nDIRECT_URL=https://example.com`), pooled);
});

test("a URL gets the scheme that the connector knows, and the login that psql would use", () => {
  for (const [given, expected] of [
    ["postgresql+psycopg://app:5%@db/x?schema=a", "postgres://app:5%25@db/x?schema=a"],
    ["mysql2://root@db/x", "mysql://root@db/x"],
    ["postgresql://localhost/x", "postgres://localhost/x?user=ann"],
    ["postgresql://app@/x?host=/run/postgresql", "postgres://app@localhost/x?host=/run/postgresql"],
  ])
    assert.equal(urlIn(`DATABASE_URL=${given}`), expected);
  const login = { PGUSER: "bo", PGPASSWORD: "a b" };
  assert.equal(urlIn("DATABASE_URL=postgres://db/x", login), "postgres://db/x?user=bo&password=a%20b");
  assert.equal(describeDatabase(new URL("postgres://app:pw@db:5433/shop?password=pw")), "shop at db:5433");
});

test("another system or an invalid URL is refused by name, without the password", () => {
  for (const [given, message] of [
    ["file:./dev.db", /DATABASE_URL in .env is for SQLite/],
    ["mongodb+srv://app:hunter2@db/x", /is for MongoDB/],
    ["prisma+postgres://db/?api_key=hunter2", /is for Prisma's proxy/],
    ["redis://:hunter2@db", /is for redis/],
    ["host=db password=hunter2", /is no URL/],
    ["postgres://app:hunter2#1@db/x", /write # as %23/],
    ["postgres://app:12/hunter2@db/x", /write # as %23/],
    ["postgres://app:12?hunter2@db/x", /write # as %23/],
    ["mysql://app:hunter2@db", /names no database/],
    ["", /DATABASE_URL is set neither in the environment nor in .env.development.local, /],
  ] as const)
    assert.throws(
      () => urlIn(`DATABASE_URL="${given}"`),
      (error: Error) => message.test(error.message) && !error.message.includes("hunter2"),
      given,
    );
});
