/** A machine with systemd and Docker under qemu (`guest.sh`), which has the image `samsa` and the files of deploy/. */
import assert from "node:assert/strict";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { guestScript, paths } from "../install.ts";
import { newExternalDirectory, packSamsa } from "../package/packed-package.ts";
import { buildahOptions, buildahWithStandInBase } from "../package/stand-in-base.ts";
import { run, startDaemon } from "../processes.ts";
import { freePorts } from "../targets.ts";

const root = join(import.meta.dirname, "../../../..");
/** Emulation is about ten times slower than the host. */
const commandMsMax = 60 * 60_000;
const functionsFile = join(guestScript, "../guest-functions.sh");

export interface Guest extends AsyncDisposable {
  /** Runs a script of bash that may use `guest-functions.sh`, and returns its output. Rejects if a command fails. */
  run(script: string): Promise<string>;
}

/** Builds the Dockerfile's last stage around a package that is packed here, which saves installing all tools again. */
async function buildImage(folder: string): Promise<string> {
  const context = join(folder, "context");
  mkdirSync(context);
  const [buildah] = await Promise.all([buildahWithStandInBase(folder), packSamsa(context)]);
  const dockerfile = readFileSync(join(root, "Dockerfile"), "utf8");
  const lastStage = dockerfile.slice(dockerfile.lastIndexOf("\nFROM ")).replace("--from=package /packed/", "");
  writeFileSync(join(context, "Dockerfile"), lastStage);
  cpSync(join(root, "packages/samsa/container"), join(context, "packages/samsa/container"), { recursive: true });
  const build = [...buildah.storage, "build", "--pull-never", "--format", "docker", "--tag", "samsa", context];
  await run("buildah", build, buildahOptions);
  const file = join(folder, "image.tar");
  await buildah.run("push", "samsa", `docker-archive:${file}:docker.io/library/samsa:latest`);
  return file;
}

export async function startGuest(): Promise<Guest> {
  const folder = newExternalDirectory();
  const guest = async (...args: string[]) =>
    (await run("bash", [guestScript, paths.guest, ...args], { timeoutMs: commandMsMax })).stdout.toString();
  const [port] = await freePorts(1);
  const qemu = startDaemon("bash", [guestScript, paths.guest, "boot", String(port)]);
  const image = await buildImage(folder);
  assert.equal(qemu.process.exitCode, null, qemu.output());
  await guest("await_boot");
  await guest("pipe", image, "docker load");
  const files = join(folder, "deploy.tar");
  await run("tar", ["-cf", files, "-C", root, "deploy"]);
  await guest("pipe", files, "mkdir /samsa && tar -x -C /samsa");
  return {
    run: (script) => guest("run", `${readFileSync(functionsFile, "utf8")}\n${script}`),
    [Symbol.asyncDispose]: async () => void (await qemu.end("SIGKILL")),
  };
}
