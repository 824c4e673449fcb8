/**
 * Generates the names of steps. Kafka Streams numbers them in building order, and the names of stores and topics
 * contain these numbers. So an application finds its state again only if each call uses up as many numbers as there.
 */

/** The text before the number in a step's name. */
export type StepNamePrefix =
  | "COGROUPKSTREAM-AGGREGATE-"
  | "COGROUPKSTREAM-MERGE-"
  | "KSTREAM-AGGREGATE-"
  | "KSTREAM-BRANCH-"
  | "KSTREAM-FILTER-"
  | "KSTREAM-FLATMAP-"
  | "KSTREAM-FLATMAPVALUES-"
  | "KSTREAM-FOREACH-"
  | "KSTREAM-JOIN-"
  | "KSTREAM-JOINOTHER-"
  | "KSTREAM-JOINTHIS-"
  | "KSTREAM-KEY-SELECT-"
  | "KSTREAM-LEFTJOIN-"
  | "KSTREAM-MAP-"
  | "KSTREAM-MAPVALUES-"
  | "KSTREAM-MERGE-"
  | "KSTREAM-OUTEROTHER-"
  | "KSTREAM-OUTERTHIS-"
  | "KSTREAM-PEEK-"
  | "KSTREAM-PRINTER-"
  | "KSTREAM-PROCESSOR-"
  | "KSTREAM-PROCESSVALUES-"
  | "KSTREAM-REDUCE-"
  | "KSTREAM-REPARTITION-"
  | "KSTREAM-SINK-"
  | "KSTREAM-SOURCE-"
  | "KSTREAM-TOTABLE-"
  | "KSTREAM-WINDOWED-"
  | "KTABLE-AGGREGATE-"
  | "KTABLE-FILTER-"
  | "KTABLE-FK-JOIN-OUTPUT-"
  | "KTABLE-FK-JOIN-SUBSCRIPTION-PROCESSOR-"
  | "KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-"
  | "KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-"
  | "KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-RESOLVER-PROCESSOR-"
  | "KTABLE-FK-JOIN-SUBSCRIPTION-STATE-STORE-"
  | "KTABLE-JOINOTHER-"
  | "KTABLE-JOINTHIS-"
  | "KTABLE-MAPVALUES-"
  | "KTABLE-MERGE-"
  | "KTABLE-REDUCE-"
  | "KTABLE-SELECT-"
  | "KTABLE-SINK-"
  | "KTABLE-SOURCE-"
  | "KTABLE-SUPPRESS-"
  | "KTABLE-TOSTREAM-";

export class StepNameGenerator {
  /** The results of `store`. */
  readonly stores: Set<string> = new Set();
  #next = 0;
  readonly #prefixes = new Map<string, StepNamePrefix>();

  /** Uses up a number even if a name is given. */
  step(prefix: StepNamePrefix, given?: string): string {
    const generated = prefix + this.number();
    const name = given ?? generated;
    this.#prefixes.set(name, prefix);
    return name;
  }

  /** Returns the prefix that a step without a given name would have. It identifies the kind of step. */
  prefixOf(step: string): StepNamePrefix | undefined {
    return this.#prefixes.get(step);
  }

  /** `before` is the prefix of the store's step, or the topic of a table and a hyphen. */
  store(before: string): string {
    const name = `${before}STATE-STORE-${this.number()}`;
    this.stores.add(name);
    return name;
  }

  number(): string {
    return String(this.#next++).padStart(10, "0");
  }
}
