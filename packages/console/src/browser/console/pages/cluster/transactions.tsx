/** Open transactions, and hanging ones, which stay open until somebody aborts them. */

import { useState } from "react";
import { formatCount, formatDuration } from "../../../look/format.ts";
import { type ApiResult, callApi } from "../../api.ts";
import { ConfirmChangeDialog, useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { ErrorNotice } from "../../parts/notices.tsx";
import { isPermissionError, useApi } from "../../reading.ts";
import { PageSection, ScrollableTable } from "./section.tsx";

type Open = ApiResult<"listOpenTransactions">["transactions"][number];
type Hanging = ApiResult<"findHangingTransactions">["hanging"][number];

const refreshMs = 5000;
/** Rare, because each refresh asks every leader about all its partitions. */
const hangingRefreshMs = 60_000;
/** More names than this are unreadable. */
const partitionsMax = 12;

const formatTime = (ms: number): string => new Date(ms).toLocaleString("en-GB");

export function TransactionsSection() {
  const reading = useApi("listOpenTransactions", {}, { refreshMs });
  return (
    <PageSection title="Open transactions" what="the transactions" reading={reading}>
      {({ open, transactions, missing }) => (
        <>
          {missing.map((message) => (
            <ErrorNotice key={message} error={{ message: `Some transactions may be missing: ${message}` }} />
          ))}
          {transactions.length === 0 && <p className="quiet">No transaction is open.</p>}
          {transactions.length > 0 && <OpenOnes transactions={transactions} />}
          {open > transactions.length && transactions.length > 0 && (
            <p className="quiet">{formatCount(open)} are open in total.</p>
          )}
          <HangingOnes />
        </>
      )}
    </PageSection>
  );
}

function OpenOnes({ transactions }: { readonly transactions: readonly Open[] }) {
  return (
    <ScrollableTable label="List of open transactions">
      <thead>
        <tr>
          <th>Transactional id</th>
          <th>Open for</th>
          <th>Since</th>
          <th>State</th>
          <th>Partitions</th>
          <th className="amount">Producer</th>
        </tr>
      </thead>
      <tbody>
        {transactions.map(({ transactionalId, openForMs, startTimestamp, state, partitions, producerId }) => (
          <tr key={transactionalId}>
            <th scope="row">{transactionalId}</th>
            <td>{formatDuration(openForMs)}</td>
            <td>{formatTime(startTimestamp)}</td>
            <td>
              <span className="mark">{state}</span>
            </td>
            <td>{formatPartitions(partitions)}</td>
            <td className="amount">{producerId}</td>
          </tr>
        ))}
      </tbody>
    </ScrollableTable>
  );
}

function formatPartitions(partitions: Open["partitions"]): string {
  if (partitions.length === 0) return "none yet";
  const names = partitions.slice(0, partitionsMax).map(({ topic, partition }) => `${topic} ${partition}`);
  const more = partitions.length - names.length;
  return `${names.join(", ")}${more === 0 ? "" : ` and ${formatCount(more)} more`}`;
}

function HangingOnes() {
  const { data, error, refetch } = useApi("findHangingTransactions", {}, { refreshMs: hangingRefreshMs });
  const [ending, setEnding] = useState<Hanging>();
  const mayChange = useCanModifyCluster();
  return (
    <>
      {error !== null && !isPermissionError(error) && (
        <p className="notice warning hanging">Could not check for hanging transactions: {error.message}</p>
      )}
      {error === null && data !== undefined && (
        <HangingTable hanging={data.hanging} abort={mayChange ? setEnding : undefined} />
      )}
      {ending !== undefined && (
        <EndTransaction hanging={ending} done={() => void refetch()} close={() => setEnding(undefined)} />
      )}
    </>
  );
}

interface HangingTableProps {
  readonly hanging: readonly Hanging[];
  /** Undefined if the console is read-only. */
  readonly abort: ((chosen: Hanging) => void) | undefined;
}

function HangingTable({ hanging, abort }: HangingTableProps) {
  if (hanging.length === 0) return null;
  return (
    <>
      <p className="notice warning hanging" role="status">
        {hanging.length === 1 ? "1 hanging transaction" : `${formatCount(hanging.length)} hanging transactions`}: no
        coordinator will end it, and read_committed consumers cannot read past it.
      </p>
      <ScrollableTable label="Hanging transactions">
        <thead>
          <tr>
            <th>Partition</th>
            <th className="amount">Start offset</th>
            <th>Last record</th>
            <th className="amount">Producer</th>
            {abort && <th>Change</th>}
          </tr>
        </thead>
        <tbody>
          {hanging.map((each) => (
            <tr key={`${each.topic} ${each.partition} ${each.producerId}`}>
              <th scope="row">
                {each.topic} {each.partition}
              </th>
              <td className="amount">{formatCount(each.startOffset)}</td>
              <td>
                {formatDuration(each.silentForMs)} ago, {formatTime(each.lastTimestamp)}
              </td>
              <td className="amount">{each.producerId}</td>
              {abort && (
                <td>
                  <button type="button" className="button small" onClick={() => abort(each)}>
                    Abort
                  </button>
                </td>
              )}
            </tr>
          ))}
        </tbody>
      </ScrollableTable>
    </>
  );
}

interface EndTransactionProps {
  readonly hanging: Hanging;
  readonly done: () => void;
  readonly close: () => void;
}

function EndTransaction({ hanging: { topic, partition, startOffset }, done, close }: EndTransactionProps) {
  const args = ["--topic", topic, "--partition", String(partition), "--start-offset", String(startOffset)];
  return (
    <ConfirmChangeDialog
      title={`Abort the transaction in ${topic} ${partition}?`}
      command={["transactions", "abort", ...args]}
      action="Abort the transaction"
      losses={
        <p>
          The records that it has written from offset {formatCount(startOffset)} on are aborted: read_committed
          consumers skip them and continue. This cannot be undone.
        </p>
      }
      change={() => callApi("abortTransaction", { topic, partition, startOffset })}
      done={() => {
        done();
        close();
      }}
      close={close}
    />
  );
}
