/** Traces the commands of the units of `samsa setup`, and compares their system calls and paths with what the units permit. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { isAbsolute, join, resolve } from "node:path";
import { after, test } from "node:test";
import { parseEnv } from "node:util";
import { applicationOptions, Kafka, silentLogger } from "@samsa/client";
import { firstPortOfCluster } from "@samsa/env/free-ports";
import { filesOfNode } from "../../../../packages/samsa/src/setup/machine.ts";
import { eventuallyEquals } from "../connect/conditions.ts";
import { run, startDaemon } from "../processes.ts";
import { samsaCommand } from "../targets.ts";

const folder = mkdtempSync(join(tmpdir(), "samsa-units-"));
after(() => rmSync(folder, { recursive: true }));
const root = join(folder, "machine");
const [settings, state, privateTmp] = [join(root, "etc/samsa"), join(root, "var/lib/samsa"), join(folder, "tmp")];
const traceOf = (unit: string): string => join(folder, `${unit}.trace`);

function valuesOf(unit: string, key: string): string[] {
  const text = readFileSync(join(root, "etc/systemd/system", unit), "utf8");
  return Array.from(text.matchAll(new RegExp(`^${key}=(.*)$`, "gm")), ([, value = ""]) => value);
}
const wordsOf = (unit: string, key: string): string[] => valuesOf(unit, key).flatMap((value) => value.split(" "));

/** The unit's commands, below strace. */
function tracedCommands(unit: string, more: readonly string[] = []) {
  const variables = {
    ...parseEnv(valuesOf(unit, "Environment").join("\n")),
    ...(unit === "samsa-backup.service" && parseEnv(readFileSync(join(root, "etc/default/samsa-backup"), "utf8"))),
  } as Record<string, string>;
  const options = { cwd: state, env: { ...variables, HOME: state, INIT_CWD: state, TMPDIR: privateTmp } };
  return valuesOf(unit, "ExecStart").map((line) => {
    const args = line
      .replace(/\$\{?(\w+)\}?/, (_, name) => variables[name] ?? "")
      .split(" ")
      .slice(2);
    const tracing = ["-f", "-qq", "-y", "-A", "-o", traceOf(unit)];
    return ["strace", [...tracing, ...samsaCommand([...args, ...more]).flat()], options] as const;
  });
}

async function expandCalls(names: readonly string[]): Promise<string[]> {
  const expanded = names.map(async (name) => {
    if (!name.startsWith("@")) return [name];
    const { stdout } = await run("systemd-analyze", ["syscall-filter", name]);
    return expandCalls(Array.from(String(stdout).matchAll(/^ +([@\w][\w-]*)$/gm), ([, each = ""]) => each));
  });
  return (await Promise.all(expanded)).flat();
}

const changesPath =
  /^(?:mkdir|rmdir|rename|unlink|link|symlink|f?chmod|[fl]?chown|truncate|utimens|mknod)(?:at2?)?\(|^open.*O_(?:WRONLY|RDWR|CREAT)|^bind.*sun_path/;

/** Returns what the unit would refuse. */
async function findRefusals(unit: string): Promise<string[]> {
  const calls = readFileSync(traceOf(unit), "utf8").match(/(?<=^\d+ +)\w+\(.*/gm) ?? [];
  const filter = new Set(await expandCalls(wordsOf(unit, "SystemCallFilter")));
  const families = wordsOf(unit, "RestrictAddressFamilies");
  const ofState = wordsOf(unit, "StateDirectory").map((name) => join(root, "var/lib", name));
  const writable = [...ofState, ...wordsOf(unit, "ReadWritePaths"), privateTmp, "/dev/null", "/proc/self"];
  // Node goes on without its cache of compiled code if it cannot write that.
  writable.push(process.env.NODE_COMPILE_CACHE ?? privateTmp);
  const isBelow = (path: string, parent: string): boolean => `${path}/`.startsWith(`${parent}/`);
  const isOfServiceUser = valuesOf(unit, "User").length > 0;
  assert(calls.length > 100);
  const refusals = calls.flatMap((call) => {
    // strace before 6.5 only knows that call's number.
    const name = call.slice(0, call.indexOf("(")).replace("syscall_0x1c3", "cachestat");
    if (filter.size > 0 && !filter.has(name)) return `the call ${name}`;
    const family = /^socket(?:pair)?\((\w+)/.exec(call)?.[1];
    if (family !== undefined && families.length > 0 && !families.includes(family)) return family;
    const paths = Array.from(call.matchAll(/"([^"]+)"/g), ([, path = ""]) =>
      isAbsolute(path) ? path : resolve(state, path),
    );
    if (changesPath.test(call))
      return paths.filter((path) => !writable.some((each) => isBelow(path, each))).map((path) => `writing ${path}`);
    const ofRoot = (path: string): boolean =>
      path.startsWith(`${settings}/`) && !filesOfNode.includes(path.slice(settings.length + 1));
    return name.startsWith("open") && isOfServiceUser ? paths.filter(ofRoot).map((path) => `reading ${path}`) : [];
  });
  return [...new Set(refusals)];
}

test("the units permit all calls and paths of a node with TLS and SQL, of a backup and of a renewal", async (t) => {
  mkdirSync(privateTmp);
  const port = await firstPortOfCluster();
  const servers = ["sql", "connect", "console"].map((name, at) => `samsa.${name}.port=${port + 3 + at}`);
  const overrides = (all: readonly string[]): string[] => all.flatMap((each) => ["--override", each]);
  const machine = ["--root", root, "--host", "127.0.0.1", "--port", String(port)];
  const setup = ["setup", "shop", ...machine, ...overrides([...servers, "samsa.sql.host=0.0.0.0"])];
  await run(...samsaCommand(setup), { timeoutMs: 600_000 });
  // Other nodes use the unit too, and only send files directly to a connection without TLS.
  const listeners = ["SSL", "CONTROLLER", "USERS"].map((name, at) => `${name}://127.0.0.1:${port + at}`);
  const withPlaintext = overrides([
    ...["listeners", "advertised.listeners"].map((key) => `${key}=${listeners},PLAINTEXT://127.0.0.1:${port + 9}`),
    "listener.security.protocol.map=SSL:SSL,USERS:SASL_SSL,CONTROLLER:SSL,PLAINTEXT:PLAINTEXT",
    "super.users=User:admin;User:node;User:ANONYMOUS",
  ]);
  const [command = assert.fail()] = tracedCommands("samsa.service", withPlaintext);
  const node = startDaemon(command[0], [...command[1]], command[2]);
  await node.printed(/Samsa is ready/, 600_000);
  // A signal to strace would not reach the node.
  const pid = Number.parseInt(readFileSync(traceOf("samsa.service"), "latin1"), 10);
  t.after(() => void (node.process.exitCode === null && process.kill(pid, "SIGKILL")));
  await node.printed(/(?=.*SQL server is ready)(?=.*worker is ready)/s, 600_000);

  const { SAMSA_APP_URL: url } = parseEnv(readFileSync(join(settings, "applications/shop/app.env"), "utf8"));
  const ofClients = { logger: silentLogger, timeoutMs: 120_000 };
  await using secured = new Kafka({ ...applicationOptions(url).kafka, ...ofClients });
  await using plain = new Kafka({ brokers: `127.0.0.1:${port + 9}`, ...ofClients });
  await secured.admin().topics.create([{ name: "shop.orders", partitions: 1 }]);
  const producer = secured.producer();
  // More than the node keeps in memory.
  for (let count = 0; count < 40; count++) await producer.send("shop.orders", { value: randomBytes(500_000) });
  const hasSentFile = async (): Promise<boolean> => {
    for await (const _ of plain.consumer({ topics: "shop.orders", from: "earliest", until: "end" }));
    return readFileSync(traceOf("samsa.service"), "latin1").includes(" sendfile(");
  };
  await eventuallyEquals(hasSentFile, true, 300_000);
  const asAdministrator = [
    "--bootstrap-server",
    `127.0.0.1:${port}`,
    "--command-config",
    join(settings, "client.properties"),
  ];
  const statements =
    "CREATE TABLE notes (id int PRIMARY KEY); INSERT INTO notes VALUES (1); CREATE MATERIALIZED VIEW counted AS SELECT count(*) FROM notes";
  await run(...samsaCommand(["psql", "-c", statements, ...asAdministrator]), { timeoutMs: 600_000 });
  for (const unit of ["samsa-backup.service", "samsa-certificates.service"])
    for (const [program, args, options] of tracedCommands(unit))
      await run(program, args, { ...options, timeoutMs: 600_000 });
  await node.printed(/New certificates are in effect/, 300_000);
  process.kill(pid, "SIGTERM");
  assert.equal(await node.ended(300_000), 0);

  for (const unit of ["samsa.service", "samsa-backup.service", "samsa-certificates.service"])
    assert.deepEqual(await findRefusals(unit), [], unit);
});
