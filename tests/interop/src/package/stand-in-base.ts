/** Node's images cannot be pulled everywhere, so the Dockerfile is built on a base of this machine's files. Needs root. */
import { join } from "node:path";
import { run } from "../processes.ts";
import { installMsMax } from "./packed-package.ts";

const root = join(import.meta.dirname, "../../../..");
export const buildahOptions = { env: { BUILDAH_ISOLATION: "chroot" }, timeoutMs: installMsMax };

export interface Buildah {
  /** The options that select its storage. */
  readonly storage: readonly string[];
  run(...args: string[]): Promise<string>;
}

/** Its storage is in `folder`, and has the stand-in under the names of the Dockerfile's bases. */
export async function buildahWithStandInBase(folder: string): Promise<Buildah> {
  const storage = ["--root", join(folder, "storage"), "--runroot", join(folder, "run"), "--storage-driver", "vfs"];
  const buildah = async (...args: string[]) =>
    (await run("buildah", [...storage, ...args], buildahOptions)).stdout.toString().trim();
  const base = await buildah("from", "scratch");
  await run("bash", [join(root, "tests/interop/clients/platforms/base-image.sh"), await buildah("mount", base)]);
  await buildah("config", "--env", "PATH=/usr/local/bin:/usr/bin:/bin", base);
  await buildah("commit", "--rm", base, "node:26-slim");
  await buildah("tag", "node:26-slim", "node:26-alpine");
  return { storage, run: buildah };
}
