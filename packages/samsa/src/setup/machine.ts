/** The machine that `samsa setup` prepares: this one, or a folder that stands for one. Only this one has a systemd. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { StartError } from "@samsa/commands/calling";

export interface MachinePaths {
  /** `/`, or the folder that stands for it. */
  readonly root: string;
  readonly settings: string;
  readonly state: string;
  readonly backups: string;
  readonly units: string;
  readonly defaults: string;
}

export interface Machine {
  readonly paths: MachinePaths;
  /** Creates the user of the service. It runs before any file is written. */
  addServiceUser(): Promise<void>;
  /** Starts the node, unless it runs. Disposing the result stops a node that no systemd keeps. */
  startNode(isRunning: boolean): Promise<AsyncDisposable>;
  /** Stops the service and its hourly backup. The node of a folder is the user's to stop. */
  stopNode(): Promise<void>;
  /** For a folder into which root has written. */
  giveToService(folder: string): Promise<void>;
  /** Where the reason is if the node does not start. */
  readonly logHint: string;
}

export type ProgramRunner = (program: string, ...args: string[]) => Promise<unknown>;

export const timerNames = ["samsa-backup.timer", "samsa-certificates.timer"];
/** The node reads these. Only root can read the CA's key, the administrator's login and the keys of applications. */
export const filesOfNode = ["server.properties", "node.properties", "node.pem", "ca.pem"];
const pathOfServices = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin";

export function pathsBelow(root: string): MachinePaths {
  return {
    root,
    settings: join(root, "etc/samsa"),
    state: join(root, "var/lib/samsa"),
    backups: join(root, "var/backups/samsa"),
    units: join(root, "etc/systemd/system"),
    defaults: join(root, "etc/default"),
  };
}

/** Throws `StartError` unless root runs this on a machine with systemd. */
export function openThisMachine(): Machine {
  if (!existsSync("/run/systemd/system"))
    throw new StartError("This machine does not run systemd. --root FOLDER writes the files into a folder instead.");
  if (process.getuid?.() !== 0) throw new StartError("Run this as root, as with sudo.");
  return systemdMachine(pathsBelow("/"), async (program, ...args) => {
    await promisify(execFile)(program, args).catch((error: Error) => {
      throw new StartError(error.message.trim());
    });
  });
}

export function systemdMachine(paths: MachinePaths, run: ProgramRunner): Machine {
  const { settings, state, backups } = paths;
  return {
    paths,
    logHint: "journalctl -u samsa has its log.",
    async addServiceUser() {
      await run("id", "samsa").catch(() => run("useradd", "--system", "--user-group", "--home-dir", state, "samsa"));
      await run("runuser", "-u", "samsa", "--", "env", "--chdir=/", pathOfServices, "samsa", "--version").catch(() => {
        throw new StartError(
          "The user samsa cannot run the command samsa. Install Node for all users, outside of home directories, and Samsa with npm install --global.",
        );
      });
    },
    async startNode() {
      await run("chown", "-R", "samsa:samsa", state, backups, ...filesOfNode.map((file) => join(settings, file)));
      await run("systemctl", "daemon-reload");
      await run("systemctl", "enable", "--now", "samsa.service", ...timerNames);
      return new AsyncDisposableStack();
    },
    async stopNode() {
      await run("systemctl", "daemon-reload");
      await run("systemctl", "stop", "samsa-backup.timer", "samsa-backup.service", "samsa.service");
    },
    giveToService: async (folder) => void (await run("chown", "-R", "samsa:samsa", folder)),
  };
}

/** The node of a folder runs only as long as the command. */
export function folderMachine(root: string): Machine {
  const paths = pathsBelow(root);
  const file = join(paths.settings, "server.properties");
  return {
    paths,
    logHint: `samsa start ${file} prints its log.`,
    addServiceUser: async () => {},
    stopNode: async () => {},
    giveToService: async () => {},
    async startNode(isRunning) {
      const stack = new AsyncDisposableStack();
      if (isRunning) return stack;
      const [, program = ""] = process.argv;
      const node = spawn(process.execPath, [program, "start", file], { cwd: paths.state, stdio: "ignore" });
      const ended = once(node, "exit");
      stack.defer(async () => {
        node.kill();
        await ended;
      });
      return stack;
    },
  };
}
