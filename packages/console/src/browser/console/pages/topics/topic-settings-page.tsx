/** Changes a topic: its settings, more partitions, deleting its records, and deleting the topic. */

import { useState } from "react";
import { Link, useLocation } from "wouter";
import { formatCount } from "../../../look/format.ts";
import { useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { SettingsTable } from "../../parts/settings-table.tsx";
import { useApi } from "../../reading.ts";
import { AddPartitionsDialog, DeleteTopicDialog, EmptyTopicDialog } from "./topic-changes.tsx";

type Change = "partitions" | "empty" | "delete";

export function TopicSettingsPage({ topic }: { readonly topic: string }) {
  const { data, refetch } = useApi("listTopics", {});
  const [open, setOpen] = useState<Change>();
  const [, go] = useLocation();
  const mayChange = useCanModifyCluster();
  const found = data?.find(({ name }) => name === topic);
  const close = () => setOpen(undefined);
  const about =
    found === undefined
      ? "The settings of the topic."
      : `The settings of the topic, which has ${formatCount(found.partitions)} partition${found.partitions === 1 ? "" : "s"}.`;
  return (
    <>
      <PageHeading title={topic} about={about}>
        <Link className="button" href={`/topics/${encodeURIComponent(topic)}`}>
          Records
        </Link>
        {mayChange && found !== undefined && (
          <>
            <button type="button" className="button" onClick={() => setOpen("partitions")}>
              Add partitions
            </button>
            <button type="button" className="button danger" onClick={() => setOpen("empty")}>
              Empty
            </button>
            <button type="button" className="button danger" onClick={() => setOpen("delete")}>
              Delete
            </button>
          </>
        )}
      </PageHeading>
      {open === "partitions" && found !== undefined && (
        <AddPartitionsDialog
          topic={topic}
          now={found.partitions}
          done={() => {
            close();
            void refetch();
          }}
          close={close}
        />
      )}
      {open === "empty" && found !== undefined && (
        <EmptyTopicDialog topic={topic} partitions={found.partitions} done={close} close={close} />
      )}
      {open === "delete" && (
        <DeleteTopicDialog
          topic={topic}
          done={() => {
            void refetch();
            go("/topics", { replace: true });
          }}
          close={close}
        />
      )}
      <SettingsTable resource={{ type: "topic", name: topic }} isStill={open === "delete"} />
    </>
  );
}
