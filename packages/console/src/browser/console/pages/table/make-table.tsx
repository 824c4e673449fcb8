/** The dialog that makes a topic a table. */
import { useState } from "react";
import { callApi } from "../../api.ts";
import { ConfirmChangeDialog } from "../../parts/change-dialog.tsx";
import { parseCleanupPolicy } from "../../parts/retention-change.ts";
import { useApi } from "../../reading.ts";

interface MakeTableProps {
  readonly topic: string;
  readonly done: () => void;
  readonly close: () => void;
}

const kinds = [
  { isLatest: true, label: "The latest row of each key, as in a view or a database" },
  { isLatest: false, label: "A row for each record, with the whole history" },
] as const;

export function CreateTableDialog({ topic, done, close }: MakeTableProps) {
  const [chosen, setChosen] = useState<boolean>();
  const { data: settings } = useApi("describeSettings", { type: "topic", name: topic });
  const policy = settings && parseCleanupPolicy(settings.find(({ name }) => name === "cleanup.policy")?.value);
  // The topics of views and of database tables are compacted.
  const isLatest = chosen ?? policy?.isCompacted;
  return (
    <ConfirmChangeDialog
      title={`Make ${topic} a table?`}
      command={["topics", "alter", topic, "--table", ...(isLatest ? ["--latest"] : [])]}
      action="Make it a table"
      isReady={isLatest !== undefined}
      change={() => callApi("createTable", { topic, isLatest: isLatest === true })}
      done={done}
      close={close}
    >
      <p>
        DuckDB, pandas, Spark and other engines can then read the topic as a table, with a column for each field of its
        records. Producers and consumers are not affected.
      </p>
      <div className="change" role="radiogroup" aria-label="Rows of the table">
        {kinds.map((kind) => (
          <label key={kind.label}>
            <input
              type="radio"
              name="rows"
              checked={isLatest === kind.isLatest}
              onChange={() => setChosen(kind.isLatest)}
            />{" "}
            {kind.label}
          </label>
        ))}
      </div>
    </ConfirmChangeDialog>
  );
}
