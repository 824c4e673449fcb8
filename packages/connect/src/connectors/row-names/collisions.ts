// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
/**
 * Finds rows of different topics that have the same name in a target.
 *
 * Shards whose keys differ may share a table, and so may a topic and its successor. So nothing is refused: a shared table
 * is logged, and the status names a row that two topics have written. The target does not store the topic of a row, so
 * only the rows that this task has written are compared.
 */
import type { SettingDefinitions, SinkContext } from "../../connector/index.ts";
import type { RowWrite } from "./row-writes.ts";

export const tablesMerge = {
  type: "boolean",
  default: false,
  doc: "Whether rows of several topics may replace each other if their keys are equal. Otherwise that is reported.",
} as const;

type Context = Pick<SinkContext<SettingDefinitions>, "logger" | "reportProblem">;

const rememberedBytesMax = 32 * 1024 * 1024;
/** Until a table is shared. Most never are, and a large one would leave no room for the others. */
const namesPerTopicMax = 10_000;
const entryBytes = 100;

/** A format without ${table} merges tables on purpose, and one with ${topic} separates them. */
export function canCollide(format: string, isMerged: boolean): boolean {
  return !isMerged && format.includes("${table}") && !format.includes("${topic}");
}

export class Collisions {
  readonly #context: Context;
  readonly #advice: string;
  /** The topic of each remembered name. */
  readonly #topics = new Map<string, string>();
  readonly #counts = new Map<string, number>();
  readonly #sharing = new Set<string>();
  /** Topics whose collision is reported. */
  readonly #reported = new Set<string>();
  #bytes = 0;

  /** `setting`: the name of the format's setting. */
  constructor(context: Context, setting: string) {
    this.#context = context;
    this.#advice = `To separate them, use \${schema} or \${topic} in ${setting}, and reset the offsets. If they are to be merged, set tables.merge=true.`;
  }

  /** `first`: the topic that has written to the table before any other. */
  addTopic(table: string, first: string, topic: string): void {
    if (first === topic || this.#sharing.has(topic)) return;
    this.#sharing.add(first).add(topic);
    this.#context.logger.warn(
      `The topics ${first} and ${topic} both write to ${table}, so rows with equal keys would replace each other. ${this.#advice}`,
    );
  }

  addWrites(writes: readonly RowWrite[]): void {
    for (const { name, change, document } of writes) {
      if (change.key === undefined) continue;
      const topic = change.record.originalTopic;
      const earlier = this.#topics.get(name);
      if (earlier === undefined && document !== undefined) this.#remember(name, topic);
      else if (earlier !== undefined && earlier !== topic) this.#report(name, earlier, topic);
      else if (document === undefined) this.#forget(name, topic);
    }
  }

  #remember(name: string, topic: string): void {
    const count = this.#counts.get(topic) ?? 0;
    if (this.#bytes >= rememberedBytesMax || (count >= namesPerTopicMax && !this.#sharing.has(topic))) return;
    this.#topics.set(name, topic);
    this.#counts.set(topic, count + 1);
    this.#bytes += entryBytes + name.length;
  }

  /** A deleted row may move to another shard. */
  #forget(name: string, topic: string): void {
    if (!this.#topics.delete(name)) return;
    this.#counts.set(topic, (this.#counts.get(topic) ?? 1) - 1);
    this.#bytes -= entryBytes + name.length;
  }

  #report(name: string, earlier: string, topic: string): void {
    if (this.#reported.has(topic)) return;
    this.#reported.add(topic);
    const problem = `The topics ${earlier} and ${topic} both have the row ${name.slice(0, 200)}, and only one of the two is stored. ${this.#advice}`;
    this.#context.logger.warn(problem);
    this.#context.reportProblem(problem);
  }
}
