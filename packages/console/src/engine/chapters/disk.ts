/**
 * Chapter 2: the head of a disk hardly moves for sequential blocks, and moves a lot for random ones. Then the power
 * fails in the middle of an update, with and without a write-ahead log.
 */
import type { TutorialChapter } from "../chapter.ts";
import type { SimulationEnvironment } from "../stage.ts";
import { type DiskHeadMovement, diskBlockCount, SpinningDisk } from "./spinning-disk.ts";

const written = 50;
const positions = { ada: 12, log: 50, ben: 88 } as const;
const fullPurse = 10;
const payment = 5;
/** From this ratio on, random positions take much longer. */
const muchLonger = 5;

export interface DiskChapterState {
  readonly head: DiskHeadMovement;
  /** The blocks that were written last, in order. */
  readonly written: readonly number[];
  /** How long fifty blocks took; undefined before they are written. */
  readonly inOrderMs: number | undefined;
  readonly atRandomMs: number | undefined;
  readonly isOn: boolean;
  /** The contents of the payment's blocks; undefined before the first payment. */
  readonly purses: { readonly ada: number; readonly ben: number; readonly log: string } | undefined;
}

export const diskChapter: TutorialChapter<DiskChapterState> = {
  cluster: { nodes: {} },
  async begin(stage) {
    const scene = new Scene(stage);
    await scene.begin();
    return {
      actions: {
        order: () => scene.writeInOrder(),
        random: () => scene.writeAtRandom(),
        half: () => scene.pay({ isLogged: false }),
        logged: () => scene.pay({ isLogged: true }),
      },
      state: () => scene.state,
    };
  },
};

class Scene {
  readonly #stage: SimulationEnvironment;
  readonly #disk: SpinningDisk;
  #written: number[] = [];
  #inOrderMs: number | undefined;
  #atRandomMs: number | undefined;
  #isOn = true;
  #hasPurses = false;
  #isBusy = false;

  constructor(stage: SimulationEnvironment) {
    this.#stage = stage;
    this.#disk = new SpinningDisk(stage);
  }

  get state(): DiskChapterState {
    const disk = this.#disk;
    const { ada, ben, log } = positions;
    return {
      head: disk.head,
      written: [...this.#written],
      inOrderMs: this.#inOrderMs,
      atRandomMs: this.#atRandomMs,
      isOn: this.#isOn,
      purses: this.#hasPurses
        ? { ada: Number(disk.read(ada)), ben: Number(disk.read(ben)), log: disk.read(log) }
        : undefined,
    };
  }

  async begin(): Promise<void> {
    await this.#disk.format();
    this.#stage.explain(
      "This is a disk with a hundred blocks. The beetle is its head: it writes where it stands, and has to walk to any other block.",
    );
  }

  /** Runs one operation at a time, since there is only one head. */
  async #alone(work: () => Promise<void>): Promise<void> {
    if (this.#isBusy) throw new Error("The head is busy. Wait until it has done its work.");
    this.#isBusy = true;
    try {
      await work();
    } finally {
      this.#isBusy = false;
    }
  }

  /** Writes these blocks, and returns how long it took. */
  async #write(chosen: readonly number[]): Promise<number> {
    const { simulation } = this.#stage;
    this.#hasPurses = false;
    this.#written = [];
    const beganMs = simulation.nowMs;
    for (const block of chosen) {
      await this.#disk.write(block);
      this.#written.push(block);
    }
    return Math.round(simulation.nowMs - beganMs);
  }

  writeInOrder(): Promise<void> {
    return this.#alone(async () => {
      this.#stage.explain("The head writes block after block.");
      const first = (diskBlockCount - written) / 2;
      this.#inOrderMs = await this.#write(Array.from({ length: written }, (_, at) => first + at));
      this.#stage.finish("order");
      this.#stage.explain(
        `Fifty blocks in order took ${this.#inOrderMs} milliseconds. The next block was always beside the last one.`,
        { code: { file: "packages/log/src/partition-log.ts", name: "append" } },
      );
    });
  }

  writeAtRandom(): Promise<void> {
    return this.#alone(async () => {
      const inOrderMs = this.#inOrderMs;
      if (inOrderMs === undefined) throw new Error("Write in order first, so that you can compare.");
      this.#stage.explain("The head has to walk to each of the fifty blocks.");
      const { random } = this.#stage.simulation.world("you");
      const left = Array.from({ length: diskBlockCount }, (_, block) => block);
      const chosen = Array.from({ length: written }, () => left.splice(random.integer(left.length), 1)[0] ?? 0);
      this.#atRandomMs = await this.#write(chosen);
      const ratio = this.#atRandomMs / inOrderMs;
      this.#stage.finish("random", ratio > muchLonger ? "longer" : "same");
      this.#stage.explain(
        `Fifty blocks at random took ${this.#atRandomMs} milliseconds, ${Math.round(ratio)} times as long. Nearly all of that was walking.`,
        { code: { file: "packages/env/src/simulated/disk-head.ts", name: "move" } },
      );
    });
  }

  /** Ada pays Ben, and the power fails after the money has left her purse. */
  pay({ isLogged }: { readonly isLogged: boolean }): Promise<void> {
    return this.#alone(async () => {
      const stage = this.#stage;
      await this.#fillPurses();
      await stage.pause(`Ada and Ben have ${fullPurse} coins each. Each purse is a block of the disk.`);
      const after = { ada: fullPurse - payment, ben: fullPurse + payment };
      if (isLogged) {
        await this.#disk.keep(positions.log, JSON.stringify(after));
        await stage.pause("First, the program has written into a log what both purses will contain.");
      }
      await this.#disk.keep(positions.ada, String(after.ada));
      await stage.pause(`${payment} coins have left Ada’s purse. The head is on its way to Ben’s.`);
      this.#disk.pullPlug();
      this.#isOn = false;
      await stage.pause("The power fails before the second write.");
      this.#disk.start();
      this.#isOn = true;
      await this.#recover();
    });
  }

  async #fillPurses(): Promise<void> {
    this.#written = [];
    this.#stage.explain("Ada and Ben get their coins.");
    await this.#disk.keep(positions.log, "");
    await this.#disk.keep(positions.ada, String(fullPurse));
    await this.#disk.keep(positions.ben, String(fullPurse));
    this.#hasPurses = true;
  }

  /** Applies the update in the log, if there is one. */
  async #recover(): Promise<void> {
    const meant = this.#disk.read(positions.log);
    if (meant === "") {
      const isWhole = Number(this.#disk.read(positions.ada)) + Number(this.#disk.read(positions.ben)) === 2 * fullPurse;
      this.#stage.finish("half", isWhole ? "whole" : "gone");
      this.#stage.explain(
        `The power is back, and ${payment} coins are missing. Only the first write is on the disk, and nothing says that another should follow.`,
      );
      return;
    }
    await this.#stage.pause("The power is back. The log still says what both purses should contain.");
    const { ada, ben }: { ada: number; ben: number } = JSON.parse(meant);
    await this.#disk.keep(positions.ada, String(ada));
    await this.#disk.keep(positions.ben, String(ben));
    this.#stage.finish("logged");
    this.#stage.explain("So the program has written both purses again, as the log says. No coin is missing.");
  }
}
