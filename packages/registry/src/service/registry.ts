/**
 * The registry behind its HTTP API: reads from its state, and executes changes one after the other if it is the
 * primary.
 */
import { KafkaError } from "@samsa/client";
import type { Logger } from "@samsa/env";
import type { RegistryOperationResult } from "../operations/operation-result.ts";
import { ParsedSchemaCache } from "../operations/parsed-schema-cache.ts";
import type { RegistryContext } from "../operations/register-schema.ts";
import { RegistryError } from "../registry-error.ts";
import type { RegistryLog } from "../storage/registry-log.ts";
import type { PrimaryElection, RegistryAddress } from "./primary-election.ts";

/** Thrown if another registry must execute the change. */
export class NotPrimaryError extends Error {
  override readonly name = "NotPrimaryError";
  readonly primary: RegistryAddress;

  constructor(primary: RegistryAddress) {
    super("Another registry is the primary.");
    this.primary = primary;
  }
}

/** The maximum number of changes that wait to be executed. */
const waitingMax = 1000;
/** If the last primary was killed, an election takes as long as its session. */
const electionMsMax = 12_000;
/** The number of attempts if another registry has taken over in between. */
const triesMax = 5;

export interface RegistryServiceOptions {
  readonly log: RegistryLog;
  /** Takes part in the election of the primary, with this address. */
  readonly elect: (own: RegistryAddress) => PrimaryElection;
  readonly logger: Logger;
  readonly close: () => Promise<void>;
}

export class RegistryService {
  readonly #options: RegistryServiceOptions;
  #parts: RegistryContext;
  #election: PrimaryElection | undefined;
  #last: Promise<unknown> = Promise.resolve();
  #waiting = 0;

  constructor(options: RegistryServiceOptions) {
    this.#options = options;
    this.#parts = partsOf(options.log);
  }

  /** The state for reading. It changes with later records. */
  get parts(): RegistryContext {
    if (this.#parts.state !== this.#options.log.state) this.#parts = partsOf(this.#options.log);
    return this.#parts;
  }

  /** The offset after the last replayed record, for `caughtUp` of another registry. */
  get nextOffset(): number {
    return this.#options.log.nextOffset;
  }

  /** Makes this registry a candidate; before that it only reads. `own`: its address for the other registries. */
  join(own: RegistryAddress): void {
    this.#election = this.#options.elect(own);
  }

  /** Resolves when all records before the offset are replayed. */
  caughtUp(nextOffset: number): Promise<void> {
    return this.#options.log.caughtUp(nextOffset);
  }

  /**
   * Executes a change, and resolves when its records are replayed. `decide` is called when all earlier changes are
   * done, and again if another registry has written in between. Rejects with NotPrimaryError if this registry may not
   * write.
   */
  async change<Result>(decide: (parts: RegistryContext) => RegistryOperationResult<Result>): Promise<Result> {
    if (this.#waiting >= waitingMax) throw new RegistryError(503, "Too many writes are pending. Retry later.");
    this.#waiting++;
    const execution = this.#last.then(() => this.#execute(decide));
    this.#last = execution.catch(() => {});
    try {
      return await execution;
    } finally {
      this.#waiting--;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const { log, close } = this.#options;
    await this.#last;
    await this.#election?.leave();
    await log.close();
    await close();
  }

  async #execute<Result>(decide: (parts: RegistryContext) => RegistryOperationResult<Result>): Promise<Result> {
    const { log } = this.#options;
    for (let tries = 1; ; tries++) {
      await this.#requirePrimary();
      try {
        await log.becomeWriter();
        const { records, result } = decide(this.parts);
        if (records.length > 0) await log.write(records);
        return result;
      } catch (error) {
        if (!KafkaError.is(error)) throw error;
        if (!isFenced(error) || tries === triesMax) throw refusalOf(error);
        this.#options.logger.info("Another registry has become the primary; the write is retried");
      }
    }
  }

  async #requirePrimary(): Promise<void> {
    await this.#election?.elected(electionMsMax);
    const primary = this.#election?.primary;
    if (primary === undefined)
      throw new RegistryError(50004, "No primary registry is elected at the moment. Retry in a few seconds.");
    if (primary !== "self") throw new NotPrimaryError(primary);
  }
}

function partsOf({ state }: RegistryLog): RegistryContext {
  return { state, known: new ParsedSchemaCache(state) };
}

function isFenced({ code }: KafkaError): boolean {
  return code === "INVALID_PRODUCER_EPOCH" || code === "PRODUCER_FENCED";
}

function refusalOf(error: KafkaError): RegistryError {
  if (error.code === "MESSAGE_TOO_LARGE" || error.code === "RECORD_LIST_TOO_LARGE")
    return new RegistryError(42201, `The schema is too large for the schemas topic: ${error.message}`);
  const isSlow = error.code === "TIMED_OUT";
  return new RegistryError(
    isSlow ? 50002 : 50001,
    `The outcome of the write is unknown; it is safe to retry: ${error.message}`,
    { cause: error },
  );
}
