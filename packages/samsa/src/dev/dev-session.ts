/**
 * Follows a project's database until it is stopped: creates the connector when the database has what it needs, starts it
 * again after a failure, repeats the import, applies the description, and prints what happens.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Admin } from "@samsa/client";
import { isUserFacingError } from "@samsa/commands/calling";
import {
  type ConnectorConfig,
  connectorFailureReasons,
  formatSnapshotProgress,
  type ListedConnector,
  mostSevereConnectorState,
} from "@samsa/commands/connect-service";
import type { Description, VariableLookup } from "@samsa/commands/deploy";
import { SqlRestClient } from "@samsa/commands/sql-service";
import { backoffMs } from "@samsa/env";
import { DevDeclarations } from "./dev-declarations.ts";
import type { DevDescription } from "./dev-description.ts";
import { DevImports } from "./dev-imports.ts";
import type { DevOutput } from "./dev-output.ts";
import { DevProblems } from "./dev-problems.ts";
import type { DevSource } from "./dev-source.ts";
import { printFirstProgram, sortExamples } from "./first-query.ts";
import { describeImportProgress } from "./import-progress.ts";

export interface DevSessionOptions {
  readonly source: DevSource;
  readonly output: DevOutput;
  readonly sqlAddress: string;
  readonly consoleAddress: string;
  readonly mainSchema: string;
  readonly description: DevDescription;
  /** Returns the settings of the source for a version of the description. */
  readonly configOf: (description: Description) => ConnectorConfig;
  readonly lookUp: VariableLookup;
  readonly admin: Admin;
  readonly signal: AbortSignal;
}

const stepMs = 500;
const checkIntervalMs = 2000;
const progressIntervalMs = 2000;
/** The worker's own pauses grow to five minutes. Each start copies all rows, so one that fails again needs some. */
const restartPauses = { min: 2000, max: 30_000 };

export class DevSession {
  readonly #options: DevSessionOptions;
  readonly #imports: DevImports;
  readonly #declarations: DevDeclarations;
  readonly #problems: DevProblems;
  #phase: "without connector" | "first copy" | "with outdated settings" | "live" | "interrupted" = "without connector";
  /** The version of the description that the connector and the import have. */
  #followed: Description;
  /** Since it was last live. */
  #restarts = 0;

  constructor(options: DevSessionOptions) {
    const { source, sqlAddress, output } = options;
    this.#options = options;
    const sql = new SqlRestClient(sqlAddress);
    this.#followed = options.description.current;
    this.#imports = new DevImports(source, sql, output, options);
    this.#declarations = new DevDeclarations({ ...options, sql, connector: source.name });
    this.#problems = new DevProblems(source, output);
  }

  /** Resolves when the signal is aborted. An import can take long, so the progress has a loop of its own. */
  async run(): Promise<void> {
    await Promise.all([
      this.#repeat(stepMs, () => this.#step()),
      this.#repeat(progressIntervalMs, () => this.#printProgress()),
    ]);
  }

  async #repeat(intervalMs: number, work: () => Promise<void>): Promise<void> {
    const { signal, output } = this.#options;
    while (!signal.aborted) {
      await work().catch((error: unknown) => {
        if (signal.aborted) return;
        if (!isUserFacingError(error)) throw error;
        output.wait(error.message);
      });
      await this.#pause(intervalMs);
    }
  }

  #pause(delayMs: number): Promise<void> {
    return sleep(delayMs, undefined, { signal: this.#options.signal }).catch(() => {});
  }

  async #step(): Promise<void> {
    const { source, output, description } = this.#options;
    this.#followDescription();
    if (this.#phase === "without connector" || this.#phase === "with outdated settings") {
      if (!(await this.#isDatabaseUsable())) return;
      await source.create();
      description.saveFirstVersion(source.connectorClass);
      this.#phase = this.#phase === "without connector" ? "first copy" : "interrupted";
    }
    const connector = await source.status();
    if (connector === undefined) {
      this.#phase = "without connector";
      return;
    }
    const state = mostSevereConnectorState(connector);
    if (state === "FAILED" || state === "RESTARTING") return this.#restart(connector);
    if (state === "PAUSED" || state === "STOPPED")
      return output.wait(`The connector ${source.name} is ${state.toLowerCase()}.`);
    const version = connector.progress?.catalog_version;
    if (state !== "RUNNING" || (source.hasSchemas && version === undefined)) return;
    const isImported = await this.#imports.update(version);
    // A view can be what makes an import fail. Its new version then has to come first.
    const { tables, hasFailed } = this.#imports;
    if (hasFailed || (isImported && tables?.length))
      await this.#declarations.update(this.#followed, hasFailed || tables);
    if (isImported && this.#phase !== "live") await this.#finishCopy();
  }

  #followDescription(): void {
    const { source, description, configOf } = this.#options;
    description.refresh();
    if (description.current === this.#followed) return;
    this.#followed = description.current;
    this.#imports.compareSoon();
    if (!source.configure(configOf(this.#followed))) return;
    const wasReady = this.#phase !== "without connector" && this.#phase !== "first copy";
    this.#phase = wasReady ? "with outdated settings" : "without connector";
  }

  async #isDatabaseUsable(): Promise<boolean> {
    const { source, output, description } = this.#options;
    const errors = await source.check(description.state === "saved" ? "file" : "options");
    if (errors.length === 0) return true;
    output.wait(`The database cannot be used yet:${errors.map((error) => `\n  ${error}`).join("")}`);
    await this.#pause(checkIntervalMs);
    return false;
  }

  async #restart(connector: ListedConnector): Promise<void> {
    const { source, output } = this.#options;
    if (this.#phase === "live") this.#phase = "interrupted";
    if (!(await this.#isDatabaseUsable())) return;
    const [reason = ""] = connectorFailureReasons(connector).map((each) => each.split(/\n| To start again/)[0]);
    output.wait(`The copy begins again, after this error: ${reason}`);
    await source.restart();
    await this.#pause(backoffMs(restartPauses, this.#restarts++));
  }

  async #finishCopy(): Promise<void> {
    const { source, output, mainSchema, sqlAddress, consoleAddress } = this.#options;
    if (this.#imports.tables?.length === 0) {
      this.#restarts = 0;
      return output.wait("The database has no tables yet. Run your migrations.");
    }
    if ((await source.unfinishedTables()).length > 0) return;
    const live = await this.#problems.update(this.#imports.imported);
    const select = await this.#imports.findExample(sortExamples(live, mainSchema));
    if (select === undefined) return output.wait("No table can be copied yet.");
    const text = `${live.length === 1 ? "1 table is" : `${live.length} tables are`} live at ${sqlAddress}`;
    const program = printFirstProgram(select, sqlAddress);
    if (this.#phase === "interrupted") output.print("resumed", text);
    else
      output.print("ready", text, {
        more: `\nConsole: ${consoleAddress}\n\nSave this as first.mjs, and run it with node:\n\n${program.replaceAll(/^/gm, "  ")}\n`,
        fields: { url: sqlAddress, console: consoleAddress, program },
      });
    this.#phase = "live";
    this.#restarts = 0;
  }

  async #printProgress(): Promise<void> {
    const { source, output } = this.#options;
    const snapshot = (await source.status())?.progress?.snapshot;
    const isImporting = (): boolean => this.#phase === "first copy" && this.#imports.tables === undefined;
    if (snapshot !== undefined) output.progress(formatSnapshotProgress(snapshot));
    else if (isImporting()) {
      const text = await describeImportProgress(this.#options.sqlAddress, this.#options.signal);
      if (text !== undefined && isImporting()) output.progress(text);
    }
    await this.#problems.update(this.#imports.imported);
  }
}
