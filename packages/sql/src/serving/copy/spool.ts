/** An append-only temporary file, so that a large COPY needs little memory. Small appends are gathered into blocks. */
import { completed, type File, messageOf, type World } from "@samsa/env";
import { conditionError } from "../../common/parser/sql-state.ts";

/** The state of the views is on the same disk. */
const freeBytesMin = 256 * 1024 * 1024;
const spaceCheckBytes = 16 * 1024 * 1024;
const blockBytesMin = 128 * 1024;

export class Spool implements AsyncDisposable {
  sizeBytes = 0;
  readonly #world: World;
  readonly #directory: string;
  readonly #until: string;
  readonly #blockSizes: number[] = [];
  #file: File | undefined;
  #unwritten: Uint8Array[] = [];
  #writtenBytes = 0;
  #checkedBytes = 0;

  /** `until` says in an error how long the rows are needed. */
  constructor(world: World, directory: string, until = "their commit") {
    this.#until = until;
    this.#world = world;
    this.#directory = directory;
  }

  get memoryBytes(): number {
    return this.sizeBytes - this.#writtenBytes;
  }

  /** The bytes are in one block. They must not change afterwards. */
  async append(bytes: Uint8Array): Promise<void> {
    this.#unwritten.push(bytes);
    this.sizeBytes += bytes.length;
    if (this.memoryBytes < blockBytesMin) return;
    const block = Buffer.concat(this.#unwritten);
    try {
      await this.#write(block);
    } catch (cause) {
      const message = `The rows cannot be kept in ${this.#directory} until ${this.#until}: ${messageOf(cause)}`;
      throw conditionError("disk_full", message, { cause });
    }
    this.#blockSizes.push(block.length);
    this.#writtenBytes += block.length;
    this.#unwritten = [];
  }

  /** `only` selects blocks by their numbers. */
  async *blocks(only?: ReadonlySet<number>): AsyncGenerator<Buffer, void, undefined> {
    let position = 0;
    for (const [number, size] of [...this.#blockSizes, this.memoryBytes].entries()) {
      if (only?.has(number) !== false) yield await this.read(position, size);
      position += size;
    }
  }

  /** The bytes must be in one block. */
  async read(position: number, size: number): Promise<Buffer> {
    const start = position - this.#writtenBytes;
    if (start >= 0) return Buffer.concat(this.#unwritten).subarray(start, start + size);
    const bytes = Buffer.allocUnsafe(size);
    const read = await new Promise<number>((resolve, reject) =>
      this.#file?.read(bytes, position, (error, count) => (error === undefined ? resolve(count) : reject(error))),
    );
    if (read !== size) throw new Error(`A temporary file in ${this.#directory} has lost bytes.`);
    return bytes;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#file?.close();
  }

  async #write(block: Buffer): Promise<void> {
    const { files, random } = this.#world;
    if (this.#file === undefined) {
      const path = `${this.#directory}/copy-${random.bytes(8).toString("hex")}.tmp`;
      this.#file = await files.open(path, "create");
      // Without a name, the file is gone after a crash too.
      await files.remove(path);
    }
    if (this.sizeBytes - this.#checkedBytes > spaceCheckBytes) {
      this.#checkedBytes = this.sizeBytes;
      if ((await files.space(this.#directory)).usableBytes < freeBytesMin) throw new Error("The disk is nearly full.");
    }
    await completed((done) => this.#file?.write([block], this.#writtenBytes, done));
  }
}
