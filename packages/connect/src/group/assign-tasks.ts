/**
 * Shares out tasks among workers: evenly, and with as few moves as possible. A task that moves is first given up by its
 * worker, and assigned to another one when that has stopped it.
 */

/** Task numbers by connector. */
export type TaskNumbersByConnector = ReadonlyMap<string, readonly number[]>;

export interface OwnedTasks {
  /** The number of the last assignment that the worker knows. The latest claim to a task counts. */
  readonly round: number;
  /** The tasks that it has, including those that are still stopping. */
  readonly tasks: TaskNumbersByConnector;
}

interface Task {
  readonly connector: string;
  readonly task: number;
}

class Share {
  readonly id: string;
  readonly tasks: Task[] = [];
  readonly #counts = new Map<string, number>();

  constructor(id: string) {
    this.id = id;
  }

  countOf(connector: string): number {
    return this.#counts.get(connector) ?? 0;
  }

  add(task: Task): void {
    this.tasks.push(task);
    this.#counts.set(task.connector, this.countOf(task.connector) + 1);
  }

  /** Removes a task of the connector that has the most tasks here, so that each connector is spread. */
  giveUp(): void {
    const most = Math.max(...this.#counts.values());
    const at = this.tasks.findLastIndex(({ connector }) => this.countOf(connector) === most);
    const [given] = this.tasks.splice(at, 1);
    if (given !== undefined) this.#counts.set(given.connector, most - 1);
  }
}

/** `counts`: the number of tasks of each connector. Returns the tasks of each worker, by its id. */
export function assignTasks(
  workers: ReadonlyMap<string, OwnedTasks>,
  counts: ReadonlyMap<string, number>,
): ReadonlyMap<string, TaskNumbersByConnector> {
  const shares = Array.from(workers.keys(), (id) => new Share(id));
  const free = keepClaimed(shares, workers, counts);
  const all = [...counts.values()].reduce((sum, count) => sum + count, 0);
  const least = Math.floor(all / shares.length);
  // Those that have the most keep one more, if the tasks cannot be divided evenly.
  const larger = shares.toSorted((a, b) => b.tasks.length - a.tasks.length).slice(0, all % shares.length);
  const roomOf = (share: Share): number => least + (larger.includes(share) ? 1 : 0) - share.tasks.length;
  for (const share of shares) while (roomOf(share) < 0) share.giveUp();
  for (const task of free) {
    const [chosen] = shares
      .filter((share) => roomOf(share) > 0)
      .toSorted((a, b) => a.countOf(task.connector) - b.countOf(task.connector) || roomOf(b) - roomOf(a));
    chosen?.add(task);
  }
  return new Map(shares.map(({ id, tasks }) => [id, numbersOf(tasks)]));
}

/** Returns the tasks that no worker has. */
function keepClaimed(
  shares: readonly Share[],
  workers: ReadonlyMap<string, OwnedTasks>,
  counts: ReadonlyMap<string, number>,
): readonly Task[] {
  const claimed = new Map<string, { readonly id: string; readonly round: number }>();
  for (const [id, { round, tasks }] of workers)
    for (const [connector, numbers] of tasks)
      for (const task of numbers) {
        const key = keyOf({ connector, task });
        if (round > (claimed.get(key)?.round ?? -1)) claimed.set(key, { id, round });
      }
  const shareOf = new Map(shares.map((share) => [share.id, share]));
  const free: Task[] = [];
  for (const [connector, count] of counts)
    for (let task = 0; task < count; task++) {
      const share = shareOf.get(claimed.get(keyOf({ connector, task }))?.id ?? "");
      if (share === undefined) free.push({ connector, task });
      else share.add({ connector, task });
    }
  return free;
}

function keyOf({ connector, task }: Task): string {
  return `${task} ${connector}`;
}

function numbersOf(tasks: readonly Task[]): TaskNumbersByConnector {
  const ofConnectors = Map.groupBy(tasks, ({ connector }) => connector);
  return new Map(Array.from(ofConnectors, ([connector, own]) => [connector, own.map(({ task }) => task)]));
}
