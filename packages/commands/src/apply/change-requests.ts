/** Sends the changes of a plan. Those of one kind share requests. */
import type { Admin, KafkaError } from "@samsa/client";

type Options = { readonly validateOnly: boolean };

/** The item of each kind of request. */
interface Items {
  readonly createTopic: Parameters<Admin["topics"]["create"]>[0][number];
  readonly addPartitions: Parameters<Admin["topics"]["addPartitions"]>[0][number];
  readonly alterConfig: Parameters<Admin["configs"]["alter"]>[0][number];
  readonly deleteTopic: string;
  readonly alterQuota: Parameters<Admin["quotas"]["alter"]>[0][number];
  readonly createAcl: Parameters<Admin["acls"]["create"]>[0][number];
  readonly deleteAcl: Parameters<Admin["acls"]["delete"]>[0][number];
}

export type ChangeRequest = {
  [Kind in keyof Items]: { readonly kind: Kind; readonly item: Items[Kind] };
}[keyof Items] & {
  /** Set if the cluster may refuse a change that cannot be validated, so that no later one shares its request. */
  readonly endsBatch?: boolean;
};

interface Change {
  readonly request: ChangeRequest;
}

type Outcomes = readonly { readonly error?: KafkaError | undefined }[];

/** A file can have more partitions than the cluster's quota allows within a timeout. */
const quota = { waitForQuota: "beyond-timeout" } as const;

/**
 * Each returns the outcomes in the order of the items. The kinds are sent in this order, so that a failed creation stops
 * the changes that cannot be undone.
 */
const senders: {
  readonly [Kind in keyof Items]: (admin: Admin, items: readonly Items[Kind][], options: Options) => Promise<Outcomes>;
} = {
  createTopic: ({ topics }, items, options) => topics.tryCreate(items, { ...options, ...quota }),
  addPartitions: ({ topics }, items, options) => topics.addPartitions(items, { ...options, ...quota }),
  alterConfig: ({ configs }, items, options) => configs.alter(items, options),
  deleteTopic: ({ topics }, items) => topics.delete(items, quota),
  alterQuota: ({ quotas }, items, options) => quotas.alter(items, options),
  createAcl: ({ acls }, items) => acls.create(items),
  deleteAcl: ({ acls }, items) => acls.delete(items),
};

const validatedKinds: ReadonlySet<keyof Items> = new Set(["createTopic", "addPartitions", "alterConfig", "alterQuota"]);
const changesPerRequestMax = 500;

export function canBeValidated({ request }: Change): boolean {
  return validatedKinds.has(request.kind);
}

/** Returns the changes of each request. */
export function splitIntoBatches<Each extends Change>(changes: readonly Each[]): Each[][] {
  const batches: Each[][] = [];
  for (const kind of Object.keys(senders)) {
    let batch: Each[] = [];
    for (const change of changes.filter(({ request }) => request.kind === kind)) {
      if (batch.push(change) === 1) batches.push(batch);
      if (batch.length === changesPerRequestMax || change.request.endsBatch) batch = [];
    }
  }
  return batches;
}

/** Returns the changes that the cluster has refused. Rejects if the request fails. */
export async function sendBatch<Each extends Change>(
  admin: Admin,
  batch: readonly Each[],
  options: Options,
): Promise<{ readonly change: Each; readonly error: KafkaError }[]> {
  const [first] = batch;
  if (first === undefined) return [];
  const items = batch.map(({ request }) => request.item);
  const outcomes = await senders[first.request.kind](admin, items as never, options);
  // Controllers refuse all items of a request that would write more than 10,000 records.
  if (batch.length > 1 && outcomes.every(({ error }) => error?.code === "POLICY_VIOLATION")) {
    const half = Math.ceil(batch.length / 2);
    return [
      ...(await sendBatch(admin, batch.slice(0, half), options)),
      ...(await sendBatch(admin, batch.slice(half), options)),
    ];
  }
  return batch.flatMap((change, index) => {
    const error = outcomes[index]?.error;
    return error === undefined ? [] : [{ change, error }];
  });
}
