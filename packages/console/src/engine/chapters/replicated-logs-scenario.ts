/** The replicated logs of chapter 11 on five nodes. */
import { simulatedHostName } from "@samsa/broker/simulated";
import type { SimulationEnvironment } from "../stage.ts";

/** Longer than an election takes. Without a response by then, no leader can be elected. */
const responseMsMax = 4000;

export class ReplicatedLogsScenario {
  /** Words that are not acknowledged yet. */
  readonly waiting = new Set<string>();
  readonly #stage: SimulationEnvironment;
  readonly #writer;

  constructor(stage: SimulationEnvironment) {
    this.#stage = stage;
    this.#writer = stage.client("you", { requestTimeoutMs: 1000 }).producer();
  }

  get running(): number[] {
    const { cluster } = this.#stage;
    return cluster.ids.filter((id) => cluster.isRunning(id));
  }

  /** Whether a majority of the nodes is running, so that the quorum works. */
  get isMajority(): boolean {
    return this.running.length * 2 > this.#stage.cluster.ids.length;
  }

  /** The leader of the topic. An isolated node may still believe that it leads, but in an older epoch. */
  leaderOf(topic: string): number | undefined {
    const leaders = this.running.flatMap((id) => {
      const view = this.#stage.cluster.inspect(id)?.partitions.find((each) => each.topic === topic);
      return view?.isLeader === true ? [{ id, epoch: view.leaderEpoch }] : [];
    });
    return leaders.sort((a, b) => b.epoch - a.epoch)[0]?.id;
  }

  /** Resolves when another node leads the topic. */
  async nextLeaderOf(topic: string, last: number): Promise<number> {
    await this.#stage.until(() => ![undefined, last].includes(this.leaderOf(topic)));
    return this.leaderOf(topic) ?? last;
  }

  /** Resolves with false if the word is not acknowledged in time. The producer keeps retrying. */
  async write(topic: string, value: string): Promise<boolean> {
    this.waiting.add(value);
    const sent = Promise.resolve(this.#writer.send(topic, { value })).finally(() => this.waiting.delete(value));
    return Promise.race([sent.then(() => true), this.#stage.sleep(responseMsMax).then(() => false)]);
  }

  /** Whether any broker has this text in its log of the topic. */
  has(topic: string, text: string): boolean {
    const { cluster, simulation } = this.#stage;
    return cluster.brokerIds.some((id) => {
      const disk = simulation.files(simulatedHostName(id));
      const directory = `/data/${topic}-0`;
      return disk.list(directory).some((name) => disk.content(`${directory}/${name}`)?.includes(text) === true);
    });
  }

  kill(id: number): void {
    this.#stage.cluster.kill(id);
  }

  /** Starts all nodes that are down, and resolves when every replica is in sync. */
  async heal(): Promise<void> {
    const { cluster, simulation } = this.#stage;
    simulation.network.healAll();
    await cluster.start();
    await this.#stage.until(() => cluster.isWhole && this.waiting.size === 0);
  }

  /** Cuts the connections from this node to the others. It still receives their messages. */
  mute(id: number): void {
    const { cluster, simulation } = this.#stage;
    for (const other of cluster.ids)
      if (other !== id) simulation.network.partition(simulatedHostName(id), simulatedHostName(other), { oneWay: true });
  }
}
