/** The disk of chapter 2: a file of blocks on a simulated disk with a moving head. */
import { completed, type File } from "@samsa/env";
import type { SimulationEnvironment } from "../stage.ts";

const host = "disk";
const path = "/blocks";
const blockBytes = 512;
export const diskBlockCount = 100;
/** The time to write a block once the head is there. */
const blockUs = 500;
const turnUs = 4000;
const acrossUs = 8000;

/** In blocks and milliseconds. */
export interface DiskHeadMovement {
  readonly from: number;
  readonly to: number;
  readonly leavesMs: number;
  readonly arrivesMs: number;
}

export class SpinningDisk {
  readonly #stage: SimulationEnvironment;
  #file: File;

  constructor(stage: SimulationEnvironment) {
    this.#stage = stage;
    const { conditions } = stage.simulation.files(host);
    conditions.latencyUs = { min: blockUs, max: blockUs };
    conditions.seek = { turnUs, usPerMegabyte: (acrossUs * 1_048_576) / (diskBlockCount * blockBytes) };
    this.#file = this.#open();
  }

  #open(): File {
    return this.#stage.simulation.world(host).files.openNow(path, "write");
  }

  /** Syncs the directory too, so that the file survives a power failure. */
  format(): Promise<void> {
    return this.#stage.simulation.world(host).files.syncDirectory("/");
  }

  get head(): DiskHeadMovement {
    const { from, to, leavesUs, arrivesUs } = this.#stage.simulation.files(host).headMovement;
    return { from: from / blockBytes, to: to / blockBytes, leavesMs: leavesUs / 1000, arrivesMs: arrivesUs / 1000 };
  }

  write(block: number, text = ""): Promise<void> {
    const bytes = Buffer.alloc(blockBytes);
    bytes.write(text);
    return completed((done) => this.#file.write([bytes], block * blockBytes, done));
  }

  /** Resolves when the block would survive a power failure. */
  async keep(block: number, text: string): Promise<void> {
    await this.write(block, text);
    await completed((done) => this.#file.sync(done));
  }

  read(block: number): string {
    const content = this.#stage.simulation.files(host).content(path) ?? Buffer.alloc(0);
    return content.toString("utf8", block * blockBytes, (block + 1) * blockBytes).replaceAll("\0", "");
  }

  pullPlug(): void {
    this.#stage.simulation.crash(host);
  }

  start(): void {
    this.#stage.simulation.restart(host);
    this.#file = this.#open();
  }
}
