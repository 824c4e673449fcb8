/**
 * Runs the container image without a container engine: the files of the Dockerfile on top of this machine's own, in
 * namespaces with separate files, ports and process ids.
 */
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { TestContext } from "node:test";
import { type Daemon, type RunResult, run, startDaemon } from "../processes.ts";
import { installMsMax, packSamsa } from "./packed-package.ts";

const root = join(import.meta.dirname, "..", "..", "..", "..");
const [, lastStage = ""] = readFileSync(join(root, "Dockerfile"), "utf8")
  .replaceAll("\\\n", "")
  .split(/^FROM .*$/m)
  .slice(1);

/** Returns the arguments of the image's instructions with this name. */
export function instructions(name: string): string[] {
  return Array.from(lastStage.matchAll(new RegExp(`^${name} (.*)$`, "gm")), ([, line = ""]) => line);
}

/** The first command installs bash, which this machine has. Only the second one needs the network. */
const [, npmInstall = "", ...afterInstall] = instructions("RUN")
  .join(" && ")
  .split(/\s+&& /);
const tree = instructions("COPY").flatMap((line) => /^([^-]\S*) \/$/.exec(line)?.[1] ?? []);
/** The container's own address, at which published ports arrive. It only exists in the container's namespace. */
export const containerAddress = "192.0.2.2";
const path = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
/**
 * Changes of files stay in memory. The user is the image's `node`, and the container ends with the process that started
 * it.
 */
const script = `
set -e
place=$1 global=$2 node=$3 build=$4
shift 4
ip link set lo up
ip address add ${containerAddress}/32 dev lo
mount -t tmpfs none "$place"
mkdir "$place/upper" "$place/work" "$place/root"
mount -t overlay overlay -o "lowerdir=/,upperdir=$place/upper,workdir=$place/work" "$place/root"
mount -t proc proc "$place/root/proc"
mount --rbind /dev "$place/root/dev"
cp -r ${join(root, ...tree)}/. "$place/root/"
ln -sf "$node" "$place/root/usr/local/bin/node"
ln -sf "$global/bin/samsa" "$place/root/usr/local/bin/samsa"
chroot "$place/root" env -i -C / PATH=${path} HOME=/nonexistent sh -c "$build" >/dev/null
exec chroot "$place/root" setpriv --reuid 1000 --regid 1000 --clear-groups --pdeathsig KILL env -C ${instructions("WORKDIR").join()} "$@"
`;

/** Installs the package as the Dockerfile does. Returns its directory. */
export async function installGlobally(folder: string): Promise<string> {
  const global = join(folder, "global");
  const file = await packSamsa(folder);
  const env = { npm_config_prefix: global, npm_config_audit: "false", npm_config_fund: "false" };
  await run("sh", ["-c", npmInstall.replace("/tmp/", '"$0"/'), dirname(file)], { env, timeoutMs: installMsMax });
  chmodSync(folder, 0o755);
  return global;
}

export interface Container {
  readonly daemon: Daemon;
  /** Copies a file into the container that everybody may execute. */
  copy(path: string, content: string | Uint8Array): void;
  /** Works like `docker exec`. */
  exec(command: readonly string[], options?: Parameters<typeof run>[2]): Promise<RunResult>;
}

interface ContainerOptions {
  /** By default the image's. */
  readonly command?: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  /** Also runs the commands of the Dockerfile that only prepare a fast start, and clean up. That takes ten seconds. */
  readonly isFullBuild?: true;
}

/** Works like `docker run`. */
export async function startContainer(
  context: TestContext,
  global: string,
  { command = JSON.parse(instructions("CMD").join()), variables, isFullBuild }: ContainerOptions,
): Promise<Container> {
  const folder = mkdtempSync(join(tmpdir(), "samsa-image-"));
  const all = [...instructions("ENV"), ...Object.entries(variables).map(([name, value]) => `${name}=${value}`)];
  const steps = isFullBuild ? afterInstall : afterInstall.filter((step) => step.startsWith("/install.sh"));
  const build = steps.join(" && ").replace("node:node", "1000:1000");
  const namespaces = ["--mount", "--net", "--pid", "--fork", "--kill-child"];
  const inside = [
    "sh",
    "-c",
    script,
    "sh",
    folder,
    global,
    process.execPath,
    build,
    "-i",
    `PATH=${path}`,
    ...all,
    ...command,
  ];
  const daemon = startDaemon("unshare", [...namespaces, ...inside], { cwd: "/" });
  context.after(async () => {
    await daemon.end("SIGKILL");
    rmSync(folder, { recursive: true, force: true });
  });
  const first = () => {
    const { pid } = daemon.process;
    return readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").trim();
  };
  return {
    daemon,
    copy(file, content) {
      const target = join(`/proc/${first()}/root`, file);
      mkdirSync(join(target, ".."), { recursive: true });
      writeFileSync(target, content);
      chmodSync(target, 0o777);
    },
    exec: (words, options) => {
      const namespace = ["--target", first(), "--mount", "--net", "--pid", "--root", "--wd"];
      return run("nsenter", [...namespace, "env", "-i", `PATH=${path}`, ...words], options);
    },
  };
}
