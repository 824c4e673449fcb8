/** An S3 server with one bucket, on this machine only, which can be killed and started again. */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { paths } from "../install.ts";
import { type Daemon, startDaemon } from "../processes.ts";
import { freePorts } from "../targets.ts";

const credentials = { AWS_ACCESS_KEY_ID: "test", AWS_SECRET_ACCESS_KEY: "testtest" };

export class S3Server implements AsyncDisposable {
  readonly port: number;
  readonly #directory = mkdtempSync(join(tmpdir(), "samsa-s3-"));
  #daemon: Daemon | undefined;

  private constructor(port: number) {
    this.port = port;
    mkdirSync(this.bucket);
  }

  static async start(): Promise<S3Server> {
    const [port = 0] = await freePorts(1);
    const server = new S3Server(port);
    await server.start();
    return server;
  }

  /** The folder that has the objects of the bucket. */
  get bucket(): string {
    return join(this.#directory, "lake");
  }

  /** The variables that clients need. The bucket is called `lake`. */
  get environment(): Record<string, string> {
    const endpoint = `http://127.0.0.1:${this.port}`;
    return { ...credentials, AWS_ENDPOINT_URL: endpoint, AWS_ENDPOINT_URL_S3: endpoint, AWS_REGION: "us-east-1" };
  }

  async start(): Promise<void> {
    const { AWS_ACCESS_KEY_ID: key, AWS_SECRET_ACCESS_KEY: secret } = credentials;
    const args = ["--port", `127.0.0.1:${this.port}`, "posix", this.#directory];
    this.#daemon = startDaemon(paths.s3Server, args, { env: { ROOT_ACCESS_KEY: key, ROOT_SECRET_KEY: secret } });
    const isUp = () =>
      fetch(`http://127.0.0.1:${this.port}/`).then(
        () => true,
        () => false,
      );
    while (!(await isUp())) {
      if (this.#daemon.process.exitCode !== null) throw new Error(this.#daemon.output());
    }
  }

  async kill(): Promise<void> {
    await this.#daemon?.end("SIGKILL");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
