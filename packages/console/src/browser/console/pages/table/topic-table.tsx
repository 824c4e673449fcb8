/** Beside the log of a topic: whether it is also a table. A click opens the table, or makes one. */

import { useState } from "react";
import { formatCount } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";
import { useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { useConsoleInfo } from "../../parts/cluster-command.tsx";
import { Unknown } from "../../parts/count.tsx";
import { isPermissionError, useApi } from "../../reading.ts";
import { CreateTableDialog } from "./make-table.tsx";
import { IcebergTableDialog } from "./table-dialog.tsx";

const refreshMs = 5000;
/** While the table is not ready. */
const soonMs = 1000;

export function TopicIcebergTable({ topic }: { readonly topic: string }) {
  const { data: shown } = useConsoleInfo();
  const address = shown?.tablesAddress ?? null;
  const { data, error, refetch } = useApi("describeTable", address === null ? undefined : { topic }, {
    refreshMs: (last) => (last?.isRequested === true && last.table === null ? soonMs : refreshMs),
  });
  const [isOpen, setOpen] = useState(false);
  const mayChange = useCanModifyCluster();
  if (address === null || isPermissionError(error)) return null;
  if (data === undefined) return error && <Unknown reason={error.message}>Table: unknown</Unknown>;
  const isTable = data.table !== null || data.isRequested;
  if (!isTable && !mayChange) return null;
  const close = () => setOpen(false);
  return (
    <>
      <button type="button" className="button topic-table" onClick={() => setOpen(true)}>
        {isTable ? `Table: ${error === null ? formatState(data.table) : "unknown"}` : "Make it a table …"}
      </button>
      {isOpen && isTable && (
        <IcebergTableDialog topic={topic} table={data.table} address={address} error={error} close={close} />
      )}
      {isOpen && !isTable && (
        <CreateTableDialog
          topic={topic}
          done={() => {
            close();
            void refetch();
          }}
          close={close}
        />
      )}
    </>
  );
}

function formatState(table: ApiResult<"describeTable">["table"]): string {
  if (table === null) return "not ready";
  if (table.problem !== null) return "problem";
  if ((table.missedRecords ?? 0) > 0) return "records are missing";
  return `${formatCount(table.rows)} row${table.rows === 1 ? "" : "s"}`;
}
