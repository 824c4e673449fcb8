/** Confirms a change of a queue or of one of its dead jobs. */

import { callApi } from "../../api.ts";
import { ConfirmChangeDialog } from "../../parts/change-dialog.tsx";
import { useRefresh } from "../../reading.ts";

export type QueueChange =
  { readonly action: "redrive" | "empty" } | { readonly action: "retry" | "discard"; readonly id: string };

interface QueueDialogProps {
  readonly name: string;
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

export function QueueDialog({ name, change, close }: QueueDialogProps) {
  const refresh = useRefresh();
  const { action } = change;
  const { title, button, about } = texts[action];
  return (
    <ConfirmChangeDialog
      title={`${title} ${name}?`}
      command={["queues", action, name, ...("id" in change ? [change.id] : [])]}
      action={button}
      isDangerous={action === "empty" || action === "discard"}
      change={() =>
        "id" in change ? callApi("removeDeadJob", { name, ...change }) : callApi(`${change.action}Queue`, { name })
      }
      done={() => {
        close();
        void refresh("listQueues", "listDeadJobs");
      }}
      close={close}
    >
      <p>{about}</p>
    </ConfirmChangeDialog>
  );
}
