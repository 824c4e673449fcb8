/**
 * Connections to a node's TLS listener that never log in: silent, slow, half through a handshake, encrypted and then
 * silent, or wrong in their password. Ends when the node has closed them all, or after `livesMsMax`.
 *   anonymous-crowd.ts PORT COUNT KIND...    the kinds come in turn
 * It prints `standing COUNT` when all have come, and `gone OPEN MILLISECONDS` at the end: how many were still open, and
 * the longest life.
 */
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { connect as connectTls, createSecureContext } from "node:tls";
import { encodeRequestFrame } from "@samsa/protocol";
import { saslAuthenticateRequest } from "@samsa/protocol/messages/sasl-authenticate-request";
import { saslHandshakeRequest } from "@samsa/protocol/messages/sasl-handshake-request";

const host = "127.0.0.1";
const livesMsMax = 90_000;
/** How many connect at once. More would wait in the kernel's backlog. */
const atOnce = 400;
const slownessMs = 2000;

const [port = "", count = "", ...args] = process.argv.slice(2);
const address = { host, port: Number(port) };
const closed = (socket: Socket) => new Promise<void>((resolve) => void socket.once("close", () => resolve()));
/** Created once, because it is more expensive than a handshake. */
const encryption = { ...address, rejectUnauthorized: false, secureContext: createSecureContext({ ca: [] }) };
const hello = await clientHello();
const login = [
  ...encodeRequestFrame(saslHandshakeRequest, 1, 1, "stranger", { mechanism: "PLAIN" }),
  ...encodeRequestFrame(saslAuthenticateRequest, 2, 2, "stranger", { authBytes: Buffer.from("\0shop\0a guess") }),
];

const kinds: Readonly<Record<string, () => Socket>> = {
  silent: () => connect(address),
  slow() {
    const socket = connect(address);
    let sent = 0;
    const timer = setInterval(() => socket.write(hello.subarray(sent, ++sent)), slownessMs);
    socket.once("close", () => clearInterval(timer));
    return socket;
  },
  halfWay() {
    const socket = connect(address);
    socket.write(hello);
    return socket;
  },
  encrypted: () => connectTls(encryption),
  wrong() {
    const socket = connectTls(encryption);
    socket.write(Buffer.concat(login));
    return socket;
  },
};

/** The first bytes of a TLS handshake. */
async function clientHello(): Promise<Buffer> {
  const catcher = createServer();
  await once(catcher.listen(0, host), "listening");
  const own = catcher.address();
  if (own === null || typeof own === "string") throw new Error("no port");
  const caller = connectTls({ host, port: own.port }).on("error", () => {});
  const [socket] = (await once(catcher, "connection")) as [Socket];
  const [bytes] = (await once(socket, "data")) as [Buffer];
  caller.destroy();
  socket.destroy();
  catcher.close();
  return bytes;
}

const open = new Set<Socket>();
let longestMs = 0;

async function come(index: number): Promise<void> {
  const socket = kinds[args[index % args.length] ?? ""]?.();
  if (socket === undefined) throw new Error(`the kinds are ${Object.keys(kinds).join(", ")}`);
  const begunMs = performance.now();
  open.add(socket);
  socket.on("error", () => {});
  socket.resume();
  const gone = closed(socket).then(() => {
    open.delete(socket);
    longestMs = Math.max(longestMs, performance.now() - begunMs);
  });
  await Promise.race([new Promise((resolve) => socket.once("connect", resolve)), gone]);
}

function end(): never {
  console.log("gone", open.size, Math.round(longestMs));
  process.exit();
}

setTimeout(end, livesMsMax);
for (let index = 0; index < Number(count); index += atOnce)
  await Promise.all(Array.from({ length: Math.min(atOnce, Number(count) - index) }, (_, at) => come(index + at)));
console.log("standing", open.size);
await Promise.all(Array.from(open, closed));
end();
