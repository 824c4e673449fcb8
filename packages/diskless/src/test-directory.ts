/** Diskless directories on simulated hosts that share a bucket, for the tests. */
import type { FileSystem, ObjectStore } from "@samsa/env";
import { createSimulation, SimulatedBucket, type Simulation } from "@samsa/env/simulated";
import { type DisklessDirectory, type DisklessOptions, openDisklessDirectory } from "./diskless-directory.ts";
import { restoreDirectoryFromJournal } from "./restore-directory.ts";

export const testDirectoryPath = "/data";

export class TestBucket {
  readonly simulation: Simulation;
  readonly bucket: SimulatedBucket = new SimulatedBucket();
  /** Changes how the hosts see the bucket. */
  wrap: (store: ObjectStore) => ObjectStore = (store) => store;
  #restores = 0;

  constructor(seed = 1) {
    this.simulation = createSimulation({ seed });
  }

  settle<T>(work: Promise<T>): Promise<T> {
    return this.simulation.settle(work, { eventsMax: 1_000_000, forMs: 600_000 });
  }

  open(host: string, options: Partial<DisklessOptions> = {}): Promise<DisklessDirectory> {
    const world = this.simulation.world(host);
    return openDisklessDirectory(world, {
      store: this.wrap(this.bucket.from(world.clock)),
      prefix: "shop/",
      directory: testDirectoryPath,
      intervalMs: 10,
      checkpointObjects: 4,
      beforeFence: async () => {},
      ...options,
    });
  }

  /** Resolves to the content of a restored directory. */
  async restore(host = `restore-${++this.#restores}`): Promise<Map<string, string>> {
    const world = this.simulation.world(host);
    await restoreDirectoryFromJournal(world, {
      store: this.bucket.from(world.clock),
      prefix: "shop/",
      directory: testDirectoryPath,
    });
    return readDirectoryContents(world.files);
  }

  keys(folder: string): string[] {
    return [...this.bucket.objects.keys()].filter((key) => key.startsWith(`shop/diskless/${folder}`)).sort();
  }
}

/** The bytes of each file as Latin-1 by its path, without the hidden files. A directory is "/". */
export function readDirectoryContents(files: FileSystem): Map<string, string> {
  const content = new Map<string, string>();
  const paths = files.listNow(testDirectoryPath).filter((name) => !name.startsWith("."));
  for (const path of paths) {
    const isDirectory = files.statusNow(`${testDirectoryPath}/${path}`)?.isDirectory === true;
    if (isDirectory) paths.push(...files.listNow(`${testDirectoryPath}/${path}`).map((name) => `${path}/${name}`));
    content.set(path, isDirectory ? "/" : files.readWholeNow(`${testDirectoryPath}/${path}`).toString("latin1"));
  }
  return content;
}

export function waitUntilJournalStored({ world }: DisklessDirectory): Promise<void> {
  return new Promise((resolve, reject) => world.journal.whenStored((error) => (error ? reject(error) : resolve())));
}

/** Resolves when the text is stored. */
export function appendTextToFile(directory: DisklessDirectory, name: string, text: string | Buffer): Promise<void> {
  const file = directory.world.files.openNow(`${testDirectoryPath}/${name}`, "write");
  file.writeNow([Buffer.from(text)], file.sizeNow());
  file.closeNow();
  return waitUntilJournalStored(directory);
}
