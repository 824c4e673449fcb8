/**
 * Keeps the other accounts of this machine away from the ports of a process. TCP does not tell who has connected, but the
 * system knows the owner of the other end of a local connection.
 */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import net from "node:net";
import { endianness } from "node:os";
import type { Logger } from "../logger.ts";
import { isWindows } from "./processes.ts";

/** As this process sees it. */
type ConnectionEnds = {
  readonly [Name in "remoteAddress" | "remotePort" | "localAddress" | "localPort"]?: net.Socket[Name] | undefined;
};

/** If it is set, the servers that a node starts admit only their own account. */
export const ownAccountVariable = "SAMSA_ONLY_OWN_ACCOUNT";

/** A list of sockets is not read at one moment, so it can lack one while others are closed. */
const attempts = 3;
const remedy = "samsa dev --all-accounts admits it.";
/** The time in which a client of PostgreSQL sends its first messages. */
const refusalMsMax = 1000;
/** The codes of PostgreSQL's SSLRequest and GSSENCRequest. */
const encryptionRequests = [80_877_103, 80_877_104];

/**
 * From now on, each TCP server of this thread closes the connections of other accounts before the server sees them. That
 * includes those whose owner cannot be found. No server has to take part, so none can be forgotten.
 */
export function admitOnlyOwnAccount(logger: Pick<Logger, "error">): void {
  let hasLogged = false;
  const { emit } = net.Server.prototype;
  net.Server.prototype.emit = function (this: net.Server, event: string, ...args: unknown[]): boolean {
    const [socket] = args;
    // A server that does not listen gets its connections from one that has checked them.
    const isAccepted = event === "connection" && this.listening && typeof this.address() === "object";
    if (!isAccepted || !(socket instanceof net.Socket)) return Reflect.apply(emit, this, [event, ...args]);
    const peer = findPeer(socket);
    if (peer === "own") return Reflect.apply(emit, this, [event, ...args]);
    const { localPort } = socket;
    if (peer === "closed") socket.destroy();
    else refuse(socket);
    if (peer === "closed" || hasLogged) return false;
    logger.error(
      `A connection to port ${localPort} was closed, because it is not known to be from your account. ${remedy}`,
    );
    hasLogged = true;
    return false;
  };
}

/** A client of PostgreSQL shows the reason, but only in the response to its startup message. Other clients get nothing. */
function refuse(socket: net.Socket): void {
  const timer = setTimeout(() => socket.destroy(), refusalMsMax).unref();
  socket.on("close", () => clearTimeout(timer)).on("error", () => {});
  socket.on("data", (bytes: Buffer) => {
    const code = bytes.length >= 8 && bytes.readInt32BE(0) === bytes.length ? bytes.readInt32BE(4) : 0;
    if (encryptionRequests.includes(code)) return void socket.write("N");
    if (code >> 16 !== 3 || !bytes.includes("user\0")) return void socket.destroy();
    const reason = `The connection is not known to be from the account that runs Samsa. ${remedy}`;
    const response = Buffer.from(`E\0\0\0\0SFATAL\0VFATAL\0C28000\0M${reason}\0\0`);
    response.writeInt32BE(response.length - 1, 1);
    socket.end(response);
  });
  // The server may have been created with pauseOnConnect.
  socket.resume();
}

type Peer = "own" | "other" | "closed";

function findPeer(ends: ConnectionEnds): Peer {
  if (ends.remotePort === undefined) return "closed";
  const isOwn = isWindows ? isOwnInNetstat : isOwnInLsof;
  for (let attempt = 0; attempt < attempts; attempt++) {
    const peer = process.platform === "linux" ? findPeerInProc(ends) : isOwn(ends) && "own";
    if (peer) return peer;
  }
  return "other";
}

const withoutMapping = (address = ""): string => address.replace(/^::ffff:(?=\d+\.)/, "");

/** The ends of the other socket, as netstat and lsof print them. */
function peerEndsOf({ remoteAddress, remotePort, localAddress, localPort }: ConnectionEnds): [string, string] {
  const print = (host: string, port = 0): string => `${host.includes(":") ? `[${host}]` : host}:${port}`;
  return [print(withoutMapping(remoteAddress), remotePort), print(withoutMapping(localAddress), localPort)];
}

/** Takes an end as /proc has it: words of 32 bits in the machine's order, and the port. */
function printProcEnd(end: string): string {
  const [hex = "", port = ""] = end.split(":");
  const bytes = Buffer.from(hex, "hex");
  if (endianness() === "LE") bytes.swap32();
  const isIpv4 = /^(?:0{20}ffff)?.{8}$/.test(bytes.toString("hex"));
  const ipv6 = (): string => new URL(`http://[${bytes.toString("hex").match(/.{4}/g)?.join(":")}]`).host;
  return `${isIpv4 ? bytes.subarray(-4).join(".") : ipv6()}:${Number.parseInt(port, 16)}`;
}

/** Root can read all files anyway, and owns the relays of WSL and Docker. */
function findPeerInProc(ends: ConnectionEnds): Peer | undefined {
  const port = `:${ends.remotePort?.toString(16).toUpperCase().padStart(4, "0")} `;
  const wanted = peerEndsOf(ends).join();
  for (const table of ["tcp", "tcp6"])
    for (const line of linesOf(() => readFileSync(`/proc/net/${table}`, "latin1"))) {
      if (!line.includes(port)) continue;
      const [, from = "", to = "", , , , , user, , inode] = line.trim().split(/\s+/);
      if ([from, to].map(printProcEnd).join() !== wanted) continue;
      // A socket that its program has closed has no inode, and can be listed as root's.
      if (inode === "0") return "closed";
      return [0, process.geteuid?.()].includes(Number(user)) ? "own" : "other";
    }
  return undefined;
}

export function isOwnInLsof(ends: ConnectionEnds): boolean {
  const program = process.platform === "darwin" ? "/usr/sbin/lsof" : "lsof";
  const args = ["-bwnP", "-Fn", "-a", `-u${process.geteuid?.()}`, `-iTCP:${ends.remotePort}`];
  return linesOf(() => run(program, args)).includes(`n${peerEndsOf(ends).join("->")}`);
}

/** Windows refuses the signal 0 for a process of another account. */
function isOwnInNetstat(ends: ConnectionEnds): boolean {
  const pid = findPeerInNetstat(
    linesOf(() => run("netstat", ["-ano"])),
    ends,
  );
  try {
    return pid !== undefined && process.kill(pid, 0);
  } catch {
    return false;
  }
}

/** Returns the id of the process that has the other end. */
export function findPeerInNetstat(lines: readonly string[], ends: ConnectionEnds): number | undefined {
  const wanted = ["TCP", ...peerEndsOf(ends)].join();
  const found = lines.map((line) => line.trim().split(/\s+/)).find((fields) => fields.slice(0, 3).join() === wanted);
  return Number(found?.at(-1)) || undefined;
}

const run = (program: string, args: readonly string[]): string =>
  execFileSync(program, args, { encoding: "latin1", stdio: "pipe", windowsHide: true, maxBuffer: 2 ** 26 });

/** Empty if there is no such list, as without IPv6. lsof also fails if it finds nothing. */
function linesOf(read: () => string): string[] {
  try {
    return read().split("\n");
  } catch {
    return [];
  }
}
