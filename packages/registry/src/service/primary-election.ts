/**
 * Elects the registry that writes, the primary, in a group of its own. The protocol is Confluent's, so its registry and
 * Karapace can take part.
 */
import type { Kafka } from "@samsa/client";
import type { GroupMember } from "@samsa/client/internals";
import type { Logger } from "@samsa/env";

/** The address at which other registries reach this one. */
export interface RegistryAddress {
  readonly scheme: "http" | "https";
  readonly host: string;
  readonly port: number;
}

/** Undefined if no registry is elected. */
export type PrimaryRegistry = "self" | RegistryAddress | undefined;

export interface PrimaryElection {
  readonly primary: PrimaryRegistry;
  /** Resolves when a registry is elected, or after the timeout. */
  elected(timeoutMs: number): Promise<void>;
  leave(): Promise<void>;
}

export interface PrimaryElectionOptions {
  readonly groupId: string;
  readonly sessionTimeoutMs: number;
  readonly own: RegistryAddress;
  readonly logger: Logger;
  /** Called when the primary has changed. */
  readonly changed: () => void;
  readonly failed: (error: unknown) => void;
}

interface Identity extends RegistryAddress {
  readonly master_eligibility: boolean;
}

interface Assignment {
  readonly master: string | null;
  readonly master_identity: Identity | null;
}

const noError = 0;
const sameAddressError = 1;

export function electPrimary(kafka: Kafka, options: PrimaryElectionOptions): PrimaryElection {
  const { groupId, sessionTimeoutMs, own, logger, changed, failed } = options;
  const { clock } = kafka.cluster.world;
  let master: "self" | RegistryAddress | undefined;
  let waiting: (() => void)[] = [];
  const member: GroupMember = kafka.groupMember({
    groupId,
    sessionTimeoutMs,
    protocol: {
      type: "sr",
      name: "v0",
      metadata: Buffer.from(JSON.stringify({ version: 1, ...own, master_eligibility: true })),
      assign: (members) => assignmentsFor(members, logger),
    },
    assigned(text, memberId) {
      const assignment = readAssignment(text);
      master = assignment?.master === memberId ? "self" : (assignment?.master_identity ?? undefined);
      for (const wake of waiting) wake();
      waiting = [];
      changed();
    },
    lost() {
      master = undefined;
    },
    failed,
  });
  member.start();
  const election = {
    get primary(): PrimaryRegistry {
      // If this process was frozen for a while, it may not know yet that it was replaced.
      return master === "self" && clock.monotonicMs() >= member.heldUntilMs ? undefined : master;
    },
    async elected(timeoutMs: number) {
      const endMs = clock.monotonicMs() + timeoutMs;
      while (election.primary === undefined && clock.monotonicMs() < endMs)
        await new Promise<void>((resolve) => {
          const timer = clock.setTimer(Math.max(0, endMs - clock.monotonicMs()), resolve);
          waiting.push(() => {
            timer.cancel();
            resolve();
          });
        });
    },
    leave: () => member.leave(),
  };
  return election;
}

/** All members get the same assignment. The one with the first address becomes the primary, as with Karapace. */
function assignmentsFor(members: ReadonlyMap<string, Buffer>, logger: Logger): ReadonlyMap<string, Buffer> {
  const candidates = Array.from(members, ([id, metadata]) => ({ id, identity: readIdentity(metadata) }))
    .flatMap(({ id, identity }) =>
      identity?.master_eligibility === true ? [{ id, identity, url: registryUrlOf(identity) }] : [],
    )
    .toSorted((a, b) => (a.url < b.url ? -1 : 1));
  const [first, second] = candidates;
  const isAmbiguous = first !== undefined && first.url === second?.url;
  if (isAmbiguous)
    logger.error(
      `Several registries have the same address ${first.url}, so none of them can write. Set a different --endpoint for each.`,
    );
  const chosen = isAmbiguous ? undefined : first;
  const assignment = Buffer.from(
    JSON.stringify({
      version: 1,
      error: isAmbiguous ? sameAddressError : noError,
      master: chosen?.id ?? null,
      master_identity: chosen?.identity ?? null,
    }),
  );
  return new Map(Array.from(members.keys(), (id) => [id, assignment]));
}

export function registryUrlOf({ scheme, host, port }: RegistryAddress): string {
  return `${scheme}://${host.includes(":") ? `[${host}]` : host}:${port}`;
}

function readIdentity(metadata: Buffer): Identity | undefined {
  const identity = objectIn(metadata);
  return isAddress(identity) ? (identity as unknown as Identity) : undefined;
}

function readAssignment(text: Buffer): Assignment | undefined {
  const { master, master_identity: identity } = objectIn(text);
  return typeof master === "string" && isAddress(identity)
    ? { master, master_identity: identity as Identity }
    : undefined;
}

function objectIn(bytes: Buffer): Readonly<Record<string, unknown>> {
  try {
    return JSON.parse(bytes.toString()) ?? {};
  } catch {
    return {};
  }
}

function isAddress(value: unknown): boolean {
  const { scheme = "http", host, port } = (value ?? {}) as Partial<RegistryAddress>;
  return ["http", "https"].includes(scheme) && typeof host === "string" && Number.isSafeInteger(port);
}
