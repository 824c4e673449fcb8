/**
 * Three instances of an application in separate processes. They are killed when a chosen request reaches the broker,
 * and restarted.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { RestartedProgram } from "../our-client/restarted-program.ts";
import type { WatchedRequest } from "./request-watch.ts";
import type { InstanceSettings } from "./run-instance.ts";
import type { WatchedCluster } from "./watched-cluster.ts";

export type KillPoint = Omit<WatchedRequest, "clientId">;

const instanceCount = 3;
/** For busy machines. */
const timeoutMs = 180_000;

interface Instance {
  readonly clientId: string;
  readonly program: RestartedProgram;
  /** The last state that the instance reported. */
  state: string | undefined;
}

export class KillableStreamsInstances {
  readonly #cluster: WatchedCluster;
  readonly #instances: readonly Instance[];

  /** `file`: the program of an instance. */
  constructor(
    cluster: WatchedCluster,
    file: string,
    { applicationId, guarantee }: Pick<InstanceSettings, "applicationId" | "guarantee">,
  ) {
    this.#cluster = cluster;
    this.#instances = Array.from({ length: instanceCount }, (_, index) => {
      const clientId = `${applicationId}-${index}`;
      const stateDirectory = join(cluster.directory, clientId);
      const settings = { brokers: cluster.bootstrap, applicationId, clientId, stateDirectory, guarantee };
      const onLine = ([what, state]: readonly string[]): void => {
        if (what === "state") instance.state = state;
      };
      const program = new RestartedProgram(file, () => [JSON.stringify(settings satisfies InstanceSettings)], onLine);
      const instance: Instance = { clientId, program, state: undefined };
      return instance;
    });
  }

  /** Resolves when the instance sends that request. */
  async sends(index: number, moment: KillPoint): Promise<void> {
    const { clientId, program } = this.#at(index);
    const sent = this.#cluster.watch.next({ ...moment, clientId }, timeoutMs);
    await program.during(sent).catch((error: unknown) => assert.fail(`${error}\n${program}`));
  }

  /** Kills the instance with SIGKILL and starts it again. */
  async restart(index: number): Promise<void> {
    const instance = this.#at(index);
    instance.state = undefined;
    await instance.program.restart();
  }

  async kill(index: number, moment: KillPoint): Promise<void> {
    await this.sends(index, moment);
    await this.restart(index);
  }

  /** Pauses the instance until the returned function is called. */
  holdUp(index: number): () => void {
    return this.#at(index).program.holdUp();
  }

  /** Throws if an instance has ended by itself. */
  mustRun(): void {
    for (const { program } of this.#instances) program.mustRun();
  }

  /** Waits for each instance to be running again, and stops it cleanly, one after the other. */
  async end(): Promise<void> {
    for (const instance of this.#instances) {
      await instance.program.until("it is at work", () => instance.state === "running", timeoutMs);
      await instance.program.end();
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.#instances.map(({ program }) => program.kill()));
  }

  toString(): string {
    return this.#instances.map(({ program }) => String(program)).join("\n");
  }

  #at(index: number): Instance {
    return this.#instances[index % instanceCount] as Instance;
  }
}
