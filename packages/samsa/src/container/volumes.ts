/**
 * Chooses the log directory of a container by its volumes, and reports those that get no data.
 *
 * Invariant: a log directory that has Samsa's data is never left for another one.
 */
import { accessSync, constants, existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { StartError } from "@samsa/commands/calling";
import { metaPropertiesComment } from "@samsa/log";
import type { Warn } from "./variables.ts";

export const imageWorkingDirectory = "/var/lib/kafka";
const defaultDirectory = `${imageWorkingDirectory}/data`;

/** The log directory for each mount point of another image. */
const directoryByMountPoint: ReadonlyMap<string, string> = new Map([
  ["/bitnami/kafka/data", "/bitnami/kafka/data"],
  ["/bitnami/kafka", "/bitnami/kafka/data"],
  ["/bitnami", "/bitnami/kafka/data"],
  ["/kafka/data", "/kafka/data"],
  ["/kafka/kafka-logs", "/kafka/kafka-logs"],
  // wurstmeister's image appends the host name, which is another one in each container.
  ["/kafka", "/kafka/kafka-logs"],
  // The image's anonymous volume hides `data` in this one.
  [imageWorkingDirectory, `${imageWorkingDirectory}/kafka-logs`],
  ["/tmp/kraft-combined-logs", "/tmp/kraft-combined-logs"],
  ["/tmp/kafka-logs", "/tmp/kafka-logs"],
]);
const foreignConfigFolders = ["/bitnami/kafka/config", "/opt/bitnami/kafka/config", "/opt/kafka/config"];
const notForData =
  /^\/($|(proc|sys|dev|etc|run|usr|var\/run|var\/lib\/kafka\/tables)(\/|$))|\/(config|secrets|certs)\b/;

const isWithin = (path: string, folder: string): boolean => `${path}/`.startsWith(`${folder}/`);

interface Mount {
  readonly path: string;
  /** The engine has created it for the image's VOLUME, and the next container gets another one. */
  readonly isAnonymous: boolean;
}

export class ContainerVolumes {
  readonly #root: string;
  readonly #warn: Warn;
  /** Writable directories, the innermost first. */
  readonly #mounts: readonly Mount[];

  /** `root`: the directory with the container's files. */
  constructor(root: string, warn: Warn) {
    this.#root = root;
    this.#warn = warn;
    const table = "/proc/self/mountinfo";
    this.#mounts = (this.#exists(table) ? readFileSync(join(root, table), "utf8") : "")
      .split("\n")
      .flatMap((line): Mount[] => {
        const [, , , source = "", path = "", options = ""] = line.split(" ");
        if (!options.startsWith("rw") || notForData.test(path) || !this.#exists(path)) return [];
        const isAnonymous = /\/[0-9a-f]{64}(\/_data)?$/.test(source);
        return statSync(join(root, path)).isDirectory() ? [{ path, isAnonymous }] : [];
      })
      .sort((left, right) => right.path.length - left.path.length);
  }

  /** For settings without a log directory. Returns undefined if the default applies. Throws `StartError`. */
  chooseLogDirectory(): string | undefined {
    if (this.#list(defaultDirectory).length > 0) return undefined;
    const mounted = [...directoryByMountPoint].filter(([point]) => this.#mounts.some(({ path }) => path === point));
    const directories = mounted.flatMap(([point, directory]) => {
      // Kafka's data would mostly be refused, so the node keeps its own data in a directory beside Kafka's.
      const beside = `${directory}-samsa`;
      if (!this.#isOfKafka(directory) && !this.#isFormatted(beside)) return [directory];
      return isWithin(beside, point) ? [beside] : [];
    });
    const formatted = directories.find((directory) => this.#isFormatted(directory));
    if (formatted !== undefined || this.#volumeOf(defaultDirectory) !== undefined) return formatted;
    const chosen = directories.find((directory) => this.#isWritable(directory) && this.#list(directory).length === 0);
    if (chosen === undefined) this.#refuseUnwritable(directories);
    return chosen;
  }

  /** The records would go to the default directory, and end with the container. */
  #refuseUnwritable(directories: readonly string[]): void {
    const [volume] = directories.flatMap((path) => (this.#isWritable(path) ? [] : (this.#volumeOf(path) ?? [])));
    if (volume === undefined) return;
    const owner = `${process.getuid?.()}:${process.getgid?.()}`;
    throw new StartError(
      `The volume at ${volume} is not writable, so the records would end with the container. Run "sudo chown -R ${owner} FOLDER" for its folder on the host, or give the service "user: root".`,
    );
  }

  /** Returns the subdirectory to use if the image's own files are in the configured log directory. */
  subdirectoryFor(configured: string): string | undefined {
    const path = resolve(imageWorkingDirectory, configured.trim());
    if (this.#isFormatted(path) || !["data", "kafka/data"].some((name) => this.#exists(`${path}/${name}`)))
      return undefined;
    const isDefaultKept = path === imageWorkingDirectory && this.#volumeOf(defaultDirectory) !== undefined;
    return isDefaultKept ? defaultDirectory : directoryByMountPoint.get(path);
  }

  /** `otherValues`: the settings that may name files in a volume. */
  reportUnused(logDirectories: readonly string[], otherValues: readonly string[]): void {
    const directories = logDirectories.map((path) => resolve(imageWorkingDirectory, path));
    const used = directories.map((path) => this.#volumeOf(path));
    const isKept = !used.includes(undefined);
    for (const { path, isAnonymous } of this.#mounts) {
      if (isAnonymous || used.includes(path) || otherValues.some((value) => value.includes(path))) continue;
      if (isKept && path !== defaultDirectory && !directoryByMountPoint.has(path)) continue;
      const loss = isKept ? "" : ", and a new container will not have them";
      const remedy = this.#remedyFor(directoryByMountPoint.get(path) ?? path, directories);
      this.#warn(`The volume at ${path} is not used for records: they are in ${directories.join()}${loss}. ${remedy}`);
    }
    const ofWurstmeister = this.#list("/kafka").map((name) => `/kafka/${name}`);
    for (const path of new Set([...directoryByMountPoint.values(), ...ofWurstmeister]))
      if (this.#isOfKafka(path) && !directories.includes(path))
        this.#warn(
          `${path} is from Apache Kafka, with ZooKeeper or KRaft, and its records are not served. To copy them, run that broker and samsa standby follow`,
        );
    for (const file of foreignConfigFolders.map((folder) => `${folder}/server.properties`))
      if (this.#exists(file) && !otherValues.includes(file))
        this.#warn(`${file} is not read. Mount it at /mnt/shared/config/server.properties`);
  }

  #remedyFor(unused: string, [used]: readonly string[]): string {
    if (this.#isOfKafka(unused)) return `Mount a new volume at ${used}`;
    if (this.#isWritable(unused)) return `To use the volume, copy them into it and mount it at ${used}`;
    return `The user ${process.getuid?.()} cannot write to the volume: change its owner, or give the service "user: root"`;
  }

  /** Returns the mount point, unless the path ends with its container. */
  #volumeOf(path: string): string | undefined {
    const mount = this.#mounts.find((each) => isWithin(path, each.path));
    return mount?.isAnonymous === false ? mount.path : undefined;
  }

  #exists(path: string): boolean {
    return existsSync(join(this.#root, path));
  }

  #isFormatted(path: string): boolean {
    return this.#exists(`${path}/meta.properties`);
  }

  /** An unreadable directory may be Samsa's, so it does not count. */
  #isOfKafka(path: string): boolean {
    try {
      return !readFileSync(join(this.#root, path, "meta.properties"), "latin1").includes(metaPropertiesComment);
    } catch {
      return false;
    }
  }

  #list(path: string): string[] {
    try {
      return readdirSync(join(this.#root, path)).filter((name) => !name.startsWith(".") && name !== "lost+found");
    } catch {
      return [];
    }
  }

  #isWritable(path: string): boolean {
    if (!this.#exists(path)) return this.#isWritable(dirname(path));
    try {
      accessSync(join(this.#root, path), constants.W_OK);
      return true;
    } catch {
      return false;
    }
  }
}
