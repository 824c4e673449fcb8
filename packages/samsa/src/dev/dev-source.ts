/** The connector of `samsa dev`, as its worker shows it. */
import { randomBytes } from "node:crypto";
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
  #config: ConnectorConfig;

  private constructor(worker: ConnectRestClient, name: string, config: ConnectorConfig) {
    this.#worker = worker;
    this.name = name;
    this.#config = config;
  }

  /** A directory that was kept has its connector already. */
  static async open(workerAddress: string, config: ConnectorConfig): Promise<DevSource> {
    const worker = new ConnectRestClient(workerAddress);
    const stored = (await worker.request<readonly string[]>("GET", "/connectors")).find(isDevConnector);
    return new DevSource(worker, stored ?? `dev_${randomBytes(6).toString("hex")}`, config);
  }

  get hasSchemas(): boolean {
    return this.#config["connector.class"] === "postgresql";
  }

  /** Returns what the database lacks, or why it cannot be reached. */
  async check(): Promise<readonly string[]> {
    const errors = await validateConnector(this.#worker, { name: this.name, config: this.#config });
    // The user has written no setting.
    const messages = errors.map(({ setting, message }) =>
      withOptionNames(setting, message.replace(/^The '[\w.]+' value is invalid: /, "")),
    );
    // ORMs use the scheme mysql for both.
    const other = /needs the connector (mysql|mariadb)\./.exec(messages.join())?.[1];
    if (other === undefined || other === this.#config["connector.class"]) return messages;
    this.#config = { ...this.#config, "connector.class": other };
    return this.check();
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
