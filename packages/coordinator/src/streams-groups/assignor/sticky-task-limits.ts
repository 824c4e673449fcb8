/**
 * How many of its previous tasks a member may get back. When a member has its share, the remaining tasks are shared
 * among the others.
 */
interface Share {
  tasks: number;
  members: number;
  each: number;
}

export class StickyTaskLimits {
  readonly #active: Share;
  /** The share of active and standby tasks together. */
  readonly #all: Share;

  constructor(members: number, tasks: { readonly active: number; readonly all: number }) {
    this.#active = shared(tasks.active, members);
    this.#all = shared(tasks.all, members);
  }

  get active(): number {
    return this.#active.each;
  }

  get all(): number {
    return this.#all.each;
  }

  /** Called when a member has got an active task, with its new number of tasks. */
  activeGiven(taskCount: number): void {
    settle(this.#active, taskCount);
    settle(this.#all, taskCount);
  }

  standbyGiven(taskCount: number): void {
    settle(this.#all, taskCount);
  }
}

function shared(tasks: number, members: number): Share {
  return { tasks, members, each: members === 0 ? 0 : Math.ceil(tasks / members) };
}

function settle(share: Share, taskCount: number): void {
  if (taskCount === share.each) Object.assign(share, shared(share.tasks - taskCount, share.members - 1));
}
