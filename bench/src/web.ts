/**
 * `npm run bench -- web`: what web pages that wait for records cost the gateway and the broker. Each page has one
 * connection over TLS with a fetch that waits for 25 seconds, as the client's pages have. Then the gateway restarts, and
 * all pages come back.
 */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createSecureContext, type SecureContext } from "node:tls";
import { type Daemon, startDaemon } from "@samsa/interop-tests/processes";
import { freePorts } from "@samsa/interop-tests/targets";
import { encodeRequestFrame } from "@samsa/protocol";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import WebSocket from "ws";
import { makeCertificate } from "../../packages/samsa/src/security/make-certificate.ts";
import { createBenchTopic, measureOnOneBroker } from "./broker-turn.ts";
import { cpuSecondsOf } from "./cpu.ts";
import { buildFetchRequest, fetchVersion } from "./raw-load.ts";

const root = join(import.meta.dirname, "..", "..");
const sizes = {
  full: { pages: 5000, seconds: 60 },
  quick: { pages: 1000, seconds: 30 },
} as const;
const needed = { gatewayMb: 400, coreShare: 0.2 };
const fetchWaitMs = 25_000;
const quiet = "quiet";
/** This process does the handshakes of all pages, which have a computer each in reality. So only these run at once. */
const handshakesMax = 50;
/** After a failure a page waits for up to this long, and for twice as long each time, up to the second number. */
const backoffMs = { first: 1000, max: 30_000 };

export async function runWebBench(name: keyof typeof sizes): Promise<void> {
  const { pages: count, seconds } = sizes[name];
  execFileSync(process.execPath, [join(root, "packages/samsa/tools/bundle.ts")], { stdio: "inherit" });
  const { cert, key } = await makeCertificate({ name: "gateway", days: 1, hosts: ["127.0.0.1"], isAuthority: true });
  const [port = 0] = await freePorts(1);
  await measureOnOneBroker("samsa", async (broker) => {
    const { directory, bootstrap } = broker.setup;
    writeFileSync(join(directory, "gateway.pem"), key + cert);
    const config = join(directory, "gateway.properties");
    writeFileSync(config, `ssl.keystore.type=PEM\nssl.keystore.location=${join(directory, "gateway.pem")}\n`);
    const start = async (): Promise<Daemon> => {
      const options = ["--bootstrap-server", bootstrap, "--port", String(port), "--https-config", config];
      const gateway = startDaemon(process.execPath, [join(root, "dist/samsa.js"), "gateway", ...options]);
      await gateway.printed(/Web pages can connect/);
      return gateway;
    };
    await createBenchTopic(broker, quiet);
    let gateway = await start();
    const emptyMb = memoryMb(gateway);
    const secureContext = createSecureContext({ ca: cert });
    const pages = Array.from({ length: count }, () => new Page(`wss://127.0.0.1:${port}/kafka`, secureContext));
    await secondsUntilAll(pages);
    console.log(`${count} pages are connected`);
    // The garbage of the handshakes is collected, and each page waits in a fetch of its own time.
    await sleep(fetchWaitMs);
    console.log("Measuring while nothing happens");
    const before = [cpuSecondsOf(gateway.process.pid ?? 0), broker.cpuSeconds()] as const;
    await sleep(seconds * 1000);
    const gatewayShare = (cpuSecondsOf(gateway.process.pid ?? 0) - before[0]) / seconds;
    const brokerShare = (broker.cpuSeconds() - before[1]) / seconds;
    const gatewayMb = memoryMb(gateway);
    console.log(`
${count} pages with TLS, each waiting for records of a quiet topic
gateway: ${gatewayMb.toFixed(0)} MB (${emptyMb.toFixed(0)} without pages), ${(100 * gatewayShare).toFixed(1)} % of a core
broker: ${broker.memoryMb("VmRSS").toFixed(0)} MB, ${(100 * brokerShare).toFixed(1)} % of a core`);
    await gateway.end("SIGKILL");
    gateway = await start();
    const returnSeconds = await secondsUntilAll(pages);
    const returnedMb = memoryMb(gateway);
    for (const page of pages) page.end();
    await gateway.end("SIGTERM");
    console.log(`all are back ${returnSeconds.toFixed(0)} s after a kill of the gateway (${returnedMb.toFixed(0)} MB then)
${cpus()[0]?.model ?? "?"}, Node ${process.version}`);
    if (gatewayMb > needed.gatewayMb || Math.max(gatewayShare, brokerShare) > needed.coreShare) process.exitCode = 1;
  });
}

function memoryMb({ process: { pid } }: Daemon): number {
  return Number(execFileSync("ps", ["-o", "rss=", "-p", String(pid)]).toString()) / 1024;
}

async function secondsUntilAll(pages: readonly Page[]): Promise<number> {
  const startedMs = performance.now();
  while (pages.some(({ isWaiting }) => !isWaiting)) await sleep(20);
  return (performance.now() - startedMs) / 1000;
}

/** A web page that waits for the next record, and connects again whenever it is disconnected. */
class Page {
  static #handshakes = 0;
  static readonly #waiting: Page[] = [];
  isWaiting = false;
  readonly #url: string;
  readonly #secureContext: SecureContext;
  #socket: WebSocket | undefined;
  #failures = 0;
  #isOver = false;
  /** The number of bytes of the response that have arrived, and its size with the length. */
  #received = 0;
  #size = 0;
  #length = Buffer.alloc(0);

  constructor(url: string, secureContext: SecureContext) {
    this.#url = url;
    this.#secureContext = secureContext;
    this.#connect();
  }

  end(): void {
    this.#isOver = true;
    this.#socket?.terminate();
  }

  /** Connects when it is this page's turn. */
  #connect(): void {
    if (this.#isOver) return;
    if (Page.#handshakes === handshakesMax) {
      Page.#waiting.push(this);
      return;
    }
    Page.#handshakes++;
    const options = { secureContext: this.#secureContext, perMessageDeflate: false };
    const socket = new WebSocket(this.#url, options as WebSocket.ClientOptions);
    this.#socket = socket;
    const ended = Promise.race([once(socket, "open"), once(socket, "close")]).catch(() => {});
    void ended.then(() => {
      Page.#handshakes--;
      const next = Page.#waiting.shift();
      if (next !== undefined) next.#connect();
    });
    socket.on("open", () => {
      this.#failures = 0;
      this.#fetch();
      this.isWaiting = true;
    });
    socket.on("message", (data: Buffer) => this.#take(data));
    socket.on("error", () => {});
    socket.on("close", () => {
      this.isWaiting = false;
      if (this.#isOver) return;
      const waitMs = Math.min(backoffMs.max, backoffMs.first * 2 ** this.#failures++);
      setTimeout(() => this.#connect(), Math.random() * waitMs);
    });
  }

  #fetch(): void {
    [this.#received, this.#size, this.#length] = [0, 0, Buffer.alloc(0)];
    this.#socket?.send(fetchFrame);
  }

  #take(data: Buffer): void {
    if (this.#size === 0) this.#length = Buffer.concat([this.#length, data.subarray(0, 4)]);
    if (this.#size === 0 && this.#length.length >= 4) this.#size = 4 + this.#length.readInt32BE(0);
    this.#received += data.length;
    if (this.#received === this.#size) this.#fetch();
  }
}

const message = buildFetchRequest(quiet, [[0, 0]], { sessionId: 0, sessionEpoch: -1, maxWaitMs: fetchWaitMs });
const fetchFrame = Buffer.concat(encodeRequestFrame(fetchRequest, fetchVersion, 1, "page", message));
