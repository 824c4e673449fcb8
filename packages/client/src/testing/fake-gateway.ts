/**
 * A gateway for tests: WebSockets on one side, brokers on the other. `…/kafka` leads to the first broker, and
 * `…/kafka/3` to broker 3. It can cut its connections, or go silent, as a network does that a laptop has left.
 */
import { once } from "node:events";
import { type AddressInfo, connect, type Socket } from "node:net";
import { type WebSocket, WebSocketServer } from "ws";

export interface FakeGatewayOptions {
  /** The addresses of the brokers as `host:port`, by their ids. */
  readonly brokers: ReadonlyMap<number, string>;
  /** The size of the pieces in which a page gets its bytes. By default they stay as they come. */
  readonly pieceBytes?: number;
  readonly port?: number;
}

interface Pair {
  readonly path: string;
  readonly page: WebSocket;
  readonly broker: Socket;
  isSilent: boolean;
}

export class FakeGateway {
  readonly url: string;
  /** The paths of all connections so far. */
  readonly paths: string[] = [];
  readonly #server: WebSocketServer;
  readonly #pairs = new Set<Pair>();

  private constructor(server: WebSocketServer, { brokers, pieceBytes = Number.POSITIVE_INFINITY }: FakeGatewayOptions) {
    this.#server = server;
    this.url = `ws://127.0.0.1:${(server.address() as AddressInfo).port}/kafka`;
    server.on("connection", (page, { url = "" }) => {
      const path = new URL(url, this.url).pathname;
      this.paths.push(path);
      const id = /^\/kafka(?:\/(\d+))?$/.exec(path);
      const address = id?.[1] === undefined ? [...brokers.values()][0] : brokers.get(Number(id[1]));
      if (id === null || address === undefined) page.close(4404, "no such broker");
      else this.#join(path, page, address, pieceBytes);
    });
  }

  static async open(options: FakeGatewayOptions): Promise<FakeGateway> {
    const server = new WebSocketServer({ host: "127.0.0.1", port: options.port ?? 0 });
    await once(server, "listening");
    return new FakeGateway(server, options);
  }

  #join(path: string, page: WebSocket, address: string, pieceBytes: number): void {
    const { hostname: host, port } = new URL(`tcp://${address}`);
    const broker = connect({ host, port: Number(port), noDelay: true });
    const pair: Pair = { path, page, broker, isSilent: false };
    this.#pairs.add(pair);
    page.on("message", (bytes: Buffer) => {
      if (!pair.isSilent) broker.write(bytes);
    });
    broker.on("data", (bytes: Buffer) => {
      if (pair.isSilent) return;
      for (let at = 0; at < bytes.length; at += pieceBytes) page.send(bytes.subarray(at, at + pieceBytes));
    });
    broker.on("error", () => {});
    broker.on("close", () => {
      if (!pair.isSilent) page.close();
    });
    page.on("error", () => {});
    page.on("close", () => {
      this.#pairs.delete(pair);
      broker.destroy();
    });
  }

  get openCount(): number {
    return this.#pairs.size;
  }

  /** Ends all connections without a word. */
  cut(): void {
    for (const { page } of this.#pairs) page.terminate();
  }

  /** From now on nothing passes through today's connections, and nobody is notified. */
  silence(): void {
    for (const pair of this.#pairs) pair.isSilent = true;
  }

  async close(): Promise<void> {
    this.cut();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}
