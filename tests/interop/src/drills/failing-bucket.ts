/** An S3 server behind a proxy, which responds with an error to the requests that a drill chooses. */
import { once } from "node:events";
import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { S3Server } from "../tables/s3-server.ts";

export class FailingBucket implements AsyncDisposable {
  /** Returns the status of the error for a request, or undefined to pass it on. */
  failure: (request: IncomingMessage) => number | undefined = () => undefined;
  failedCount = 0;
  readonly #s3: S3Server;
  readonly #proxy = createServer((incoming, response) => this.#respond(incoming, response));

  private constructor(s3: S3Server) {
    this.#s3 = s3;
  }

  static async start(): Promise<FailingBucket> {
    const bucket = new FailingBucket(await S3Server.start());
    await once(bucket.#proxy.listen(0, "127.0.0.1"), "listening");
    return bucket;
  }

  get environment(): Record<string, string> {
    const endpoint = `http://127.0.0.1:${(this.#proxy.address() as AddressInfo).port}`;
    return {
      ...this.#s3.environment,
      AWS_ENDPOINT_URL: endpoint,
      AWS_ENDPOINT_URL_S3: endpoint,
      AWS_EC2_METADATA_DISABLED: "true",
    };
  }

  /** The next request whose method and path match gets 503. */
  failOnce(pattern = /./): void {
    const before = this.failedCount;
    this.failure = ({ method, url }) =>
      this.failedCount === before && pattern.test(`${method} ${url}`) ? 503 : undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#proxy.closeAllConnections();
    this.#proxy.close();
    await this.#s3[Symbol.asyncDispose]();
  }

  #respond(incoming: IncomingMessage, response: ServerResponse): void {
    const status = this.failure(incoming);
    if (status !== undefined) {
      this.failedCount++;
      incoming.resume().once("end", () => response.writeHead(status).end());
      return;
    }
    const { method, url: path, headers } = incoming;
    const forwarded = request({ host: "127.0.0.1", port: this.#s3.port, method, path, headers }, (result) =>
      result.pipe(response.writeHead(result.statusCode ?? 500, result.headers)),
    );
    incoming.once("error", () => forwarded.destroy()).pipe(forwarded.on("error", () => response.destroy()));
  }
}
