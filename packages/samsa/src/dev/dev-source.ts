/** The connector of `samsa dev`, as its worker shows it. */
import { randomBytes } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import {
  type ConnectorConfig,
  ConnectRestClient,
  connectorPath,
  connectorsNamed,
  type ListedConnector,
  validateConnector,
} from "@samsa/commands/connect-service";
import { createProblemsClient } from "@samsa/commands/problems-client";
import { isDevConnector } from "./ports.ts";
import { withOptionNames } from "./source-plan.ts";
import type { DatabaseTable } from "./table-changes.ts";

export interface SourceProblem {
  readonly code: string;
  /** A table, or empty. */
  readonly subject: string;
  readonly details: readonly string[];
}

export class DevSource {
  /** Its slot, its publication and its id in MySQL follow from it, so it is random: developers can share a database. */
  readonly name: string;
  readonly #worker: ConnectRestClient;
  /** The prefix of the topics that a kept directory has. Its tables and views need it, whatever a description says. */
  readonly keptPrefix: string | undefined;
  #config: ConnectorConfig;

  private constructor(worker: ConnectRestClient, name: string, config: ConnectorConfig, keptPrefix?: string) {
    this.#worker = worker;
    this.name = name;
    this.keptPrefix = keptPrefix;
    this.#config = { ...config, ...(keptPrefix && { "topic.prefix": keptPrefix }) };
  }

  /** A directory that was kept has its connector already. */
  static async open(workerAddress: string, config: ConnectorConfig): Promise<DevSource> {
    const worker = new ConnectRestClient(workerAddress);
    const stored = (await worker.request<readonly string[]>("GET", "/connectors")).find(isDevConnector);
    if (stored === undefined) return new DevSource(worker, `dev_${randomBytes(6).toString("hex")}`, config);
    const earlier = await worker.request<ConnectorConfig>("GET", `${connectorPath(stored)}/config`);
    return new DevSource(worker, stored, config, earlier["topic.prefix"]);
  }

  get connectorClass(): string {
    return this.#config["connector.class"] ?? "";
  }

  /** Returns whether the settings differ. `create` then sends them. The class and the topics stay. */
  configure(config: ConnectorConfig): boolean {
    const { "connector.class": connectorClass = "", "topic.prefix": prefix = "" } = this.#config;
    const next = { ...config, "connector.class": connectorClass, "topic.prefix": prefix };
    const isChanged = !isDeepStrictEqual(next, this.#config);
    this.#config = next;
    return isChanged;
  }

  get hasSchemas(): boolean {
    return this.#config["connector.class"] === "postgresql";
  }

  /** Returns what the database lacks, or why it cannot be reached. `origin` has chosen the tables and columns. */
  async check(origin: "options" | "file"): Promise<readonly string[]> {
    const errors = await validateConnector(this.#worker, { name: this.name, config: this.#config });
    const messages = errors.map(({ setting, message }) => {
      const reason = message.replace(/^The '[\w.]+' value is invalid: /, "");
      if (origin === "options") return withOptionNames(setting, reason);
      // The user has written none of the settings of the connection.
      return setting.endsWith(".list") && setting in this.#config ? `${setting}: ${reason}` : reason;
    });
    // ORMs use the scheme mysql for both.
    const other = /needs the connector (mysql|mariadb)\./.exec(messages.join())?.[1];
    if (other === undefined || other === this.#config["connector.class"]) return messages;
    this.#config = { ...this.#config, "connector.class": other };
    return this.check(origin);
  }

  async create(): Promise<void> {
    await this.#worker.request("PUT", `${connectorPath(this.name)}/config`, this.#config);
  }

  async restart(): Promise<void> {
    await this.#worker.request("POST", `${connectorPath(this.name)}/restart?includeTasks=true`);
  }

  async status(): Promise<ListedConnector | undefined> {
    return (await connectorsNamed(this.#worker, [this.name]))[0];
  }

  async problems(): Promise<readonly SourceProblem[]> {
    return (await createProblemsClient(this.#worker.address, {}).list()).filter(
      ({ owner }) => owner.name === this.name,
    );
  }

  async acknowledge({ code, subject }: SourceProblem): Promise<void> {
    await createProblemsClient(this.#worker.address, {}).acknowledge(this.name, { code, subject });
  }

  /** It first empties the table's copy. */
  async requestSnapshot(table: string): Promise<void> {
    await this.#worker.request("POST", `${connectorPath(this.name)}/snapshots`, { table });
  }

  /** It takes several queries for each table. */
  async describeTables(): Promise<readonly DatabaseTable[]> {
    const path = `${connectorPath(this.name)}/tables`;
    return (await this.#worker.request<{ readonly tables: readonly DatabaseTable[] }>("GET", path)).tables;
  }

  /** The tables whose snapshot is not complete. */
  async unfinishedTables(): Promise<readonly string[]> {
    const path = `${connectorPath(this.name)}/snapshots`;
    return (await this.#worker.request<{ readonly unfinished: readonly string[] }>("GET", path)).unfinished;
  }
}
