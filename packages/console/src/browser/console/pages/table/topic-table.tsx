/** Beside the log of a topic: whether it is also a table. A click opens the table, or makes one. */
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { formatCount } from "../../../look/format.ts";
import { type ApiResult, callApi } from "../../api.ts";
import { useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { useConsoleInfo } from "../../parts/cluster-command.tsx";
import { CreateTableDialog } from "./make-table.tsx";
import { IcebergTableDialog } from "./table-dialog.tsx";

const refreshMs = 5000;
/** While the table is not ready. */
const soonMs = 1000;

export function TopicIcebergTable({ topic }: { readonly topic: string }) {
  const { data: shown } = useConsoleInfo();
  const address = shown?.tablesAddress ?? null;
  const { data, error, refetch } = useQuery({
    queryKey: ["table", topic],
    queryFn: () => callApi("describeTable", { topic }),
    enabled: address !== null,
    refetchInterval: ({ state }) =>
      state.data?.isRequested === true && state.data.table === null ? soonMs : refreshMs,
  });
  const [isOpen, setOpen] = useState(false);
  const mayChange = useCanModifyCluster();
  if (address === null || (data === undefined && error === null)) return null;
  const isTable = error !== null || data?.table != null || data?.isRequested === true;
  if (!isTable && !mayChange) return null;
  const close = () => setOpen(false);
  return (
    <>
      <button type="button" className="button topic-table" onClick={() => setOpen(true)}>
        {isTable ? `Table: ${error === null ? formatState(data?.table) : "problem"}` : "Make it a table …"}
      </button>
      {isOpen && isTable && (
        <IcebergTableDialog topic={topic} table={data?.table ?? null} address={address} error={error} close={close} />
      )}
      {isOpen && !isTable && (
        <CreateTableDialog
          topic={topic}
          address={address}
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

function formatState(table: ApiResult<"describeTable">["table"] | undefined): string {
  if (table == null) return "not ready";
  if (table.problem !== null) return "problem";
  if ((table.missedRecords ?? 0) > 0) return "records are missing";
  return `${formatCount(table.rows)} row${table.rows === 1 ? "" : "s"}`;
}
