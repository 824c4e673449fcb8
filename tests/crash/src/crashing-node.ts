/** A real node process that is killed: started from a bundle, with the flight recorder loaded. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Daemon, startDaemon } from "@samsa/interop-tests/processes";
import type { NodeSetup } from "@samsa/interop-tests/targets";

/** A kind of call (`call-kinds.ts`) at which the node kills itself. */
export interface CrashPoint {
  readonly kind: string;
  readonly when: "before" | "torn" | "after";
  /** The number of the call among those of its kind. */
  readonly count: number;
  /** Counts from the start of the process; otherwise from `arm`. */
  readonly fromStart?: boolean;
}

export interface CrashingNodeOptions {
  readonly bundle: string;
  readonly recorder: string;
  readonly setup: NodeSetup;
  readonly aim?: CrashPoint | undefined;
}

export class CrashingNode {
  readonly #daemon: Daemon;
  readonly #recorderFile: string;

  private constructor(daemon: Daemon, recorderFile: string) {
    this.#daemon = daemon;
    this.#recorderFile = recorderFile;
  }

  /** Returns when the process runs, possibly before it is ready (`ready`). */
  static spawn({ bundle, recorder, setup, aim }: CrashingNodeOptions): CrashingNode {
    const recorderFile = join(setup.directory, "flight-recorder");
    const args = ["--enable-source-maps", "--import", recorder, bundle, "start", setup.configFile, "--log-format=json"];
    const env = {
      SAMSA_CRASH_RECORDER: recorderFile,
      SAMSA_CRASH_AIM: aim === undefined ? "" : `${aim.kind}/${aim.when}/${aim.count}`,
      ...(aim?.fromStart === true && { SAMSA_CRASH_ARMED: "1" }),
    };
    return new CrashingNode(startDaemon(process.execPath, args, { cwd: setup.directory, env }), recorderFile);
  }

  ready(): Promise<void> {
    return this.#daemon.printed(/Samsa is ready/, 30_000);
  }

  output(): string {
    return this.#daemon.output();
  }

  arm(): void {
    this.#daemon.process.kill("SIGUSR2");
  }

  /** Sends SIGKILL; `ended` resolves when the process is gone. */
  kill(): void {
    this.#daemon.process.kill("SIGKILL");
  }

  /** Returns the exit code; -1 if a signal ended the process. */
  ended(): Promise<number> {
    return this.#daemon.ended();
  }

  /** Stops the node cleanly; returns the exit code. */
  stop(): Promise<number> {
    return this.#daemon.end("SIGTERM");
  }

  /** The kinds of calls in progress when the process ended. */
  underWay(): string[] {
    return JSON.parse(readFileSync(this.#recorderFile, "utf8")) as string[];
  }
}
