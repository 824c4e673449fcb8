/**
 * Chapter 11: a log with replicas on five nodes. It survives the loss of two nodes, but not of a third. Then the leader
 * is isolated, and finally an unclean election makes an outdated replica the leader, which loses acknowledged records.
 */
import { simulatedClientPort, simulatedHostName } from "@samsa/broker/simulated";
import type { TutorialChapter } from "../chapter.ts";
import { runActionsInSequence } from "../serialize-actions.ts";
import type { SimulationEnvironment } from "../stage.ts";
import { tutorialInputLengthMax } from "../value-commands.ts";
import { ReplicatedLogsScenario } from "./replicated-logs-scenario.ts";

const letters = "letters";
/** This topic has replicas on two of the nodes. */
const sketches = "sketches";
const sketchers = [1, 2] as const;
const election = {
  code: { file: "packages/metadata/src/partitions/partition-change.ts", name: "buildPartitionChange" },
  command: `samsa topics describe ${letters}`,
};

export interface ReplicasChapterState {
  /** The topic that is shown. */
  readonly topic: string;
  readonly leader: number | undefined;
  /** The node whose messages are lost. */
  readonly muted: number | undefined;
  /** Words that were sent but not acknowledged. */
  readonly waiting: readonly string[];
}

export const replicasChapter: TutorialChapter<ReplicasChapterState> = {
  cluster: {
    nodes: 5,
    settings: {
      "broker.heartbeat.interval.ms": "300",
      "broker.session.timeout.ms": "1200",
      "controller.quorum.fetch.timeout.ms": "700",
      "controller.quorum.election.timeout.ms": "400",
      "replica.lag.time.max.ms": "1200",
    },
  },
  shows: ({ api, values }) => api === "Produce" || values.length > 0,
  async begin(stage) {
    const scene = new Scene(stage);
    await scene.begin();
    return {
      actions: runActionsInSequence({
        write: (word) => scene.write(word),
        stop: (count) => scene.stop(count),
        start: () => scene.start(),
        mute: () => scene.mute(),
        lose: () => scene.lose(),
        elect: () => scene.elect(),
      }),
      state: () => scene.state,
    };
  },
};

class Scene {
  readonly #stage: SimulationEnvironment;
  readonly #copies: ReplicatedLogsScenario;
  #topic = letters;
  #muted: number | undefined;
  /** The word that only the stopped node has. */
  #lost: string | undefined;
  #sketches = 0;

  constructor(stage: SimulationEnvironment) {
    this.#stage = stage;
    this.#copies = new ReplicatedLogsScenario(stage);
  }

  get state(): ReplicasChapterState {
    const { waiting } = this.#copies;
    return {
      topic: this.#topic,
      leader: this.#copies.leaderOf(this.#topic),
      muted: this.#muted,
      waiting: [...waiting],
    };
  }

  get #admin() {
    return this.#stage.client("you").admin();
  }

  /** Starts all nodes, so that no replica is missing. */
  async #heal(): Promise<void> {
    await this.#copies.heal();
    this.#lost = undefined;
  }

  async begin(): Promise<void> {
    await this.#admin.topics.create([
      { name: letters, assignments: [[1, 2, 3, 4, 5]], configs: { "min.insync.replicas": "3" } },
      { name: sketches, assignments: [[...sketchers]] },
    ]);
    await this.#copies.write(letters, "Dear");
    await this.#stage.until(() => this.#stage.cluster.isWhole);
    this.#stage.explain(
      "Five brokers store the same log. One of them leads: it takes what you write, and the others copy it.",
    );
  }

  async write(text: string): Promise<void> {
    const word = text.trim().slice(0, tutorialInputLengthMax);
    if (word === "") throw new Error("Type a word first.");
    this.#topic = letters;
    this.#stage.explain(`You send “${word}” to the leader.`);
    const isSent = await this.#copies.write(letters, word);
    const down = 5 - this.#copies.running.length;
    if (!isSent) {
      this.#stage.explain(
        `Nobody takes “${word}”, because there is no leader. To choose one, three of the five brokers have to run. The word waits.`,
        election,
      );
      return;
    }
    this.#stage.finish("write");
    if (down === 2) this.#stage.finish("two", "yes");
    this.#stage.explain(
      down === 0
        ? `Every broker has “${word}”. Only now has the leader confirmed it to you.`
        : `“${word}” is written, though ${down === 1 ? "one broker is" : "two brokers are"} down.`,
      {
        code: { file: "packages/broker/src/partitions/partition-leadership.ts", name: "PartitionLeadership" },
        command: `echo '${word.replaceAll("'", "'\\''")}' | samsa produce ${letters} --request-required-acks all`,
      },
    );
  }

  /** With `two`, no third node is stopped. */
  async stop(count: string): Promise<void> {
    this.#topic = letters;
    const copies = this.#copies;
    if (count === "two" && copies.running.length === 3) throw new Error("Two brokers are down already. Now write.");
    if (count === "two" && !copies.isMajority) {
      this.#stage.explain("First, all brokers start.");
      await this.#heal();
    }
    const id = copies.leaderOf(letters) ?? copies.running[0];
    if (id === undefined) throw new Error("All brokers are down.");
    copies.kill(id);
    if (!copies.isMajority) {
      this.#stage.explain(`Broker ${id} is down. Less than a majority is left. Now write.`);
      return;
    }
    await this.#stage.pause(`Broker ${id} is down. The others have not noticed yet.`);
    this.#stage.explain("The others wait for its heartbeat.");
    const next = await copies.nextLeaderOf(letters, id);
    this.#stage.explain(
      `No heartbeat came from broker ${id}, so the others have made broker ${next} the leader.`,
      election,
    );
  }

  async start(): Promise<void> {
    const { waiting, running } = this.#copies;
    const [word] = waiting;
    if (running.length === 5) throw new Error("All brokers are running.");
    this.#stage.explain("All brokers start, and copy what they have missed.");
    await this.#heal();
    if (word !== undefined) this.#stage.finish("three", "no");
    const arrived = word === undefined ? "" : ` “${word}” has been written, too.`;
    this.#stage.explain(`All five brokers run again, and have the same log.${arrived}`, {
      code: { file: "packages/broker/src/replication/follower-partition.ts", name: "FollowerPartition" },
      command: "samsa start",
    });
  }

  async mute(): Promise<void> {
    const stage = this.#stage;
    stage.explain("The leader can still receive messages from the other brokers, but not send them any.");
    await this.#heal();
    this.#topic = letters;
    const old = this.#copies.leaderOf(letters) ?? 1;
    this.#copies.mute(old);
    this.#muted = old;
    const brokers = `${simulatedHostName(old)}:${simulatedClientPort}`;
    await stage.client("you", { brokers }).producer({ acks: 1 }).send(letters, { value: "alone" });
    await stage.pause(`Broker ${old} still believes that it leads. It has taken “alone”, which no other broker has.`);
    stage.explain("The others wait for its heartbeat.");
    const next = await this.#copies.nextLeaderOf(letters, old);
    await stage.pause(
      `The others have made broker ${next} the leader. Now two brokers believe that they lead.`,
      election,
    );
    stage.explain("You write “together”. Your program has to find the new leader first.");
    await this.#copies.write(letters, "together");
    await stage.pause(`All brokers except broker ${old} have “together”. Now the network is repaired.`);
    await this.#copies.heal();
    this.#muted = undefined;
    stage.finish("mute", this.#copies.has(letters, "alone") ? "copied" : "cut");
    stage.explain(
      `Broker ${old} has deleted “alone”, and copies from broker ${next} now. The program that wrote “alone” had not waited for the copies.`,
      {
        code: { file: "packages/broker/src/replication/follower-partition.ts", name: "truncateTo" },
        command: `samsa produce ${letters} --request-required-acks 1`,
      },
    );
  }

  async lose(): Promise<void> {
    const stage = this.#stage;
    const copies = this.#copies;
    if (this.#lost !== undefined) throw new Error("The newer copy is down already. Let the older one lead.");
    stage.explain("First, all brokers start.");
    await copies.heal();
    this.#topic = sketches;
    await stage.pause("This is another log. Only two of the brokers have a copy of it.");
    const first = copies.leaderOf(sketches) ?? 1;
    const second = first === 1 ? 2 : 1;
    await copies.write(sketches, `sketch ${++this.#sketches}`);
    copies.kill(second);
    const lost = `sketch ${++this.#sketches}`;
    await stage.pause(`Broker ${second} is down. You write “${lost}” meanwhile.`);
    await copies.write(sketches, lost);
    copies.kill(first);
    await stage.pause(`Only broker ${first} has “${lost}”, and now it is down, too. Broker ${second} starts again.`);
    await stage.cluster.start([second]);
    this.#lost = lost;
    stage.explain(
      `Broker ${second} does not have “${lost}”, so it must not lead, and nobody can write. Wait for broker ${first}, or let the older copy lead.`,
      election,
    );
  }

  async elect(): Promise<void> {
    const lost = this.#lost;
    if (lost === undefined) throw new Error("Lose the newer copy first.");
    if (!this.#copies.isMajority) throw new Error("Less than a majority of the brokers is running. Start them all.");
    // The user may meanwhile have stopped the other log's leader, which can be the node with this replica.
    if (!sketchers.some((id) => this.#copies.running.includes(id)))
      throw new Error("The broker with the older copy is down, too. Start them all.");
    this.#stage.explain("The older copy leads. The other brokers start, and follow it.");
    await this.#admin.partitions.electLeaders([{ topic: sketches, partition: 0 }], { election: "unclean" });
    await this.#stage.until(() => this.#copies.leaderOf(sketches) !== undefined);
    await this.#heal();
    this.#stage.finish("unclean", this.#copies.has(sketches, lost) ? "back" : "gone");
    this.#stage.explain(`You can write again, but “${lost}” is lost, although it had been confirmed to you.`, {
      code: { file: "packages/metadata/src/partitions/elect-leaders.ts", name: "electLeaders" },
      command: `samsa elect-leaders ${sketches} --election-type unclean`,
    });
  }
}
