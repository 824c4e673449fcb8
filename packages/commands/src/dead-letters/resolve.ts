/**
 * `samsa dead-letters redrive` and `discard`.
 *
 * Invariant: a letter gets its marker only after its record is stored. A command that is killed therefore loses
 * nothing, and the next one repeats at most one batch.
 */
import { type Kafka, KafkaError, type Producer } from "@samsa/client";
import { type DeadLetterRange, encodeResolvedMarker, OffsetSet, resolvedTopicOf } from "@samsa/client/internals";
import { StartError } from "../calling/start-error.ts";
import { type DryRunOptions, dryRunNotice } from "../cluster-command/dry-run.ts";
import { printResult, resultOrKafkaError } from "../terminal/output.ts";
import { createProgressPrinter } from "../terminal/progress.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { deleteOldResolved } from "./delete-resolved.ts";
import { isOutage, LetterSender, type SenderOptions, type SendOutcome } from "./letter-sender.ts";
import { findReadingGroups } from "./reading-groups.ts";
import { type CheckOptions, OutdatedLetter, RedriveCheck } from "./redrive-check.ts";
import { countLetters, DeadLetterSelection, type ReadLetter, type SelectionOptions } from "./selection.ts";

export interface ResolveOptions extends SelectionOptions, SenderOptions, CheckOptions, DryRunOptions {
  readonly all?: true;
}

export type ResolveAction = "redrive" | "discard";

interface Target {
  readonly topic: string;
  readonly records: number;
  /** The groups that get records which have not failed there. Null if the groups could not be listed. */
  readonly otherGroups: readonly string[] | null;
}

const refusalsMax = 100;

export async function resolveDeadLetters(
  terminal: Terminal,
  kafka: Kafka,
  action: ResolveAction,
  [topic = "", ...ids]: readonly string[],
  options: ResolveOptions,
): Promise<void> {
  const { all, error, group, origin } = options;
  if (ids.length === 0 && !(all || error || group || origin))
    throw new StartError(`Select the dead letters to ${action}: by their ids, --error, --group, --origin or --all.`);
  const selection = new DeadLetterSelection(kafka, ids, options);
  const ranges = await selection.readRanges(topic);
  const sender =
    action === "redrive" ? new LetterSender(kafka, new RedriveCheck(terminal, kafka, options), options) : undefined;
  const run = new Resolution(terminal, kafka, sender, options);
  const stop = (): void => {
    run.stopReason ??= "The command was interrupted.";
  };
  const restores = [terminal.onInterrupt(stop), terminal.onTerminate?.(stop)];
  try {
    for (const range of ranges) if (run.stopReason === undefined) await run.resolve(range, selection.read(range));
  } catch (thrown) {
    if (!KafkaError.is(thrown) || run.letters === 0) throw thrown;
    run.stopReason = `The command has stopped: ${thrown.message}.`;
  } finally {
    for (const restore of restores) restore?.();
  }
  // The letters stay resolved if this fails, as it does without DELETE on the topic.
  if (!options.dryRun && run.stopReason === undefined) await resultOrKafkaError(deleteOldResolved(kafka, topic));
  const { letters, outdated, refused, refusals, stopReason } = run;
  const { alreadyResolved } = selection;
  const targets = await describeTargets(terminal, kafka, sender);
  const done = options.dryRun ? `Would ${action}` : { redrive: "Redrove", discard: "Discarded" }[action];
  const lines = [`${done} ${countLetters(letters)} of ${topic}.`, ...targets.map(formatTarget)];
  if (alreadyResolved > 0) lines.push(`Left out: ${countLetters(alreadyResolved)}, redriven or discarded before.`);
  if (outdated > 0)
    lines.push(
      `Left out: ${countLetters(outdated)} from before a rebuild, whose records would count twice. Discard them.`,
    );
  const result = { topic, letters, targets, alreadyResolved, outdated, refused, refusals };
  printResult(terminal, options, result, () => `${lines.join("\n")}\n`);
  for (const { id, reason } of refusals) terminal.writeError(`The dead letter ${id} cannot be redriven: ${reason}`);
  if (refused > refusals.length) terminal.writeError(`… and ${refused - refusals.length} more.`);
  if (stopReason === undefined) selection.printMissingIds(terminal, topic);
  else terminal.writeError(`${stopReason} Run it again for the remaining dead letters.`);
  if (options.dryRun) terminal.writeMessage(dryRunNotice);
}

class Resolution {
  letters = 0;
  outdated = 0;
  refused = 0;
  readonly refusals: { readonly id: string; readonly reason: string }[] = [];
  stopReason: string | undefined;
  readonly #kafka: Kafka;
  /** Undefined if the letters are discarded. */
  readonly #sender: LetterSender | undefined;
  readonly #options: ResolveOptions;
  readonly #printProgress: (line: string) => void;
  /** Undefined until a letter is selected, and in a dry run. */
  #markers: Producer<string, string> | undefined;

  constructor(terminal: Terminal, kafka: Kafka, sender: LetterSender | undefined, options: ResolveOptions) {
    this.#kafka = kafka;
    this.#sender = sender;
    this.#options = options;
    this.#printProgress = createProgressPrinter(terminal);
  }

  /** Offsets without a record, such as the markers of transactions, are resolved too. They would count for ever. */
  async resolve(range: DeadLetterRange, batches: AsyncIterable<readonly ReadLetter[]>): Promise<void> {
    let next = range.start;
    for await (const batch of batches) {
      if (this.stopReason !== undefined) return;
      const selected = batch.filter(({ isSelected }) => isSelected);
      if (selected.length > 0 && !this.#options.dryRun) this.#markers ??= await this.#prepareMarkers(range);
      const outcomes = (await this.#sender?.send(selected)) ?? [];
      const resolved = new OffsetSet();
      for (const { record } of batch) {
        if (!range.resolved.has(next)) resolved.add(next, record.offset);
        next = record.offset + 1;
      }
      for (const [index, { id, record }] of selected.entries())
        if (this.#count(id, outcomes[index])) resolved.add(record.offset, record.offset + 1);
      await this.#mark(range, resolved);
      this.#printProgress(
        `${countLetters(this.letters)} so far; partition ${range.partition} is at ${next} of ${range.end}.`,
      );
    }
    const rest = new OffsetSet();
    rest.add(range.resolved.firstMissingFrom(next), range.end);
    await this.#mark(range, rest);
  }

  /** Returns whether the letter is resolved. */
  #count(id: string, refusal: SendOutcome): boolean {
    if (refusal === undefined) this.letters++;
    else if (isOutage(refusal)) this.stopReason ??= `The command has stopped: ${refusal.message}.`;
    else if (refusal instanceof OutdatedLetter) this.outdated++;
    else if (this.refused++ < refusalsMax) this.refusals.push({ id, reason: refusal.message });
    return refusal === undefined;
  }

  /** The empty marker fails without the permission. Otherwise each run would send a batch again. */
  async #prepareMarkers(range: DeadLetterRange): Promise<Producer<string, string>> {
    const { topics } = this.#kafka.admin();
    const name = resolvedTopicOf(range.topic);
    const [found] = await topics.describe([name]);
    if (found?.error?.code === "UNKNOWN_TOPIC_OR_PARTITION") {
      const configs = { "cleanup.policy": "delete", "retention.ms": "-1", "retention.bytes": "-1" };
      const [created] = await topics.tryCreate([{ name, partitions: 1, configs }]);
      if (created?.error !== undefined && created.error.code !== "TOPIC_ALREADY_EXISTS") throw created.error;
    }
    const producer = this.#kafka.producer<string, string>({ deliveryTimeoutMs: this.#options.timeout });
    await producer.send(name, { value: encodeResolvedMarker(range, new OffsetSet()) });
    return producer;
  }

  async #mark(range: DeadLetterRange, resolved: OffsetSet): Promise<void> {
    if (resolved.size === 0 || this.#options.dryRun) return;
    // A partition may have only aborted letters.
    if (this.#options.all) this.#markers ??= await this.#prepareMarkers(range);
    await this.#markers?.send(resolvedTopicOf(range.topic), { value: encodeResolvedMarker(range, resolved) });
  }
}

async function describeTargets(terminal: Terminal, kafka: Kafka, sender: LetterSender | undefined): Promise<Target[]> {
  if (sender === undefined || sender.targets.size === 0) return [];
  const readers = await resultOrKafkaError(findReadingGroups(kafka.admin(), [...sender.targets.keys()]));
  if (KafkaError.is(readers)) terminal.writeMessage(`Warning: the other groups are unknown: ${readers.message}`);
  return Array.from(sender.targets, ([topic, { records, failedIn }]) => {
    const groups = KafkaError.is(readers) ? undefined : readers.get(topic);
    return { topic, records, otherGroups: groups?.filter((group) => (failedIn.get(group) ?? 0) < records) ?? null };
  });
}

function formatTarget({ topic, records, otherGroups }: Target): string {
  const sent = `${topic} gets ${records} record${records === 1 ? "" : "s"}.`;
  if (otherGroups === null) return sent;
  return `${sent} ${otherGroups.length === 0 ? "No other group reads it." : `Other groups that will read ${records === 1 ? "it" : "them"} again: ${otherGroups.join(", ")}.`}`;
}
