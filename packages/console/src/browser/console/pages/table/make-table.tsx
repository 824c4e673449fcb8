/** The dialog that makes a topic a table. */
import { callApi } from "../../api.ts";
import { ConfirmChangeDialog } from "../../parts/change-dialog.tsx";

const defaultAddress = /^http:\/\/(localhost|127\.0\.0\.1):8181$/;

interface MakeTableProps {
  readonly topic: string;
  /** The URL of the catalog. */
  readonly address: string;
  readonly done: () => void;
  readonly close: () => void;
}

export function CreateTableDialog({ topic, address, done, close }: MakeTableProps) {
  const urlArgs = defaultAddress.test(address) ? [] : ["--tables-url", address];
  return (
    <ConfirmChangeDialog
      title={`Make ${topic} a table?`}
      command={["topics", "alter", topic, "--table", ...urlArgs]}
      action="Make it a table"
      change={() => callApi("changeSetting", { type: "topic", name: topic, setting: "samsa.table.name", value: topic })}
      done={done}
      close={close}
    >
      <p>
        DuckDB, pandas, Spark and other engines can then read the topic as a table, with a column for each field of its
        records. Producers and consumers are not affected.
      </p>
    </ConfirmChangeDialog>
  );
}
