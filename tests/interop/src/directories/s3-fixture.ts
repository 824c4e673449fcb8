/** An S3 server for tiered topics, and a network between it and the node that can fail. */

import { basename } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { randomInt } from "@samsa/env/seeds";
import { FaultyProxy } from "../our-client/faulty-proxy.ts";
import { S3Server } from "../tables/s3-server.ts";

export class S3Fixture {
  readonly server: S3Server;
  readonly network: FaultyProxy;

  private constructor(server: S3Server, network: FaultyProxy) {
    this.server = server;
    this.network = network;
  }

  static async start(): Promise<S3Fixture> {
    const server = await S3Server.start();
    return new S3Fixture(server, await FaultyProxy.listen(server.port));
  }

  /** The folder that has the objects. */
  get folder(): string {
    return this.server.bucket;
  }

  /** The settings of a node of Samsa that uses the bucket. */
  get properties(): Record<string, string> {
    const { AWS_ACCESS_KEY_ID: key = "", AWS_SECRET_ACCESS_KEY: secret = "" } = this.server.environment;
    return {
      "rsm.config.storage.backend.class": "io.aiven.kafka.tieredstorage.storage.s3.S3Storage",
      "rsm.config.storage.s3.bucket.name": basename(this.folder),
      "rsm.config.storage.s3.endpoint.url": `http://${this.network.address}`,
      "rsm.config.storage.aws.access.key.id": key,
      "rsm.config.storage.aws.secret.access.key": secret,
    };
  }

  /** Connections are closed, hang, or lose the responses of requests that the store has executed. */
  async failNetwork(kill: number): Promise<void> {
    const { network } = this;
    if (kill % 9 < 3) network.cut();
    else if (kill % 9 < 6) network.stall();
    else network.dropResponses();
    await sleep(randomInt(500, 2000));
    network.heal();
  }

  async close(): Promise<void> {
    this.network.close();
    await this.server[Symbol.asyncDispose]();
  }
}
