/** The files that a setting names: a single one, or all of a folder whose names match, such as `inbox/orders-*.csv`. */
import type { FileStatus, FileSystem } from "@samsa/env";
import { ConfigurationRefused } from "../../connector/index.ts";

export interface ListedFile extends FileStatus {
  readonly path: string;
  /** As the setting would name this file alone. */
  readonly filename: string;
  readonly id: string | undefined;
}

export function isGlobPattern(setting: string): boolean {
  return setting.includes("*");
}

/** Stays the same when the file is renamed. Without a creation time, a later file can get the id of a deleted one. */
export function fileIdOf({ inode, createdMs }: FileStatus): string | undefined {
  return inode === undefined || createdMs === undefined ? inode : `${inode}-${createdMs}`;
}

/** Only the name in the setting can have asterisks, not its folder. */
export class FileGlob {
  /** As the setting has it, with its last slash. */
  readonly folder: string;
  readonly #setting: string;
  readonly #allowedPath: (path: string) => Promise<string>;
  readonly #files: FileSystem;

  /** `allowedPath` rejects if connectors may not read there. */
  constructor(setting: string, allowedPath: (path: string) => Promise<string>, files: FileSystem) {
    this.#setting = setting;
    this.folder = /^.*[/\\]/s.exec(setting)?.[0] ?? "";
    this.#allowedPath = allowedPath;
    this.#files = files;
  }

  includes(filename: string): boolean {
    if (!isGlobPattern(this.#setting)) return filename === this.#setting;
    return !/[/\\]/.test(filename.slice(this.folder.length)) && matches(filename, this.#setting.split("*"));
  }

  /** Returns the names that the setting includes. A single file need not exist. */
  async names(): Promise<readonly string[]> {
    if (!isGlobPattern(this.#setting)) return [this.#setting];
    return (await this.namesInFolder()).filter((filename) => this.includes(filename));
  }

  async folderPath(): Promise<string> {
    const whole = await this.#allowedPath(this.#setting);
    return whole.slice(0, whole.length - (this.#setting.length - this.folder.length));
  }

  async namesInFolder(): Promise<readonly string[]> {
    const folder = await this.folderPath();
    const names = (await this.#files.status(folder)) === undefined ? [] : await this.#files.list(folder);
    return names.map((name) => this.folder + name);
  }

  /** Returns those of the files that exist, by their names. */
  async list(filenames: Iterable<string>): Promise<Map<string, ListedFile>> {
    const found = new Map<string, ListedFile>();
    for (const filename of filenames) {
      const path = await this.#allowedPath(filename);
      const status = await this.#files.status(path);
      if (status === undefined) continue;
      const kind = status.isDirectory ? "a folder" : status.isSpecial ? "a pipe, socket or device" : undefined;
      if (kind === undefined) found.set(filename, { ...status, path, filename, id: fileIdOf(status) });
      else if (filename === this.#setting)
        throw new ConfigurationRefused(`${path} is ${kind}, but a file is expected.`);
    }
    return found;
  }
}

/** `parts`: the texts between the asterisks. */
function matches(name: string, [first = "", ...others]: readonly string[]): boolean {
  const last = others.pop() ?? "";
  let from = first.length;
  for (const part of others) {
    const at = name.indexOf(part, from);
    if (at < 0) return false;
    from = at + part.length;
  }
  return name.startsWith(first) && name.endsWith(last) && name.length - last.length >= from;
}
