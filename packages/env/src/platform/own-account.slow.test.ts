/** Servers of a process that admits only its own account. Another account needs root. */
import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { once } from "node:events";
import net from "node:net";
import { test } from "node:test";
import { promisify } from "node:util";
import { admitOnlyOwnAccount, findPeerInNetstat, isOwnInLsof } from "./own-account.ts";

const logged: string[] = [];
admitOnlyOwnAccount({ error: (message) => logged.push(message) });

const nobody = 65_534;
const needsRoot = { skip: process.platform !== "linux" || process.getuid?.() !== 0 };

async function listen(host: string, accept: (socket: net.Socket) => void): Promise<net.Server & { port: number }> {
  const server = net.createServer((socket) => accept(socket.on("error", () => {})));
  await once(server.listen({ host, port: 0 }), "listening");
  return Object.assign(server, { port: (server.address() as net.AddressInfo).port });
}

/** Returns what the server sends to a process of that account. */
async function readAs(uid: number, port: number): Promise<string> {
  const script = `exec 3<>/dev/tcp/127.0.0.1/${port}; cat <&3`;
  return (await promisify(execFile)("bash", ["-c", script], { uid, cwd: "/" })).stdout;
}

test("a server admits its own account, by IPv4 and IPv6", async () => {
  for (const [host, given] of [
    ["127.0.0.1", "127.0.0.1"],
    ["127.0.0.1", "::ffff:127.0.0.1"],
    ["::1", "::1"],
  ] as const) {
    await using server = await listen(host, (socket) => socket.end("rows"));
    assert.equal(String(await net.connect(server.port, given).toArray()), "rows");
  }
});

test("a server closes the connection of another account", needsRoot, async () => {
  await using server = await listen("127.0.0.1", (socket) => socket.end("rows"));
  assert.deepEqual([await readAs(nobody, server.port), await readAs(0, server.port)], ["", "rows"]);
  assert.match(logged.join(), /not known to be from your account/);
});

test("a client of PostgreSQL from another account is told the option that admits it", needsRoot, async () => {
  await using server = await listen("127.0.0.1", (socket) => socket.end("rows"));
  const [sslRequest, startup] = ["\\0\\0\\0\\x08\\x04\\xd2\\x16\\x2f", "\\0\\0\\0\\x10\\0\\x03\\0\\0user\\0a\\0\\0"];
  const script = `exec 3<>/dev/tcp/127.0.0.1/${server.port}; printf '${sslRequest}' >&3; head -c1 <&3; printf '${startup}' >&3; cat <&3`;
  const { stdout } = await promisify(execFile)("bash", ["-c", script], { uid: nobody, cwd: "/" });
  assert.match(stdout, /^NE.*SFATAL.*samsa dev --all-accounts admits it/s);
});

test(
  "a request is not read if another account has closed its connection before it is accepted",
  needsRoot,
  async () => {
    let accepted = 0;
    await using server = await listen("127.0.0.1", (socket) => {
      accepted++;
      socket.destroy();
    });
    spawnSync("bash", ["-c", `echo DROP > /dev/tcp/127.0.0.1/${server.port}`], { uid: nobody, cwd: "/" });
    await readAs(0, server.port);
    assert.equal(accepted, 1);
  },
);

test("lsof finds the other end of an own connection", {
  skip: spawnSync("lsof", ["-v"]).error !== undefined,
}, async () => {
  await using server = await listen("127.0.0.1", (socket) => {
    const { remoteAddress, remotePort, localAddress } = socket;
    socket.end(String([socket, { remoteAddress, remotePort, localAddress, localPort: 1 }].map(isOwnInLsof)));
  });
  assert.equal(String(await net.connect(server.port, "127.0.0.1").toArray()), "true,false");
});

test("the list of Windows names the process of the other end, unless that is closed", () => {
  const lines = [
    "  TCP    127.0.0.1:8088         127.0.0.1:50001        ESTABLISHED     11\r",
    "  TCP    127.0.0.1:50001        127.0.0.1:8088         ESTABLISHED     22\r",
    "  TCP    127.0.0.1:50002        127.0.0.1:8088         TIME_WAIT       0\r",
    "  TCP    [::1]:50001            [::1]:8088             HERGESTELLT     33\r",
  ];
  const find = (host: string, remotePort: number) =>
    findPeerInNetstat(lines, { remoteAddress: host, remotePort, localAddress: host, localPort: 8088 });
  assert.deepEqual([find("127.0.0.1", 50_001), find("::1", 50_001), find("127.0.0.1", 50_002)], [22, 33, undefined]);
});
