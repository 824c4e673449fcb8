/** Open transactions, and hanging ones, which stay open until somebody aborts them. */
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { countInWords, durationInWords } from "../../../look/words.ts";
import { type Answer, ask } from "../../api.ts";
import { ChangeDialog, useMayChange } from "../../parts/change-dialog.tsx";
import { Trouble } from "../../parts/notices.tsx";
import { ScrolledTable, Section } from "./section.tsx";

type Open = Answer<"listOpenTransactions">["transactions"][number];
type Hanging = Answer<"findHangingTransactions">["hanging"][number];

const refreshMs = 5000;
/** Rare, because each refresh asks every leader about all its partitions. */
const hangingRefreshMs = 60_000;
/** More names than this are unreadable. */
const partitionsMax = 12;

const timeInWords = (ms: number): string => new Date(ms).toLocaleString("en-GB");

export function Transactions() {
  const answer = useQuery({
    queryKey: ["transactions"],
    queryFn: () => ask("listOpenTransactions", {}),
    refetchInterval: refreshMs,
  });
  return (
    <Section title="Open transactions" what="the transactions" answer={answer}>
      {({ open, transactions, missing }) => (
        <>
          {missing.map((message) => (
            <Trouble key={message} error={{ message: `Some transactions may be missing: ${message}` }} />
          ))}
          {transactions.length === 0 && <p className="quiet">No transaction is open.</p>}
          {transactions.length > 0 && <OpenOnes transactions={transactions} />}
          {open > transactions.length && transactions.length > 0 && (
            <p className="quiet">{countInWords(open)} are open in total.</p>
          )}
          <HangingOnes />
        </>
      )}
    </Section>
  );
}

function OpenOnes({ transactions }: { readonly transactions: readonly Open[] }) {
  return (
    <ScrolledTable label="List of open transactions">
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
            <td>{durationInWords(openForMs)}</td>
            <td>{timeInWords(startTimestamp)}</td>
            <td>
              <span className="mark">{state}</span>
            </td>
            <td>{partitionsInWords(partitions)}</td>
            <td className="amount">{producerId}</td>
          </tr>
        ))}
      </tbody>
    </ScrolledTable>
  );
}

function partitionsInWords(partitions: Open["partitions"]): string {
  if (partitions.length === 0) return "none yet";
  const names = partitions.slice(0, partitionsMax).map(({ topic, partition }) => `${topic} ${partition}`);
  const more = partitions.length - names.length;
  return `${names.join(", ")}${more === 0 ? "" : ` and ${countInWords(more)} more`}`;
}

function HangingOnes() {
  const { data, refetch } = useQuery({
    queryKey: ["hanging"],
    queryFn: () => ask("findHangingTransactions", {}),
    refetchInterval: hangingRefreshMs,
  });
  const [ending, setEnding] = useState<Hanging>();
  const mayChange = useMayChange();
  if (data === undefined || data.hanging.length === 0) return null;
  return (
    <>
      <p className="notice warning hanging" role="status">
        {data.hanging.length === 1 ? "1 hanging transaction" : `${countInWords(data.hanging.length)} hanging transactions`}:
        no coordinator will end it, and read_committed consumers cannot read past it.
      </p>
      <ScrolledTable label="Hanging transactions">
        <thead>
          <tr>
            <th>Partition</th>
            <th className="amount">Start offset</th>
            <th>Last record</th>
            <th className="amount">Producer</th>
            {mayChange && <th>Change</th>}
          </tr>
        </thead>
        <tbody>
          {data.hanging.map((each) => (
            <tr key={`${each.topic} ${each.partition} ${each.producerId}`}>
              <th scope="row">
                {each.topic} {each.partition}
              </th>
              <td className="amount">{countInWords(each.startOffset)}</td>
              <td>
                {durationInWords(each.silentForMs)} ago, {timeInWords(each.lastTimestamp)}
              </td>
              <td className="amount">{each.producerId}</td>
              {mayChange && (
                <td>
                  <button type="button" className="button small" onClick={() => setEnding(each)}>
                    Abort
                  </button>
                </td>
              )}
            </tr>
          ))}
        </tbody>
      </ScrolledTable>
      {ending !== undefined && (
        <EndTransaction hanging={ending} done={() => void refetch()} close={() => setEnding(undefined)} />
      )}
    </>
  );
}

interface EndTransactionProps {
  readonly hanging: Hanging;
  readonly done: () => void;
  readonly close: () => void;
}

function EndTransaction({ hanging: { topic, partition, startOffset }, done, close }: EndTransactionProps) {
  const place = ["--topic", topic, "--partition", String(partition), "--start-offset", String(startOffset)];
  return (
    <ChangeDialog
      title={`Abort the transaction in ${topic} ${partition}?`}
      command={["transactions", "abort", ...place]}
      action="Abort the transaction"
      isDangerous
      change={() => ask("abortTransaction", { topic, partition, startOffset })}
      done={() => {
        done();
        close();
      }}
      close={close}
    >
      <p>
        The records that it has written from offset {countInWords(startOffset)} on are aborted: read_committed consumers skip them and continue. This cannot be undone.
      </p>
    </ChangeDialog>
  );
}
