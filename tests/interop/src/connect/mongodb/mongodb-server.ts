/** A MongoDB server of the test, which can be killed and started again. */
import { cpSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { MongoClient } from "mongodb";
import { paths } from "../../install.ts";
import { type Daemon, startDaemon } from "../../processes.ts";
import { freePorts } from "../../targets.ts";
import { eventuallyEquals } from "../conditions.ts";

export class MongodbServer {
  /** That of the user root. */
  readonly client: MongoClient;
  readonly #port: number;
  readonly #directory = mkdtempSync(join(tmpdir(), "samsa-mongodb-"));
  readonly #backup = `${this.#directory}-backup`;
  #daemon: Daemon | undefined;

  private constructor(port: number) {
    this.#port = port;
    this.client = new MongoClient(this.url(""));
  }

  /** Starts a replica set of one node that requires a login. */
  static async start({ oplogMegabytes = 0 } = {}): Promise<MongodbServer> {
    const [port = 0] = await freePorts(1);
    const server = new MongodbServer(port);
    writeFileSync(join(server.#directory, "key"), "keyofthereplicaset", { mode: 0o600 });
    await server.start({ oplogMegabytes });
    await using first = new MongoClient(`mongodb://127.0.0.1:${port}/?directConnection=true`);
    const admin = first.db("admin");
    await admin.command({ replSetInitiate: { _id: "rs0", members: [{ _id: 0, host: `127.0.0.1:${port}` }] } });
    await eventuallyEquals(async () => (await admin.command({ hello: 1 })).isWritablePrimary, true);
    await admin.command({ createUser: "root", pwd: "pw-of-users", roles: ["root"] });
    return server;
  }

  url(database: string, user = "root"): string {
    return `mongodb://${user}:pw-of-users@127.0.0.1:${this.#port}/${database}?authSource=admin`;
  }

  /** The bytes of the documents, so that types and the order of fields count. */
  async bytesOf(database: string, collection: string): Promise<string[]> {
    const documents = await this.client.db(database).collection(collection).find({}, { raw: true }).toArray();
    return documents.map((bytes) => Buffer.from(bytes as unknown as Uint8Array).toString("base64")).sort();
  }

  async kill(): Promise<void> {
    await this.#daemon?.end("SIGKILL");
  }

  async start({ isStandalone = false, isShard = false, oplogMegabytes = 0 } = {}): Promise<void> {
    const network = ["--bind_ip", "127.0.0.1", "--port", String(this.#port), "--nounixsocket"];
    const replication = isStandalone ? [] : ["--replSet", "rs0", "--keyFile", join(this.#directory, "key")];
    if (isShard) replication.push("--shardsvr");
    if (oplogMegabytes > 0) replication.push("--oplogSize", String(oplogMegabytes));
    const storage = ["--dbpath", this.#directory, "--wiredTigerCacheSizeGB", "0.5"];
    this.#daemon = startDaemon(join(paths.mongodb, "bin", "mongod"), [...network, ...replication, ...storage]);
    await this.#daemon.printed(/Waiting for connections/, 120_000);
  }

  /** Copies the files of the stopped server. The returned function restores them. */
  async backUp(): Promise<() => Promise<void>> {
    const restartAfter = async (change: () => void): Promise<void> => {
      await this.kill();
      change();
      await this.start();
    };
    await restartAfter(() => cpSync(this.#directory, this.#backup, { recursive: true }));
    return () =>
      restartAfter(() => {
        rmSync(this.#directory, { recursive: true });
        renameSync(this.#backup, this.#directory);
      });
  }

  async close(): Promise<void> {
    await this.client.close();
    await this.kill();
    for (const each of [this.#directory, this.#backup]) rmSync(each, { recursive: true, force: true });
  }
}
