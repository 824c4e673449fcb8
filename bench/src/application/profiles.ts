/** CPU profiles of one phase, which `profile.mjs` records in each server. */
import { accessSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { retry } from "../requests.ts";

export class Profiles {
  readonly #folder: string;
  readonly #control: string;

  constructor(folder: string, temporaryDirectory: string) {
    mkdirSync(folder, { recursive: true });
    this.#folder = folder;
    this.#control = join(temporaryDirectory, ".profiles");
    this.#request({});
  }

  /** For the servers. Their child processes inherit it. */
  get env(): Record<string, string> {
    const preload = pathToFileURL(join(import.meta.dirname, "profile.mjs"));
    return { NODE_OPTIONS: `--import=${preload}`, SAMSA_BENCH_PROFILES: this.#control };
  }

  /** Writes `TITLE-NAME.cpuprofile` for each named process. */
  async record<Result>(title: string, pids: ReadonlyMap<string, number>, work: () => Promise<Result>): Promise<Result> {
    const paths = new Map(Array.from(pids, ([name, pid]) => [pid, join(this.#folder, `${title}-${name}.cpuprofile`)]));
    for (const path of paths.values()) rmSync(path, { force: true });
    this.#request(Object.fromEntries(paths));
    const result = await work();
    this.#request({});
    for (const path of paths.values()) await retry(async () => accessSync(path));
    return result;
  }

  #request(paths: Readonly<Record<number, string>>): void {
    writeFileSync(`${this.#control}.part`, JSON.stringify(paths));
    renameSync(`${this.#control}.part`, this.#control);
  }
}
