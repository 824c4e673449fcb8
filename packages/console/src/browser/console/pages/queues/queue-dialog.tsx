/** Confirms a change of a queue or of one of its jobs. */

import { formatCount } from "../../../look/format.ts";
import { callApi } from "../../api.ts";
import { ConfirmChangeDialog } from "../../parts/change-dialog.tsx";
import { useRefresh } from "../../reading.ts";

export type QueueChange =
  | { readonly action: "redrive" | "empty" | "pause" | "resume" }
  | { readonly action: "cancel"; readonly id: string; readonly value: string | null }
  | {
      readonly action: "retry" | "discard";
      readonly id: string;
      readonly error: string;
      readonly value: string | null;
    };

interface QueueDialogProps {
  readonly name: string;
  /** Null if they are unknown. */
  readonly counts: Readonly<Record<"pending" | "delayed" | "dead", number>> | null;
  readonly change: QueueChange;
  readonly close: () => void;
}

const texts = {
  redrive: {
    title: "Redrive the dead jobs of",
    button: "Redrive the jobs",
    about: "All dead jobs become pending, and get all their attempts again. Fix the cause of their errors first.",
  },
  empty: {
    title: "Empty the queue",
    button: "Delete all jobs",
    about: "All pending, delayed and dead jobs are deleted. Running jobs continue. This cannot be undone.",
  },
  pause: {
    title: "Pause the queue",
    button: "Pause the queue",
    about: "No worker starts a job until the queue is resumed. Running jobs continue, and jobs can still be added.",
  },
  resume: { title: "Resume the queue", button: "Resume the queue", about: "The workers start jobs again." },
  cancel: {
    title: "Cancel this job of",
    button: "Cancel the job",
    about: "A waiting job never starts. The signal of a running job aborts, and the job gets no further attempt.",
  },
  retry: {
    title: "Retry this job of",
    button: "Retry the job",
    about: "The job becomes pending, and gets all its attempts again.",
  },
  discard: {
    title: "Discard this job of",
    button: "Discard the job",
    about: "The job is deleted. This cannot be undone.",
  },
} as const;

export function QueueDialog({ name, counts, change, close }: QueueDialogProps) {
  const refresh = useRefresh();
  const { action } = change;
  const { title, button, about } = texts[action];
  const job = "id" in change && (
    <>
      <p>
        The job {change.id} {"error" in change ? `has failed with: ${change.error}` : "is unfinished."}
      </p>
      {change.value !== null && <code>{change.value}</code>}
    </>
  );
  return (
    <ConfirmChangeDialog
      title={`${title} ${name}?`}
      command={["queues", action, name, ...("id" in change ? [change.id] : [])]}
      action={button}
      losses={action === "empty" ? <DeletedJobs counts={counts} /> : action === "retry" ? undefined : job || undefined}
      change={() => applyChange(name, change)}
      done={() => {
        close();
        void refresh("listQueues", "listDeadJobs", "listScheduledJobs", "readJob");
      }}
      close={close}
    >
      <p>{about}</p>
      {action === "redrive" && <RedrivenJobs counts={counts} />}
      {action === "retry" && job}
    </ConfirmChangeDialog>
  );
}

function applyChange(name: string, change: QueueChange): Promise<readonly never[]> {
  if (!("id" in change)) return callApi(`${change.action}Queue`, { name });
  if (change.action === "cancel") return callApi("cancelJob", { name, id: change.id });
  return callApi("removeDeadJob", { name, id: change.id, action: change.action });
}

function RedrivenJobs({ counts }: Pick<QueueDialogProps, "counts">) {
  if (counts === null) return <p>The number of dead jobs is unknown.</p>;
  return <p>The queue has {counts.dead === 1 ? "1 dead job" : `${formatCount(counts.dead)} dead jobs`} now.</p>;
}

function DeletedJobs({ counts }: Pick<QueueDialogProps, "counts">) {
  if (counts === null) return <p>This deletes an unknown number of jobs.</p>;
  const { pending, delayed, dead } = counts;
  return (
    <p>
      This deletes the jobs that the queue has now: {formatCount(pending)} pending, {formatCount(delayed)} delayed and{" "}
      {formatCount(dead)} dead.
    </p>
  );
}
