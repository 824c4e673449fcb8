/** The description that `samsa dev` follows: the project's `samsa.sql`, or else a first version that is not saved yet. */
import { existsSync, writeFileSync } from "node:fs";
import { isUserFacingError, resolveFromCallerDirectory, StartError } from "@samsa/commands/calling";
import { type Description, descriptionFile, parseDescription } from "@samsa/commands/deploy";
import { readTextFile } from "@samsa/commands/properties";
import { messageOf } from "@samsa/env";
import type { DevOutput } from "./dev-output.ts";
import {
  chooseApplicationName,
  type DescriptionOptions,
  printFirstDescription,
  requireDescribedOptions,
} from "./first-description.ts";

export interface DevDescriptionOptions extends DescriptionOptions {
  readonly url: URL;
  /** Whether the URL is that of the project. Somebody who names another database only tries Samsa, and gets no file. */
  readonly isOfProject: boolean;
}

export class DevDescription {
  /** The last version without an error. A new version is another object. */
  current: Description;
  state: "saved" | "to be saved" | "only in memory";
  readonly #path = resolveFromCallerDirectory(descriptionFile);
  readonly #options: DevDescriptionOptions;
  readonly #output: DevOutput;

  /** Throws `StartError` if the file has an error, or if the options differ from it. */
  constructor(options: DevDescriptionOptions, output: DevOutput) {
    const { url, isOfProject } = options;
    this.#options = options;
    this.#output = output;
    if (existsSync(this.#path)) {
      this.state = "saved";
      this.current = parseDescription(readTextFile(descriptionFile));
      requireDescribedOptions(this.current, url, options);
    } else {
      this.state = isOfProject ? "to be saved" : "only in memory";
      const name = isOfProject ? chooseApplicationName(resolveFromCallerDirectory("."), url) : "dev";
      const connectorClass = url.protocol === "postgres:" ? "postgresql" : url.protocol.slice(0, -1);
      this.current = parseDescription(printFirstDescription(name, connectorClass, url, options));
    }
  }

  /** Call it when the database has accepted the settings. Only it knows whether it is MySQL or MariaDB. */
  saveFirstVersion(connectorClass: string): void {
    if (this.state !== "to be saved") return;
    const text = printFirstDescription(this.current.name, connectorClass, this.#options.url, this.#options);
    try {
      writeFileSync(this.#path, text, { flag: "wx" });
    } catch (error) {
      this.state = "only in memory";
      this.#output.print("warning", `${descriptionFile} cannot be written: ${messageOf(error)}`);
      return;
    }
    this.state = "saved";
    this.current = parseDescription(text);
    this.#output.print(
      "described",
      `${descriptionFile} is new. It describes the application ${this.current.name}, so commit it.`,
    );
  }

  /** Reads the file again. It is missing for a moment while an editor or git replaces it. */
  refresh(): void {
    if (this.state !== "saved" || !existsSync(this.#path)) return;
    try {
      const text = readTextFile(descriptionFile);
      const next = text === this.current.text ? this.current : parseDescription(text);
      if (next.name !== this.current.name)
        throw new StartError(
          `${descriptionFile} has the new name ${next.name}, which needs a restart of this command.`,
        );
      this.current = next;
      this.#output.setWarnings("description", []);
    } catch (error) {
      if (!isUserFacingError(error)) throw error;
      this.#output.setWarnings("description", [error.message]);
    }
  }
}
